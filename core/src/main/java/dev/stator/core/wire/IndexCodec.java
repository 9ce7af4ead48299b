package dev.stator.core.wire;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.table.TableDescriptorCodec;
import dev.stator.model.table.TableId;
import dev.stator.replication.Ballot;
import dev.stator.replication.LogEntry;
import java.util.List;
import java.util.Optional;

/** What keeps global secondary indexes. */
final class IndexCodec {
    private static final int DEFINE_INDEXES = 1;
    private static final int TABLE_WITH_STREAM_DEFINED = 6;
    private static final int INDEXES_DEFINED = 2;
    private static final int TAKE_CHANGES = 3;
    private static final int CHANGES_TAKEN = 4;
    private static final int CHANGES_NOT_TAKEN = 5;
    private static final int END_STREAM_SHARD = 7;
    private static final int ASK_LOG = 8;
    private static final int LOG_TOLD = 9;
    private static final int LIST_ENTRIES = 10;
    private static final int ENTRIES_LISTED = 11;
    private static final int FIND_ENTRIES = 12;

    private IndexCodec() {}

    static void write(BinaryWriter writer, IndexMessage message) {
        switch (message) {
            case IndexMessage.DefineTable(long callId, var group, long version, var definition) -> {
                start(writer, DEFINE_INDEXES, callId);
                Fields.writeGroup(writer, group);
                writer.writeVarint(version);
                ItemCodec.write(writer, TableDescriptorCodec.toItem(definition));
            }
            case IndexMessage.TableDefined(
                            long callId,
                            var group,
                            long version,
                            var backfilled,
                            var stream) -> {
                boolean streamed = stream.isPresent();
                start(writer, streamed ? TABLE_WITH_STREAM_DEFINED : INDEXES_DEFINED, callId);
                Fields.writeGroup(writer, group);
                writer.writeVarint(version);
                Fields.writeList(writer, backfilled, (out, id) -> out.writeVarint(id.value()));
                stream.ifPresent(bounds -> StreamFields.write(writer, bounds));
            }
            case IndexMessage.EndStreamShard(long callId, var group, var label, long sinceLsn) -> {
                start(writer, END_STREAM_SHARD, callId);
                Fields.writeGroup(writer, group);
                writer.writeString(label);
                writer.writeVarint(sinceLsn);
            }
            case IndexMessage.TakeChanges take -> {
                start(writer, TAKE_CHANGES, take.callId());
                Fields.writeGroup(writer, take.group());
                Fields.writeGroup(writer, take.source());
                take.from().write(writer);
                writer.writeBytes(take.command());
            }
            case IndexMessage.ChangesTaken(long callId, var group, var source, var position) -> {
                start(writer, CHANGES_TAKEN, callId);
                Fields.writeGroup(writer, group);
                Fields.writeGroup(writer, source);
                position.write(writer);
            }
            case IndexMessage.ChangesNotTaken(long callId, var group, var source, var leader) -> {
                start(writer, CHANGES_NOT_TAKEN, callId);
                Fields.writeGroup(writer, group);
                Fields.writeGroup(writer, source);
                Fields.writeOptional(writer, leader, Fields::writeNode);
            }
            case IndexMessage.AboutGap aboutGap -> writeAboutGap(writer, aboutGap);
        }
    }

    private static void writeAboutGap(BinaryWriter writer, IndexMessage.AboutGap message) {
        switch (message) {
            case IndexMessage.AskLog ask -> {
                start(writer, ASK_LOG, ask.callId());
                Fields.writeGroup(writer, ask.group());
                writer.writeVarint(ask.index().value());
                writer.writeVarint(ask.afterLsn());
                writer.writeVarint(ask.toLsn());
            }
            case IndexMessage.LogTold(long callId, var group, List<LogEntry> entries) -> {
                start(writer, LOG_TOLD, callId);
                Fields.writeGroup(writer, group);
                long firstLsn = entries.isEmpty() ? 1 : entries.getFirst().lsn();
                writer.writeVarint(firstLsn);
                ReplicationCodec.writeEntries(writer, entries, Ballot.NONE, firstLsn);
            }
            case IndexMessage.ListEntries list -> {
                start(writer, LIST_ENTRIES, list.callId());
                Fields.writeGroup(writer, list.group());
                Fields.writeGroup(writer, list.source());
                Fields.writeRange(writer, list.range());
                Fields.writeList(writer, list.keyNames(), BinaryWriter::writeString);
            }
            case IndexMessage.FindEntries find -> {
                start(writer, FIND_ENTRIES, find.callId());
                Fields.writeGroup(writer, find.group());
                Fields.writeGroup(writer, find.source());
                Fields.writeList(writer, find.keys(), Fields::writeKey);
            }
            case IndexMessage.EntriesListed listed -> {
                start(writer, ENTRIES_LISTED, listed.callId());
                Fields.writeGroup(writer, listed.group());
                Fields.writeGroup(writer, listed.source());
                Fields.writeList(writer, listed.keys(), ItemCodec::write);
                writer.writeBoolean(listed.more());
            }
        }
    }

    private static void start(BinaryWriter writer, int kind, long callId) {
        writer.writeByte(kind);
        writer.writeVarint(callId);
    }

    static IndexMessage read(BinaryReader reader) {
        int kind = reader.readByte();
        long callId = reader.readVarint();
        return switch (kind) {
            case DEFINE_INDEXES ->
                    new IndexMessage.DefineTable(
                            callId,
                            Fields.readGroup(reader),
                            reader.readVarint(),
                            TableDescriptorCodec.definitionFromItem(ItemCodec.readItem(reader)));
            case INDEXES_DEFINED, TABLE_WITH_STREAM_DEFINED ->
                    new IndexMessage.TableDefined(
                            callId,
                            Fields.readGroup(reader),
                            reader.readVarint(),
                            Fields.readList(reader, 1, in -> new TableId(in.readVarint())),
                            kind == TABLE_WITH_STREAM_DEFINED
                                    ? Optional.of(StreamFields.readBounds(reader))
                                    : Optional.empty());
            case END_STREAM_SHARD ->
                    new IndexMessage.EndStreamShard(
                            callId,
                            Fields.readGroup(reader),
                            reader.readString(),
                            reader.readVarint());
            case TAKE_CHANGES ->
                    new IndexMessage.TakeChanges(
                            callId,
                            Fields.readGroup(reader),
                            Fields.readGroup(reader),
                            FeedPosition.read(reader),
                            reader.readBytes());
            case CHANGES_TAKEN ->
                    new IndexMessage.ChangesTaken(
                            callId,
                            Fields.readGroup(reader),
                            Fields.readGroup(reader),
                            FeedPosition.read(reader));
            case CHANGES_NOT_TAKEN ->
                    new IndexMessage.ChangesNotTaken(
                            callId,
                            Fields.readGroup(reader),
                            Fields.readGroup(reader),
                            Fields.readOptional(reader, Fields::readNode));
            default -> readAboutGap(reader, kind, callId);
        };
    }

    private static IndexMessage readAboutGap(BinaryReader reader, int kind, long callId) {
        return switch (kind) {
            case ASK_LOG ->
                    new IndexMessage.AskLog(
                            callId,
                            Fields.readGroup(reader),
                            new TableId(reader.readVarint()),
                            reader.readVarint(),
                            reader.readVarint());
            case LOG_TOLD ->
                    new IndexMessage.LogTold(
                            callId,
                            Fields.readGroup(reader),
                            ReplicationCodec.readEntries(reader, Ballot.NONE, reader.readVarint()));
            case LIST_ENTRIES ->
                    new IndexMessage.ListEntries(
                            callId,
                            Fields.readGroup(reader),
                            Fields.readGroup(reader),
                            Fields.readRange(reader),
                            Fields.readList(reader, 1, BinaryReader::readString));
            case FIND_ENTRIES ->
                    new IndexMessage.FindEntries(
                            callId,
                            Fields.readGroup(reader),
                            Fields.readGroup(reader),
                            Fields.readList(reader, 1, Fields::readKey));
            case ENTRIES_LISTED ->
                    new IndexMessage.EntriesListed(
                            callId,
                            Fields.readGroup(reader),
                            Fields.readGroup(reader),
                            Fields.readList(reader, 1, ItemCodec::readItem),
                            reader.readBoolean());
            default -> throw Fields.unknown("kind of message about indexes", kind);
        };
    }
}
