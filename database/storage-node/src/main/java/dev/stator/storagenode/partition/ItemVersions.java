package dev.stator.storagenode.partition;

import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.table.GlobalTable;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.Command.VersionStamp;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.format.Tombstone;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionRequest.Expire;
import dev.stator.protocol.items.PartitionRequest.OnItem;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.ConditionFailed;
import dev.stator.protocol.items.PartitionResponse.Refused;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.replication.Invariants;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The versions of a global table's keys, as the leader of a partition assigns and compares them. A
 * key has the version of its item or, without an item, of its tombstone. That version never falls,
 * except by a purge.
 *
 * <ul>
 *   <li>A local write gets the version of the clock, or the next one above the key's. So does the
 *       delete of a missing item. The write's timestamp is not used, since other keys may have
 *       pushed it far ahead.
 *   <li>A write of another region brings its version. It gets a local timestamp like any other, so
 *       a wrong clock there has no effect on transactions or on the archive here.
 *   <li>Expiry deletes with the item's version, so that it loses against a renewal in any region.
 *   <li>Another region's expiry deletes an item only if the setting and the clock here agree. Else
 *       the item is {@linkplain Version#kept kept}, which travels back like a local write.
 *   <li>A transaction that only checks an item leaves its version as it is.
 * </ul>
 */
record ItemVersions(
        PartitionHost host,
        CommittedItems items,
        TableRules rules,
        Timestamps timestamps,
        long tableId) {
    static final ConditionFailed OUTDATED = new ConditionFailed(Optional.empty(), 0);

    private static final Refused OUTDATED_ROUND =
            new Refused(RemoteCall.ApplyWrites.OUTDATED_ROUND, 0);

    /** How far another region's clock may be ahead when it expires an item. */
    static final long EXPIRY_SKEW_MILLIS = TimeUnit.MINUTES.toMillis(5);

    /** The time before a kept item may expire again, indexed by how often it was kept. */
    private static final List<Integer> KEPT_SECONDS = List.of(0, 0, 10, 100, 1_000, 10_000, 86_400);

    boolean isGlobal() {
        return rules.global() != null;
    }

    private GlobalTable.Definition global() {
        return Objects.requireNonNull(rules.global());
    }

    /**
     * Reads the tombstone of a missing item into its queue. It does not run {@code then} if the
     * queue is abandoned meanwhile.
     */
    void readTombstone(KeyQueue queue, Runnable then, Consumer<PartitionResponse> refused) {
        byte[] key = StoreKey.of(StoreKey.tombstones(tableId), queue.key());
        items.read(
                key,
                row -> {
                    try {
                        queue.tombstone(row == null ? null : Tombstone.parse(row.toArray()));
                    } catch (MalformedEncodingException e) {
                        host.corrupt(key, String.valueOf(e.getMessage()));
                        refused.accept(Refusals.UNDECODABLE);
                        return;
                    }
                    if (!queue.abandoned()) {
                        then.run();
                    }
                },
                () -> refused.accept(Refusals.DAMAGED));
    }

    /** Returns null for a key that has neither an item nor a tombstone. */
    private @Nullable Version of(KeyQueue queue) {
        StoredItem item = queue.image();
        if (item != null) {
            return item.version(global().region());
        }
        Tombstone tombstone = queue.tombstone();
        return tombstone == null ? null : tombstone.version();
    }

    WriteOutcome evaluate(KeyQueue queue, Write write) {
        return write.change() instanceof Change.Replicated replicated
                ? evaluate(queue, replicated)
                : withTombstone(write.change(), WriteOutcome.evaluate(write, queue.image(), rules));
    }

    WriteOutcome evaluate(KeyQueue queue, Prepare prepare) {
        return withTombstone(
                prepare.change().orElse(null),
                WriteOutcome.evaluate(prepare, queue.image(), rules));
    }

    /**
     * Makes the delete of a missing item write a tombstone, because another region may have the
     * item.
     */
    private WriteOutcome withTombstone(@Nullable Change change, WriteOutcome result) {
        return isGlobal() && change instanceof Change.Delete && result.equals(WriteOutcome.NO_ITEM)
                ? WriteOutcome.BLIND_DELETE
                : result;
    }

    private WriteOutcome evaluate(KeyQueue queue, Change.Replicated change) {
        if (!isGlobal() || !global().takesWritesOf(change.fromReplicaId())) {
            return new WriteOutcome.Unchanged(Refusals.UNKNOWN_REPLICA);
        }
        if (change.round() < global().round() - 1) {
            return new WriteOutcome.Unchanged(OUTDATED_ROUND);
        }
        if (!wins(queue, change)) {
            return new WriteOutcome.Unchanged(OUTDATED);
        }
        StoredItem before = queue.image();
        Item after =
                before != null && isEarlyExpiry(change.write().version(), before)
                        ? before.item()
                        : change.write().item().orElse(null);
        int sizeBytes = after == null ? 0 : ItemSize.of(after);
        return new WriteOutcome.Changed(
                after,
                sizeBytes,
                new Written(
                        Optional.empty(),
                        Optional.empty(),
                        before == null ? 0 : before.sizeBytes(),
                        sizeBytes));
    }

    private boolean isEarlyExpiry(Version write, StoredItem item) {
        if (!write.isExpiryOf(item.version(global().region()))) {
            return false;
        }
        long skewSeconds = TimeUnit.MILLISECONDS.toSeconds(EXPIRY_SKEW_MILLIS);
        ExpiryClock clock = host.expiryClock();
        return !rules.isExpired(item.item(), clock.movedTo(clock.nowSeconds() + skewSeconds));
    }

    /**
     * Returns whether a kept item's backoff is over. Regions that keep disagreeing thus exchange it
     * ever more slowly.
     */
    boolean mayExpire(StoredItem item) {
        int timesKept = isGlobal() ? item.version(global().region()).timesKept() : 0;
        long seconds = KEPT_SECONDS.get(Math.min(timesKept, KEPT_SECONDS.size() - 1));
        return seconds == 0
                || timestamps.hasPassed(
                        item.timestampMicros() + TimeUnit.SECONDS.toMicros(seconds));
    }

    /**
     * Returns whether a remote write replaces the key's version. Regions may expire an item in
     * different rounds; all keep the later round, so that they purge together.
     */
    private boolean wins(KeyQueue queue, Change.Replicated change) {
        VersionedItem write = change.write();
        Version present = of(queue);
        if (!write.version().equals(present)) {
            return present == null || write.version().isAbove(present);
        }
        Tombstone equal = queue.tombstone();
        return equal != null ? write.round() > equal.round() : change.replacesEqual();
    }

    /** The clock must have passed the version, so that the next write of the key lies above it. */
    boolean isPurgeable(KeyQueue queue, Version version) {
        Tombstone tombstone = queue.tombstone();
        return isGlobal()
                && tombstone != null
                && tombstone.version().equals(version)
                && tombstone.round() <= global().round() - GlobalTable.TOMBSTONE_ROUNDS
                && timestamps.hasPassed(version.micros());
    }

    /** Returns the stamp of a change, or null if the table is in one region. */
    @Nullable VersionStamp stampOf(
            KeyQueue queue, OnItem<?> cause, long timestampMicros, boolean isDelete) {
        if (!isGlobal()) {
            return null;
        }
        if (cause instanceof Write write && write.change() instanceof Change.Replicated change) {
            Version remote = change.write().version();
            return checkMonotonic(
                    queue,
                    remote.isDelete() && !isDelete
                            ? new VersionStamp(remote.kept(), 0, true)
                            : new VersionStamp(remote, change.write().round(), false));
        }
        if (cause instanceof Expire) {
            Version item = Objects.requireNonNull(of(queue));
            return checkMonotonic(queue, new VersionStamp(item.expired(), global().round(), true));
        }
        return local(queue, timestampMicros, isDelete);
    }

    /** Returns null also where a transaction has only checked a missing item. */
    @Nullable VersionStamp stampOfCommit(KeyQueue queue, PreparedItems.PreparedItem prepared) {
        if (!isGlobal()) {
            return null;
        }
        if (prepared.change().isPresent()) {
            Command.Change change = prepared.change().get();
            return local(queue, change.timestampMicros(), change instanceof Command.Change.Delete);
        }
        StoredItem checked = queue.image();
        return checked == null
                ? null
                : new VersionStamp(checked.version(global().region()), 0, false);
    }

    private VersionStamp local(KeyQueue queue, long timestampMicros, boolean isDelete) {
        Version present = of(queue);
        long clockMicros = timestamps.clampToClock(timestampMicros);
        long micros = present == null ? clockMicros : Math.max(clockMicros, present.micros() + 1);
        return checkMonotonic(
                queue,
                new VersionStamp(
                        new Version(micros, global().region(), isDelete),
                        isDelete ? global().round() : 0,
                        true));
    }

    private VersionStamp checkMonotonic(KeyQueue queue, VersionStamp next) {
        Version present = of(queue);
        Invariants.check(
                present == null || !present.isAbove(next.version()),
                "no write replaces a higher version",
                queue.key(),
                next);
        return next;
    }

    /**
     * Returns the image with the stamp's version. A table in one region may become global, so its
     * items get a version too if their timestamp is far ahead.
     */
    @Nullable StoredItem stamped(@Nullable StoredItem image, @Nullable VersionStamp stamp) {
        if (image != null
                && stamp == null
                && timestamps.wasAssignedAhead(image.timestampMicros())
                && host.featureLevel() >= FeatureLevel.FAILBACK) {
            return image.with(
                    new Version(timestamps.clampToClock(image.timestampMicros()), "", false), "");
        }
        return image == null || stamp == null
                ? image
                : image.with(stamp.version(), global().region());
    }
}
