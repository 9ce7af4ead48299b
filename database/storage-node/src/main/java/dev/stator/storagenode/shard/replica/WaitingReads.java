package dev.stator.storagenode.shard.replica;

import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.storagenode.shard.context.ParkedReads;
import dev.stator.storagenode.shard.context.ShardContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The reads that wait at one leader for the next record of its stream. When a wait ends, the read
 * is served like one that has just arrived, so waiting changes no answer.
 */
final class WaitingReads implements ParkedReads.ReplicaReads {
    private static final class ParkedRead {
        final RemoteCaller caller;
        final long untilNanos;
        ReadChanges request;

        ParkedRead(RemoteCaller caller, ReadChanges request, long nowNanos) {
            this.caller = caller;
            this.request = request;
            this.untilNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(request.waitMillis());
        }
    }

    private final ShardContext shard;
    private final HostedReplica replica;
    private final List<ParkedRead> reads = new ArrayList<>();

    WaitingReads(ShardContext shard, HostedReplica replica) {
        this.shard = shard;
        this.replica = replica;
    }

    /** Parks a read if it would find nothing, and serves it otherwise. */
    void take(RemoteCaller caller, ReadChanges request) {
        ParkedRead read = new ParkedRead(caller, request, shard.nowNanos());
        if (keepsWaiting(read) && shard.parkedReads().add(this)) {
            reads.add(read);
        } else {
            serve(read);
        }
    }

    /** Notes that an entry was committed, or that the replica serves no more. */
    void changed() {
        if (!reads.isEmpty()) {
            shard.parkedReads().changed(this);
        }
    }

    @Override
    public void recheck() {
        release(read -> !keepsWaiting(read));
    }

    @Override
    public void expire(long nowNanos) {
        release(read -> nowNanos - read.untilNanos >= 0);
    }

    @Override
    public boolean isEmpty() {
        return reads.isEmpty();
    }

    /** Moves a read that finds nothing to the end of the log, so that no entry is read twice. */
    private boolean keepsWaiting(ParkedRead read) {
        boolean isCaughtUp = replica.isUsable() && replica.partition().isCaughtUp(read.request);
        if (isCaughtUp) {
            read.request = read.request.from(replica.partition().committedLsn(), 0);
        }
        return isCaughtUp;
    }

    private void release(Predicate<ParkedRead> isOver) {
        reads.removeIf(read -> {
            boolean ends = isOver.test(read);
            if (ends) {
                shard.parkedReads().answered();
                serve(read);
            }
            return ends;
        });
    }

    private void serve(ParkedRead read) {
        if (replica.isUsable()) {
            replica.partition().handle(read.caller, read.request);
        } else {
            replica.storage().answer(read.caller, new PartitionResponse.NotHere());
        }
    }
}
