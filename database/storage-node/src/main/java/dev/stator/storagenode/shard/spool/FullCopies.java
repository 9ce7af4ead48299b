package dev.stator.storagenode.shard.spool;

import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.port.SpoolPort;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Writes the ordered full copies of a shard's replicas to the spool, one at a time and at a bounded
 * rate.
 */
public final class FullCopies {
    /** The bytes of items that are read in one tick: 25 MiB a second. */
    private static final long BYTES_PER_TICK = 512 << 10;

    /** The part of that rate which a shard with busy clients gives up. */
    private static final double YIELDED_PART = 0.75;

    /** Is notified once of each order that has ended. */
    public interface Listener {
        /**
         * @param isComplete whether the spool was given the entire full copy
         */
        void ended(ArchiveOrders.FullCopyOrder order, boolean isComplete);
    }

    private final ShardContext shard;
    private final SpoolPort port;
    private final Map<GroupId, HostedReplica> replicas;

    /** The orders that have not begun. */
    private final SequencedSet<ArchiveOrders.FullCopyOrder> waiting = new LinkedHashSet<>();

    private List<ArchiveOrders.FullCopyOrder> orders = List.of();
    private Listener listener = (_, _) -> {};
    private @Nullable FullCopyReader reader;
    private long bytesLeft = BYTES_PER_TICK;

    /**
     * @param replicas the live map of the shard's replicas
     */
    public FullCopies(ShardContext shard, SpoolPort port, Map<GroupId, HostedReplica> replicas) {
        this.shard = shard;
        this.port = port;
        this.replicas = replicas;
    }

    /** Takes the current orders. A full copy that they no longer name is abandoned. */
    public void setOrders(List<ArchiveOrders.FullCopyOrder> present, Listener newListener) {
        waiting.retainAll(present);
        present.stream().filter(order -> !orders.contains(order)).forEach(waiting::add);
        orders = present;
        listener = newListener;
    }

    public boolean isIdle() {
        return reader == null && waiting.isEmpty();
    }

    public void onTick() {
        double part = 1 - YIELDED_PART * shard.calls().load(shard.nowNanos());
        bytesLeft = Math.min(bytesLeft + (long) (part * BYTES_PER_TICK), BYTES_PER_TICK);
        advance();
    }

    /**
     * Advances the current copy, or begins the next. The shard calls it between events, once it has
     * started.
     */
    public void advance() {
        FullCopyReader current = reader;
        if (current != null && !current.isBusy()) {
            bytesLeft -= current.takeReadBytes();
            if (!orders.contains(current.order())) {
                current.abandon();
            } else if (bytesLeft > 0) {
                current.advance();
            }
            if (current.hasEnded()) {
                reader = null;
                listener.ended(current.order(), current.isComplete());
            }
        }
        while (reader == null && !waiting.isEmpty()) {
            begin(waiting.removeFirst());
        }
    }

    private void begin(ArchiveOrders.FullCopyOrder order) {
        HostedReplica replica = replicas.get(order.group());
        if (replica != null
                && replica.isUsable()
                && !replica.storage().mayBeDamaged()
                && shard.isArchived(replica.descriptor().tableId())) {
            reader = FullCopyReader.begin(shard, port, replica, order);
        } else {
            listener.ended(order, false);
        }
    }
}
