package dev.stator.simulator.global;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.admin.ReplicationCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.admin.OperatorRequest;
import dev.stator.router.operations.admin.OperatorResponse;
import dev.stator.simulator.check.Checkers;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.WallClock;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One of the clusters that share the global table, as clients and operators reach it. */
abstract sealed class Region permits HomeRegion, RemoteRegion {
    static final String TABLE = "global";
    static final ApiRequest LISTING =
            new OperatorRequest(
                    Operation.LIST_REPLICATION,
                    new ReplicationCall.ListReplication(Optional.empty()));

    final String name;
    final VersionChecker.RegionReplica replica;
    final Simulation simulation;
    final SplittableRandom random;
    private final Script script;
    private boolean keepsTable;

    Region(Script script, String name, VersionChecker.RegionReplica replica) {
        this.script = script;
        this.simulation = script.simulation();
        this.name = name;
        this.replica = replica;
        this.random = simulation.split();
    }

    abstract SimulatedCluster cluster();

    abstract Checkers checkers();

    abstract boolean leasesHold();

    abstract boolean keepsStreams();

    abstract boolean isRestored();

    /** A restore that loses only the last seconds may go unnoticed until a verification. */
    abstract boolean mayHideItsRestore();

    private Stream<WallClock> clocks() {
        return Stream.concat(cluster().nodes().stream(), cluster().nonMembers().stream())
                .map(SimulatedNode::wallClock);
    }

    boolean wasAClockWrong() {
        return isRestored() || clocks().anyMatch(WallClock::hasJumped);
    }

    /** Returns how far any of its wall clocks has ever been ahead. */
    long aheadMillisMax() {
        return clocks().mapToLong(WallClock::aheadMillisMax).reduce(0, Math::max);
    }

    /** Returns whether the table serves clients, and no operator has asked to delete it. */
    boolean keepsTable() {
        return keepsTable;
    }

    void setKeepsTable(boolean keeps) {
        keepsTable = keeps;
    }

    // ---- Requests

    /** Sends a request to any router that is up. */
    void send(ApiRequest request, Consumer<ApiResponse> answered, Consumer<ApiError> failed) {
        send(request, answered, (_, error) -> failed.accept(error));
    }

    /**
     * Sends a request to any router that is up, and passes that router to the callback of a
     * failure.
     */
    void send(
            ApiRequest request,
            Consumer<ApiResponse> answered,
            BiConsumer<SimulatedNode, ApiError> failed) {
        List<SimulatedNode> nodes = cluster().nodes();
        int first = random.nextInt(nodes.size());
        for (int i = 0; i < nodes.size(); i++) {
            SimulatedNode node = nodes.get((first + i) % nodes.size());
            ClientCall call =
                    ClientCall.of(
                            ClientCall.ACCOUNT, answered, error -> failed.accept(node, error));
            if (node.request(call, request)) {
                return;
            }
        }
        simulation.after(
                Script.MILLIS,
                () ->
                        failed.accept(
                                nodes.get(first),
                                new ApiError.ServiceUnavailable(name + " is down")));
    }

    /** Sends a request once, and waits for its end. */
    Optional<ApiResponse> attempt(ApiRequest request) {
        return script.attempt(then -> offer(request, then));
    }

    /** Retries a request until it is served. */
    <R extends ApiResponse> R ask(ApiRequest request, Class<R> type) {
        return type.cast(
                script.<ApiResponse>result(
                        name + " serves " + request.operation().wireName(),
                        then -> offer(request, then)));
    }

    /**
     * Retries a change until the table shows it. An attempt that has failed may have applied it.
     */
    void change(ApiRequest request, Predicate<TableDescriptor> isChanged) {
        script.until(
                name + " has carried out " + request.operation().wireName(),
                () -> attempt(request).isPresent() || table().filter(isChanged).isPresent());
    }

    private void offer(ApiRequest request, Consumer<Optional<ApiResponse>> then) {
        send(
                request,
                response -> then.accept(Optional.of(response)),
                error -> {
                    simulation.note(
                            "%s refuses %s: %s"
                                    .formatted(name, request.operation(), error.message()));
                    then.accept(Optional.empty());
                });
    }

    /** Asks auto-admin for the table, and waits for the answer. */
    Optional<TableDescriptor> table() {
        return script.result(
                name + " describes its table",
                then -> {
                    SimulatedNode node =
                            cluster().nodes().get(random.nextInt(cluster().nodes().size()));
                    if (node.isRunning()) {
                        node.administer(
                                new AdminRequest.DescribeTable(ClientCall.ACCOUNT, TABLE),
                                response -> then.accept(described(response)));
                    } else {
                        then.accept(Optional.empty());
                    }
                });
    }

    private static Optional<Optional<TableDescriptor>> described(AdminResponse response) {
        return switch (response) {
            case AdminResponse.Table found -> Optional.of(Optional.of(found.table()));
            case AdminResponse.Failed(ApiError.ResourceNotFound _) -> Optional.of(Optional.empty());
            default -> Optional.empty();
        };
    }

    /** Returns empty if the table is regional or missing. */
    Optional<GlobalTable> global() {
        return table().map(table -> table.settings().global());
    }

    /** Returns what the replicator reports to an operator. */
    List<ReplicationCall.PeerRegion> remotes() {
        return remotesIn(ask(LISTING, ApiResponse.class));
    }

    static List<ReplicationCall.PeerRegion> remotesIn(ApiResponse listing) {
        return ((ReplicationCall.Replication) ((OperatorResponse<?>) listing).answer())
                .tables().stream().flatMap(table -> table.peers().stream()).toList();
    }
}
