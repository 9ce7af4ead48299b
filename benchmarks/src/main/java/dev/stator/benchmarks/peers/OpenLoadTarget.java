package dev.stator.benchmarks.peers;

import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.Pacing;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.Workload;

/** A database that can also be offered requests at a steady rate. */
interface OpenLoadTarget extends Database {
    /** Offers a workload for that time. Each request is timed from when it was due. */
    RequestStats offer(Workload workload, long keys, Pacing.OpenLoop rate, long nanos)
            throws InterruptedException, BenchException;
}
