package dev.stator.core.wire;

import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.Consumption.HotKey;
import dev.stator.core.wire.Consumption.KeyText;
import dev.stator.core.wire.Consumption.Measure;
import dev.stator.core.wire.Consumption.Ranking;
import dev.stator.core.wire.Consumption.Throttles;
import dev.stator.core.wire.Consumption.Units;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.error.ThrottlingReason.Limit;
import dev.stator.model.table.Insights;
import java.util.List;

/** Encodes the admin messages about consumed capacity and Contributor Insights. */
final class ConsumptionCodec {
    /** The kinds of the requests, and of their responses. */
    static final int CONSUMPTION = 90;

    static final int INSIGHTS = 91;

    static final EnumCode<Insights.Mode> MODES =
            EnumCode.of(
                    List.of(
                            Insights.Mode.THROTTLED_KEYS,
                            Insights.Mode.ACCESSED_AND_THROTTLED_KEYS));
    private static final EnumCode<Limit> LIMITS =
            EnumCode.of(
                    List.of(
                            Limit.PROVISIONED_THROUGHPUT,
                            Limit.ACCOUNT,
                            Limit.KEY_RANGE,
                            Limit.MAX_ON_DEMAND));
    private static final EnumCode<Measure> MEASURES =
            EnumCode.of(
                    List.of(
                            Measure.ACCESSED_KEYS,
                            Measure.ACCESSED_ITEMS,
                            Measure.THROTTLED_KEYS,
                            Measure.THROTTLED_ITEMS));

    private ConsumptionCodec() {}

    static void write(BinaryWriter writer, AdminRequest.DescribeConsumption request) {
        writer.writeByte(CONSUMPTION);
        Fields.writeOptional(writer, request.accountId(), BinaryWriter::writeString);
        Fields.writeOptional(writer, request.tableName(), BinaryWriter::writeString);
        writer.writeVarint(request.seconds());
    }

    static AdminRequest readDescribe(BinaryReader reader) {
        return new AdminRequest.DescribeConsumption(
                Fields.readOptional(reader, BinaryReader::readString),
                Fields.readOptional(reader, BinaryReader::readString),
                reader.readVarint32());
    }

    static void write(BinaryWriter writer, AdminRequest.ListInsights request) {
        writer.writeByte(INSIGHTS);
        writer.writeString(request.accountId());
        writer.writeString(request.after());
        writer.writeVarint(request.limit());
    }

    static AdminRequest readList(BinaryReader reader) {
        return new AdminRequest.ListInsights(
                reader.readString(), reader.readString(), reader.readVarint32());
    }

    static void write(BinaryWriter writer, AdminResponse.InsightsList list) {
        writer.writeByte(INSIGHTS);
        Fields.writeList(writer, list.summaries(), ConsumptionCodec::writeSummary);
        writer.writeBoolean(list.more());
    }

    static AdminResponse readInsights(BinaryReader reader) {
        return new AdminResponse.InsightsList(
                Fields.readList(reader, 3, ConsumptionCodec::readSummary), reader.readBoolean());
    }

    private static void writeSummary(BinaryWriter writer, InsightsSummary summary) {
        writer.writeString(summary.tableName());
        writer.writeString(summary.indexName());
        MODES.write(writer, summary.mode());
    }

    private static InsightsSummary readSummary(BinaryReader reader) {
        return new InsightsSummary(reader.readString(), reader.readString(), MODES.read(reader));
    }

    static void write(BinaryWriter writer, AdminResponse.Consumed consumed) {
        writer.writeByte(CONSUMPTION);
        writer.writeFixed64(consumed.process());
        writer.writeVarint(consumed.millis());
        Fields.writeList(writer, consumed.resources(), ConsumptionCodec::writeResource);
    }

    static AdminResponse readConsumed(BinaryReader reader) {
        return new AdminResponse.Consumed(
                reader.readFixed64(),
                reader.readVarint32(),
                Fields.readList(reader, 4 * Double.BYTES, ConsumptionCodec::readResource));
    }

    private static void writeResource(BinaryWriter writer, Consumption resource) {
        writer.writeString(resource.accountId());
        writer.writeString(resource.table());
        writer.writeString(resource.index());
        writeUnits(writer, resource.reads());
        writeUnits(writer, resource.writes());
        Fields.writeOptional(writer, resource.insights(), MODES::write);
        Fields.writeList(writer, resource.rankings(), ConsumptionCodec::writeRanking);
    }

    private static Consumption readResource(BinaryReader reader) {
        return new Consumption(
                reader.readString(),
                reader.readString(),
                reader.readString(),
                readUnits(reader),
                readUnits(reader),
                Fields.readOptional(reader, MODES::read),
                Fields.readList(reader, Double.BYTES, ConsumptionCodec::readRanking));
    }

    private static void writeUnits(BinaryWriter writer, Units units) {
        TokenCodec.writeUnits(writer, units.consumed());
        writer.writeZigzag(units.provisioned());
        TokenCodec.writeUnits(writer, units.burst());
        Fields.writeList(writer, units.throttles(), ConsumptionCodec::writeThrottles);
    }

    private static Units readUnits(BinaryReader reader) {
        return new Units(
                TokenCodec.readUnits(reader),
                reader.readZigzag(),
                TokenCodec.readSigned(reader),
                Fields.readList(reader, Double.BYTES, ConsumptionCodec::readThrottles));
    }

    private static void writeThrottles(BinaryWriter writer, Throttles throttles) {
        LIMITS.write(writer, throttles.limit());
        writer.writeZigzag(throttles.calls());
        TokenCodec.writeUnits(writer, throttles.units());
    }

    private static Throttles readThrottles(BinaryReader reader) {
        return new Throttles(
                LIMITS.read(reader), reader.readZigzag(), TokenCodec.readUnits(reader));
    }

    private static void writeRanking(BinaryWriter writer, Ranking ranking) {
        MEASURES.write(writer, ranking.measure());
        TokenCodec.writeUnits(writer, ranking.floor());
        Fields.writeList(writer, ranking.keys(), ConsumptionCodec::writeKey);
    }

    private static Ranking readRanking(BinaryReader reader) {
        return new Ranking(
                MEASURES.read(reader),
                TokenCodec.readUnits(reader),
                Fields.readList(reader, 2 * Double.BYTES, ConsumptionCodec::readKey));
    }

    private static void writeKey(BinaryWriter writer, HotKey hot) {
        writer.writeString(hot.key().partitionKey());
        Fields.writeOptional(writer, hot.key().sortKey(), BinaryWriter::writeString);
        TokenCodec.writeUnits(writer, hot.count());
        TokenCodec.writeUnits(writer, hot.error());
    }

    private static HotKey readKey(BinaryReader reader) {
        return new HotKey(
                new KeyText(
                        reader.readString(), Fields.readOptional(reader, BinaryReader::readString)),
                TokenCodec.readUnits(reader),
                TokenCodec.readUnits(reader));
    }
}
