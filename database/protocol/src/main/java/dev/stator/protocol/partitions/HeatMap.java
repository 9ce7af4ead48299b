package dev.stator.protocol.partitions;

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
}
