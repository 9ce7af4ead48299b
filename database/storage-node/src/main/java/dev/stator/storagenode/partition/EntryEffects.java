package dev.stator.storagenode.partition;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.format.ChangeRecord;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.Command.Change;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.EncodedCommand;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.PartitionState.ChangeRecords;
import dev.stator.protocol.format.SealedRow;
import dev.stator.protocol.format.SplitHistory;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.format.Tombstone;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.Configuration;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The effects of a log entry on the store and on the partition's state. They depend only on the
 * entry and that state, so they are the same at every replica.
 *
 * @param items the writes that pass through the item cache: items, sizes of item collections, and
 *     tombstones
 * @param rows all other writes: entries of local indexes, and the group's own rows
 * @param maxPutMicros the latest timestamp of a put in the entry, or zero
 * @param maxDeleteMicros the latest timestamp of a delete in the entry, or zero
 * @param tracked the change's stream record, expiry time and version; null if it has none
 * @param stateCommand the command if it makes or declines a split, logs the scrub, bounds the
 *     timestamps or drops the tombstones; otherwise null
 */
record EntryEffects(
        List<StoreWrite> items,
        List<StoreWrite> rows,
        List<RangeDelete> rangeDeletes,
        long maxPutMicros,
        long maxDeleteMicros,
        ChangeRecords records,
        Command.@Nullable TrackedChange tracked,
        @Nullable Command stateCommand) {

    private static final byte[] EMPTY_VALUE = {};

    /** A longer truncation uses a range delete. A usual one covers at most a second's entries. */
    private static final long ROW_DELETES_MAX = 32_768;

    /**
     * The bound in the state rises in steps of about a second, so that most entries leave it
     * unchanged.
     */
    private static final long BOUND_STEP_MICROS = 1 << 20;

    private EntryEffects(
            List<StoreWrite> items,
            List<StoreWrite> rows,
            List<RangeDelete> rangeDeletes,
            List<Change> changes,
            ChangeRecords records) {
        this(
                items,
                rows,
                rangeDeletes,
                maxPutOf(changes),
                maxDeleteOf(changes),
                records,
                null,
                null);
    }

    /**
     * @throws MalformedEncodingException if this replica does not know the command
     */
    static EntryEffects of(
            LogEntry entry, ReplicaDescriptor partition, LocalIndexes local, ChangeRecords before) {
        if (entry.kind() != LogEntry.Kind.COMMAND) {
            return withoutWrites(before);
        }
        EncodedCommand command = EncodedCommand.of(entry.payload());
        return of(new LoggedCommand(entry.lsn(), command), partition, local, before);
    }

    /** Returns the state after the entry. Most entries leave it unchanged, and allocate nothing. */
    PartitionState stateAfter(PartitionState before, LogEntry entry) {
        long maxDelete = Math.max(before.maxDeleteMicros(), maxDeleteMicros);
        long bound = boundAfter(before.timestampBoundMicros());
        boolean changesMembers = entry.kind() == LogEntry.Kind.CONFIGURATION;
        if (bound == before.timestampBoundMicros()
                && maxDelete == before.maxDeleteMicros()
                && entry.ballot().equals(before.appliedBallot())
                && records.equals(before.records())
                && !changesMembers
                && stateCommand == null) {
            return before;
        }
        return new PartitionState(
                entry.ballot(),
                maxDelete,
                records,
                changesMembers ? Optional.of(Configuration.of(entry)) : before.configuration(),
                splitsAfter(before.splits(), entry.lsn()),
                stateCommand instanceof Command.Scrubbed(ScrubState scrub) ? scrub : before.scrub(),
                bound);
    }

    private long boundAfter(long before) {
        if (before == PartitionState.UNBOUNDED
                && stateCommand instanceof Command.TimestampsBounded(long micros)) {
            return micros;
        }
        return maxPutMicros <= before ? before : maxPutMicros | (BOUND_STEP_MICROS - 1);
    }

    private SplitHistory splitsAfter(SplitHistory before, long lsn) {
        return switch (stateCommand) {
            case Command.SplitOff split ->
                    SplitHistory.after(new SplitHistory.Split(lsn, split.child(), split.range()));
            case Command.SplitDeclined(GroupId child) -> before.declined(child);
            case null, default -> before;
        };
    }

    /**
     * @param state the partition's encoded state after the entry
     */
    StoreBatch toBatch(ReplicaDescriptor partition, LogEntry entry, byte[] state) {
        StoreBatch batch =
                new StoreBatch(
                        partition.group().value(),
                        entry.lsn(),
                        state,
                        writes(),
                        rangeDeletes,
                        Optional.empty(),
                        Optional.empty(),
                        entry.sizeBytes());
        if (stateCommand instanceof Command.SplitOff split) {
            return batch.splitting(
                    SplitRows.firstBatch(split, entry.lsn(), PartitionState.decode(state)));
        }
        return isForStream() ? batch.logging(entry) : batch;
    }

    /** A command, and the entry that holds it. */
    private record LoggedCommand(long lsn, EncodedCommand command) {}

    private static EntryEffects of(
            LoggedCommand entry,
            ReplicaDescriptor partition,
            LocalIndexes local,
            ChangeRecords before) {
        GroupId group = partition.group();
        EncodedCommand encoded = entry.command();
        return switch (CommandCodec.decode(encoded)) {
            case Command.Changes(List<Change> changes) -> {
                List<StoreWrite> items = writes(partition, changes);
                yield new EntryEffects(items, List.of(), List.of(), changes, before);
            }
            case Command.RecordedChanges(List<Change> changes, var _) -> {
                ChangeRecords after = before.plus(entry.lsn(), encoded.sizeBytes());
                List<StoreWrite> row = recordRow(group, entry, after);
                List<StoreWrite> items = writes(partition, changes);
                yield new EntryEffects(items, row, List.of(), changes, after);
            }
            case Command.CollectionChanges command ->
                    ofCollection(entry, command, partition, local, before);
            case Command.TrackedChange tracked -> {
                EntryEffects change =
                        of(
                                new LoggedCommand(entry.lsn(), tracked.change()),
                                partition,
                                local,
                                before);
                yield change.with(partition, tracked);
            }
            case Command.Prepared prepared -> {
                StoreWrite row =
                        new StoreWrite.Put(
                                StoreKey.prepared(group, prepared.key()), SealedRow.of(encoded));
                yield ofRow(List.of(), row, before);
            }
            case Command.TransactionFinished finished -> {
                StoreWrite row = new StoreWrite.Delete(StoreKey.prepared(group, finished.key()));
                EntryEffects change =
                        finished.change().isEmpty()
                                ? withoutWrites(before)
                                : of(
                                        new LoggedCommand(entry.lsn(), finished.change().get()),
                                        partition,
                                        local,
                                        before);
                yield change.and(row, finished.unchangedAtMicros());
            }
            case Command.TableDefined defined -> defined(partition, defined, encoded, before);
            case Command.TombstonePurged purged -> purged(partition, purged, before);
            case Command.ExpiriesChanged changed ->
                    new EntryEffects(List.of(), rows(group, changed), List.of(), List.of(), before);
            case Command.RecordsTruncated(long upToLsn, long upToBytes) ->
                    truncated(group, before, before.truncated(upToLsn, upToBytes));
            case Command.RecordsInLog _ -> withoutWrites(before.inLogAbove(entry.lsn()));
            case Command.SplitOff split ->
                    changingState(split, SplitRows.ofParent(split, partition), before);
            case Command.SplitDeclined declined -> changingState(declined, List.of(), before);
            case Command.Scrubbed scrubbed -> changingState(scrubbed, List.of(), before);
            case Command.TimestampsBounded bounded -> changingState(bounded, List.of(), before);
            case Command.IndexChanges(var source, var position, var changes) -> {
                StoreWrite row =
                        new StoreWrite.Put(
                                StoreKey.position(group, source), SealedRow.of(position));
                yield ofRow(writes(partition, changes), row, before);
            }
        };
    }

    private static EntryEffects withoutWrites(ChangeRecords after) {
        return new EntryEffects(List.of(), List.of(), List.of(), List.of(), after);
    }

    private static EntryEffects changingState(
            Command command, List<StoreWrite> rows, ChangeRecords before) {
        return new EntryEffects(List.of(), rows, List.of(), 0, 0, before, null, command);
    }

    private static EntryEffects ofCollection(
            LoggedCommand entry,
            Command.CollectionChanges command,
            ReplicaDescriptor partition,
            LocalIndexes local,
            ChangeRecords before) {
        List<Change> changes = command.changes().changes();
        ChangeRecords after =
                command.recorded() ? before.plus(entry.lsn(), entry.command().sizeBytes()) : before;
        List<StoreWrite> items = new ArrayList<>(writes(partition, changes));
        items.addAll(local.sizes(command));
        List<StoreWrite> rows = new ArrayList<>(local.entries(command));
        if (command.recorded()) {
            rows.addAll(recordRow(partition.group(), entry, after));
        }
        return new EntryEffects(items, rows, List.of(), changes, after);
    }

    /**
     * Stores the table's metadata. If time to live is disabled, it also deletes all expiry times.
     */
    private static EntryEffects defined(
            ReplicaDescriptor partition,
            Command.TableDefined defined,
            EncodedCommand encoded,
            ChangeRecords before) {
        GroupId group = partition.group();
        TableMetadata metadata = defined.metadata();
        StoreWrite row = new StoreWrite.Put(StoreKey.metadata(group), SealedRow.of(encoded));
        TableSettings.TimeToLive timeToLive = metadata.definition().timeToLive();
        boolean isTtlDisabled = timeToLive != null && !timeToLive.enabled();
        List<RangeDelete> deletes = new ArrayList<>();
        if (defined.dropsTombstones()) {
            Invariants.check(
                    metadata.definition().global() == null, "a global table keeps its tombstones");
            deletes.add(
                    new RangeDelete(
                            StoreKey.itemsOf(
                                    StoreKey.tombstones(partition.tableId()), partition.range())));
        }
        if (isTtlDisabled) {
            deletes.add(new RangeDelete(StoreKey.allExpiries(group)));
        }
        return new EntryEffects(
                List.of(),
                List.of(row),
                deletes,
                0,
                0,
                before.withOwnRows(),
                null,
                defined.dropsTombstones() ? defined : null);
    }

    private static EntryEffects purged(
            ReplicaDescriptor partition, Command.TombstonePurged purged, ChangeRecords before) {
        StoreWrite delete = new StoreWrite.Delete(tombstoneKey(partition, purged.key()));
        return new EntryEffects(
                List.of(delete), List.of(), List.of(), 0, purged.micros(), before, null, null);
    }

    private static byte[] tombstoneKey(ReplicaDescriptor partition, PlacementKey key) {
        Invariants.check(
                partition.range().contains(key),
                "a tombstone of another partition",
                key,
                partition.range());
        return StoreKey.of(StoreKey.tombstones(partition.tableId()), key);
    }

    /**
     * Deletes the rows of truncated records one by one, even for entries that have none. A store
     * with many range deletes reads slowly after each write.
     */
    private static EntryEffects truncated(
            GroupId group, ChangeRecords before, ChangeRecords after) {
        long first = before.truncatedLsn() + 1;
        long last = Math.min(after.truncatedLsn(), after.rowsToLsn());
        if (last - first >= ROW_DELETES_MAX) {
            RangeDelete delete = new RangeDelete(StoreKey.changes(group, first - 1, last));
            return new EntryEffects(List.of(), List.of(), List.of(delete), List.of(), after);
        }
        List<StoreWrite> rows = new ArrayList<>();
        for (long lsn = first; lsn <= last; lsn++) {
            rows.add(new StoreWrite.Delete(StoreKey.change(group, lsn)));
        }
        return new EntryEffects(List.of(), rows, List.of(), List.of(), after);
    }

    private EntryEffects and(StoreWrite row, long deletedMicros) {
        List<StoreWrite> all = new ArrayList<>(rows);
        all.add(row);
        return new EntryEffects(
                items,
                all,
                rangeDeletes,
                maxPutMicros,
                Math.max(maxDeleteMicros, deletedMicros),
                records,
                tracked,
                stateCommand);
    }

    /** Returns these effects plus those on the stream, on expiry, and for other regions. */
    private EntryEffects with(ReplicaDescriptor partition, Command.TrackedChange change) {
        GroupId group = partition.group();
        List<StoreWrite> all = new ArrayList<>(rows);
        Command.ExpiryMove expiry = change.expiry();
        if (!expiry.equals(Command.ExpiryMove.NONE)) {
            PlacementKey key = StoreKey.placementKey(items.getFirst().key());
            if (expiry.fromSeconds() != 0) {
                all.add(new StoreWrite.Delete(StoreKey.expiry(group, expiry.fromSeconds(), key)));
            }
            if (expiry.toSeconds() != 0) {
                all.add(putExpiry(group, expiry.toSeconds(), key));
            }
        }
        List<StoreWrite> single = items;
        Tombstone tombstone = change.stamp().isPresent() ? change.stamp().get().tombstone() : null;
        if (tombstone != null) {
            PlacementKey key = StoreKey.placementKey(items.getFirst().key());
            single = new ArrayList<>(items);
            single.add(new StoreWrite.Put(tombstoneKey(partition, key), tombstone.toRow()));
        }
        return new EntryEffects(
                single,
                all,
                rangeDeletes,
                maxPutMicros,
                maxDeleteMicros,
                records,
                change,
                stateCommand);
    }

    private static List<StoreWrite> rows(GroupId group, Command.ExpiriesChanged changed) {
        List<StoreWrite> rows = new ArrayList<>();
        for (Command.Expiry expiry : changed.removed()) {
            rows.add(new StoreWrite.Delete(StoreKey.expiry(group, expiry.seconds(), expiry.key())));
        }
        for (Command.Expiry expiry : changed.added()) {
            rows.add(putExpiry(group, expiry.seconds(), expiry.key()));
        }
        changed.search()
                .ifPresent(search ->
                        rows.add(
                                new StoreWrite.Put(
                                        StoreKey.expirySearch(group), SealedRow.of(search))));
        return rows;
    }

    private static StoreWrite putExpiry(GroupId group, long seconds, PlacementKey key) {
        return new StoreWrite.Put(StoreKey.expiry(group, seconds, key), SealedRow.of(EMPTY_VALUE));
    }

    private static List<StoreWrite> recordRow(
            GroupId group, LoggedCommand entry, ChangeRecords after) {
        if (after.areInLog()) {
            return List.of();
        }
        byte[] row = ChangeRecord.row(after.recordedBytes(), entry.command());
        return List.of(new StoreWrite.Put(StoreKey.change(group, entry.lsn()), row));
    }

    private static EntryEffects ofRow(
            List<StoreWrite> items, StoreWrite row, ChangeRecords before) {
        return new EntryEffects(items, List.of(row), List.of(), List.of(), before.withOwnRows());
    }

    /** Returns whether the entry makes or declines a split. */
    boolean decidesSplit() {
        return stateCommand instanceof Command.SplitOff
                || stateCommand instanceof Command.SplitDeclined;
    }

    boolean dropsTombstones() {
        return stateCommand instanceof Command.TableDefined;
    }

    boolean isOfScrub() {
        return stateCommand instanceof Command.Scrubbed;
    }

    /** Returns whether the entry belongs in the change log. */
    boolean isForStream() {
        return tracked != null && tracked.isKept();
    }

    /** Returns the item's new expiry time in seconds since 1970, or zero if it gets no new one. */
    long newExpirySeconds() {
        return tracked == null ? 0 : tracked.expiry().toSeconds();
    }

    /** Returns the writes of both items and rows. */
    List<StoreWrite> writes() {
        if (rows.isEmpty()) {
            return items;
        }
        List<StoreWrite> all = new ArrayList<>(items);
        all.addAll(rows);
        return all;
    }

    private static long maxPutOf(List<Change> changes) {
        long max = 0;
        for (int i = 0; i < changes.size(); i++) {
            if (changes.get(i) instanceof Change.Put put) {
                max = Math.max(max, put.item().timestampMicros());
            }
        }
        return max;
    }

    private static long maxDeleteOf(List<Change> changes) {
        long max = 0;
        for (Change change : changes) {
            if (change instanceof Change.Delete delete) {
                max = Math.max(max, delete.timestampMicros());
            }
        }
        return max;
    }

    private static List<StoreWrite> writes(ReplicaDescriptor partition, List<Change> changes) {
        if (changes.size() == 1) {
            return List.of(write(partition, changes.getFirst()));
        }
        List<StoreWrite> writes = new ArrayList<>(changes.size());
        for (Change change : changes) {
            writes.add(write(partition, change));
        }
        return writes;
    }

    private static StoreWrite write(ReplicaDescriptor partition, Change change) {
        Invariants.check(
                partition.range().contains(change.key()),
                "a change of another partition",
                change.key(),
                partition.range());
        byte[] key = StoreKey.of(partition.tableId(), change.key());
        return switch (change) {
            case Change.Put(PlacementKey ignored, StoredItem item) ->
                    new StoreWrite.Put(key, item.value());
            case Change.Delete ignored -> new StoreWrite.Delete(key);
        };
    }
}
