package dev.stator.storagenode.shard.scrub;

import dev.stator.model.Bytes;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.scrub.ScrubMessage;
import dev.stator.protocol.scrub.ScrubMessage.DigestFound;
import dev.stator.protocol.scrub.ScrubMessage.DigestWanted;
import dev.stator.protocol.scrub.ScrubMessage.NoDigest;
import dev.stator.protocol.scrub.ScrubMessage.RepairEnded;
import dev.stator.protocol.scrub.ScrubMessage.RepairWanted;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.port.ScrubPort;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.port.SnapshotView;
import dev.stator.storagenode.shard.replica.HostedReplica;
import dev.stator.storagenode.shard.snapshot.Repairs;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One replica as it was at an entry of the scrub. It holds a view of the store, and answers the
 * leader's requests from it, one at a time.
 */
final class ScrubView {
    private final ShardContext shard;
    private final ScrubPort port;
    private final Repairs repairs;
    private final HostedReplica replica;
    private final ReplicaDescriptor descriptor;
    private final long lsn;

    /** Null until the store has opened it, and once it is closed. */
    private @Nullable SnapshotView view;

    private StorePosition position = StorePosition.NONE;

    /** The request that came before the view was open. */
    private @Nullable Runnable waiting;

    /** Whether a request is being answered. The view stays open meanwhile. */
    private boolean isBusy = true;

    private boolean isClosed;
    private long askedNanos;

    /** Whether the leader has asked for each row, after which it may wait for the archive. */
    private boolean isListed;

    /** The outcome of the repair, for a leader that asks again. */
    private @Nullable RepairEnded repairResult;

    /** The scrub's entry must be the last one that the replica has applied. */
    ScrubView(ShardContext shard, ScrubPort port, Repairs repairs, HostedReplica replica) {
        this.shard = shard;
        this.port = port;
        this.repairs = repairs;
        this.replica = replica;
        this.descriptor = replica.partition().descriptor();
        this.lsn = replica.partition().committedLsn();
        this.askedNanos = shard.nowNanos();
    }

    long lsn() {
        return lsn;
    }

    /**
     * Returns for how long the leader has not needed this view; negative while the leader may still
     * be waiting for the archive.
     */
    long unusedNanos() {
        return shard.nowNanos() - askedNanos - (isListed ? ArchiveQuery.URGENT_TIMEOUT_NANOS : 0);
    }

    void open() {
        port.viewAfterBatches(opened -> {
            view = opened;
            position = opened.position(replica.id());
            idle();
            Runnable request = waiting;
            waiting = null;
            if (request != null) {
                request.run();
            }
        });
    }

    void close() {
        isClosed = true;
        if (!isBusy && view != null) {
            view.close();
            view = null;
        }
    }

    private void idle() {
        isBusy = false;
        if (isClosed) {
            close();
        }
    }

    private void answer(Address leader, ScrubMessage answer) {
        idle();
        shard.send(leader, new Message.Scrub(answer));
    }

    void onDigestWanted(Address leader, DigestWanted wanted) {
        askedNanos = shard.nowNanos();
        isListed |= wanted.ofEachRow();
        if (isBusy) {
            waiting = view == null ? () -> onDigestWanted(leader, wanted) : null;
        } else if (view == null || position.appliedLsn() != lsn) {
            shard.send(leader, new Message.Scrub(new NoDigest(replica.id(), lsn, false)));
        } else {
            isBusy = true;
            Deque<StoreRange> left = new ArrayDeque<>();
            for (StoreRange range : StoreKey.allOf(descriptor)) {
                range.notBelow(wanted.from().unsafeArray()).ifPresent(left::add);
            }
            digest(leader, wanted, left, new Digester(wanted.bytesMax(), wanted.ofEachRow()));
        }
    }

    private void digest(
            Address leader, DigestWanted wanted, Deque<StoreRange> left, Digester digester) {
        if (digester.isFull() || left.isEmpty()) {
            answer(
                    leader,
                    new DigestFound(
                            replica.id(),
                            lsn,
                            wanted.ofEachRow(),
                            digester.finish(position.state())));
            return;
        }
        Objects.requireNonNull(view)
                .scan(
                        new ShardPort.StoreScan(left.remove(), true, digester),
                        () -> digest(leader, wanted, left, digester),
                        detail -> {
                            replica.storage().damaged(detail);
                            answer(leader, new NoDigest(replica.id(), lsn, true));
                        });
    }

    void onRepairWanted(Address leader, RepairWanted wanted) {
        askedNanos = shard.nowNanos();
        if (repairResult != null) {
            shard.send(leader, new Message.Scrub(repairResult));
        } else if (!isBusy) {
            isBusy = true;
            repair(
                    wanted,
                    isRepaired -> {
                        repairResult = new RepairEnded(replica.id(), lsn, isRepaired);
                        answer(leader, repairResult);
                    });
        }
    }

    private void repair(RepairWanted wanted, Consumer<Boolean> then) {
        NavigableMap<Bytes, StoreWrite> rows = new TreeMap<>();
        wanted.keys().forEach(key -> rows.put(key, new StoreWrite.Delete(key.unsafeArray())));
        if (view == null || position.appliedLsn() != lsn || rows.isEmpty()) {
            then.accept(false);
            return;
        }
        StoreRange range =
                new StoreRange(
                        rows.firstKey().unsafeArray(),
                        StoreRange.after(rows.lastKey().unsafeArray()));
        if (!mayRepair(range)) {
            then.accept(false);
            return;
        }
        view.scan(
                new ShardPort.StoreScan(
                        range,
                        true,
                        (key, value) -> {
                            rows.replace(Bytes.wrap(key), new StoreWrite.Put(key, value));
                            return true;
                        }),
                () ->
                        port.keepEvidence(
                                replica.id(),
                                lsn,
                                List.copyOf(rows.values()),
                                isKept -> {
                                    if (isKept && mayRepair(range)) {
                                        replace(range, wanted.source(), then);
                                    } else {
                                        then.accept(false);
                                    }
                                }),
                detail -> {
                    replica.storage().damaged(detail);
                    then.accept(false);
                });
    }

    /** Returns whether the replica follows, and still owns all keys of the range. */
    private boolean mayRepair(StoreRange range) {
        return replica.isUsable()
                && !replica.leads()
                && StoreKey.allOf(replica.partition().descriptor()).stream()
                        .anyMatch(own -> own.contains(range));
    }

    private void replace(StoreRange range, NodeId source, Consumer<Boolean> then) {
        repairs.repairWrongRows(
                replica,
                range,
                source,
                isReplaced -> {
                    if (isReplaced) {
                        // No log has the new rows, so a crash before the flush would bring the
                        // wrong ones back.
                        shard.port().flushStore(() -> then.accept(true));
                    } else {
                        then.accept(false);
                    }
                });
    }
}
