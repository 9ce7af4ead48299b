package dev.stator.storagenode.shard.split;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Applies the committed splits of a shard's replicas, and creates the children.
 *
 * <pre>
 *  the entry is committed ──► the child has a replica ──► that is in the WAL ──► one batch for both
 *  (the parent takes no      (it votes, and has no                              positions ──► the store
 *   later entry yet)          items)                                            has it: the child has items
 * </pre>
 *
 * A child begins as a member without items, whether its parent creates it or another member asks
 * for it first. So the promises that it makes meanwhile stay valid. For the child the split is a
 * snapshot that needs no copy. A crash before the store is flushed leaves it without items again,
 * and the parent applies the entry once more. If the parent never applies it, the child gets a
 * snapshot from its leader.
 */
public final class SplitApplier {
    /**
     * The delay before the store is flushed. The next split needs that flush, but it must not slow
     * the child's election.
     */
    private static final long FLUSH_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final ShardContext shard;
    private final KeyOwnership ownership;
    private final SplitHost host;
    private boolean wantsFlush;
    private long flushAtNanos;

    /** The committed entries that each parent has not applied yet. The first one is a split. */
    private final Map<HostedReplica, Deque<LogEntry>> held = new LinkedHashMap<>();

    public SplitApplier(ShardContext shard, KeyOwnership ownership, SplitHost host) {
        this.shard = shard;
        this.ownership = ownership;
        this.host = host;
    }

    /**
     * Returns whether the entry is a split or waits behind one. This class then applies it later.
     */
    public boolean holdsBack(HostedReplica parent, LogEntry entry) {
        boolean holds = isSplit(entry) || (!held.isEmpty() && held.containsKey(parent));
        if (holds) {
            held.computeIfAbsent(parent, _ -> new ArrayDeque<>()).add(entry);
        }
        return holds;
    }

    private static boolean isSplit(LogEntry entry) {
        return entry.kind() == LogEntry.Kind.COMMAND && CommandCodec.isSplit(entry.payload());
    }

    /** Applies the held entries that can be applied. It is called between events. */
    public void advance() {
        if (!held.isEmpty()) {
            List.copyOf(held.keySet()).forEach(this::advance);
        }
        if (wantsFlush && shard.nowNanos() - flushAtNanos >= 0) {
            wantsFlush = false;
            shard.port().flushStore(() -> {});
        }
    }

    private void advance(HostedReplica parent) {
        Deque<LogEntry> entries = held.getOrDefault(parent, new ArrayDeque<>());
        while (!entries.isEmpty()) {
            LogEntry entry = entries.element();
            Optional<Command.SplitOff> split = splitIn(entry);
            if (split.isEmpty()) {
                parent.storage().apply(entry, UnaryOperator.identity());
            } else if (!split(parent, entry, split.get())) {
                return;
            }
            entries.remove();
        }
        held.remove(parent);
    }

    private static Optional<Command.SplitOff> splitIn(LogEntry entry) {
        try {
            return isSplit(entry)
                    ? Optional.of((Command.SplitOff) CommandCodec.decode(entry.payload()))
                    : Optional.empty();
        } catch (MalformedEncodingException e) {
            return Optional.empty(); // Applying the entry then stops the replica.
        }
    }

    /**
     * Applies a split. Returns false while the WAL lacks the child, because a restart would not
     * know the owner of its items.
     */
    private boolean split(HostedReplica parent, LogEntry entry, Command.SplitOff split) {
        ReplicaDescriptor origin = parent.descriptor();
        ReplicaDescriptor descriptor =
                new ReplicaDescriptor(
                        split.child(),
                        origin.tableId(),
                        split.range(),
                        split.members(),
                        origin.localSchema());
        host.hostChild(descriptor, entry.lsn());
        HostedReplica child =
                host.member(split.child())
                        .filter(found -> !found.stopped() && found.group().isRebuiltBy(entry.lsn()))
                        .orElse(null);
        Invariants.check(
                host.member(split.child()).filter(found -> found.storage().hasItems()).isEmpty(),
                "a child has no items while its parent has them");
        if (child == null) {
            List<RangeDelete> gone =
                    StoreKey.sharedOf(descriptor).stream().map(RangeDelete::new).toList();
            parent.storage().apply(entry, batch -> batch.withoutChild(gone));
        } else if (ownership.mayGetRows(child.id())) {
            parent.storage()
                    .apply(
                            entry,
                            batch -> {
                                ownership.beginFilling(child, batch.child().orElseThrow());
                                return batch;
                            });
        } else {
            return false;
        }
        host.wasSplit(parent);
        wantsFlush = true;
        flushAtNanos = shard.nowNanos() + FLUSH_AFTER_NANOS;
        return true;
    }

    /**
     * Takes the store's progress with a group, and returns whether a child has thereby got its
     * items.
     */
    public boolean onApplied(HostedReplica child, long lsn) {
        StoreBatch first = ownership.endFilling(child, lsn);
        return first != null && child.storage().install(lsn, first.state());
    }

    /**
     * Returns whether the child of the replica's last split may be in one store only, while the log
     * still has the split. The parent then sends no snapshot: the receiver would count as a second
     * store of keys that it lacks, and the log that has them would be truncated.
     */
    public boolean awaitsSecondStore(HostedReplica parent) {
        return untruncatedChild(parent).isPresent();
    }

    /**
     * Returns {@link #awaitsSecondStore} for a parent that needs to send a snapshot. It also makes
     * the child truncate the log that it keeps for a member that is down.
     */
    public boolean holdsSnapshotBack(HostedReplica parent) {
        Optional<HostedReplica> child = untruncatedChild(parent);
        child.ifPresent(replica -> replica.forceTruncation(shard.nowNanos()));
        return child.isPresent();
    }

    private Optional<HostedReplica> untruncatedChild(HostedReplica parent) {
        return parent.partition()
                .committed()
                .splits()
                .last()
                .filter(last -> parent.group().baseLsn() < last.lsn())
                .flatMap(last ->
                        host.member(last.child())
                                .filter(child -> child.group().baseLsn() <= last.lsn()));
    }

    /** Abandons the splits of a replica that stops or gives up its items. */
    public void forget(HostedReplica replica) {
        held.remove(replica);
        ownership.abandonFilling(replica);
    }
}
