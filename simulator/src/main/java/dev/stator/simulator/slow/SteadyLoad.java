package dev.stator.simulator.slow;

import dev.stator.api.shapes.ReturnValue;
import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.router.operations.ApiRequest;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.workload.ApiCalls;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Sends puts and consistent gets at a fixed rate, through some routers in turn, and times them. */
final class SteadyLoad {
    static final String TABLE = "steady";

    private static final int ITEMS = 1_000;

    private final Simulation simulation;
    private final SplittableRandom random;
    private final List<SimulatedNode> routers;
    private final Consumer<String> onFailure;
    private final List<Long> latenciesNanos = new ArrayList<>();
    private long pauseNanos;
    private long sent;

    SteadyLoad(Simulation simulation, List<SimulatedNode> routers, Consumer<String> onFailure) {
        this.simulation = simulation;
        this.random = simulation.split();
        this.routers = routers;
        this.onFailure = onFailure;
    }

    /** Sets the requests a second. The first call starts them. */
    void setRate(int rate) {
        boolean isFirst = pauseNanos == 0;
        pauseNanos = TimeUnit.SECONDS.toNanos(1) / rate;
        if (isFirst) {
            send();
        }
    }

    /** Runs the simulation for this long, and returns the p99 of the requests that have ended. */
    long measureP99Nanos(long nanos) {
        latenciesNanos.clear();
        simulation.runFor(nanos);
        latenciesNanos.sort(Comparator.naturalOrder());
        return latenciesNanos.isEmpty()
                ? nanos
                : latenciesNanos.get(latenciesNanos.size() * 99 / 100);
    }

    private void send() {
        long sentNanos = simulation.nowNanos();
        ItemKey key = new ItemKey(TABLE, "item" + random.nextInt(ITEMS), "one");
        var put =
                new ItemCall.Put(
                        ItemImage.of(OptionalLong.of(1), OptionalLong.empty()), new Guard.None());
        SimulatedNode router = routers.get(Math.floorMod(++sent, routers.size()));
        ClientCall call =
                ClientCall.of(
                        ClientCall.ACCOUNT,
                        _ -> latenciesNanos.add(simulation.nowNanos() - sentNanos),
                        error -> onFailure.accept("a request fails: " + error.message()));
        ApiRequest request =
                random.nextBoolean()
                        ? ApiCalls.get(key, true)
                        : ApiCalls.write(new ApiCalls.Write(key, put, sent), ReturnValue.NONE, 0);
        if (!router.request(call, request)) {
            onFailure.accept(router.name() + " is down");
        }
        simulation.after(pauseNanos, this::send);
    }
}
