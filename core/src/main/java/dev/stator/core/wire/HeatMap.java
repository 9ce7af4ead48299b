package dev.stator.core.wire;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import java.util.List;

/**
 * The requests of the busiest partitions over time.
 *
 * @param fromMillis when the first step began, by the wall clock
 * @param partitions how many there are, with a row or without
 * @param rows by table and key range
 */
public record HeatMap(long fromMillis, int stepSeconds, int partitions, List<Row> rows) {
    public HeatMap {
        rows = List.copyOf(rows);
    }

    /** A partition, and its highest requests a second within each step, the oldest first. */
    public record Row(PartitionReport partition, List<Integer> reads, List<Integer> writes) {
        public Row {
            reads = List.copyOf(reads);
            writes = List.copyOf(writes);
        }
    }

    void write(BinaryWriter writer) {
        writer.writeVarint(fromMillis);
        writer.writeVarint(stepSeconds);
        writer.writeVarint(partitions);
        Fields.writeList(writer, rows, HeatMap::writeRow);
    }

    private static void writeRow(BinaryWriter writer, Row row) {
        PartitionReport.write(writer, row.partition);
        Fields.writeList(writer, row.reads, (to, rate) -> to.writeVarint(rate));
        Fields.writeList(writer, row.writes, (to, rate) -> to.writeVarint(rate));
    }

    static HeatMap read(BinaryReader reader) {
        return new HeatMap(
                reader.readVarint(),
                reader.readVarint32(),
                reader.readVarint32(),
                Fields.readList(reader, PartitionReport.BYTES_MIN, HeatMap::readRow));
    }

    private static Row readRow(BinaryReader reader) {
        return new Row(
                PartitionReport.read(reader),
                Fields.readList(reader, 1, BinaryReader::readVarint32),
                Fields.readList(reader, 1, BinaryReader::readVarint32));
    }
}
