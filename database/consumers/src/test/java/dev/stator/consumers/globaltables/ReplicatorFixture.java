package dev.stator.consumers.globaltables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.consumers.streams.ConsumerPort;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.admin.ReplicationCall.PeerRegion;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.GlobalTable;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.protocol.scheduling.TaskQueue;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.RequestPort;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.FakeCluster;
import dev.stator.router.operations.TestItems;
import dev.stator.router.operations.context.RemoteRegions;
import dev.stator.router.operations.globaltables.ProgressStore;
import dev.stator.router.operations.streams.GetRecordsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Replicators of one table in several {@linkplain ModelRegion regions}, in simulated time. */
abstract class ReplicatorFixture {
    static final ApiError DOWN = new ApiError.ServiceUnavailable("the link is cut");
    static final long MILLI = 1_000_000;

    final SortedMap<String, ModelRegion> regions = new TreeMap<>();
    final List<Host> hosts = new ArrayList<>();
    final List<String> warnings = new ArrayList<>();
    final List<Call> calls = new ArrayList<>();
    final List<ApiRequest> requests = new ArrayList<>();

    /** The highest write of each key. */
    final SortedMap<PlacementKey, VersionedItem> winners = new TreeMap<>();

    /** Calls that fail at once, and calls that fail after ten seconds. */
    Predicate<Call> isCut = _ -> false;

    Predicate<Call> hangs = _ -> false;
    ApiError cutError = DOWN;
    Predicate<ApiRequest> fails = _ -> false;

    /** Whether an outcome is lost although the call or request has been served. */
    BooleanSupplier losesAnswer = () -> false;

    /** Whether a call or a request fails at once, and is served later all the same. */
    BooleanSupplier timesOut = () -> false;

    Observer observer = new Observer() {};
    LongSupplier linkMillis = () -> 10;
    LongSupplier localMillis = () -> 1;
    long roundMillis = Replicator.Timing.DEFAULT.roundMillis();
    int featureLevel = FeatureLevel.GLOBAL_TABLES;
    long memoryBytes = 16 << 20;
    long mostHeldBytes;

    private final TaskQueue taskQueue = new TaskQueue();
    private final List<Runnable> parked = new ArrayList<>();
    private int writes;
    long verifications;

    record Call(String from, String to, RemoteCall<?> call) {
        boolean touches(String region) {
            return from.equals(region) || to.equals(region);
        }

        List<VersionedItem> writes() {
            return call instanceof RemoteCall.ApplyWrites apply ? apply.items() : List.of();
        }
    }

    /** Is notified at once of each call that a region has served without an error. */
    interface Observer {
        default void served(Call call) {}

        default void served(ModelRegion region, ApiRequest request) {}
    }

    /** A process with a replicator. */
    final class Host implements ConsumerPort, RequestPort, RemoteRegions {
        final ModelRegion region;
        final Replicator replicator;
        boolean isAlive = true;

        /** The regions that only this process cannot reach. */
        List<String> unreachable = List.of();

        /** The tasks of a frozen process run when it thaws. */
        private final List<Runnable> frozen = new ArrayList<>();

        private boolean isFrozen;

        Host(ModelRegion region, boolean hasPeers) {
            this.region = region;
            replicator =
                    new Replicator(
                            this,
                            this,
                            hasPeers ? this : RemoteRegions.NONE,
                            "run" + hosts.size(),
                            memoryBytes,
                            new Replicator.Timing(roundMillis));
            hosts.add(this);
            replicator.start();
        }

        void freeze(boolean freezes) {
            isFrozen = freezes;
            frozen.forEach(task -> after(0, task));
            frozen.clear();
        }

        @Override
        public long nowNanos() {
            return taskQueue.nowNanos();
        }

        @Override
        public long wallMillis() {
            return nowMillis() + region.skewMillis;
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            taskQueue.after(
                    delayNanos,
                    () -> {
                        if (isFrozen) {
                            frozen.add(task);
                        } else if (isAlive) {
                            task.run();
                            mostHeldBytes = Math.max(mostHeldBytes, replicator.heldBytes());
                        }
                    });
        }

        @Override
        public RequestPort requestsIn(String name) {
            return this;
        }

        @Override
        public int featureLevel() {
            return region.featureLevel;
        }

        @Override
        public void warn(String message) {
            warnings.add(message);
        }

        @Override
        public void run(
                String accountId,
                ApiRequest request,
                Consumer<ApiResponse> answered,
                Consumer<ApiError> failed) {
            requests.add(request);
            boolean[] isOpen = {true};
            Runnable serve =
                    () -> {
                        if (isOpen[0] && isAlive) {
                            isOpen[0] = false;
                            after(MILLI, outcome(() -> serve(request), answered, failed));
                        }
                    };
            if (fails.test(request)) {
                after(MILLI, () -> failed.accept(FakeCluster.UNKNOWN));
            } else if (timesOut.getAsBoolean()) {
                after(MILLI, () -> failed.accept(FakeCluster.UNKNOWN));
                serveAndDropAnswer(localMillis.getAsLong(), () -> serve(request));
            } else if (request instanceof GetRecordsRequest read && read.waitMillis() > 0) {
                wake(() -> isOpen[0] && isAlive && isQuiet(read), serve);
                taskQueue.after(read.waitMillis() * MILLI, serve);
            } else {
                taskQueue.after(localMillis.getAsLong() * MILLI, serve);
            }
        }

        private ApiResponse serve(ApiRequest request) {
            ApiResponse response = region.run(request);
            observer.served(region, request);
            return response;
        }

        private RemoteAnswer serve(Call call) {
            RemoteAnswer answer = region(call.to()).serve(call.call(), region(region.name));
            observer.served(call);
            return answer;
        }

        private boolean isQuiet(GetRecordsRequest read) {
            try {
                return region.stream.isQuiet(read);
            } catch (ApiException _) {
                return false;
            }
        }

        @Override
        public String site() {
            return region.name;
        }

        @Override
        public void noteDuplicate(String name) {
            warnings.add(name + " is duplicated");
        }

        @Override
        public List<String> regionsOf(String accountId) {
            return List.copyOf(regions.keySet());
        }

        @Override
        public <R extends RemoteAnswer> void call(
                String to, RemoteCall<R> call, Consumer<R> answered, Consumer<ApiError> failed) {
            Call made = new Call(region.name, to, call);
            calls.add(made);
            if (isCut.test(made) || hangs.test(made) || unreachable.contains(to)) {
                after((hangs.test(made) ? 10_000 : 1) * MILLI, () -> failed.accept(cutError));
                return;
            }
            Supplier<R> serve = () -> call.answerType().cast(serve(made));
            if (timesOut.getAsBoolean()) {
                after(MILLI, () -> failed.accept(FakeCluster.UNKNOWN));
                serveAndDropAnswer(linkMillis.getAsLong(), serve);
                return;
            }
            taskQueue.after(
                    linkMillis.getAsLong() * MILLI,
                    () -> after(linkMillis.getAsLong() * MILLI, outcome(serve, answered, failed)));
        }
    }

    private void serveAndDropAnswer(long millis, Supplier<?> serve) {
        taskQueue.after(millis * MILLI, () -> outcome(serve, _ -> {}, _ -> {}).run());
    }

    private <R> Runnable outcome(
            Supplier<R> serve, Consumer<R> answered, Consumer<ApiError> failed) {
        try {
            R answer = serve.get();
            return losesAnswer.getAsBoolean()
                    ? () -> failed.accept(FakeCluster.UNKNOWN)
                    : () -> answered.accept(answer);
        } catch (ApiException e) {
            return () -> failed.accept(e.error());
        }
    }

    private void wake(BooleanSupplier isQuiet, Runnable serve) {
        if (isQuiet.getAsBoolean()) {
            parked.add(() -> wake(isQuiet, serve));
        } else {
            serve.run();
        }
    }

    long nowMillis() {
        return FakeCluster.NOW_MILLIS + taskQueue.nowNanos() / MILLI;
    }

    ModelRegion region(String name) {
        return Objects.requireNonNull(regions.get(name));
    }

    /** Creates the regions, without processes. */
    void create(String... names) {
        List<GlobalTable.Replica> replicas =
                Stream.of(names)
                        .map(it ->
                                new GlobalTable.Replica(it, "id-" + it, GlobalTable.Status.ACTIVE))
                        .toList();
        for (String name : names) {
            regions.put(name, new ModelRegion(new GlobalTable(name, 1, 0, replicas)));
            region(name).featureLevel = featureLevel;
        }
    }

    /** Creates the regions with a process each, and lets them seed each other. */
    void begin(String... names) {
        create(names);
        Stream.of(names).forEach(this::start);
        pass(6);
    }

    Host start(String region) {
        return new Host(region(region), true);
    }

    void kill(String region) {
        hosts.stream()
                .filter(it -> it.region.name.equals(region))
                .forEach(it -> it.isAlive = false);
    }

    void pass(double seconds) {
        List<Runnable> waiting = List.copyOf(parked);
        parked.clear();
        waiting.forEach(Runnable::run);
        long endNanos = taskQueue.nowNanos() + Math.round(seconds * 1e9);
        while (taskQueue.nowNanos() < endNanos) {
            long before = taskQueue.nowNanos();
            taskQueue.begin(before + Math.min(taskQueue.idleNanos(before), endNanos - before));
            taskQueue.finish();
        }
    }

    void passUntil(double secondsMax, BooleanSupplier condition) {
        long endMillis = nowMillis() + Math.round(secondsMax * 1_000);
        while (!condition.getAsBoolean()) {
            assertThat(nowMillis()).as("the time for the condition").isLessThan(endMillis);
            pass(0.02);
        }
    }

    static PlacementKey key(String key) {
        return PlacementKey.of(new AttributeValue.S(key));
    }

    VersionedItem put(String region, String key) {
        return put(region, key, "secret" + ++writes);
    }

    VersionedItem put(String region, String key, String value) {
        return write(region, key, Optional.of(TestItems.item("a", key, "value", value)));
    }

    void put(String region, int count) {
        for (int i = 0; i < count; i++) {
            put(region, "key" + writes);
        }
    }

    VersionedItem delete(String region, String key) {
        return write(region, key, Optional.empty());
    }

    private VersionedItem write(String name, String key, Optional<Item> item) {
        ModelRegion region = region(name);
        VersionedItem write = region.write(key(key), item, nowMillis() + region.skewMillis);
        winners.merge(
                write.key(),
                write,
                (old, next) -> next.version().isAbove(old.version()) ? next : old);
        return write;
    }

    boolean has(String region, VersionedItem write) {
        return write.equals(region(region).items.get(write.key()));
    }

    void assertConverged(String... names) {
        List<VersionedItem> expected =
                winners.values().stream().filter(it -> it.item().isPresent()).toList();
        for (String name : names) {
            assertThat(region(name).items.values().stream().filter(it -> it.item().isPresent()))
                    .as("the items of " + name)
                    .containsExactlyElementsOf(expected);
        }
    }

    /** Returns what the operators of one region are shown of another. */
    PeerRegion shown(String from, String to) {
        return region(from).state().stream()
                .flatMap(state -> state.status().peers().stream())
                .filter(peer -> peer.region().equals(to))
                .findFirst()
                .orElse(PeerRegion.starting(to));
    }

    List<ReplicationStatus> status(String region) {
        return hosts.stream()
                .filter(host -> host.isAlive && host.region.name.equals(region))
                .flatMap(host -> host.replicator.status().stream())
                .toList();
    }

    long findings() {
        return regions.values().stream()
                .flatMap(region -> region.progress().remotes().stream())
                .mapToLong(peer -> peer.findings())
                .sum();
    }

    /** Requests a verification, and returns what tells whether all regions have finished it. */
    BooleanSupplier requestVerification(String name) {
        long number = ++verifications;
        ModelRegion region = region(name);
        region.hiddenTable()
                .write(
                        new ConsumerTable.RowWrite(
                                ProgressStore.requestKey(region.id()),
                                "SET #request = :number",
                                "",
                                Map.of(":number", ConsumerTable.value(number))),
                        () -> {},
                        error -> assertThat(error).isNull());
        return () -> region.state().orElseThrow().status().verifiedRequest() >= number;
    }

    void verify(String region) {
        passUntil(30, requestVerification(region));
    }
}
