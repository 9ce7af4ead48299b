package dev.stator.benchmarks.peers;

import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.Pacing;
import dev.stator.tools.load.ProcessClock;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** A system of bin/bench-latency, whose table has this many items. */
record LoadedSystem(String name, MemberProcesses members, OpenLoadTarget database, long keys) {
    private static final Duration IDLE_WINDOW = Duration.ofMillis(250);
    private static final int IDLE_WINDOWS_MAX = 240;

    /** The share of one processor below which all servers together count as idle. */
    private static final double IDLE_SHARE = 0.3;

    private static final Duration WARM_UP_SLICE = Duration.ofSeconds(2);

    /** Compilers are warm once they take less than this share of one processor. */
    private static final double WARM_SHARE = 0.03;

    /** Starts the system, and loads its table unless an earlier run has. */
    void start(Consumer<String> notes) throws IOException, InterruptedException, BenchException {
        notes.accept(name + ": starting in " + members.directory());
        database.start();
        if (!Workspace.isLoaded(members)) {
            notes.accept(name + ": loading " + keys + " items");
            database.load(0, keys);
            Workspace.markLoaded(members);
        }
    }

    /** Runs the workloads until the compilers are nearly idle, or the time is up. */
    void warmUp(List<Workload> workloads, Duration limit)
            throws InterruptedException, BenchException {
        long beganNanos = System.nanoTime();
        boolean isWarm = false;
        while (!isWarm && System.nanoTime() - beganNanos < limit.toNanos()) {
            long compilersBefore = compilerNanos();
            for (Workload workload : workloads) {
                // An open load is batched less, and so runs other code.
                var _ =
                        offer(
                                workload,
                                Math.round(maximum(workload, WARM_UP_SLICE) / 4) + 1,
                                WARM_UP_SLICE);
            }
            isWarm =
                    compilerNanos() - compilersBefore
                            < WARM_SHARE * 2 * workloads.size() * WARM_UP_SLICE.toNanos();
        }
    }

    private long compilerNanos() {
        return members.compilerNanos().orElse(0L) + ProcessClock.self().compilerNanos().orElse(0L);
    }

    /** Returns the requests a second of a closed loop. */
    double maximum(Workload workload, Duration time) throws InterruptedException, BenchException {
        return database.run(workload, keys, time.toNanos()).requestsPerSecond();
    }

    RequestStats offer(Workload workload, long rate, Duration time)
            throws InterruptedException, BenchException {
        return database.offer(workload, keys, new Pacing.OpenLoop((double) rate), time.toNanos());
    }

    /** Waits, for a minute at most, until no system has background work that would hit another. */
    static void awaitIdle(List<LoadedSystem> systems) throws InterruptedException {
        LongSupplier usedNanos =
                () -> systems.stream().mapToLong(each -> each.members().processorNanos()).sum();
        for (int window = 0; window < IDLE_WINDOWS_MAX; window++) {
            long before = usedNanos.getAsLong();
            Thread.sleep(IDLE_WINDOW);
            if (usedNanos.getAsLong() - before < IDLE_SHARE * IDLE_WINDOW.toNanos()) {
                return;
            }
        }
    }
}
