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
 * Gives the spool the marks of a shard's leaders. A mark is no entry of the log, so an idle group
 * stays asleep. {@link Partition#settle} says why its promise holds.
 */
public final class Marks {
    /**
     * @param wantedMicros the wall clock less the settle lag, read before the time of the current
     *     event. A clock that is read after a pause may lie beyond the lease.
     * @param demand see {@link Watermark#uploadRequest}
     * @param tables none stands for all
     */
    public record Order(long wantedMicros, long demand, List<TableId> tables) {}

    private final ShardContext shard;

    public Marks(ShardContext shard) {
        this.shard = shard;
    }

    /** Marks each archived partition among the replicas that this shard serves. */
    public void mark(Collection<HostedReplica> replicas, Order order) {
        for (HostedReplica replica : replicas) {
            mark(replica, order.wantedMicros(), order.demand());
        }
    }

    /**
     * Marks a partition whose table is deleted. No router sends it writes any more, so the mark
     * needs no lag, and the table can be restored up to its deletion.
     */
    public void markLast(HostedReplica replica) {
        mark(replica, shard.wallClockMicros(), Watermark.LAST);
    }

    private void mark(HostedReplica replica, long wantedMicros, long demand) {
        long tableId = replica.descriptor().tableId();
        SpoolPort spool = shard.spool();
        if (spool == null || !replica.leads() || !replica.isUsable() || !shard.spools(tableId)) {
            return;
        }
        Partition partition = replica.partition();
        OptionalLong settledMicros = partition.settle(wantedMicros);
        if (settledMicros.isPresent()) {
            // An unfinished write or transaction holds the settled time back, and may still follow.
            boolean mayGoOn = demand == Watermark.LAST && settledMicros.getAsLong() < wantedMicros;
            spool.intake()
                    .give(
                            new Watermark(
                                    replica.id(),
                                    new TableId(tableId),
                                    partition.committedLsn(),
                                    partition.descriptor().range(),
                                    settledMicros.getAsLong(),
                                    mayGoOn ? 0 : demand,
                                    partition.datingOfMark()));
        }
    }
}
