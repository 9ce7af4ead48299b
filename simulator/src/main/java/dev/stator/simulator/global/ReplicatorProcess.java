package dev.stator.simulator.global;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.consumers.globaltables.Replicator;
import dev.stator.consumers.streams.ConsumerPort;
import dev.stator.model.error.ApiError;
import dev.stator.router.consumertable.RequestPort;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.RemoteRegions;
import dev.stator.router.operations.streams.GetRecordsRequest;
import dev.stator.router.operations.streams.StreamPositions;
import dev.stator.simulator.cluster.ConsumerProcess;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.plant.PlantedBug;
import java.util.function.Consumer;

/** The ports of one incarnation of a replicator. Its warnings go into the trace. */
record ReplicatorProcess(ConsumerProcess process, Simulation simulation, PlantedBug bug)
        implements ConsumerPort, RequestPort {
    private static final long MEMORY_BYTES = 4 << 20;
    private static final Replicator.Timing SHORT_ROUNDS = new Replicator.Timing(1_000);

    ConsumerProcess.HostedConsumer host(RemoteRegions remoteRegions) {
        String incarnationId = process.nodeName() + "#" + simulation.nowNanos();
        Replicator replicator =
                new Replicator(
                        this, this, remoteRegions, incarnationId, MEMORY_BYTES, SHORT_ROUNDS);
        return new ConsumerProcess.HostedConsumer(
                replicator::start, replicator::stop, remoteRegions);
    }

    @Override
    public long nowNanos() {
        return process.nowNanos();
    }

    @Override
    public long wallMillis() {
        return process.wallMillis();
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        process.after(delayNanos, task);
    }

    @Override
    public RequestPort requestsIn(String region) {
        return this;
    }

    @Override
    public int featureLevel() {
        return process.featureLevel();
    }

    @Override
    public void warn(String message) {
        simulation.note(process.nodeName() + " warns: " + message);
    }

    @Override
    public void run(
            String accountId,
            ApiRequest request,
            Consumer<ApiResponse> answered,
            Consumer<ApiError> failed) {
        process.run(
                accountId,
                request,
                answered,
                error -> {
                    if (error instanceof ApiError.TrimmedDataAccess
                            && request instanceof GetRecordsRequest read) {
                        simulation.happened(RareEvent.CURSOR_TRIMMED);
                        if (bug == PlantedBug.HIDE_TRIMMED_RECORDS) {
                            process.run(accountId, skippingTrimmed(read), answered, failed);
                            return;
                        }
                    }
                    failed.accept(error);
                });
    }

    private GetRecordsRequest skippingTrimmed(GetRecordsRequest read) {
        String iterator = read.shardIterator();
        return new GetRecordsRequest(
                StreamPositions.move(
                        iterator, StreamPositions.ofIterator(iterator), true, wallMillis()),
                read.limit(),
                read.waitMillis(),
                read.bytesMax(),
                read.ofWrites());
    }
}
