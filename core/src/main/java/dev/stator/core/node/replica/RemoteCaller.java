package dev.stator.core.node.replica;

import dev.stator.core.partition.PartitionHost;
import dev.stator.core.wire.Address;
import dev.stator.core.wire.Message.PartitionCall;
import dev.stator.core.wire.Waiter;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The sender of a call that waits for a replica's answer.
 *
 * @param deadlineNanos a time on the shard's clock, valid only if the call has a deadline
 * @param examined null unless the replica's caps apply to the call
 */
record RemoteCaller(
        Address address,
        long callId,
        Waiter waiter,
        long deadlineNanos,
        ReplicaCaps.@Nullable Examined examined)
        implements PartitionHost.Caller {
    static RemoteCaller of(
            Address from,
            PartitionCall call,
            ReplicaCaps.@Nullable Examined examined,
            long nowNanos) {
        long deadlineNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(call.timeLeftMillis());
        return new RemoteCaller(from, call.callId(), call.waiter(), deadlineNanos, examined);
    }

    @Override
    public long account() {
        return waiter.account();
    }

    boolean hasGivenUp(long nowNanos) {
        return waiter.hasDeadline() && nowNanos - deadlineNanos >= 0;
    }
}
