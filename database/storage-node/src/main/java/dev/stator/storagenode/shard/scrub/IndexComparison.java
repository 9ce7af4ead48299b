package dev.stator.storagenode.shard.scrub;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.scrub.ScrubFinding;
import dev.stator.protocol.scrub.ScrubPass;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.storagenode.indexes.FeedHost;
import dev.stator.storagenode.indexes.FeedSender;
import dev.stator.storagenode.indexes.IndexAudit;
import dev.stator.storagenode.indexes.IndexAudit.Side;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Compares a partition of a table with its global indexes, one page in each step. For each index it
 * goes through the partition's items, and then through the index's entries.
 *
 * <p>Any entry may belong to this partition, so each partition lists the entries of the whole
 * index. To bound that cost, a small part of a large table lists another segment in each pass,
 * unless an operator waits for it.
 */
final class IndexComparison {
    /** A partition lists about this many times the share of the entries that are its own. */
    static final int LISTED_TIMES = 8;

    static final int SEGMENTS_MAX = 256;
    private static final int TIMEOUT_LEASES = 10;

    /** The key of a cursor is one of these bytes and a placement key. */
    private static final byte AMONG_ITEMS = 0;

    private static final byte AMONG_ENTRIES = 1;

    private final ShardContext shard;
    private final HostedReplica replica;
    private final PassProgress progress;
    private final FeedSender feedSender;
    private @Nullable IndexAudit audit;
    private long endsNanos;

    IndexComparison(ShardContext shard, HostedReplica replica, PassProgress progress) {
        this.shard = shard;
        this.replica = replica;
        this.progress = progress;
        this.feedSender = replica.indexes().feedSender();
    }

    /** Moves the cursor to the next index, and returns false if there is none. */
    boolean moveToNextIndex() {
        TableId next = feedSender.auditable().higher(new TableId(progress.cursor().index()));
        if (next != null) {
            progress.moveTo(cursor(next.value(), AMONG_ITEMS, PlacementKey.FIRST));
        }
        return next != null;
    }

    private static ScrubPass.Cursor cursor(long index, byte side, PlacementKey key) {
        byte[] bytes =
                ByteBuffer.allocate(1 + key.bytes().size())
                        .put(side)
                        .put(key.bytes().unsafeArray())
                        .array();
        return new ScrubPass.Cursor(index, Bytes.wrap(bytes));
    }

    private boolean isAmongItems() {
        return progress.cursor().key().at(0) == AMONG_ITEMS;
    }

    /** Begins a step. */
    void begin() {
        TableId index = new TableId(progress.cursor().index());
        Bytes key = progress.cursor().key();
        KeyRange ahead =
                new KeyRange(
                        new PlacementKey(Bytes.copyOf(key.unsafeArray(), 1, key.size())), null);
        Optional<KeyRange> rest =
                ahead.intersect(
                        isAmongItems() ? replica.partition().descriptor().range() : listed());
        if (replica.partition().tableMetadata().isEmpty()) {
            retry(); // New table metadata may not be applied yet.
        } else if (!feedSender.auditable().contains(index)) {
            leaveIndex(); // It was deleted.
        } else if (rest.isEmpty()) {
            moveOn(Optional.empty());
        } else {
            audit = feedSender.audit(index, isAmongItems() ? Side.ITEMS : Side.ENTRIES, rest.get());
            endsNanos = shard.nowNanos() + TIMEOUT_LEASES * shard.timing().leaseNanos();
            replica.indexes().expediteStore();
        }
    }

    private KeyRange listed() {
        return progress.pass().isWanted()
                ? KeyRange.ALL
                : segment(replica.partition().descriptor().range(), progress.pass().number());
    }

    /** Returns the keys of an index that a partition of this range lists in a pass. */
    static KeyRange segment(KeyRange own, long pass) {
        long hashes = (own.to() == null ? -1 : own.to().hash()) - own.from().hash();
        long parts = hashes == 0 ? -1 : Long.divideUnsigned(-1, hashes);
        int segments = Math.clamp(Long.divideUnsigned(parts, LISTED_TIMES), 1, SEGMENTS_MAX);
        return KeyRange.segment(Math.floorMod(pass, segments), segments);
    }

    void onBatch(StoreBatch batch) {
        if (audit != null) {
            audit.onBatch(batch);
        }
    }

    /** Returns whether the step is over. */
    boolean advance() {
        IndexAudit running = audit;
        if (running == null) {
            return true;
        }
        if (shard.nowNanos() - endsNanos >= 0 || replica.partition().splitProposer().isProposed()) {
            running.close();
        }
        if (!running.advance()) {
            return false;
        }
        audit = null;
        feedSender.endAudit();
        progress.read(FeedHost.PAGE_BYTES);
        running.result().ifPresentOrElse(this::onResult, this::retry);
        return true;
    }

    private void retry() {
        if (progress.attempt() < ReplicaComparison.ATTEMPTS_MAX) {
            progress.pause();
        } else {
            progress.setCoverage(progress.pass().coverage().withIndex(false));
            leaveIndex();
        }
    }

    private void onResult(IndexAudit.Result result) {
        if (!result.wrong().isEmpty()) {
            Bytes key =
                    Bytes.wrap(StoreKey.of(progress.cursor().index(), result.wrong().getFirst()));
            progress.addFinding(
                    ScrubFinding.Kind.INDEX, Optional.empty(), result.wrong().size(), key);
        } else if (result.isInconclusive() && progress.attempt() == 1) {
            return; // The next step checks the page again.
        }
        moveOn(result.next());
    }

    private void moveOn(Optional<PlacementKey> next) {
        long index = progress.cursor().index();
        if (next.isPresent()) {
            progress.moveTo(
                    cursor(index, isAmongItems() ? AMONG_ITEMS : AMONG_ENTRIES, next.get()));
        } else if (isAmongItems()) {
            progress.moveTo(cursor(index, AMONG_ENTRIES, PlacementKey.FIRST));
        } else {
            progress.setCoverage(progress.pass().coverage().withIndex(true));
            leaveIndex();
        }
    }

    private void leaveIndex() {
        progress.moveTo(new ScrubPass.Cursor(progress.cursor().index(), Digester.END));
    }
}
