package dev.stator.consumers.globaltables;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.consumers.streams.StreamSource;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.globaltables.GlobalTableState;
import dev.stator.protocol.globaltables.ReplicaProgress;
import dev.stator.protocol.streams.StreamName;
import dev.stator.router.consumertable.RequestPort;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.IamResource;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * This region's replica of a global table, as one term knows it. {@link TableReplication} changes
 * it, and the links read it.
 */
final class LocalReplica {
    final ReplicatorContext context;
    final String id;

    /** The remote replicas, by id. */
    final SortedMap<String, RemoteReplica> remotes = new TreeMap<>();

    GlobalTableState listed;

    /**
     * The saved progress, which remote regions can read. Passes are scheduled only for an epoch
     * that has been saved.
     */
    ReplicaProgress saved = ReplicaProgress.NONE;

    long epoch;
    long request;
    long roundBeganNanos;

    private final RequestPort requests;

    LocalReplica(ReplicatorContext context, GlobalTableState listed) {
        this.context = context;
        this.listed = listed;
        id = globalOf(listed).own().id();
        requests = context.port.requestsIn(globalOf(listed).region());
    }

    static GlobalTable globalOf(GlobalTableState listed) {
        return Objects.requireNonNull(listed.table().settings().global());
    }

    TableDescriptor table() {
        return listed.table();
    }

    GlobalTable global() {
        return globalOf(listed);
    }

    /** Returns the present round, once all partitions know it and its replicas. */
    Optional<ReplicaProgress.Round> round() {
        if (!listed.isDefined() || epoch != saved.epoch()) {
            return Optional.empty();
        }
        return Optional.of(
                new ReplicaProgress.Round(
                        global().round(),
                        epoch,
                        global().replicas().stream()
                                .map(GlobalTable.Replica::id)
                                .sorted()
                                .toList()));
    }

    /** Returns whether a remote region has begun the next round. */
    boolean isBehind() {
        Optional<Long> next = Optional.of(global().round() + 1);
        return remotes.values().stream().anyMatch(remote -> remote.round().equals(next));
    }

    long roundAgeMillis() {
        return context.millisSince(roundBeganNanos);
    }

    /** Returns the last request for a verification in each region that has had one. */
    SequencedMap<String, Long> requests() {
        SequencedMap<String, Long> all = new TreeMap<>();
        all.put(id, request);
        remotes.forEach((remoteId, remote) -> all.put(remoteId, remote.progress().request()));
        all.values().removeIf(number -> number == 0);
        return all;
    }

    void run(ApiRequest call, Consumer<ApiResponse> answered, Consumer<ApiError> failed) {
        requests.run(table().accountId(), call, answered, failed);
    }

    void warn(String message) {
        context.port.warn(
                "Global table %s of account %s: %s"
                        .formatted(table().name(), table().accountId(), message));
    }

    StreamName stream() {
        return new StreamName(
                table().name(), Objects.requireNonNull(table().settings().stream()).label());
    }

    StreamSource source() {
        String arn = IamResource.of(stream()).toArn(global().region(), table().accountId());
        return new StreamSource() {
            @Override
            public String streamArn() {
                return arn;
            }

            @Override
            public void run(
                    ApiRequest call, Consumer<ApiResponse> answered, Consumer<ApiError> failed) {
                LocalReplica.this.run(call, answered, failed);
            }

            @Override
            public long wallMillis() {
                return context.port.wallMillis();
            }

            @Override
            public void after(long delayNanos, Runnable task) {
                context.port.after(delayNanos, task);
            }
        };
    }
}
