package dev.stator.storagenode.shard.port;

/** What a shard needs of its process to say where the time of a call went. */
public interface TimingPort {
    /** Reports no call's times. */
    TimingPort NONE =
            new TimingPort() {
                @Override
                public long queuedNanos() {
                    return 0;
                }

                @Override
                public long pausedNanos(long callNanos) {
                    return 0;
                }

                @Override
                public long reportFromNanos() {
                    return Long.MAX_VALUE;
                }

                @Override
                public void served(long callNanos) {}
            };

    /** Returns how long the call of the present event has waited for the shard. */
    long queuedNanos();

    /** Returns how long the process was paused during a call that ends now, or just before it. */
    long pausedNanos(long callNanos);

    /** Returns from which duration on the router is told the times of a call. */
    long reportFromNanos();

    /** Counts a client's call towards the node's latency. */
    void served(long callNanos);
}
