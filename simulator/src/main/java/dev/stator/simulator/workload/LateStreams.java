package dev.stator.simulator.workload;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.Messages;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.router.operations.tables.DescribeTableRequest;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Enables the streams of tables that were created below the feature level of streams. It asks from
 * the start of the history on, and is refused until the level has risen.
 */
final class LateStreams {
    private static final long RETRY_NANOS = 300_000_000;

    private final Workload workload;
    private final Simulation simulation;
    private final Connection connection;

    /** The tables whose stream is not known to be enabled yet. */
    private final Deque<String> tables = new ArrayDeque<>();

    private Runnable whenEnabled = () -> {};

    LateStreams(Workload workload) {
        this.workload = workload;
        this.simulation = workload.cluster().simulation();
        this.connection = new Connection(workload, simulation.split(), 0, true);
    }

    void add(String table) {
        tables.add(table);
    }

    void whenEnabled(Runnable action) {
        whenEnabled = action;
    }

    boolean areEnabled() {
        return tables.isEmpty();
    }

    void start() {
        String table = tables.getFirst();
        connection.send(
                "enable stream",
                TableCreation.withStream(table),
                result -> {
                    if (result instanceof Connection.Result.Refused(ApiError error)) {
                        refused(error);
                    }
                    describe(table);
                });
    }

    /** An earlier request of unknown outcome may have enabled the stream, or still be in flight. */
    private void refused(ApiError error) {
        if (error.equals(FeatureLevel.NO_STREAMS_YET)) {
            simulation.happened(RareEvent.FEATURE_REFUSED);
        } else if (!(error instanceof ApiError.ResourceInUse)
                && !error.message().startsWith(Messages.STREAM_ALREADY_ENABLED)) {
            workload.checkers().unexpectedAnswer("enable stream", error);
        }
    }

    private void describe(String table) {
        connection.send(
                "describe table",
                new DescribeTableRequest(table),
                result -> {
                    if (result
                                    instanceof
                                    Connection.Result.Served(DescribeTableRequest.Response response)
                            && response.table().tableStatus() == TableStatus.ACTIVE
                            && response.table().latestStreamArn().isPresent()) {
                        enabled();
                    } else {
                        simulation.after(RETRY_NANOS, this::start);
                    }
                });
    }

    private void enabled() {
        simulation.note("the stream of " + tables.removeFirst() + " is enabled");
        if (areEnabled()) {
            workload.checkers().streams().enabledLate();
            whenEnabled.run();
        } else {
            start();
        }
    }
}
