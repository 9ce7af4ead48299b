package dev.stator.core.wire;

import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.ThrottlingChange.Parameter;
import dev.stator.core.wire.ThrottlingMessage.Peak;
import dev.stator.core.wire.ThrottlingMessage.PeaksSeen;
import dev.stator.core.wire.ThrottlingMessage.PushThrottling;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.TableId;
import java.util.List;

/** The setting of throttling, and the messages about it. */
final class ThrottlingCodec {
    /** The kind among the requests to auto-admin, and among its responses. */
    static final int ADMIN_KIND = 50;

    private static final int PUSH_THROTTLING = 1;
    private static final int PEAKS_SEEN = 2;

    private static final EnumCode<ThrottlingMode> MODES =
            EnumCode.of(
                    List.of(ThrottlingMode.OFF, ThrottlingMode.REPORT, ThrottlingMode.PROVISIONED));
    private static final EnumCode<Access> ACCESSES =
            EnumCode.of(List.of(Access.READ, Access.WRITE));
    private static final EnumCode<Parameter> PARAMETERS =
            EnumCode.of(
                    List.of(
                            Parameter.PARTITION_READ_UNITS,
                            Parameter.PARTITION_WRITE_UNITS,
                            Parameter.BURST_SECONDS,
                            Parameter.DOUBLING_SECONDS,
                            Parameter.TABLE_READ_UNITS,
                            Parameter.TABLE_WRITE_UNITS,
                            Parameter.ACCOUNT_READ_UNITS,
                            Parameter.ACCOUNT_WRITE_UNITS));

    private ThrottlingCodec() {}

    static void write(BinaryWriter writer, ThrottlingMessage message) {
        switch (message) {
            case PushThrottling(ThrottlingSetting setting) -> {
                writer.writeByte(PUSH_THROTTLING);
                write(writer, setting);
            }
            case PeaksSeen(List<Peak> peaks) -> {
                writer.writeByte(PEAKS_SEEN);
                Fields.writeList(writer, peaks, ThrottlingCodec::writePeak);
            }
        }
    }

    static ThrottlingMessage read(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case PUSH_THROTTLING -> new PushThrottling(readSetting(reader));
            case PEAKS_SEEN -> new PeaksSeen(Fields.readList(reader, 3, ThrottlingCodec::readPeak));
            default -> throw Fields.unknown("kind of message about throttling", kind);
        };
    }

    private static void writePeak(BinaryWriter writer, Peak peak) {
        writer.writeVarint(peak.tableOrIndex().value());
        ACCESSES.write(writer, peak.access());
        writer.writeVarint(peak.unitsPerSecond());
    }

    private static Peak readPeak(BinaryReader reader) {
        return new Peak(
                new TableId(reader.readVarint()), ACCESSES.read(reader), reader.readVarint());
    }

    static void write(BinaryWriter writer, AdminRequest.AboutThrottling request) {
        writer.writeByte(ADMIN_KIND);
        writer.writeBoolean(request instanceof AdminRequest.ChangeThrottling);
        if (request instanceof AdminRequest.ChangeThrottling(ThrottlingChange change)) {
            Fields.writeOptional(writer, change.mode(), MODES::write);
            Fields.writeOptional(writer, change.accountId(), BinaryWriter::writeString);
            writer.writeBoolean(change.resets());
            Fields.writeList(
                    writer,
                    change.values(),
                    (to, value) -> {
                        PARAMETERS.write(to, value.parameter());
                        to.writeVarint(value.number());
                    });
        }
    }

    static AdminRequest readRequest(BinaryReader reader) {
        if (!reader.readBoolean()) {
            return new AdminRequest.DescribeThrottling();
        }
        return new AdminRequest.ChangeThrottling(
                new ThrottlingChange(
                        Fields.readOptional(reader, MODES::read),
                        Fields.readOptional(reader, BinaryReader::readString),
                        reader.readBoolean(),
                        Fields.readList(
                                reader,
                                2,
                                from ->
                                        new ThrottlingChange.Value(
                                                PARAMETERS.read(from), from.readVarint()))));
    }

    static void write(BinaryWriter writer, AdminResponse.ThrottlingInForce response) {
        writer.writeByte(ADMIN_KIND);
        MODES.write(writer, response.mode());
        write(writer, response.setting());
    }

    static AdminResponse readResponse(BinaryReader reader) {
        return new AdminResponse.ThrottlingInForce(MODES.read(reader), readSetting(reader));
    }

    static void write(BinaryWriter writer, ThrottlingSetting setting) {
        writer.writeVarint(setting.version());
        Fields.writeOptional(writer, setting.mode(), MODES::write);
        writeUnits(writer, setting.partitionCaps());
        writer.writeVarint(setting.burstSeconds());
        writer.writeVarint(setting.doublingSeconds());
        writeQuotas(writer, setting.quotas());
        Fields.writeMap(writer, setting.accountQuotas(), ThrottlingCodec::writeQuotas);
    }

    static ThrottlingSetting readSetting(BinaryReader reader) {
        return new ThrottlingSetting(
                reader.readVarint(),
                Fields.readOptional(reader, MODES::read),
                readUnits(reader),
                reader.readVarint32(),
                reader.readVarint32(),
                readQuotas(reader),
                Fields.readMap(reader, ThrottlingCodec::readQuotas));
    }

    private static void writeQuotas(BinaryWriter writer, Quotas quotas) {
        writeUnits(writer, quotas.table());
        writeUnits(writer, quotas.account());
    }

    private static Quotas readQuotas(BinaryReader reader) {
        return new Quotas(readUnits(reader), readUnits(reader));
    }

    private static void writeUnits(BinaryWriter writer, ProvisionedThroughput units) {
        writer.writeVarint(units.readUnits());
        writer.writeVarint(units.writeUnits());
    }

    private static ProvisionedThroughput readUnits(BinaryReader reader) {
        return new ProvisionedThroughput(reader.readVarint(), reader.readVarint());
    }
}
