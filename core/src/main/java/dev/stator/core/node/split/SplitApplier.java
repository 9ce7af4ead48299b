package dev.stator.core.node.split;

import dev.stator.core.format.Command;
import dev.stator.core.format.CommandCodec;
import dev.stator.core.format.StoreKey;
import dev.stator.core.node.context.ShardContext;
import dev.stator.core.node.replica.HostedReplica;
import dev.stator.core.store.RangeDelete;
import dev.stator.core.store.StoreBatch;
import dev.stator.core.wire.ReplicaDescriptor;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Applies the splits that a shard's replicas find committed, and brings the children into being.
 *
 * <pre>
 *  the entry is committed ──► the child has a replica ──► that is in the WAL ──► one batch for both
 *  (the parent takes no      (it votes, and has no                              positions ──► the store
 *   later entry yet)          items)                                            has it: the child is whole
 * </pre>
 *
 * A child begins as a member without items, whether its parent makes it here or another member asks
 * for it first; so what it has promised meanwhile stands. The split is to it a snapshot that needs
 * no copy. A crash before the store is flushed leaves it without items again, and the parent
 * applies the entry once more. Where the parent never applies it, the child gets a snapshot from
 * its leader.
 */
public final class SplitApplier {
    /** The next split waits for a flush of this one; the child's election is not to. */
    private static final long FLUSH_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final ShardContext shard;
    private final KeyOwnership ownership;
    private final SplitHost host;
    private boolean wantsFlush;
    private long flushAtNanos;

    /** Committed entries that are not applied yet; the first one is a split. */
    private final Map<HostedReplica, Deque<LogEntry>> held = new LinkedHashMap<>();

    public SplitApplier(ShardContext shard, KeyOwnership ownership, SplitHost host) {
        this.shard = shard;
        this.ownership = ownership;
        this.host = host;
    }

    /** Whether the committed entry is applied later, from here. */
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

    /** To be called between events. */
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
            return Optional.empty(); // The replica finds that it cannot apply it.
        }
    }

    /** Returns false while the WAL lacks the child: a start would not know whose its items are. */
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
                        .filter(found ->
                                !found.stopped() && found.group().isMadeWholeBy(entry.lsn()))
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

    /** The store has applied a group's log up to the LSN; returns whether that made it whole. */
    public boolean onApplied(HostedReplica child, long lsn) {
        StoreBatch first = ownership.endFilling(child, lsn);
        return first != null && child.storage().install(lsn, first.state());
    }

    /**
     * Whether the child of a replica's last split may be in one store only, while the log still has
     * the split. Then the parent sends no snapshot: its receiver would count as a second store of
     * keys that it lacks, and the log that has them would be cut.
     */
    public boolean awaitsSecondStore(HostedReplica parent) {
        return uncutChild(parent).isPresent();
    }

    /** The same where a snapshot is needed: the child keeps no log for a member that is away. */
    public boolean holdsSnapshotBack(HostedReplica parent) {
        Optional<HostedReplica> child = uncutChild(parent);
        child.ifPresent(uncut -> uncut.leaveBehind(shard.nowNanos()));
        return child.isPresent();
    }

    private Optional<HostedReplica> uncutChild(HostedReplica parent) {
        return parent.partition()
                .splits()
                .last()
                .filter(last -> parent.group().baseLsn() < last.lsn())
                .flatMap(last ->
                        host.member(last.child())
                                .filter(child -> child.group().baseLsn() <= last.lsn()));
    }

    /** The replica gives its items up, or stops. */
    public void forget(HostedReplica replica) {
        held.remove(replica);
        ownership.abandonFilling(replica);
    }
}
