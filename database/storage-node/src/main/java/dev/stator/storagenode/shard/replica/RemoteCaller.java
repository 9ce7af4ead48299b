package dev.stator.storagenode.shard.replica;

import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.storagenode.partition.PartitionHost;
import dev.stator.storagenode.shard.context.CallTimer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The sender of a call that waits for a replica's answer.
 *
 * @param deadlineNanos a time on the shard's clock, valid only if the call has a deadline
 * @param examined null unless the replica's caps apply to the call
 * @param slot null unless the call is one write of a batch
 */
record RemoteCaller(
        Address address,
        long callId,
        Tenant tenant,
        long deadlineNanos,
        CallTimer timer,
        ReplicaCaps.@Nullable ExaminedCall examined,
        BatchAnswers.@Nullable Slot slot)
        implements PartitionHost.Caller {
    static RemoteCaller of(
            Address from,
            PartitionCall call,
            ReplicaCaps.@Nullable ExaminedCall examined,
            BatchAnswers.@Nullable Slot slot,
            CallTimer timer) {
        long deadlineNanos =
                timer.arrivedNanos() + TimeUnit.MILLISECONDS.toNanos(call.timeLeftMillis());
        return new RemoteCaller(
                from, call.callId(), call.tenant(), deadlineNanos, timer, examined, slot);
    }

    @Override
    public boolean isOfBatch() {
        return slot != null;
    }

    @Override
    public long account() {
        return tenant.account();
    }

    boolean hasTimedOut(long nowNanos) {
        return tenant.hasDeadline() && nowNanos - deadlineNanos >= 0;
    }

    /** Returns the tenant with the time that it has left now. */
    Tenant tenantAt(long nowNanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - nowNanos);
        return tenant.hasDeadline()
                ? new Tenant(tenant.account(), (int) Math.max(1, millis))
                : tenant;
    }
}
