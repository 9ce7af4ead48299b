package dev.stator.storagenode.shard.snapshot;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.messages.SnapshotMessage.SnapshotChunk;
import dev.stator.protocol.messages.SnapshotMessage.SnapshotOffer;
import dev.stator.protocol.partitions.SnapshotCursor;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One snapshot on its way from a leader to one member.
 *
 * <pre>
 *           SnapshotWanted             the last chunk is taken; no progress for a while;
 *  OFFERED ───────────────► SENDING ─► the leadership ends; a split; the store is damaged ──► ENDED
 * </pre>
 *
 * A receiver that gives items up for the snapshot gets no chunk before the sender has read all of
 * its own copy without damage: the receiver's may be the only other one.
 *
 * <p>A few chunks are in flight at a time, and unacknowledged ones are sent again. The next
 * transfer, from any leader, continues where this one has ended.
 */
final class SnapshotTransfer {
    /** The most chunks that are sent and not yet acknowledged. */
    static final int WINDOW = 4;

    /**
     * Rows that are only checked count in the shard's pacing with their size divided by this
     * number.
     */
    private static final int CHECKED_PART = 8;

    private final ShardContext shard;
    private final SnapshotSender sender;
    private final SnapshotPacer pacer;
    private final HostedReplica replica;
    private final NodeId follower;
    private final long id;

    /**
     * Whether the feature level allows cursors. If not, all rows come from one view and without a
     * pause, since the log above that view must be kept.
     */
    private final boolean hasSpans;

    private final Deque<SnapshotChunk> unanswered = new ArrayDeque<>();
    private @Nullable SnapshotSource source;

    /** Reads the whole replica to check it before anything is sent. */
    private @Nullable SnapshotSource check;

    private int nextIndex;
    private boolean allRead;
    private boolean ended;
    private long sentAtNanos;
    private long progressAtNanos;

    SnapshotTransfer(
            ShardContext shard,
            SnapshotSender sender,
            HostedReplica replica,
            NodeId follower,
            long id) {
        this.shard = shard;
        this.sender = sender;
        this.pacer = sender.pacer();
        this.replica = replica;
        this.follower = follower;
        this.id = id;
        this.hasSpans = shard.port().featureLevel() >= FeatureLevel.SNAPSHOT_FILES;
        this.progressAtNanos = shard.nowNanos();
    }

    void begin() {
        if (hasSpans) {
            offer();
        } else if (replica.storage().isDamaged()) {
            end();
        } else {
            sendFrom(SnapshotCursor.START);
        }
    }

    private void offer() {
        send(new SnapshotOffer(replica.id(), id, replica.storage().appliedLsn()));
    }

    void onMessage(SnapshotMessage message) {
        if (message.snapshotId() != id) {
            return;
        }
        if (!maySend() || message instanceof SnapshotMessage.SnapshotRefused) {
            end();
        } else if (message instanceof SnapshotMessage.ChunkAcknowledged acknowledged) {
            onAcknowledged(acknowledged.index());
        } else if (message instanceof SnapshotMessage.SnapshotWanted wanted
                && source == null
                && check == null) {
            onWanted(wanted.cursor());
        }
    }

    private void onWanted(SnapshotCursor held) {
        if (!held.replacesItems()) {
            sendFrom(held);
        } else if (replica.storage().isDamaged()) {
            end();
        } else {
            check =
                    new SnapshotSource(
                            replica, sender.views(), shard.limits().snapshotChunkBytes());
            checkNext();
        }
    }

    private void checkNext() {
        SnapshotSource read = check;
        if (read != null && !read.isReading() && pacer.allowsSending(shard.nowNanos())) {
            read.readRows(
                    shard.limits().snapshotChunkBytes(),
                    chunk -> onChecked(read, chunk),
                    this::end);
        }
    }

    private void onChecked(SnapshotSource read, SnapshotSource.Chunk chunk) {
        progressAtNanos = shard.nowNanos();
        long bytes = StoreWrite.sizeBytes(chunk.writes()) / CHECKED_PART;
        pacer.spendOnSending(bytes, shard.nowNanos());
        if (!maySend()) {
            end();
        } else if (chunk.isLast()) {
            check = null;
            read.end();
            sendFrom(SnapshotCursor.START);
        } else {
            checkNext();
        }
    }

    private boolean maySend() {
        return replica.isUsable() && replica.leads() && !sender.splits().awaitsSecondStore(replica);
    }

    private void sendFrom(SnapshotCursor held) {
        SnapshotSource opened =
                new SnapshotSource(replica, sender.views(), shard.limits().snapshotChunkBytes());
        source = opened;
        progressAtNanos = shard.nowNanos();
        replica.group().snapshotBegins(follower, opened.resume(held));
        fillWindow();
    }

    private void onAcknowledged(int index) {
        while (!unanswered.isEmpty() && unanswered.peek().index() <= index) {
            SnapshotChunk acknowledged = unanswered.remove();
            progressAtNanos = shard.nowNanos();
            sentAtNanos = progressAtNanos;
            if (acknowledged.last()) {
                end();
            } else if (acknowledged.hasRows()) {
                // The changes before these rows are on the receiver's disk.
                replica.group().snapshotBegins(follower, acknowledged.lsn());
            }
        }
        fillWindow();
    }

    private void fillWindow() {
        SnapshotSource from = source;
        while (from != null
                && !ended
                && !allRead
                && !from.isReading()
                && unanswered.size() < WINDOW) {
            if (!maySend() || !from.canContinue()) {
                end();
            } else if (from.hasChanges()) {
                send(from.readChanges());
            } else if (!hasSpans || pacer.allowsSending(shard.nowNanos())) {
                from.readRows(rowBytes(), chunk -> onRows(from, chunk), this::end);
            } else {
                return;
            }
        }
    }

    private int rowBytes() {
        int chunkBytes = shard.limits().snapshotChunkBytes();
        return hasSpans ? pacer.rowBytes(chunkBytes, shard.nowNanos()) : chunkBytes;
    }

    private void onRows(SnapshotSource from, SnapshotSource.Chunk chunk) {
        if (pacer.isBusy(shard.nowNanos())
                && shard.port().featureLevel() >= FeatureLevel.SHARED_PACING) {
            send(new SnapshotMessage.SenderBusy(replica.id(), id));
        }
        long bytes = StoreWrite.sizeBytes(chunk.writes());
        pacer.spendOnSending(bytes, shard.nowNanos());
        allRead = chunk.isLast();
        Optional<LogEntry> end = replica.partition().committed().endOfChanges();
        if (allRead && end.isPresent()) {
            // The receiver's change log begins after the snapshot. The stream records up to there
            // must survive a crash here, after which this replica may never apply them again.
            shard.port().appendToChangeLog(replica.id(), end.get());
            shard.port()
                    .flushChangeLog(() -> {
                        if (!ended) {
                            send(chunk);
                        }
                    });
            return;
        }
        send(chunk);
        if (hasSpans && !allRead && maySend()) {
            from.followLog();
        }
        fillWindow();
    }

    private void send(SnapshotSource.Chunk content) {
        SnapshotCursor to = content.to();
        SnapshotChunk plain =
                new SnapshotChunk(
                        replica.id(),
                        id,
                        nextIndex++,
                        to.lsn(),
                        to.state(),
                        content.writes(),
                        content.isLast());
        SnapshotChunk chunk =
                hasSpans ? plain.spanning(content.from(), to.key(), content.rangeDeletes()) : plain;
        if (unanswered.isEmpty()) {
            progressAtNanos = shard.nowNanos();
        }
        unanswered.add(chunk);
        send(chunk);
    }

    private void send(SnapshotMessage message) {
        sentAtNanos = shard.nowNanos();
        shard.send(shard.storageOf(follower), message);
    }

    void onTick() {
        boolean waits = source == null || !unanswered.isEmpty();
        boolean hasBegun = source != null && (!waits || unanswered.element().index() > 0);
        if (!maySend()
                || sender.keepsTooMuchLog(replica, follower)
                || (!hasBegun && !replica.group().needsSnapshot(follower)) // The offer is stale.
                || (waits && shard.nowNanos() - progressAtNanos >= shard.timing().stallNanos())) {
            end();
            return;
        }
        if (waits && shard.nowNanos() - sentAtNanos >= shard.timing().retransmitNanos() * 2) {
            if (source == null) {
                offer();
            }
            unanswered.forEach(this::send);
        }
        checkNext();
        fillWindow();
    }

    void end() {
        if (ended) {
            return;
        }
        ended = true;
        sender.ended(replica.id(), follower);
        replica.group().snapshotEnds(follower);
        shard.wake(replica); // Writers may be waiting for the end.
        if (source != null) {
            source.end();
        }
        if (check != null) {
            check.end();
        }
    }
}
