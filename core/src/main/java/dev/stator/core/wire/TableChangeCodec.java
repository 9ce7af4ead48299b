package dev.stator.core.wire;

import dev.stator.core.wire.AdminMessage.TableChange;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.TableClass;
import java.util.List;

/** Encodes the changes of a table that auto-admin is asked for. */
final class TableChangeCodec {
    private static final int CHANGE_CAPACITY = 1;
    private static final int CHANGE_DELETION_PROTECTION = 2;
    private static final int CHANGE_STORAGE_CLASS = 3;
    private static final int CHANGE_ADD_INDEX = 4;
    private static final int CHANGE_DROP_INDEX = 5;
    private static final int CHANGE_TAGS = 6;
    private static final int CHANGE_WARMTH = 7;
    private static final int CHANGE_INDEX_LIMITS = 8;
    private static final int CHANGE_INDEX_AND_MORE = 9;
    private static final int CHANGE_ENCRYPTION_KEY = 10;
    private static final int CHANGE_STREAM = 11;
    private static final int CHANGE_EXPIRY = 12;
    private static final int CHANGE_INSIGHTS = 30;

    private static final EnumCode<BillingMode> BILLING_MODES =
            EnumCode.of(List.of(BillingMode.PROVISIONED, BillingMode.PAY_PER_REQUEST));
    private static final EnumCode<TableClass> TABLE_CLASSES =
            EnumCode.of(List.of(TableClass.STANDARD, TableClass.STANDARD_INFREQUENT_ACCESS));

    private TableChangeCodec() {}

    static void write(BinaryWriter writer, TableChange change) {
        switch (change) {
            case TableChange.Capacity(var mode, var throughput, var limits, var indexes) -> {
                writer.writeByte(CHANGE_CAPACITY);
                Fields.writeOptional(writer, mode, BILLING_MODES::write);
                Fields.writeOptional(writer, throughput, TableFields::write);
                Fields.writeOptional(writer, limits, TableFields::write);
                Fields.writeMap(writer, indexes, TableFields::write);
            }
            case TableChange.Warmth(var warm, var indexes) -> {
                writer.writeByte(CHANGE_WARMTH);
                TableFields.write(writer, warm);
                Fields.writeMap(writer, indexes, TableFields::write);
            }
            case TableChange.IndexLimits(var indexes) -> {
                writer.writeByte(CHANGE_INDEX_LIMITS);
                Fields.writeMap(writer, indexes, TableFields::write);
            }
            case TableChange.DeletionProtection(boolean enabled) -> {
                writer.writeByte(CHANGE_DELETION_PROTECTION);
                writer.writeBoolean(enabled);
            }
            case TableChange.StorageClass(var tableClass) -> {
                writer.writeByte(CHANGE_STORAGE_CLASS);
                TABLE_CLASSES.write(writer, tableClass);
            }
            case TableChange.StreamSetting(var viewType) -> {
                writer.writeByte(CHANGE_STREAM);
                Fields.writeOptional(writer, viewType, StreamFields::write);
            }
            case TableChange.ExpirySetting(boolean enabled, var attributeName) -> {
                writer.writeByte(CHANGE_EXPIRY);
                writer.writeBoolean(enabled);
                writer.writeString(attributeName);
            }
            case TableChange.EncryptionKey(var keyArn, boolean isNamedByArn) -> {
                writer.writeByte(CHANGE_ENCRYPTION_KEY);
                Fields.writeOptional(writer, keyArn, BinaryWriter::writeString);
                writer.writeBoolean(isNamedByArn);
            }
            case TableChange.AddIndex(var index, var definitions) -> {
                writer.writeByte(CHANGE_ADD_INDEX);
                TableFields.write(writer, index);
                Fields.writeMap(writer, definitions, TableFields::write);
            }
            case TableChange.DropIndex(var indexName) -> {
                writer.writeByte(CHANGE_DROP_INDEX);
                writer.writeString(indexName);
            }
            case TableChange.IndexAndMore(var index, var more) -> {
                writer.writeByte(CHANGE_INDEX_AND_MORE);
                write(writer, index);
                write(writer, more);
            }
            case TableChange.InsightsSetting setting -> write(writer, setting);
            case TableChange.Tags tags -> {
                writer.writeByte(CHANGE_TAGS);
                writeTags(writer, tags);
            }
        }
    }

    private static void write(BinaryWriter writer, TableChange.InsightsSetting setting) {
        writer.writeByte(CHANGE_INSIGHTS);
        writer.writeString(setting.indexName());
        Fields.writeOptional(writer, setting.mode(), ConsumptionCodec.MODES::write);
    }

    static TableChange readChange(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case CHANGE_CAPACITY ->
                    new TableChange.Capacity(
                            Fields.readOptional(reader, BILLING_MODES::read),
                            Fields.readOptional(reader, TableFields::readThroughput),
                            Fields.readOptional(reader, TableFields::readLimits),
                            Fields.readMap(reader, TableFields::readThroughput));
            case CHANGE_WARMTH ->
                    new TableChange.Warmth(
                            TableFields.readThroughput(reader),
                            Fields.readMap(reader, TableFields::readThroughput));
            case CHANGE_INDEX_LIMITS ->
                    new TableChange.IndexLimits(Fields.readMap(reader, TableFields::readLimits));
            case CHANGE_DELETION_PROTECTION ->
                    new TableChange.DeletionProtection(reader.readBoolean());
            case CHANGE_STORAGE_CLASS -> new TableChange.StorageClass(TABLE_CLASSES.read(reader));
            case CHANGE_STREAM ->
                    new TableChange.StreamSetting(
                            Fields.readOptional(reader, StreamFields::readViewType));
            case CHANGE_EXPIRY ->
                    new TableChange.ExpirySetting(reader.readBoolean(), reader.readString());
            case CHANGE_ENCRYPTION_KEY ->
                    new TableChange.EncryptionKey(
                            Fields.readOptional(reader, BinaryReader::readString),
                            reader.readBoolean());
            case CHANGE_ADD_INDEX ->
                    new TableChange.AddIndex(
                            TableFields.readIndex(reader),
                            Fields.readMap(reader, TableFields::readType));
            case CHANGE_DROP_INDEX -> new TableChange.DropIndex(reader.readString());
            case CHANGE_INDEX_AND_MORE ->
                    new TableChange.IndexAndMore(
                            readIndexChange(reader), readThroughputChange(reader));
            case CHANGE_INSIGHTS ->
                    new TableChange.InsightsSetting(
                            reader.readString(),
                            Fields.readOptional(reader, ConsumptionCodec.MODES::read));
            case CHANGE_TAGS -> readTags(reader);
            default -> throw Fields.unknown("kind of table change", kind);
        };
    }

    private static TableChange.IndexChange readIndexChange(BinaryReader reader) {
        if (readChange(reader) instanceof TableChange.IndexChange change) {
            return change;
        }
        throw new MalformedEncodingException("not the change of an index");
    }

    private static TableChange.ThroughputChange readThroughputChange(BinaryReader reader) {
        if (readChange(reader) instanceof TableChange.ThroughputChange change) {
            return change;
        }
        throw new MalformedEncodingException("not a change of throughput");
    }

    static void writeTags(BinaryWriter writer, TableChange.Tags change) {
        Fields.writeMap(writer, change.set(), BinaryWriter::writeString);
        Fields.writeList(writer, change.removed(), BinaryWriter::writeString);
    }

    static TableChange.Tags readTags(BinaryReader reader) {
        return new TableChange.Tags(
                Fields.readMap(reader, BinaryReader::readString),
                Fields.readList(reader, 1, BinaryReader::readString));
    }
}
