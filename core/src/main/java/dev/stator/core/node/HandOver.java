package dev.stator.core.node;

import java.util.Collection;

/**
 * How a node that is about to stop gives up its leaderships: each leader takes no more writes,
 * resigns when those under way are committed, and its replica then follows another one. So no
 * outcome stays unknown, and whoever asks here in between is told where to go.
 */
final class HandOver {
    private HandOver() {}

    /**
     * Goes on with it; to be called until it is done.
     *
     * @return whether others lead all groups
     */
    static boolean isDone(Collection<HostedReplica> replicas, StorageShard shard) {
        boolean isDone = true;
        for (HostedReplica replica : replicas) {
            if (replica.leads()) {
                replica.handOver(shard.nowNanos());
            }
            boolean isFollowing = !replica.leads() && replica.group().hearsLeader(shard.nowNanos());
            isDone &= isFollowing || replica.stopped();
        }
        return isDone;
    }
}
