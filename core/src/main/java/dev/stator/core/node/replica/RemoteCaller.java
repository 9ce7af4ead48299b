package dev.stator.core.node.replica;

import dev.stator.core.partition.PartitionHost;
import dev.stator.core.wire.Address;
import dev.stator.core.wire.Message.PartitionCall;
import dev.stator.core.wire.Waiter;
import java.util.concurrent.TimeUnit;

/**
 * The sender of a call that waits for a replica's answer.
 *
 * @param deadlineNanos a time on the shard's clock, valid only if the call has a deadline
 */
record RemoteCaller(Address address, long callId, Waiter waiter, long deadlineNanos)
        implements PartitionHost.Caller {
    static RemoteCaller of(Address from, PartitionCall call, long nowNanos) {
        long deadlineNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(call.timeLeftMillis());
        return new RemoteCaller(from, call.callId(), call.waiter(), deadlineNanos);
    }

    @Override
    public long account() {
        return waiter.account();
    }

    boolean hasGivenUp(long nowNanos) {
        return waiter.hasDeadline() && nowNanos - deadlineNanos >= 0;
    }
}
