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
 * Reads one base from a view of the store into the spool. The view stays as it is, so later writes,
 * a split or the end of the replica do not disturb the reading.
 *
 * <pre>
 * OPENING ──► READY ◄──► READING ──► WHOLE
 *    └──────────┴───────────┴──► GIVEN_UP  (damage, a loss in the spool, no room for long)
 * </pre>
 */
final class BaseReading {
    /** A page has at most this size, or that of a snapshot's chunk, and one more item. */
    private static final int PAGE_BYTES_MAX = 256 << 10;

    /** How long a base waits for room in the spool. Its view keeps old files of the store. */
    static final long STALLED_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

    private enum Phase {
        OPENING,
        READY,
        READING,
        WHOLE,
        GIVEN_UP
    }

    private final ShardContext shard;
    private final SpoolPort port;
    private final HostedReplica replica;
    private final ArchiveOrders.FullCopyOrder order;
    private final TableId table;
    private final long id;
    private final long lostBytesBefore;

    private Phase phase = Phase.OPENING;
    private @Nullable SnapshotView view;
    private long lsn;
    private KeyRange range = KeyRange.ALL;
    private byte[] nextKey = {};
    private long validFromMicros;
    private int pages;
    private long readBytes;
    private long progressedNanos;

    private BaseReading(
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
        this.lostBytesBefore = port.intake().lostBytes();
        this.progressedNanos = shard.nowNanos();
    }

    static BaseReading begin(
            ShardContext shard,
            SpoolPort port,
            HostedReplica replica,
            ArchiveOrders.FullCopyOrder order) {
        BaseReading reading = new BaseReading(shard, port, replica, order);
        port.viewAfterBatches(reading::opened);
        return reading;
    }

    private void opened(SnapshotView opened) {
        view = opened;
        phase = Phase.READY;
        StorePosition position = opened.position(replica.id());
        if (position.isNoStore() || replica.storage().mayBeDamaged()) {
            giveUp();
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
        return phase == Phase.OPENING || phase == Phase.READING;
    }

    boolean hasEnded() {
        return phase == Phase.WHOLE || phase == Phase.GIVEN_UP;
    }

    boolean isWhole() {
        return phase == Phase.WHOLE;
    }

    /** Returns the bytes that were read since the last call. */
    long takeReadBytes() {
        long taken = readBytes;
        readBytes = 0;
        return taken;
    }

    /** Reads the next page if the spool has room for it. */
    void advance() {
        if (phase != Phase.READY) {
            return;
        }
        if (port.intake().lostBytes() != lostBytesBefore) {
            giveUp();
        } else if (port.intake().hasRoomForBase()) {
            readPage();
        } else if (shard.nowNanos() - progressedNanos >= STALLED_NANOS_MAX) {
            giveUp();
        }
    }

    private void readPage() {
        phase = Phase.READING;
        Page page = new Page(Math.min(PAGE_BYTES_MAX, shard.limits().snapshotChunkBytes()));
        StoreRange left = new StoreRange(nextKey, StoreKey.toExclusive(table.value(), range));
        Objects.requireNonNull(view)
                .scan(new ShardPort.StoreScan(left, true, page), () -> take(page), this::damaged);
    }

    private void take(Page page) {
        if (page.malformed != null) {
            replica.storage().corrupt(page.lastKey, page.malformed);
            giveUp();
            return;
        }
        phase = Phase.READY;
        progressedNanos = shard.nowNanos();
        readBytes += page.bytes;
        if (!page.versions.isEmpty()) {
            for (ItemVersion version : page.versions) {
                validFromMicros = Math.max(validFromMicros, version.timestampMicros());
            }
            port.intake()
                    .give(new FullCopyPage(replica.id(), table, lsn, id, pages++, page.versions));
            nextKey = StoreRange.after(page.lastKey);
        }
        if (!page.isFull()) {
            port.intake()
                    .give(
                            new FullCopyEnd(
                                    replica.id(), table, lsn, id, pages, range, validFromMicros));
            end(Phase.WHOLE);
        }
    }

    private void damaged(String detail) {
        if (replica.isUsable()) {
            replica.storage().damaged(detail);
        }
        giveUp();
    }

    void giveUp() {
        if (!hasEnded()) {
            end(Phase.GIVEN_UP);
        }
    }

    private void end(Phase last) {
        phase = last;
        Objects.requireNonNull(view).close();
    }

    /** Collects the items of one page, and checks them. One thread at a time uses it. */
    private static final class Page implements Collector {
        private final int fullBytes;
        private final List<ItemVersion> versions = new ArrayList<>();
        private long bytes;
        private byte[] lastKey = {};
        private @Nullable String malformed;

        Page(int fullBytes) {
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
