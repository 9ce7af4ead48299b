package dev.stator.core.wire;

import dev.stator.core.alarms.Alarm;
import dev.stator.core.availability.HistoryQuery;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;

/** The questions for a process's history and alarms, and the answers. They share their kinds. */
final class WatchCodec {
    static final int HISTORY = 110;
    static final int ALARMS = 111;

    private WatchCodec() {}

    static void write(BinaryWriter writer, AdminRequest.ToEachWatch request) {
        switch (request) {
            case AdminRequest.DescribeHistory(HistoryQuery query) -> {
                writer.writeByte(HISTORY);
                query.write(writer);
            }
            case AdminRequest.ListAlarms _ -> writer.writeByte(ALARMS);
        }
    }

    static AdminRequest readRequest(int kind, BinaryReader reader) {
        return kind == HISTORY
                ? new AdminRequest.DescribeHistory(HistoryQuery.read(reader))
                : new AdminRequest.ListAlarms();
    }

    static void write(BinaryWriter writer, AdminResponse.OfWatch response) {
        switch (response) {
            case AdminResponse.History(var encoded) -> {
                writer.writeByte(HISTORY);
                writer.writeBytes(encoded);
            }
            case AdminResponse.Alarms(var node, var alarms) -> {
                writer.writeByte(ALARMS);
                writer.writeString(node);
                Fields.writeList(writer, alarms, (_, alarm) -> alarm.write(writer));
            }
        }
    }

    static AdminResponse readResponse(int kind, BinaryReader reader) {
        return kind == HISTORY
                ? new AdminResponse.History(reader.readBytes())
                : new AdminResponse.Alarms(
                        reader.readString(), Fields.readList(reader, 1, Alarm::read));
    }
}
