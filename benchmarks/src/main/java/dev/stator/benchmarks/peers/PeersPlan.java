package dev.stator.benchmarks.peers;

import dev.stator.tools.load.KeyChooser.Distribution;
import dev.stator.tools.load.ValueText;
import dev.stator.tools.load.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The parameters of a run of bin/bench-peers.
 *
 * @param kinds the first is compared with the others
 * @param keys the sizes that the table grows through, the smallest first
 */
record PeersPlan(List<SystemKind> kinds, List<Long> keys, List<Workload> workloads, Timing timing) {
    /**
     * How long the steps take.
     *
     * @param warmUpLimit after which a system is measured although it is not warm
     * @param turn how long one system is measured with one workload in one round
     * @param loadLimit after which a system that is still loading is left out
     * @param settleLimit how long background work is waited for after a turn
     */
    record Timing(
            Duration warmUpLimit,
            Duration turn,
            int rounds,
            Duration loadLimit,
            Duration settleLimit) {}

    /**
     * The sizes that are the same for every system.
     *
     * @param keys the largest size of the table
     * @param memoryMebibytes of each process of Stator, and of the cache of each mongod
     */
    record Size(long keys, int itemBytes, ValueText values, int connections, int memoryMebibytes) {}

    /** Returns Zipfian keys for YCSB's workloads, and uniform keys for the others. */
    static Distribution distribution(Workload workload) {
        return Set.of(Workload.A, Workload.B, Workload.C).contains(workload)
                ? Distribution.ZIPFIAN
                : Distribution.UNIFORM;
    }
}
