package dev.stator.protocol.format;

import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableDescriptorCodec;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.Command.Change;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.items.VersionFields;
import dev.stator.protocol.partitions.FeedPosition;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.streams.StreamFields;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Commands as the payload of log entries.
 *
 * <pre>
 * command := version(1) kind(1) body [time-record]                    see TimeRecord
 * changes := count(varint) change*                                    kind 1
 * change  := 1 key length(4) stored-item                              a put; see StoredItem
 *          | 2 key timestamp(8, microseconds since 1970)              a delete
 * key     := length(varint) bytes
 * recorded-changes := count(varint) (before change)*                 kind 2
 * before  := 0 | 1 item                                              see ItemCodec
 * indexes-defined := version(varint) schema-item count(varint) (index(varint) since(varint))*
 *                                                                    kind 3; TableDescriptorCodec
 * records-truncated := lsn(varint) bytes(varint)                     kind 4
 * index-changes := source(varint) position count(varint) change*      kind 5; see FeedPosition
 * collection-changes := recorded(1) count(varint) (before change effect)*                  kind 6
 * effect  := collection-bytes(varint) touched-indexes(varint)
 * prepared := key intent (0 | 1 change)                               kind 7
 * intent  := id(16) length(varint) ledger-key timestamp(8)
 * transaction-finished := key id(16) (0 | 1 length(varint) command) unchanged-at(varint)    kind 8
 * tracked-change: see readTrackedChange                               kind 9
 * expiries-changed: see ExpiryFields                                  kind 10
 * table-with-stream := indexes-defined bounds                         kind 11; see StreamFields
 * split-off: see SplitFields                                          kind 12
 * split-declined := child(varint)                                     kind 13
 * records-in-log := nothing                                           kind 14
 * scrubbed := see ScrubState                                          kind 15
 * timestamps-bounded := timestamp(8)                                  kind 16
 * stamped-change := tracked-change version round(varint) local(1)     kind 17; see VersionFields
 * tombstone-purged := key timestamp(8)                                kind 18
 * tombstones-dropped := streamed(1) metadata                          kind 19; as kinds 3 and 11
 * </pre>
 *
 * A replica that meets a version or kind that it does not know cannot apply the entry; so a new one
 * is written only when all members of the group can read it.
 */
public final class CommandCodec {
    /**
     * The largest command of a client's write. A write from another region may be a quarter larger.
     * Logs, WALs and wires must carry that in one piece. An item's encoding can be five times its
     * size (sets of large round numbers).
     */
    public static final int COMMAND_BYTES_MAX = 2 << 20;

    /** The only version so far. */
    private static final int VERSION = 1;

    /** Part of the format: a number is never given another meaning. */
    private static final int KIND_CHANGES = 1;

    private static final int KIND_RECORDED_CHANGES = 2;
    private static final int KIND_INDEXES_DEFINED = 3;
    private static final int KIND_RECORDS_TRUNCATED = 4;
    private static final int KIND_INDEX_CHANGES = 5;
    private static final int KIND_COLLECTION_CHANGES = 6;
    private static final int KIND_PREPARED = 7;
    private static final int KIND_TRANSACTION_FINISHED = 8;
    private static final int KIND_TRACKED_CHANGE = 9;
    private static final int KIND_EXPIRIES_CHANGED = 10;
    private static final int KIND_TABLE_WITH_STREAM_DEFINED = 11;
    private static final int KIND_SPLIT_OFF = 12;
    private static final int KIND_SPLIT_DECLINED = 13;
    private static final int KIND_RECORDS_IN_LOG = 14;
    private static final int KIND_SCRUBBED = 15;
    private static final int KIND_TIMESTAMPS_BOUNDED = 16;
    private static final int KIND_STAMPED_CHANGE = 17;
    private static final int KIND_TOMBSTONE_PURGED = 18;
    private static final int KIND_TOMBSTONES_DROPPED = 19;

    private static final int CHANGE_PUT = 1;
    private static final int CHANGE_DELETE = 2;

    /** The size of a put or delete with an empty key. */
    private static final int MIN_CHANGE_BYTES = 10;

    /** The smallest change, together with its old image and its effect. */
    private static final int MIN_COLLECTION_CHANGE_BYTES = MIN_CHANGE_BYTES + 3;

    private static final int HEADER_BYTES = 8;

    /** The approximate size of an intent with its key. */
    private static final int INTENT_BYTES = 200;

    /** The approximate size of table metadata with a few indexes. */
    private static final int METADATA_BYTES = 4_096;

    /** What a change takes besides its key and the attributes of its item. */
    private static final int CHANGE_OVERHEAD_BYTES = 80;

    private CommandCodec() {}

    public static byte[] encode(Command command) {
        return switch (command) {
            case Command.Changes(List<Change> changes) -> encodeChanges(changes);
            case Command.RecordedChanges recorded -> encode(recorded);
            case Command.CollectionChanges changes -> encode(changes);
            case Command.TrackedChange tracked -> encode(tracked);
            case Command.ExpiriesChanged changed -> {
                BinaryWriter writer = start(KIND_EXPIRIES_CHANGED, METADATA_BYTES);
                ExpiryFields.write(writer, changed);
                yield writer.toByteArray();
            }
            case Command.Prepared prepared -> encode(prepared);
            case Command.TransactionFinished finished -> encode(finished);
            case Command.TableDefined defined -> encode(defined);
            case Command.TombstonePurged(PlacementKey key, long micros) -> {
                BinaryWriter writer = start(KIND_TOMBSTONE_PURGED, INTENT_BYTES);
                writer.writeBytes(key.bytes());
                writer.writeFixed64(micros);
                yield writer.toByteArray();
            }
            case Command.RecordsTruncated(long upToLsn, long upToBytes) -> {
                BinaryWriter writer = start(KIND_RECORDS_TRUNCATED, HEADER_BYTES);
                writer.writeVarint(upToLsn);
                writer.writeVarint(upToBytes);
                yield writer.toByteArray();
            }
            case Command.RecordsInLog _ -> start(KIND_RECORDS_IN_LOG, HEADER_BYTES).toByteArray();
            case Command.IndexChanges changes -> encode(changes);
            case Command.Scrubbed(ScrubState state) -> {
                BinaryWriter writer = start(KIND_SCRUBBED, INTENT_BYTES);
                state.write(writer);
                yield writer.toByteArray();
            }
            case Command.TimestampsBounded(long micros) -> {
                BinaryWriter writer = start(KIND_TIMESTAMPS_BOUNDED, 2 * HEADER_BYTES);
                writer.writeFixed64(micros);
                yield writer.toByteArray();
            }
            case Command.SplitOff split -> {
                BinaryWriter writer = start(KIND_SPLIT_OFF, METADATA_BYTES);
                SplitFields.write(writer, split);
                yield writer.toByteArray();
            }
            case Command.SplitDeclined(GroupId child) -> {
                BinaryWriter writer = start(KIND_SPLIT_DECLINED, HEADER_BYTES);
                writer.writeVarint(child.value());
                yield writer.toByteArray();
            }
        };
    }

    /** Whether an encoded command is a {@link Command.SplitOff}, without decoding it. */
    public static boolean isSplit(byte[] command) {
        return command.length > 1 && command[0] == VERSION && command[1] == KIND_SPLIT_OFF;
    }

    /** Whether an encoded command is a {@link Command.Changes}, without decoding it. */
    static boolean changesItemsOnly(EncodedCommand command) {
        return command.at(0) == VERSION && command.at(1) == KIND_CHANGES;
    }

    /**
     * Returns whether a command must wait while the disk is full, without decoding it. Commands
     * that finish earlier work or define the table are exempt.
     */
    public static boolean needsFreeSpace(byte[] command) {
        return switch (command.length > 1 ? command[1] : 0) {
            case KIND_INDEXES_DEFINED,
                    KIND_TABLE_WITH_STREAM_DEFINED,
                    KIND_TOMBSTONES_DROPPED,
                    KIND_RECORDS_TRUNCATED,
                    KIND_RECORDS_IN_LOG,
                    KIND_SPLIT_DECLINED,
                    KIND_TRANSACTION_FINISHED ->
                    false;
            default -> true;
        };
    }

    /** Returns whether a command may have a stream record, without decoding it. */
    static boolean mayBeTracked(EncodedCommand command) {
        int kind = command.at(1);
        return command.at(0) == VERSION
                && (kind == KIND_TRACKED_CHANGE
                        || kind == KIND_STAMPED_CHANGE
                        || kind == KIND_TRANSACTION_FINISHED);
    }

    private static BinaryWriter start(int kind, int expectedBytes) {
        BinaryWriter writer = new BinaryWriter(expectedBytes);
        writer.writeByte(VERSION);
        writer.writeByte(kind);
        return writer;
    }

    private static byte[] encode(Command.RecordedChanges recorded) {
        BinaryWriter writer = start(KIND_RECORDED_CHANGES, expectedBytes(recorded.changes()));
        writer.writeVarint(recorded.changes().size());
        for (int i = 0; i < recorded.changes().size(); i++) {
            write(writer, recorded.before().get(i));
            write(writer, recorded.changes().get(i));
        }
        return writer.toByteArray();
    }

    private static void write(BinaryWriter writer, Optional<Item> before) {
        writer.writeBoolean(before.isPresent());
        before.ifPresent(item -> ItemCodec.write(writer, item));
    }

    private static byte[] encode(Command.CollectionChanges command) {
        Command.RecordedChanges changes = command.changes();
        BinaryWriter writer = start(KIND_COLLECTION_CHANGES, expectedBytes(changes.changes()));
        writer.writeBoolean(command.recorded());
        writer.writeVarint(changes.changes().size());
        for (int i = 0; i < changes.changes().size(); i++) {
            write(writer, changes.before().get(i));
            write(writer, changes.changes().get(i));
            Command.CollectionEffect effect = command.effects().get(i);
            writer.writeVarint(effect.collectionBytes());
            writer.writeVarint(effect.touchedIndexes());
        }
        return writer.toByteArray();
    }

    private static byte[] encode(Command.TrackedChange tracked) {
        int kind = tracked.stamp().isPresent() ? KIND_STAMPED_CHANGE : KIND_TRACKED_CHANGE;
        BinaryWriter writer = start(kind, 2 * tracked.change().sizeBytes());
        write(writer, tracked.change());
        writer.writeBoolean(tracked.record().isPresent());
        tracked.record()
                .ifPresent(record -> {
                    write(writer, record.before());
                    writer.writeBoolean(record.expired());
                });
        writer.writeVarint(tracked.expiry().fromSeconds());
        writer.writeVarint(tracked.expiry().toSeconds());
        if (tracked.stamp().isPresent()) {
            Command.VersionStamp stamp = tracked.stamp().get();
            VersionFields.write(writer, stamp.version());
            writer.writeVarint(stamp.round());
            writer.writeBoolean(stamp.isLocal());
        }
        return writer.toByteArray();
    }

    private static Command.TrackedChange readTrackedChange(BinaryReader reader, boolean stamped) {
        return new Command.TrackedChange(
                EncodedCommand.read(reader),
                reader.readBoolean()
                        ? Optional.of(
                                new Command.StreamRecord(readBefore(reader), reader.readBoolean()))
                        : Optional.empty(),
                new Command.ExpiryMove(reader.readVarint(), reader.readVarint()),
                stamped
                        ? Optional.of(
                                new Command.VersionStamp(
                                        VersionFields.readVersion(reader),
                                        reader.readVarint(),
                                        reader.readBoolean()))
                        : Optional.empty());
    }

    private static byte[] encode(Command.Prepared prepared) {
        List<Change> changes = prepared.change().map(List::of).orElse(List.of());
        BinaryWriter writer = start(KIND_PREPARED, INTENT_BYTES + expectedBytes(changes));
        writer.writeBytes(prepared.key().bytes());
        write(writer, prepared.intent());
        writer.writeBoolean(prepared.change().isPresent());
        prepared.change().ifPresent(change -> write(writer, change));
        return writer.toByteArray();
    }

    private static byte[] encode(Command.TransactionFinished finished) {
        int bytes = finished.change().map(EncodedCommand::sizeBytes).orElse(0);
        BinaryWriter writer = start(KIND_TRANSACTION_FINISHED, INTENT_BYTES + bytes);
        writer.writeBytes(finished.key().bytes());
        write(writer, finished.transaction());
        writer.writeBoolean(finished.change().isPresent());
        finished.change().ifPresent(change -> write(writer, change));
        writer.writeVarint(finished.unchangedAtMicros());
        return writer.toByteArray();
    }

    private static void write(BinaryWriter writer, EncodedCommand command) {
        writer.writeVarint(command.sizeBytes());
        command.writeTo(writer);
    }

    private static void write(BinaryWriter writer, TransactionIntent intent) {
        write(writer, intent.id());
        writer.writeString(intent.ledgerKey());
        writer.writeFixed64(intent.timestampMicros());
    }

    private static void write(BinaryWriter writer, TransactionId id) {
        writer.writeFixed64(id.high());
        writer.writeFixed64(id.low());
    }

    private static Command.Prepared readPrepared(BinaryReader reader) {
        PlacementKey key = new PlacementKey(reader.readBytes());
        TransactionIntent intent =
                new TransactionIntent(readId(reader), reader.readString(), reader.readFixed64());
        return new Command.Prepared(
                key,
                intent,
                reader.readBoolean() ? Optional.of(readChange(reader)) : Optional.empty());
    }

    private static TransactionId readId(BinaryReader reader) {
        return new TransactionId(reader.readFixed64(), reader.readFixed64());
    }

    private static Command.TransactionFinished readFinished(BinaryReader reader) {
        return new Command.TransactionFinished(
                new PlacementKey(reader.readBytes()),
                readId(reader),
                reader.readBoolean() ? Optional.of(EncodedCommand.read(reader)) : Optional.empty(),
                reader.readVarint());
    }

    private static byte[] encode(Command.TableDefined defined) {
        TableMetadata metadata = defined.metadata();
        boolean streamed = metadata.stream().isPresent();
        int kind = streamed ? KIND_TABLE_WITH_STREAM_DEFINED : KIND_INDEXES_DEFINED;
        BinaryWriter writer =
                start(defined.dropsTombstones() ? KIND_TOMBSTONES_DROPPED : kind, METADATA_BYTES);
        if (defined.dropsTombstones()) {
            writer.writeBoolean(streamed);
        }
        writer.writeVarint(metadata.version());
        ItemCodec.write(writer, TableDescriptorCodec.toItem(metadata.definition()));
        writer.writeVarint(metadata.since().size());
        metadata.since()
                .forEach((index, lsn) -> {
                    writer.writeVarint(index.value());
                    writer.writeVarint(lsn);
                });
        metadata.stream().ifPresent(bounds -> StreamFields.write(writer, bounds));
        return writer.toByteArray();
    }

    private static byte[] encode(Command.IndexChanges changes) {
        BinaryWriter writer = start(KIND_INDEX_CHANGES, expectedBytes(changes.changes()));
        writer.writeVarint(changes.source().value());
        changes.position().write(writer);
        writer.writeVarint(changes.changes().size());
        for (Change change : changes.changes()) {
            write(writer, change);
        }
        return writer.toByteArray();
    }

    private static byte[] encodeChanges(List<Change> changes) {
        BinaryWriter writer = start(KIND_CHANGES, expectedBytes(changes));
        writer.writeVarint(changes.size());
        for (Change change : changes) {
            write(writer, change);
        }
        return writer.toByteArray();
    }

    private static int expectedBytes(List<Change> changes) {
        int bytes = HEADER_BYTES;
        for (Change change : changes) {
            bytes += CHANGE_OVERHEAD_BYTES + change.key().bytes().size();
            if (change instanceof Change.Put put) {
                bytes += put.item().sizeBytes();
            }
        }
        return bytes;
    }

    private static void write(BinaryWriter writer, Change change) {
        switch (change) {
            case Change.Put(PlacementKey key, StoredItem item) -> {
                writer.writeByte(CHANGE_PUT);
                writer.writeBytes(key.bytes());
                int lengthAt = writer.size();
                writer.writeFixed32(0);
                int start = writer.size();
                item.writeTo(writer);
                writer.setFixed32(lengthAt, writer.size() - start);
            }
            case Change.Delete(PlacementKey key, long timestampMicros) -> {
                writer.writeByte(CHANGE_DELETE);
                writer.writeBytes(key.bytes());
                writer.writeFixed64(timestampMicros);
            }
        }
    }

    /**
     * Reads a command, and checks the stored items in it.
     *
     * @throws MalformedEncodingException if it is damaged, or of an unknown version or kind
     */
    public static Command decode(EncodedCommand encoded) {
        BinaryReader reader = encoded.reader();
        Command command = read(reader);
        var _ = readTimeRecord(reader);
        return command;
    }

    /** Appends the time record to an encoded command, if it is present. */
    public static byte[] withTimeRecord(byte[] command, TimeRecord timeRecord) {
        if (!timeRecord.isPresent()) {
            return command;
        }
        BinaryWriter writer = new BinaryWriter(command.length + INTENT_BYTES);
        writer.writeRaw(command);
        timeRecord.write(writer);
        return writer.toByteArray();
    }

    /** Reads what follows a command, up to the end. */
    public static TimeRecord readTimeRecord(BinaryReader reader) {
        TimeRecord timeRecord = reader.remaining() == 0 ? TimeRecord.NONE : TimeRecord.read(reader);
        reader.expectEnd();
        return timeRecord;
    }

    /** Reads a command up to its time record. */
    public static Command read(BinaryReader reader) {
        int version = reader.readByte();
        if (version != VERSION) {
            throw new MalformedEncodingException("unknown version of a command: " + version);
        }
        int kind = reader.readByte();
        return switch (kind) {
            case KIND_CHANGES -> new Command.Changes(readChanges(reader));
            case KIND_RECORDED_CHANGES -> readRecordedChanges(reader);
            case KIND_INDEXES_DEFINED -> new Command.TableDefined(readMetadata(reader, false));
            case KIND_TABLE_WITH_STREAM_DEFINED ->
                    new Command.TableDefined(readMetadata(reader, true));
            case KIND_RECORDS_TRUNCATED ->
                    new Command.RecordsTruncated(reader.readVarint(), reader.readVarint());
            case KIND_RECORDS_IN_LOG -> new Command.RecordsInLog();
            case KIND_SCRUBBED -> new Command.Scrubbed(ScrubState.read(reader));
            case KIND_TIMESTAMPS_BOUNDED -> new Command.TimestampsBounded(reader.readFixed64());
            case KIND_INDEX_CHANGES ->
                    new Command.IndexChanges(
                            new GroupId(reader.readVarint()),
                            FeedPosition.read(reader),
                            readChanges(reader));
            case KIND_COLLECTION_CHANGES -> readCollectionChanges(reader);
            case KIND_TRACKED_CHANGE -> readTrackedChange(reader, false);
            case KIND_STAMPED_CHANGE -> readTrackedChange(reader, true);
            case KIND_TOMBSTONE_PURGED ->
                    new Command.TombstonePurged(
                            new PlacementKey(reader.readBytes()), reader.readFixed64());
            case KIND_TOMBSTONES_DROPPED ->
                    new Command.TableDefined(readMetadata(reader, reader.readBoolean()), true);
            case KIND_EXPIRIES_CHANGED -> ExpiryFields.read(reader);
            case KIND_PREPARED -> readPrepared(reader);
            case KIND_TRANSACTION_FINISHED -> readFinished(reader);
            case KIND_SPLIT_OFF -> SplitFields.read(reader);
            case KIND_SPLIT_DECLINED -> new Command.SplitDeclined(new GroupId(reader.readVarint()));
            default -> throw new MalformedEncodingException("unknown kind of command: " + kind);
        };
    }

    /** Decodes a command that fills an array, such as the payload of a log entry. */
    public static Command decode(byte[] payload) {
        return decode(EncodedCommand.of(payload));
    }

    private static List<Change> readChanges(BinaryReader reader) {
        int count = reader.readCount(MIN_CHANGE_BYTES);
        if (count == 1) {
            return List.of(readChange(reader));
        }
        List<Change> changes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            changes.add(readChange(reader));
        }
        return changes;
    }

    private static Command.RecordedChanges readRecordedChanges(BinaryReader reader) {
        int count = reader.readCount(1 + MIN_CHANGE_BYTES);
        List<Change> changes = new ArrayList<>(count);
        List<Optional<Item>> before = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            before.add(readBefore(reader));
            changes.add(readChange(reader));
        }
        return new Command.RecordedChanges(changes, before);
    }

    private static Optional<Item> readBefore(BinaryReader reader) {
        return reader.readBoolean() ? Optional.of(ItemCodec.readItem(reader)) : Optional.empty();
    }

    private static Command.CollectionChanges readCollectionChanges(BinaryReader reader) {
        boolean recorded = reader.readBoolean();
        int count = reader.readCount(MIN_COLLECTION_CHANGE_BYTES);
        List<Change> changes = new ArrayList<>(count);
        List<Optional<Item>> before = new ArrayList<>(count);
        List<Command.CollectionEffect> effects = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            before.add(readBefore(reader));
            changes.add(readChange(reader));
            effects.add(new Command.CollectionEffect(reader.readVarint(), reader.readVarint32()));
        }
        return new Command.CollectionChanges(
                new Command.RecordedChanges(changes, before), recorded, effects);
    }

    private static TableMetadata readMetadata(BinaryReader reader, boolean streamed) {
        long version = reader.readVarint();
        TableDefinition definition =
                TableDescriptorCodec.definitionFromItem(ItemCodec.readItem(reader));
        SequencedMap<TableId, Long> since = new LinkedHashMap<>();
        for (int left = reader.readCount(2); left > 0; left--) {
            TableId index = new TableId(reader.readVarint());
            since.put(index, reader.readVarint());
        }
        return new TableMetadata(
                version,
                definition,
                since,
                streamed ? Optional.of(StreamFields.readBounds(reader)) : Optional.empty());
    }

    private static Change readChange(BinaryReader reader) {
        int type = reader.readByte();
        return switch (type) {
            case CHANGE_PUT -> {
                PlacementKey key = new PlacementKey(reader.readBytes());
                yield new Change.Put(key, StoredItem.parse(readImage(reader)));
            }
            case CHANGE_DELETE ->
                    new Change.Delete(new PlacementKey(reader.readBytes()), reader.readFixed64());
            default -> throw new MalformedEncodingException("unknown type of change: " + type);
        };
    }

    /**
     * Reads an item's image. If it makes up most of the command, it shares the command's array,
     * also between the replicas of one process. A smaller image is copied, so that it does not keep
     * the whole command in memory.
     */
    private static StoreValue readImage(BinaryReader reader) {
        int length = reader.readFixed32();
        byte[] command = reader.unsafeArray();
        return length > command.length / 2
                ? new StoreValue(command, reader.skip(length), length)
                : StoreValue.of(reader.readRaw(length));
    }
}
