package dev.stator.protocol.throttling;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.protocol.encoding.EnumCode;
import dev.stator.protocol.encoding.Fields;
import java.util.List;

/** The setting of throttling, as messages carry it and the system group stores it. */
public final class ThrottlingFields {
    private static final EnumCode<ThrottlingMode> MODES =
            EnumCode.of(
                    List.of(ThrottlingMode.OFF, ThrottlingMode.REPORT, ThrottlingMode.PROVISIONED));

    private ThrottlingFields() {}

    public static void write(BinaryWriter writer, ThrottlingMode mode) {
        MODES.write(writer, mode);
    }

    public static ThrottlingMode readMode(BinaryReader reader) {
        return MODES.read(reader);
    }

    public static void write(BinaryWriter writer, ThrottlingSetting setting) {
        writer.writeVarint(setting.version());
        Fields.writeOptional(writer, setting.mode(), MODES::write);
        writeUnits(writer, setting.partitionCaps());
        writer.writeVarint(setting.burstSeconds());
        writer.writeVarint(setting.doublingSeconds());
        writeQuotas(writer, setting.quotas());
        Fields.writeMap(
                writer,
                setting.accountQuotas(),
                BinaryWriter::writeString,
                ThrottlingFields::writeQuotas);
    }

    public static ThrottlingSetting readSetting(BinaryReader reader) {
        return new ThrottlingSetting(
                reader.readVarint(),
                Fields.readOptional(reader, MODES::read),
                readUnits(reader),
                reader.readVarint32(),
                reader.readVarint32(),
                readQuotas(reader),
                Fields.readMap(reader, 2, BinaryReader::readString, ThrottlingFields::readQuotas));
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
