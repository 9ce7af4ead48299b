package dev.stator.consumers.globaltables;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.rules.ReplicaChanges;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.consumers.streams.ConsumerPort;
import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.GlobalTableState;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.globaltables.ReplicaProgress;
import dev.stator.protocol.messages.LinkCodec;
import dev.stator.router.consumertable.RequestPort;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.RemoteRegions;
import dev.stator.router.operations.globaltables.RemoteRequest;
import dev.stator.router.operations.globaltables.RemoteResponse;
import dev.stator.router.operations.tables.GlobalChanges;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Regions of one table, each with a real auto-admin, real operations and a {@link Membership}. They
 * have no items: a replica claims that its writes have reached every peer that answers it.
 */
final class AdminRegions {
    static final String TABLE = "orders";
    private static final int POLL_MILLIS = 500;
    private static final int SETTLING_POLLS = 24;

    private final Map<String, Region> regions = new TreeMap<>();

    /** The pairs of regions that cannot reach each other, such as "ab". */
    private final Set<String> cut = new TreeSet<>();

    /** Is run once, while the answer to a region's call back is on its way. */
    @Nullable Runnable duringCallBack;

    private int callsInFlight;

    AdminRegions(String... names) {
        for (String name : names) {
            regions.put(name, new Region(name));
        }
    }

    Region get(String name) {
        return Optional.ofNullable(regions.get(name)).orElseThrow();
    }

    void cut(String... pairs) {
        cut.addAll(List.of(pairs));
    }

    void endFaults() {
        cut.clear();
    }

    void poll(int times) {
        for (int i = 0; i < times; i++) {
            regions.values().forEach(Region::poll);
        }
    }

    void settle() {
        poll(SETTLING_POLLS);
    }

    final class Region implements RemoteRegions, ConsumerPort {
        final String name;
        final List<String> duplicates = new ArrayList<>();
        final List<String> warnings = new ArrayList<>();
        SmallWorld world = new SmallWorld(1);
        int featureLevel = FeatureLevel.HIGHEST;
        List<String> unlistedRegions = List.of();

        /** Whether its writes stay behind, and it seeds no peer. */
        boolean isStalled;

        /** Its peers have seen term zero, and its passes are those of epoch zero. */
        long term;

        long epoch;
        long aheadMillis;
        boolean isFull;
        boolean sharesAccount = true;
        private long saves;

        /** All that was done to the world. A part of it, done again, gives an old copy. */
        private final List<Consumer<SmallWorld>> history = new ArrayList<>();

        private final Map<String, RemoteAnswer.Description> descriptions = new TreeMap<>();
        private final Map<String, ReplicaProgress.ToRemote> sent = new TreeMap<>();
        private Membership membership = new Membership(this, this);
        private String replicaId = "";

        Region(String name) {
            this.name = name;
            record(it -> it.lead(NODE_A));
            record(it -> it.run(POLL_MILLIS));
        }

        private void record(Consumer<SmallWorld> action) {
            history.add(action);
            action.accept(world);
            world.transmitted.clear();
        }

        AdminResponse admin(AdminRequest request) {
            if (isFull && request instanceof AdminRequest.ListTables list) {
                return new AdminResponse.TableNames(
                        Collections.nCopies(Math.min(list.limit(), 2_500), "other"),
                        list.limit() < 2_500);
            }
            history.add(it -> it.ask(request));
            return world.ask(request);
        }

        int copy() {
            return history.size();
        }

        /** Returns a second cluster with this one's state and link, which no peer calls. */
        Region aside() {
            Region copy = new Region(name);
            copy.history.clear();
            copy.history.addAll(history);
            copy.putBack(history.size());
            return copy;
        }

        void putBack(int copy) {
            List<Consumer<SmallWorld>> kept = List.copyOf(history.subList(0, copy));
            history.clear();
            world = new SmallWorld(1);
            kept.forEach(this::record);
            replicaId = "";
        }

        Optional<TableDescriptor> find() {
            return world.store.table(ACCOUNT, TABLE).map(TableRecord::table);
        }

        TableDescriptor table() {
            return find().orElseThrow();
        }

        GlobalTable global() {
            return Optional.ofNullable(table().settings().global()).orElseThrow();
        }

        /** Returns the regions of the replicas in their order; empty for a regional table. */
        String replicas() {
            GlobalTable global = table().settings().global();
            return global == null
                    ? ""
                    : String.join(
                            "",
                            global.replicas().stream().map(GlobalTable.Replica::region).toList());
        }

        private ReplicaProgress progress() {
            return ReplicaProgress.NONE
                    .withRemotes(List.copyOf(sent.values()))
                    .withTerms(List.of(new ReplicaProgress.Term(term, saves)))
                    .withEpoch(epoch);
        }

        void poll() {
            saves++;
            record(it -> it.run(POLL_MILLIS));
            var listed = (AdminResponse.GlobalTables) admin(new AdminRequest.ListGlobalTables(0));
            listed.tables().stream().filter(GlobalTableState::isGlobal).forEach(this::step);
        }

        private void step(GlobalTableState state) {
            TableDescriptor table = state.table();
            if (!replicaId.equals(ReplicaChanges.idOf(table))) {
                replicaId = ReplicaChanges.idOf(table);
                membership = new Membership(this, this);
                descriptions.clear();
                sent.clear();
            }
            for (GlobalTable.Replica peer : global().remotes()) {
                call(
                        peer.region(),
                        new RemoteCall.DescribeReplica(GlobalChanges.target(table, peer)),
                        answer -> {
                            descriptions.put(peer.id(), answer);
                            if (answer instanceof RemoteAnswer.Replica && !isStalled) {
                                sent.put(
                                        peer.id(),
                                        ReplicaProgress.ToRemote.of(peer.id())
                                                .withIsSeeded(true)
                                                .withArrivedUpToMillis(wallMillis())
                                                .withArrivedUpToSaves(saves));
                            }
                        },
                        _ -> {});
            }
            membership.step(state, progress(), descriptions);
        }

        ApiResponse run(ApiRequest request) {
            Object ending = end(request);
            assertThat(ending).isInstanceOf(ApiResponse.class);
            return (ApiResponse) ending;
        }

        ApiError refuse(ApiRequest request) {
            Object ending = end(request);
            assertThat(ending).isInstanceOf(ApiError.class);
            return (ApiError) ending;
        }

        /** Returns the answer or the error. */
        private Object end(ApiRequest request) {
            List<Object> endings = new ArrayList<>();
            try {
                request.start(
                        (OperationContext)
                                Proxy.newProxyInstance(
                                        getClass().getClassLoader(),
                                        new Class<?>[] {OperationContext.class},
                                        (_, method, arguments) ->
                                                method.getName().equals("operation")
                                                        ? request.operation()
                                                        : serve(method, arguments, endings)));
            } catch (ApiException e) {
                endings.add(e.error());
            }
            return endings.getFirst();
        }

        @SuppressWarnings("unchecked")
        private @Nullable Object serve(Method method, Object[] arguments, List<Object> endings) {
            switch (method.getName()) {
                case "authorize" -> {}
                case "answer", "fail" -> endings.add(arguments[0]);
                case "callAdmin" ->
                        ((Consumer<AdminResponse>) arguments[1])
                                .accept(admin((AdminRequest) arguments[0]));
                // Nothing has stored any progress.
                case "runInternally" ->
                        ((Consumer<ApiError>) arguments[4])
                                .accept(new ApiError.ResourceNotFound(""));
                default -> {
                    return Map.of(
                                    "accountId",
                                    ACCOUNT,
                                    "region",
                                    name,
                                    "remoteRegions",
                                    this,
                                    "featureLevel",
                                    featureLevel,
                                    "arrivedAtMillis",
                                    wallMillis())
                            .get(method.getName());
                }
            }
            return null;
        }

        @Override
        public String site() {
            return name;
        }

        @Override
        public void noteDuplicate(String region) {
            duplicates.add(region);
        }

        @Override
        public List<String> regionsOf(String accountId) {
            return regions.keySet().stream()
                    .filter(other -> !other.equals(name) && !unlistedRegions.contains(other))
                    .toList();
        }

        @Override
        public <R extends RemoteAnswer> void call(
                String region,
                RemoteCall<R> call,
                Consumer<R> answered,
                Consumer<ApiError> failed) {
            if (cut.contains(name + region) || cut.contains(region + name)) {
                failed.accept(new ApiError.ServiceUnavailable("cut"));
                return;
            }
            Region peer = get(region);
            if (!peer.sharesAccount) {
                failed.accept(new ApiError.AccessDenied("not shared"));
                return;
            }
            callsInFlight++;
            Object ending = peer.end(new RemoteRequest(name, call));
            Runnable meanwhile = duringCallBack;
            if (--callsInFlight > 0 && meanwhile != null) {
                duringCallBack = null;
                meanwhile.run();
            }
            if (!(ending instanceof RemoteResponse(RemoteAnswer answer))) {
                failed.accept((ApiError) ending);
                return;
            }
            RemoteAnswer withProgress =
                    answer instanceof RemoteAnswer.Replica replica
                            ? new RemoteAnswer.Replica(replica.table(), peer.progress())
                            : answer;
            LinkCodec.deliver(call, LinkCodec.encode(withProgress), answered, failed);
        }

        @Override
        public RequestPort requestsIn(String region) {
            return (_, request, answered, failed) -> {
                Object ending = end(request);
                if (ending instanceof ApiResponse response) {
                    answered.accept(response);
                } else {
                    failed.accept((ApiError) ending);
                }
            };
        }

        @Override
        public long nowNanos() {
            return TimeUnit.MILLISECONDS.toNanos(world.nowMillis);
        }

        @Override
        public long wallMillis() {
            return world.wallMillis() + aheadMillis;
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            throw new AssertionError("no step waits");
        }

        @Override
        public int featureLevel() {
            return featureLevel;
        }

        @Override
        public void warn(String message) {
            warnings.add(message);
        }
    }
}
