package dev.stator.storagenode.shard.context;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.port.TimingPort;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Times the calls of a shard, and tells a router where the time of a slow one went. A write waits
 * for the disk until the leader's own WAL has it, and from then on for the followers.
 */
public final class CallTimers {
    private final ShardPort port;
    private final Address address;

    /** The writes that the WAL has not synced, the oldest first. */
    private final Deque<CallTimer> unsynced = new ArrayDeque<>();

    private final Deque<Batch> batches = new ArrayDeque<>();
    private int proposed;

    /** A number of writes that are durable with this many of the shard's records. */
    private record Batch(int writes, long records) {}

    CallTimers(ShardPort port, Address address) {
        this.port = port;
        this.address = address;
    }

    /** Begins to time the call of the present event. */
    public CallTimer begin(long nowNanos) {
        return new CallTimer(port.timing().queuedNanos(), nowNanos);
    }

    public void onProposed(CallTimer write, long nowNanos) {
        write.await(CallTimer.Wait.DISK, nowNanos);
        unsynced.add(write);
        proposed++;
    }

    /** Notes that all proposed writes are among the shard's first {@code records} records. */
    public void onAppended(long records) {
        if (proposed > 0) {
            batches.add(new Batch(proposed, records));
            proposed = 0;
        }
    }

    public void onSynced(long records, long nowNanos) {
        while (!batches.isEmpty() && batches.element().records() <= records) {
            for (int left = batches.remove().writes(); left > 0; left--) {
                unsynced.remove().await(CallTimer.Wait.FOLLOWERS, nowNanos);
            }
        }
    }

    /** Ends a call whose answer is sent next. */
    public void end(CallTimer call, Address caller, long callId, Tenant tenant, long nowNanos) {
        TimingPort timing = port.timing();
        long nanos = call.totalNanos(nowNanos);
        if (tenant.isClient() && tenant.account() != Tenant.PROBES) {
            timing.served(nanos);
        }
        long pauseNanos = timing.pausedNanos(nanos);
        if (Math.max(nanos, pauseNanos) >= timing.reportFromNanos()
                && caller.role() == Address.Role.ROUTER
                && port.featureLevel() >= FeatureLevel.SLOW_REQUESTS) {
            Message timed = new Message.CallTimed(callId, call.times(pauseNanos, nowNanos));
            port.send(new Envelope(address, caller, timed));
        }
    }
}
