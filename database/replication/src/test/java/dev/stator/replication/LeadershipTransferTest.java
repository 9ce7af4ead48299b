package dev.stator.replication;

import static dev.stator.replication.GroupCluster.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.GroupCluster.SimulatedNode;
import org.junit.jupiter.api.Test;

/** How long a group is without a leader that serves, in simulated time. */
class LeadershipTransferTest {
    private static final int SEEDS = 30;

    private static GroupCluster busyCluster(long seed) {
        GroupCluster cluster = new GroupCluster(seed, 3, 0, Timing.DEFAULT);
        cluster.runFor(3_000 * MILLIS);
        for (int i = 0; i < 20; i++) {
            SimulatedNode leader = cluster.serving();
            assertThat(leader).isNotNull();
            leader.propose();
            cluster.runFor(MILLIS);
        }
        return cluster;
    }

    private static long millisWithoutLeader(GroupCluster cluster, SimulatedNode before) {
        long without = 0;
        while (cluster.serving() == null || cluster.serving() == before) {
            cluster.runFor(MILLIS);
            without += cluster.serving() == null ? 1 : 0;
            assertThat(without).isLessThan(10_000);
        }
        return without;
    }

    @Test
    void aPlannedLeadershipTransferTakesLessThanATenthOfASecond() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            GroupCluster cluster = busyCluster(seed);
            SimulatedNode leader = cluster.serving();
            assertThat(leader).isNotNull();
            leader.woken().transferLeadership(leader.clock());
            assertThat(millisWithoutLeader(cluster, leader)).as("seed %d", seed).isLessThan(100);
        }
    }

    @Test
    void aLostLeaderIsReplacedWithinALeaseAndASecond() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            GroupCluster cluster = busyCluster(seed);
            SimulatedNode leader = cluster.serving();
            assertThat(leader).isNotNull();
            leader.crash();
            assertThat(millisWithoutLeader(cluster, leader)).as("seed %d", seed).isLessThan(2_000);
        }
    }
}
