package dev.stator.simulator.cluster;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.ApiResponse;
import dev.stator.core.triggers.ConsumerPort;
import dev.stator.core.triggers.RequestPort;
import dev.stator.core.triggers.TriggerConsumer;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.model.error.ApiError;
import dev.stator.simulator.plant.ForgetsParents;
import dev.stator.simulator.plant.PlantedBug;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A router's stream consumer, in a cluster that was given functions. */
public final class TriggerProcess implements ConsumerPort, RequestPort {
    /** How long a clean stop waits for the consumer. */
    private static final long STOP_NANOS_MAX = 2_000_000_000L;

    private final ArchiveHost host;
    private final String nodeName;
    private final BiConsumer<ClientCall, ApiRequest> router;
    private final TriggerConsumer consumer;
    private boolean hasStopped;

    /** Connects a consumer to the functions. */
    public interface Wiring {
        TriggerConsumer consumerOf(TriggerProcess process);
    }

    TriggerProcess(
            ArchiveHost host,
            String nodeName,
            BiConsumer<ClientCall, ApiRequest> router,
            Wiring wiring) {
        this.host = host;
        this.nodeName = nodeName;
        this.router = router;
        this.consumer = wiring.consumerOf(this);
    }

    void start() {
        consumer.start();
    }

    void stop() {
        consumer.stop(() -> hasStopped = true);
        host.after(STOP_NANOS_MAX, () -> hasStopped = true);
    }

    boolean hasStopped() {
        return hasStopped;
    }

    public String nodeName() {
        return nodeName;
    }

    /** Runs the action next, or once the process goes on; not at all if it has ended. */
    public void execute(Runnable action) {
        host.after(0, action);
    }

    @Override
    public long nowNanos() {
        return host.clockNanos();
    }

    @Override
    public long wallMillis() {
        return host.wallClockMillis();
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        host.after(host.clock().realNanos(delayNanos), task);
    }

    @Override
    public RequestPort requestsIn(String region) {
        if (host.bug() != PlantedBug.FORGET_SHARD_PARENTS) {
            return this;
        }
        return (accountId, request, answered, failed) ->
                run(accountId, request, found -> answered.accept(ForgetsParents.in(found)), failed);
    }

    @Override
    public int featureLevel() {
        return host.hasLevel(FeatureLevel.TRIGGERS)
                ? FeatureLevel.TRIGGERS
                : FeatureLevel.TRIGGERS - 1;
    }

    @Override
    @NotSimulated
    public void warn(String message) {}

    @Override
    public void run(
            String accountId,
            ApiRequest request,
            Consumer<ApiResponse> answered,
            Consumer<ApiError> failed) {
        router.accept(
                ClientCall.of(
                        accountId,
                        response -> execute(() -> answered.accept(response)),
                        error -> execute(() -> failed.accept(error))),
                request);
    }
}
