package dev.stator.consumers.triggers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.CreateTableResponse;
import dev.stator.api.shapes.GetRecordsResponse;
import dev.stator.api.shapes.StreamRecord;
import dev.stator.api.shapes.StreamSpecification;
import dev.stator.api.shapes.TableOptions;
import dev.stator.consumers.streams.ConsumerPort;
import dev.stator.consumers.triggers.FunctionPort.FailedBatch;
import dev.stator.consumers.triggers.FunctionPort.Invocation;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.SystemAccount;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.scheduling.TaskQueue;
import dev.stator.protocol.streams.StreamName;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.FailureDestination;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.consumertable.Mapping.StartingPosition;
import dev.stator.router.consumertable.MappingSettings;
import dev.stator.router.consumertable.MappingStore;
import dev.stator.router.consumertable.RequestPort;
import dev.stator.router.consumertable.StoredMapping;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.FakeCluster;
import dev.stator.router.operations.Requests;
import dev.stator.router.operations.TestItems;
import dev.stator.router.operations.queries.QueryRequest;
import dev.stator.router.operations.tables.DeleteTableRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Stream consumers on a cluster in memory, in simulated time. Each write has a number, and an event
 * is the list of its records' numbers.
 */
abstract class TriggerFixture {
    static final String TABLE = "streamed";
    static final String FUNCTION = "function";
    static final Invocation SUCCESS = new Invocation.Succeeded();
    static final Invocation FAILURE = new Invocation.Failed("thrown");

    private static final long MILLI = 1_000_000;

    final FakeCluster cluster = new FakeCluster();
    final List<Event> events = new ArrayList<>();
    final List<FailedBatch> bucket = new ArrayList<>();
    final List<String> warnings = new ArrayList<>();
    Function<Event, Invocation> function = _ -> SUCCESS;
    Function<Event, Long> callMillis = _ -> 5L;
    Function<Event, Long> sendMillis = _ -> 0L;
    Optional<String> bucketFailure = Optional.empty();
    int concurrency = 1;
    int recordBytes = 100;
    IntUnaryOperator bytesOf = _ -> recordBytes;
    int filterSteps;
    int encodings;
    Predicate<ApiRequest> fails = _ -> false;
    LongSupplier requestMillis = () -> 1;
    LongSupplier storeMillis = () -> 1;
    LongSupplier answerMillis = () -> 0;

    /**
     * Whether a request fails at once, and is served all the same, even if its process has died.
     */
    BooleanSupplier timesOut = () -> false;

    long memoryBytes = 32 << 20;
    int featureLevel = FeatureLevel.HIGHEST;
    Observer observer = new Observer() {};

    /** The requests of all consumers. */
    final List<ApiRequest> requests = new ArrayList<>();

    /** The bytes of records that each of their reads has brought. */
    final List<Long> pageBytes = new ArrayList<>();

    private final TaskQueue taskQueue = new TaskQueue();
    final ConsumerTable table =
            new ConsumerTable((_, request, answered, failed) -> runNow(request, answered, failed));
    private final MappingStore store = new MappingStore(table);
    private final Map<Integer, String> sequenceNumbers = new TreeMap<>();
    private int writes;
    private int starts;

    record Event(Mapping mapping, List<Integer> numbers, Host host) {}

    /** Is notified of each action of the processes as it happens. */
    interface Observer {
        default void read(Host host, Mapping mapping, int number) {}

        default void called(Event event) {}

        default void ended(Event event) {}

        default void reported(Mapping mapping, FailedBatch batch) {}

        default void warned(Host host, String message) {}

        default void served(ApiRequest request) {}
    }

    /** The settings of a mapping, which begin as Lambda's defaults. */
    static final class Settings {
        String function = FUNCTION;
        boolean isEnabled = true;
        int batchSize = 100;
        int windowSeconds;
        int queueCount = 1;
        int ageSeconds = MappingSettings.UNLIMITED;
        int retries = MappingSettings.UNLIMITED;
        boolean bisects;
        boolean passesOddOnly;
        boolean hasBucket = true;
        String account = FakeCluster.ACCOUNT;
        StartingPosition start = StartingPosition.TRIM_HORIZON;

        MappingSettings build() {
            return new MappingSettings(
                    function,
                    isEnabled,
                    batchSize,
                    windowSeconds,
                    queueCount,
                    ageSeconds,
                    retries,
                    bisects,
                    true,
                    passesOddOnly ? List.of("odd") : List.of(),
                    hasBucket
                            ? Optional.of(new FailureDestination.Bucket("bucket"))
                            : Optional.empty(),
                    false);
        }
    }

    final Settings settings = new Settings();

    /** A process with a consumer. */
    final class Host implements ConsumerPort, RequestPort, FunctionPort {
        final String node = "run" + ++starts;
        final TriggerConsumer consumer =
                new TriggerConsumer(
                        this,
                        this,
                        this,
                        new TriggerConsumer.Identity(node, Optional.of(node)),
                        memoryBytes);
        Predicate<String> lists = _ -> true;
        boolean reachesBucket = true;
        boolean isAlive = true;
        boolean isCutOff;
        boolean knowsFunctions = true;
        Predicate<ApiRequest> misses = _ -> false;

        /** The tasks of a frozen process run when it thaws. */
        private final List<Runnable> frozen = new ArrayList<>();

        private boolean isFrozen;

        void freeze(boolean freezes) {
            isFrozen = freezes;
            frozen.forEach(task -> after(0, task));
            frozen.clear();
        }

        void stop() {
            consumer.stop(() -> isAlive = false);
        }

        @Override
        public long nowNanos() {
            return taskQueue.nowNanos();
        }

        @Override
        public long wallMillis() {
            return cluster.nowMillis;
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
                        }
                    });
        }

        @Override
        public RequestPort requestsIn(String region) {
            return this;
        }

        @Override
        public int featureLevel() {
            return featureLevel;
        }

        @Override
        public void warn(String message) {
            warnings.add(message);
            observer.warned(this, message);
        }

        @Override
        public void run(
                String accountId,
                ApiRequest request,
                Consumer<ApiResponse> answered,
                Consumer<ApiError> failed) {
            requests.add(request);
            if (isCutOff || fails.test(request) || misses.test(request)) {
                after(MILLI, () -> failed.accept(FakeCluster.UNKNOWN));
            } else if (timesOut.getAsBoolean()) {
                after(MILLI, () -> failed.accept(FakeCluster.UNKNOWN));
                taskQueue.after(
                        requestMillis.getAsLong() * MILLI,
                        () -> serve(accountId, request, _ -> {}, _ -> {}));
            } else {
                after(
                        requestMillis.getAsLong() * MILLI,
                        () -> serve(accountId, request, delayed(answered), delayed(failed)));
            }
        }

        private <T> Consumer<T> delayed(Consumer<T> then) {
            long millis = answerMillis.getAsLong();
            return millis == 0
                    ? then
                    : outcome -> after(millis * MILLI, () -> then.accept(outcome));
        }

        private void serve(
                String accountId,
                ApiRequest request,
                Consumer<ApiResponse> answered,
                Consumer<ApiError> failed) {
            cluster.caller = accountId.equals(SystemAccount.ID) ? FakeCluster.ACCOUNT : accountId;
            runNow(request, answered, failed);
            cluster.caller = FakeCluster.ACCOUNT;
            observer.served(request);
        }

        @Override
        public OptionalInt concurrency(String accountId, String functionName) {
            return knowsFunctions && lists.test(accountId)
                    ? OptionalInt.of(concurrency)
                    : OptionalInt.empty();
        }

        @Override
        public Encoder encoder(Mapping mapping) {
            return new MeteredEncoder() {
                @Override
                public int lastSteps() {
                    return mapping.settings().filterPatterns().isEmpty() ? 0 : filterSteps;
                }

                @Override
                public Optional<Bytes> encode(StreamRecord record) {
                    encodings++;
                    Item item = record.change().images().newImage().orElseThrow();
                    int number = Integer.parseInt(ConsumerTable.text(item, "number"));
                    sequenceNumbers.put(number, record.change().sequenceNumber());
                    int bytes = bytesOf.applyAsInt(number);
                    String text = number + " ".repeat(bytes);
                    observer.read(Host.this, mapping, number);
                    return Optional.of(Bytes.copyOf(text.getBytes(UTF_8), 0, bytes))
                            .filter(_ -> passes(mapping.settings(), number));
                }
            };
        }

        @Override
        public int callBytes(Mapping mapping) {
            return CALL_BYTES;
        }

        @Override
        public Runnable invoke(
                Mapping mapping, List<Bytes> records, Runnable sent, Consumer<Invocation> then) {
            Event event = new Event(mapping, numbersOf(records), this);
            observer.called(event);
            Consumer<Invocation> ended =
                    outcome -> {
                        observer.ended(event);
                        then.accept(outcome);
                    };
            boolean[] isSending = {true};
            after(
                    sendMillis.apply(event) * MILLI,
                    () -> {
                        if (isSending[0]) {
                            isSending[0] = false;
                            events.add(event);
                            sent.run();
                            Invocation outcome = function.apply(event);
                            after(callMillis.apply(event) * MILLI, () -> ended.accept(outcome));
                        }
                    });
            return () -> {
                if (isSending[0]) {
                    isSending[0] = false;
                    after(0, () -> ended.accept(new Invocation.NotStarted("cut off")));
                }
            };
        }

        @Override
        public void store(Mapping mapping, FailedBatch batch, Consumer<Optional<String>> then) {
            Optional<String> failure = reachesBucket ? bucketFailure : Optional.of("unreachable");
            after(
                    storeMillis.getAsLong() * MILLI,
                    () -> {
                        if (failure.isEmpty()) {
                            bucket.add(batch);
                            observer.reported(mapping, batch);
                        }
                        then.accept(failure);
                    });
        }
    }

    private void runNow(
            ApiRequest request, Consumer<ApiResponse> answered, Consumer<ApiError> failed) {
        switch (cluster.end(request)) {
            case FakeCluster.Ending.Answer(GetRecordsResponse page) -> {
                pageBytes.add(
                        page.records().stream().mapToLong(it -> it.change().sizeBytes()).sum());
                answered.accept(page);
            }
            case FakeCluster.Ending.Answer(ApiResponse response) -> answered.accept(response);
            case FakeCluster.Ending.Failure(ApiError error) -> failed.accept(error);
        }
    }

    static boolean listsMappings(ApiRequest request) {
        return request instanceof QueryRequest && request.toString().contains("mappings");
    }

    /** The filter patterns are "odd" and "even". */
    static boolean passes(MappingSettings settings, int number) {
        return settings.filterPatterns().isEmpty()
                || settings.filterPatterns().contains(number % 2 == 1 ? "odd" : "even");
    }

    static List<Integer> numbersOf(List<Bytes> records) {
        return records.stream()
                .map(record -> Integer.valueOf(new String(record.unsafeArray(), UTF_8).strip()))
                .toList();
    }

    Host start() {
        Host host = new Host();
        host.consumer.start();
        return host;
    }

    void pass(double seconds) {
        long endNanos = taskQueue.nowNanos() + Math.round(seconds * 1e9);
        while (taskQueue.nowNanos() < endNanos) {
            long before = taskQueue.nowNanos();
            taskQueue.begin(before + Math.min(taskQueue.idleNanos(before), endNanos - before));
            long millis = taskQueue.nowNanos() / MILLI - before / MILLI;
            cluster.nowMillis += millis;
            cluster.streams.pass(millis);
            taskQueue.finish();
        }
    }

    void createTable(int partitions) {
        cluster.partitionsPerTable = partitions;
        StreamSpecification stream =
                new StreamSpecification(true, Optional.of(StreamViewType.NEW_IMAGE));
        cluster.run(
                Requests.createTable(TABLE, "a:S")
                        .keySchema(Requests.schema("a"))
                        .options(
                                new TableOptions(
                                        Optional.of(stream),
                                        Optional.empty(),
                                        Optional.empty(),
                                        Map.of()))
                        .build(),
                CreateTableResponse.class);
        cluster.partitionsPerTable = 1;
    }

    /** A stream and a function have only one mapping, so the next one needs another stream. */
    void createTableAgain() {
        cluster.end(new DeleteTableRequest(TABLE));
        pass(1);
        createTable(1);
        put(20);
    }

    /** Writes so many items, each with a key of its own. */
    void put(int count) {
        for (int i = 0; i < count; i++) {
            put("k" + writes);
        }
    }

    void put(String key) {
        cluster.end(Requests.put(TABLE, TestItems.item("a", key, "number", "" + ++writes)));
    }

    void rollOver() {
        cluster.streams.endShards(TABLE);
        cluster.streams.noteShards(TABLE);
    }

    /** Creates a mapping with the current settings. */
    void create(String uuid) {
        table.create(() -> {}, _ -> {});
        String label =
                Objects.requireNonNull(cluster.descriptor(TABLE).settings().stream()).label();
        Mapping mapping =
                new Mapping(
                        uuid,
                        settings.account,
                        FakeCluster.REGION,
                        new StreamName(TABLE, label),
                        settings.start,
                        settings.build(),
                        1);
        save(Optional.empty(), StoredMapping.created(mapping, new TreeMap<>(), 0));
    }

    /** Gives a mapping the current settings. */
    void update(String uuid, StoredMapping.State state) {
        update(uuid, settings.build(), state);
    }

    void update(String uuid, MappingSettings next, StoredMapping.State state) {
        StoredMapping before = find(uuid).orElseThrow();
        save(Optional.of(before), before.revised(next, state, 0));
    }

    private void save(Optional<StoredMapping> before, StoredMapping after) {
        store.save(
                before,
                after,
                outcome -> {
                    if (!(outcome instanceof MappingStore.SaveResult.Saved)) {
                        throw new AssertionError(outcome);
                    }
                },
                TriggerFixture::unexpected);
    }

    Optional<StoredMapping> find(String uuid) {
        List<StoredMapping> found = new ArrayList<>();
        store.get(
                FakeCluster.ACCOUNT,
                uuid,
                it -> it.ifPresent(found::add),
                TriggerFixture::unexpected);
        return found.stream().findFirst();
    }

    private static void unexpected(ApiError error) {
        throw new AssertionError(error);
    }

    Invocation failed(Integer... numbers) {
        return new Invocation.ItemsFailed(
                Stream.of(numbers).map(it -> sequenceNumbers.getOrDefault(it, "unknown")).toList());
    }

    List<List<Integer>> batches() {
        return events.stream().map(Event::numbers).toList();
    }

    List<Integer> received() {
        return batches().stream().flatMap(List::stream).toList();
    }

    List<Integer> givenUp() {
        return bucket.stream().flatMap(batch -> numbersOf(batch.records()).stream()).toList();
    }

    static List<Integer> range(int first, int last) {
        return IntStream.rangeClosed(first, last).boxed().toList();
    }
}
