package dev.stator.simulator.cluster;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.consumers.streams.ConsumerPort;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.router.consumertable.RequestPort;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.RemoteRegions;
import dev.stator.simulator.plant.ForgetsParents;
import dev.stator.simulator.plant.PlantedBug;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A router's stream consumer: that of triggers, or the replicator of global tables. */
public final class ConsumerProcess implements ConsumerPort, RequestPort {
    /** How long a clean stop waits for the consumer. */
    private static final long STOP_NANOS_MAX = 2_000_000_000L;

    private final ArchiveHost host;
    private final String nodeName;
    private final BiConsumer<ClientCall, ApiRequest> router;
    private final HostedConsumer consumer;
    private boolean hasStopped;

    /** Connects a consumer to the functions, or to other regions. */
    public interface Wiring {
        HostedConsumer consumerOf(ConsumerProcess process);
    }

    /**
     * @param stop is given what to run once the consumer has stopped
     * @param remoteRegions the link that the router gets
     */
    public record HostedConsumer(
            Runnable start, Consumer<Runnable> stop, RemoteRegions remoteRegions) {}

    ConsumerProcess(
            ArchiveHost host,
            String nodeName,
            BiConsumer<ClientCall, ApiRequest> router,
            Wiring wiring) {
        this.host = host;
        this.nodeName = nodeName;
        this.router = router;
        this.consumer = wiring.consumerOf(this);
    }

    RemoteRegions remoteRegions() {
        return consumer.remoteRegions();
    }

    void start() {
        consumer.start().run();
    }

    void stop() {
        consumer.stop().accept(() -> hasStopped = true);
        host.after(STOP_NANOS_MAX, () -> hasStopped = true);
    }

    boolean hasStopped() {
        return hasStopped;
    }

    public String nodeName() {
        return nodeName;
    }

    /** Runs the action next, or once the process resumes; not at all if it has ended. */
    public void execute(Runnable action) {
        host.after(0, action);
    }

    @Override
    public long nowNanos() {
        return host.clockNanos();
    }

    @Override
    public long wallMillis() {
        return host.agreedMillis();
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
        if (host.hasLevel(FeatureLevel.TRIGGER_LEASE_TRANSFERS)) {
            return FeatureLevel.TRIGGER_LEASE_TRANSFERS;
        }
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
