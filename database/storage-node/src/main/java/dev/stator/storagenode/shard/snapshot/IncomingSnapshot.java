package dev.stator.storagenode.shard.snapshot;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.messages.SnapshotMessage.ChunkAcknowledged;
import dev.stator.protocol.messages.SnapshotMessage.SnapshotChunk;
import dev.stator.protocol.messages.SnapshotMessage.SnapshotOffer;
import dev.stator.protocol.messages.SnapshotMessage.SnapshotWanted;
import dev.stator.protocol.messages.SnapshotMessage.Span;
import dev.stator.protocol.partitions.SnapshotCursor;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.replica.HostedReplica;
import dev.stator.storagenode.shard.split.KeyOwnership;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot that one replica receives, in one transfer or in several. A chunk is taken only if
 * it continues exactly at the cursor or starts over. The first chunk discards what the store holds.
 * The replica's acceptor keeps working meanwhile, because its promises and entries are in the log.
 *
 * <p>A replica that has items reports that in its answer to the offer. The sender then reads all of
 * its own copy before it sends the first chunk.
 */
final class IncomingSnapshot {
    private final ShardContext shard;
    private final SnapshotReceiver receiver;
    private final SnapshotPacer pacer;
    private final KeyOwnership ownership;
    private final HostedReplica replica;

    /** The store's cursor while there is no writer. */
    private SnapshotCursor stored;

    private @Nullable SnapshotWriter writer;
    private @Nullable Transfer transfer;

    /** Whether a chunk is being written. */
    private boolean busy;

    /** Whether that chunk is the last one. No other transfer may replace it then. */
    private boolean completing;

    /** The transfer whose chunks are taken. Its id is unique only for its sender. */
    private static final class Transfer {
        private final Address sender;
        private final long id;

        /** The chunks that wait to be written, by index. All are within the sender's window. */
        private final SortedMap<Integer, SnapshotChunk> waiting = new TreeMap<>();

        private int begun;
        private int written;
        private long lastContactNanos;

        /** Whether the sender knows that the replica has items to give up. */
        private boolean knowsOfItems;

        Transfer(Address sender, long id, long nowNanos) {
            this.lastContactNanos = nowNanos;
            this.sender = sender;
            this.id = id;
        }
    }

    IncomingSnapshot(
            ShardContext shard,
            SnapshotReceiver receiver,
            HostedReplica replica,
            SnapshotCursor stored) {
        this.shard = shard;
        this.receiver = receiver;
        this.pacer = receiver.pacer();
        this.ownership = receiver.ownership();
        this.replica = replica;
        this.stored = stored;
    }

    SnapshotCursor cursor() {
        return writer == null ? stored : writer.accepted();
    }

    int waitingChunks() {
        return transfer == null ? 0 : transfer.waiting.size();
    }

    void onOffer(Address from, SnapshotOffer offer) {
        Transfer present = transfer;
        boolean isLate =
                present != null
                        && present.sender.equals(from)
                        && (offer.snapshotId() < present.id
                                || (offer.snapshotId() == present.id && present.begun > 0));
        if (!ownership.isFree(replica)) {
            send(from, new SnapshotMessage.SnapshotRefused(replica.id(), offer.snapshotId()));
        } else if (!isLate
                && !completing
                && !lacksSpace()
                && replica.storage().canUseSnapshot(offer.lsn())) {
            Transfer offered = new Transfer(from, offer.snapshotId(), shard.nowNanos());
            transfer = offered;
            offered.knowsOfItems = replica.storage().hasItems();
            SnapshotCursor held =
                    offered.knowsOfItems
                            ? SnapshotCursor.startOver(replica.partition().committedLsn())
                            : cursor();
            send(from, new SnapshotWanted(replica.id(), offer.snapshotId(), held));
        }
    }

    /** Takes a chunk. A chunk that was written before is only acknowledged again. */
    void onChunk(Address from, SnapshotChunk chunk) {
        Transfer current = transfer;
        if (current == null || !current.sender.equals(from) || current.id != chunk.snapshotId()) {
            boolean needsNoOffer = chunk.span().isEmpty() && chunk.index() == 0;
            if (!needsNoOffer || completing || !replica.storage().canUseSnapshot(chunk.lsn())) {
                return;
            }
            current = new Transfer(from, chunk.snapshotId(), shard.nowNanos());
            transfer = current;
        }
        current.lastContactNanos = shard.nowNanos();
        if (chunk.index() < current.written) {
            send(from, new ChunkAcknowledged(replica.id(), current.id, chunk.index()));
        } else if (chunk.index() >= current.begun
                && chunk.index() - current.written < SnapshotTransfer.WINDOW
                && !current.waiting.containsKey(chunk.index())
                && (chunk.index() == current.begun || receiver.hasCapacity())
                && chunk.isIntact()) {
            current.waiting.put(chunk.index(), chunk);
            advance();
        }
    }

    /**
     * Ends a transfer whose sender is unresponsive, and writes a chunk that is due.
     *
     * @return whether this object is still needed: there is a transfer, or the replica lacks items
     */
    boolean onTick() {
        long timeoutNanos = 2 * shard.timing().stallNanos();
        if (transfer != null && shard.nowNanos() - transfer.lastContactNanos >= timeoutNanos) {
            transfer = null; // Its sender has given up.
        }
        if (transfer == null && !busy) {
            endWriter();
        }
        advance();
        return transfer != null || !replica.isUsable();
    }

    /** Writes the next chunk, if it has arrived and the pacer allows it. */
    private void advance() {
        Transfer current = transfer;
        SnapshotChunk chunk = current == null || busy ? null : current.waiting.get(current.begun);
        if (current == null
                || chunk == null
                || !ownership.mayGetRows(replica.id())
                || !shard.port().storeKeepsUp()
                || lacksSpace()) {
            return;
        }
        if (chunk.hasRows() && chunk.span().isPresent()) {
            if (!pacer.allows(shard.nowNanos())) {
                return;
            }
            pacer.spend(StoreWrite.sizeBytes(chunk.writes()), shard.nowNanos());
        }
        boolean begins = writer == null || chunk.index() == 0;
        if (begins && !ownership.admits(replica, chunk.state())) {
            transfer = null;
            send(current.sender, new SnapshotMessage.SnapshotRefused(replica.id(), current.id));
            return;
        }
        SnapshotWriter to = writerFor(current, chunk);
        if (to == null) {
            transfer = null;
            return;
        }
        Invariants.check(
                !replica.storage().hasItems(),
                "a snapshot overwrites only a replica that has given up its items",
                replica.id().value(),
                chunk.lsn());
        current.waiting.remove(current.begun++);
        busy = true;
        completing = chunk.last();
        to.write(chunk, () -> written(current, chunk));
    }

    /**
     * Returns whether a full disk stops the snapshot. The first chunk is exempt: it frees the
     * replica's old rows.
     */
    private boolean lacksSpace() {
        return shard.port().diskIsFull()
                && !cursor().isStart()
                && !replica.id().equals(GroupId.SYSTEM);
    }

    /** Returns the writer for a chunk, or null if the chunk is of no use here. */
    private @Nullable SnapshotWriter writerFor(Transfer current, SnapshotChunk chunk) {
        SnapshotCursor from = chunk.span().map(Span::from).orElse(SnapshotCursor.START);
        if (chunk.index() == 0 && from.isStart()) {
            boolean isUnchecked =
                    replica.storage().hasItems()
                            && chunk.span().isPresent()
                            && !current.knowsOfItems;
            if (isUnchecked || !replica.storage().canUseSnapshot(chunk.lsn())) {
                return null;
            }
            endWriter();
            stored = SnapshotCursor.START;
            replica.storage().discardForSnapshot(chunk.lsn());
        } else if (!from.equals(cursor())) {
            return null;
        }
        if (writer == null) {
            writer = new SnapshotWriter(shard, ownership, replica.descriptor(), stored, this::fail);
        }
        return writer;
    }

    private void written(Transfer current, SnapshotChunk chunk) {
        busy = false;
        current.written++;
        receiver.onChunkWritten(replica.id(), StoreWrite.sizeBytes(chunk.writes()));
        if (chunk.last()) {
            receiver.forget(replica.id());
            if (!replica.storage().install(chunk.lsn(), chunk.state())) {
                return;
            }
        }
        send(current.sender, new ChunkAcknowledged(replica.id(), current.id, chunk.index()));
        advance();
    }

    private void send(Address to, SnapshotMessage message) {
        shard.send(to, message);
    }

    private void endWriter() {
        if (writer != null) {
            stored = writer.end();
            writer = null;
        }
    }

    /**
     * Ends the transfer after a failed write to a file. It notifies the sender, so that another
     * transfer begins at once.
     */
    private void fail() {
        Transfer current = transfer;
        end();
        if (current != null && shard.port().featureLevel() >= FeatureLevel.SPLITS) {
            send(current.sender, new SnapshotMessage.SnapshotRefused(replica.id(), current.id));
        }
    }

    /**
     * Drops the rows that are not in the store yet. Another transfer can continue from the store's
     * cursor.
     */
    void end() {
        endWriter();
        transfer = null;
        busy = false;
        completing = false;
    }
}
