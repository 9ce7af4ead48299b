package dev.stator.storagenode.shard.spool;

import dev.stator.model.table.TableId;
import dev.stator.protocol.format.ArchiveRecord.Watermark;
import dev.stator.storagenode.partition.Partition;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.port.SpoolPort;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;

/**
 * Gives the spool the watermarks of a shard's leaders. A watermark is not a log entry, so it wakes
 * no idle group. {@link Partition#closeTimestamp} explains why its promise holds.
 */
public final class Watermarks {
    /**
     * An order to emit watermarks.
     *
     * @param wantedMicros the wall clock less the lag of closed timestamps, read before the time of
     *     the current event. A clock that is read after a pause may lie beyond the lease.
     * @param uploadRequest see {@link Watermark#uploadRequest}
     * @param tables empty for all tables
     */
    public record Order(long wantedMicros, long uploadRequest, List<TableId> tables) {}

    private final ShardContext shard;

    public Watermarks(ShardContext shard) {
        this.shard = shard;
    }

    /** Emits a watermark for each archived partition among the replicas that this shard serves. */
    public void emit(Collection<HostedReplica> replicas, Order order) {
        for (HostedReplica replica : replicas) {
            emit(replica, order.wantedMicros(), order.uploadRequest());
        }
    }

    /**
     * Emits the last watermark of a partition whose table is deleted. No router sends it writes any
     * more, so the watermark needs no lag, and the table can be restored up to its deletion.
     */
    public void emitLast(HostedReplica replica) {
        emit(replica, shard.wallClockMicros(), Watermark.LAST);
    }

    private void emit(HostedReplica replica, long wantedMicros, long uploadRequest) {
        long tableId = replica.descriptor().tableId();
        SpoolPort spool = shard.spool();
        if (spool == null
                || !replica.leads()
                || !replica.isUsable()
                || !shard.isArchived(tableId)) {
            return;
        }
        Partition partition = replica.partition();
        OptionalLong closedMicros = partition.closeTimestamp(wantedMicros);
        if (closedMicros.isPresent()) {
            // An unfinished write or transaction holds the closed timestamp back, and may still
            // follow.
            boolean mayGoOn =
                    uploadRequest == Watermark.LAST && closedMicros.getAsLong() < wantedMicros;
            spool.sink()
                    .submit(
                            new Watermark(
                                    replica.id(),
                                    new TableId(tableId),
                                    partition.committedLsn(),
                                    partition.descriptor().range(),
                                    closedMicros.getAsLong(),
                                    mayGoOn ? 0 : uploadRequest,
                                    partition.timeRecordOfWatermark()));
        }
    }
}
