package dev.stator.simulator.workload;

import dev.stator.api.shapes.ReturnValue;
import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemKey;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/**
 * A client that sends many concurrent additions to one counter. So a deposed leader has many
 * entries in flight, each evaluated on the one before. The calls are too concurrent to check for
 * linearizability. Only their sums are checked, and that each entry was evaluated on its prefix.
 */
final class FloodClient {
    static final String TABLE = "tallies";

    private static final long MILLIS = 1_000_000;
    private static final int COUNTERS = 2;
    private static final int WRITES_MAX = 40;
    private static final int DELTA_MAX = 1_000;
    private static final int PAUSE_MILLIS_MAX = 600;
    private static final int SLOW_PAUSE_MILLIS_MAX = 6_000;

    private final Workload workload;
    private final SplittableRandom random;
    private final int home;
    private int inFlight;
    private int pauseMillisMax = PAUSE_MILLIS_MAX;

    FloodClient(Workload workload, int home) {
        this.workload = workload;
        this.random = workload.cluster().simulation().split();
        this.home = home;
    }

    boolean isBusy() {
        return inFlight > 0;
    }

    void slowDown() {
        pauseMillisMax = SLOW_PAUSE_MILLIS_MAX;
    }

    void start() {
        workload.cluster()
                .simulation()
                .after((1 + random.nextInt(pauseMillisMax)) * MILLIS, this::flood);
    }

    private void flood() {
        if (!workload.isRunning()) {
            return;
        }
        ItemKey key = new ItemKey(TABLE, "all-count" + random.nextInt(COUNTERS), "");
        workload.addFlooded(key);
        int writes = 2 + random.nextInt(WRITES_MAX);
        Connection connection = new Connection(workload, random, home);
        inFlight += writes;
        for (int i = 0; i < writes; i++) {
            add(connection, key);
        }
    }

    private void add(Connection connection, ItemKey key) {
        long delta = 1L + random.nextInt(DELTA_MAX);
        ItemCall call =
                new ItemCall.Update(OptionalLong.empty(), OptionalLong.of(delta), Guard.NONE);
        ApiCalls.Write write = workload.newWrite(key, call);
        workload.checkers().acknowledged().adding(key, delta);
        connection.send(
                "add of many",
                ApiCalls.write(write, ReturnValue.NONE, 0),
                result -> {
                    switch (result) {
                        case Connection.Result.Served _ -> {
                            workload.written(write);
                            workload.checkers().acknowledged().added(key, delta);
                        }
                        case Connection.Result.NothingDone(),
                                Connection.Result.ConditionFailed(),
                                Connection.Result.Canceled _,
                                Connection.Result.Refused _ ->
                                workload.checkers().acknowledged().notAdded(key, delta);
                        case Connection.Result.Unknown() -> {}
                    }
                    if (--inFlight == 0) {
                        start();
                    }
                });
    }
}
