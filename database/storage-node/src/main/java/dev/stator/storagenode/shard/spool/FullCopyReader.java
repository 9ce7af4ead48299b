package dev.stator.storagenode.shard.spool;

import dev.stator.model.Bytes;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.format.ArchiveRecord.FullCopyEnd;
import dev.stator.protocol.format.ArchiveRecord.FullCopyPage;
import dev.stator.protocol.format.ArchiveRecord.ItemVersion;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.port.SnapshotView;
import dev.stator.storagenode.shard.port.SpoolPort;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads one full copy from a view of the store into the spool. The view stays as it is, so later
 * writes, a split or the end of the replica do not disturb the reading.
 *
 * <pre>
 * OPENING ──► READY ◄──► READING ──► COMPLETE
 *    └──────────┴───────────┴──► ABANDONED  (damage, a loss in the spool, no space for long)
 * </pre>
 */
final class FullCopyReader {
    /** A page has at most this size, or that of a snapshot's chunk, and one more item. */
    private static final int PAGE_BYTES_MAX = 256 << 10;

    /** How long a full copy waits for space in the spool. Its view keeps old files of the store. */
    static final long STALLED_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

    private enum CopyPhase {
        OPENING,
        READY,
        READING,
        COMPLETE,
        ABANDONED
    }

    private final ShardContext shard;
    private final SpoolPort port;
    private final HostedReplica replica;
    private final ArchiveOrders.FullCopyOrder order;
    private final TableId table;
    private final long id;
    private final long lostBytesBefore;

    private CopyPhase phase = CopyPhase.OPENING;
    private @Nullable SnapshotView view;
    private long lsn;
    private KeyRange range = KeyRange.ALL;
    private byte[] nextKey = {};
    private long validFromMicros;
    private int pages;
    private long readBytes;
    private long progressedNanos;

    private FullCopyReader(
            ShardContext shard,
            SpoolPort port,
            HostedReplica replica,
            ArchiveOrders.FullCopyOrder order) {
        this.shard = shard;
        this.port = port;
        this.replica = replica;
        this.order = order;
        this.table = new TableId(replica.descriptor().tableId());
        this.id = shard.newCallId();
        this.lostBytesBefore = port.sink().lostBytes();
        this.progressedNanos = shard.nowNanos();
    }

    static FullCopyReader begin(
            ShardContext shard,
            SpoolPort port,
            HostedReplica replica,
            ArchiveOrders.FullCopyOrder order) {
        FullCopyReader reader = new FullCopyReader(shard, port, replica, order);
        port.viewAfterBatches(reader::opened);
        return reader;
    }

    private void opened(SnapshotView opened) {
        view = opened;
        phase = CopyPhase.READY;
        StorePosition position = opened.position(replica.id());
        if (position.isNoStore() || replica.storage().mayBeDamaged()) {
            abandon();
            return;
        }
        lsn = position.appliedLsn();
        range = replica.descriptorAt(position.state()).range();
        nextKey = StoreKey.from(table.value(), range);
        validFromMicros = PartitionState.decode(position.state()).maxDeleteMicros();
    }

    ArchiveOrders.FullCopyOrder order() {
        return order;
    }

    /** Returns whether the store has yet to answer. Nothing else may be called meanwhile. */
    boolean isBusy() {
        return phase == CopyPhase.OPENING || phase == CopyPhase.READING;
    }

    boolean hasEnded() {
        return phase == CopyPhase.COMPLETE || phase == CopyPhase.ABANDONED;
    }

    boolean isComplete() {
        return phase == CopyPhase.COMPLETE;
    }

    /** Returns the bytes that were read since the last call. */
    long takeReadBytes() {
        long taken = readBytes;
        readBytes = 0;
        return taken;
    }

    /** Reads the next page if the spool has space for it. */
    void advance() {
        if (phase != CopyPhase.READY) {
            return;
        }
        if (port.sink().lostBytes() != lostBytesBefore) {
            abandon();
        } else if (port.sink().hasSpaceForFullCopy()) {
            readPage();
        } else if (shard.nowNanos() - progressedNanos >= STALLED_NANOS_MAX) {
            abandon();
        }
    }

    private void readPage() {
        phase = CopyPhase.READING;
        CopyPage page = new CopyPage(Math.min(PAGE_BYTES_MAX, shard.limits().snapshotChunkBytes()));
        StoreRange left = new StoreRange(nextKey, StoreKey.toExclusive(table.value(), range));
        Objects.requireNonNull(view)
                .scan(new ShardPort.StoreScan(left, true, page), () -> onPage(page), this::damaged);
    }

    private void onPage(CopyPage page) {
        if (page.malformed != null) {
            replica.storage().corrupt(page.lastKey, page.malformed);
            abandon();
            return;
        }
        phase = CopyPhase.READY;
        progressedNanos = shard.nowNanos();
        readBytes += page.bytes;
        if (!page.versions.isEmpty()) {
            for (ItemVersion version : page.versions) {
                validFromMicros = Math.max(validFromMicros, version.timestampMicros());
            }
            port.sink()
                    .submit(new FullCopyPage(replica.id(), table, lsn, id, pages++, page.versions));
            nextKey = StoreRange.after(page.lastKey);
        }
        if (!page.isFull()) {
            port.sink()
                    .submit(
                            new FullCopyEnd(
                                    replica.id(), table, lsn, id, pages, range, validFromMicros));
            end(CopyPhase.COMPLETE);
        }
    }

    private void damaged(String detail) {
        if (replica.isUsable()) {
            replica.storage().damaged(detail);
        }
        abandon();
    }

    void abandon() {
        if (!hasEnded()) {
            end(CopyPhase.ABANDONED);
        }
    }

    private void end(CopyPhase last) {
        phase = last;
        Objects.requireNonNull(view).close();
    }

    /** Collects the items of one page, and checks them. One thread at a time uses it. */
    private static final class CopyPage implements Collector {
        private final int fullBytes;
        private final List<ItemVersion> versions = new ArrayList<>();
        private long bytes;
        private byte[] lastKey = {};
        private @Nullable String malformed;

        CopyPage(int fullBytes) {
            this.fullBytes = fullBytes;
        }

        @Override
        public boolean collect(byte[] key, byte[] value) {
            lastKey = key;
            try {
                long timestampMicros = StoredItem.parse(value).timestampMicros();
                versions.add(
                        new ItemVersion(
                                StoreKey.placementKey(key), timestampMicros, Bytes.wrap(value)));
            } catch (MalformedEncodingException e) {
                malformed = String.valueOf(e.getMessage());
                return false;
            }
            bytes += key.length + value.length;
            return !isFull();
        }

        boolean isFull() {
            return bytes >= fullBytes;
        }
    }
}
