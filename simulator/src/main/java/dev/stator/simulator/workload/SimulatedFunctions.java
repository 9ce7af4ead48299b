package dev.stator.simulator.workload;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.StreamRecord;
import dev.stator.consumers.triggers.FunctionPort;
import dev.stator.consumers.triggers.FunctionPort.Invocation;
import dev.stator.consumers.triggers.TriggerConsumer;
import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.error.ApiError;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.consumertable.RequestPort;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.RemoteRegions;
import dev.stator.router.operations.items.DeleteItemRequest;
import dev.stator.router.operations.items.UpdateItemRequest;
import dev.stator.simulator.check.ProgressChecker;
import dev.stator.simulator.check.TriggerChecker;
import dev.stator.simulator.check.TriggerChecker.FunctionCall;
import dev.stator.simulator.check.TriggerChecker.ItemChange;
import dev.stator.simulator.cluster.ConsumerProcess;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.plant.PlantedBug;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Two functions and a bucket. Until the faults stop they fail, stall and report failed records, and
 * are down for seconds, and one router does not know the second function. In every other history,
 * another router never reaches the functions or the bucket.
 */
final class SimulatedFunctions implements ConsumerProcess.Wiring {
    static final List<String> NAMES = List.of("first", "second");

    private static final Latency CALL_LATENCY =
            Latency.micros(200, 15_000).withTail(0.01, 3_000_000);
    private static final Latency HEALTHY_LATENCY = Latency.micros(200, 5_000);
    private static final int PADDING_BYTES_MAX = 1_500;
    private static final int ROUTERS_MIN = 3;
    private static final String HEARTBEATS = "process/";
    private static final long OUTAGE_NANOS_MAX = 8_000_000_000L;

    /** One in this many refused calls begins an outage of its function. */
    private static final int OUTAGE_ONE_IN = 12;

    /**
     * The time after the last fault for a node to return, and for its expired heartbeat to be
     * noticed.
     */
    private static final long EXPIRY_GRACE_NANOS = 2 * ProgressChecker.RECOVERY_NANOS;

    private final Workload workload;
    private final Simulation simulation;
    private final TriggerChecker checker;
    private final SplittableRandom random;
    private final int concurrency;
    private final long memoryBytes;

    /** One call in so many goes wrong. */
    private final int failingOneIn;

    /** The latest consumer on each node. */
    private final SortedMap<String, Incarnation> incarnations = new TreeMap<>();

    private final boolean hasCutOffRouter;
    private final Map<String, Long> downUntilNanos = new TreeMap<>();

    /** How often a function has failed a batch with this change, by mapping. */
    private final Map<String, Map<Integer, Integer>> failures = new TreeMap<>();

    private long faultsStoppedNanos = Long.MAX_VALUE;
    private int starts;

    SimulatedFunctions(Workload workload, SplittableRandom random) {
        this.workload = workload;
        this.simulation = workload.cluster().simulation();
        this.checker = workload.checkers().triggers();
        this.random = random;
        concurrency = random.nextBoolean() ? 1 : 2 + random.nextInt(4);
        memoryBytes = random.nextBoolean() ? 64 << 10 : 16 << 20;
        failingOneIn = List.of(4, 20, 1_000).get(random.nextInt(3));
        hasCutOffRouter = random.nextBoolean();
    }

    void faultsStopped() {
        faultsStoppedNanos = simulation.nowNanos();
        downUntilNanos.clear();
    }

    private boolean goesWrong() {
        return faultsStoppedNanos == Long.MAX_VALUE && random.nextInt(failingOneIn) == 0;
    }

    /** Returns whether no running consumer has a mapping or holds memory. */
    boolean areIdle() {
        return running()
                .allMatch(incarnation ->
                        incarnation.consumer.status().isEmpty()
                                && incarnation.consumer.heldBytes()
                                                + incarnation.consumer.callBytes()
                                        == 0);
    }

    @Override
    public ConsumerProcess.HostedConsumer consumerOf(ConsumerProcess process) {
        Incarnation incarnation = new Incarnation(process, process.nodeName() + "#" + ++starts);
        incarnations.put(process.nodeName(), incarnation);
        return new ConsumerProcess.HostedConsumer(
                incarnation.consumer::start, incarnation.consumer::stop, RemoteRegions.NONE);
    }

    private Stream<Incarnation> running() {
        return workload.cluster().nodes().stream()
                .filter(SimulatedNode::isUp)
                .flatMap(node -> Optional.ofNullable(incarnations.get(node.name())).stream());
    }

    /** The ports of one incarnation of a consumer. */
    private final class Incarnation implements FunctionPort, RequestPort {
        private final ConsumerProcess process;
        private final String id;
        private final PlantedBug bug = workload.cluster().setup().bug();
        private final boolean knowsAll;
        private final boolean isCutOff;
        private final TriggerConsumer consumer;

        /**
         * An incarnation takes a new key if its first heartbeat gets no answer, and leaves the old
         * one.
         */
        private String heartbeatKey = "";

        Incarnation(ConsumerProcess process, String id) {
            this.process = process;
            this.id = id;
            List<SimulatedNode> routers =
                    workload.cluster().nodes().stream()
                            .filter(node -> node.descriptor().has(NodeRole.ROUTER))
                            .toList();
            knowsAll =
                    routers.size() < ROUTERS_MIN
                            || !routers.getFirst().name().equals(process.nodeName());
            isCutOff =
                    hasCutOffRouter
                            && routers.size() >= ROUTERS_MIN
                            && routers.get(1).name().equals(process.nodeName());
            var identity = new TriggerConsumer.Identity(id, Optional.of(process.nodeName()));
            consumer = new TriggerConsumer(process, this, this, identity, memoryBytes);
        }

        @Override
        public void run(
                String accountId,
                ApiRequest request,
                Consumer<ApiResponse> answered,
                Consumer<ApiError> failed) {
            if (request instanceof UpdateItemRequest update) {
                String key = ConsumerTable.ItemKey.of(update.key()).sort();
                heartbeatKey = key.startsWith(HEARTBEATS) ? key : heartbeatKey;
            } else if (request instanceof DeleteItemRequest delete) {
                String key = ConsumerTable.ItemKey.of(delete.key()).sort();
                if (key.startsWith(HEARTBEATS) && delete.condition().expression().isPresent()) {
                    expires(key);
                } else if (key.equals(heartbeatKey)) {
                    heartbeatKey = "";
                }
            }
            process.run(accountId, request, answered, failed);
        }

        private void expires(String key) {
            simulation.happened(RareEvent.CONSUMER_EXPIRED);
            boolean hasRecovered = simulation.nowNanos() - EXPIRY_GRACE_NANOS > faultsStoppedNanos;
            checker.expires(
                    key.substring(HEARTBEATS.length(), key.lastIndexOf('/')),
                    !hasRecovered
                            || running()
                                    .noneMatch(
                                            incarnation -> incarnation.heartbeatKey.equals(key)));
        }

        @Override
        public OptionalInt concurrency(String accountId, String functionName) {
            boolean knows =
                    knowsAll
                            || faultsStoppedNanos != Long.MAX_VALUE
                            || functionName.equals(NAMES.getFirst());
            return knows ? OptionalInt.of(concurrency) : OptionalInt.empty();
        }

        /** A record is the number of its change, its sequence number, and padding. */
        @Override
        public Encoder encoder(Mapping mapping) {
            return record -> {
                StreamRecord.Images images = record.change().images();
                ItemKey key = WorkloadItems.key(mapping.stream().tableName(), images.keys());
                return checker.find(
                                workload.tableOf(key).storeKey(key),
                                record.change().sequenceNumber(),
                                images)
                        .filter(ItemChange::passesFilter)
                        .map(change -> {
                            BinaryWriter writer = new BinaryWriter();
                            writer.writeVarint(change.number());
                            writer.writeString(record.change().sequenceNumber());
                            writer.writeRaw(new byte[change.number() * 37 % PADDING_BYTES_MAX]);
                            return writer.toBytes();
                        });
            };
        }

        private List<ItemChange> changesOf(List<Bytes> records) {
            return records.stream()
                    .map(record -> checker.change(new BinaryReader(record).readVarint32()))
                    .toList();
        }

        @Override
        public int callBytes(Mapping mapping) {
            return CALL_BYTES;
        }

        @Override
        public Runnable invoke(
                Mapping mapping, List<Bytes> records, Runnable sent, Consumer<Invocation> then) {
            if (consumer.heldBytes() > memoryBytes) {
                checker.violated(id + " holds " + consumer.heldBytes() + " bytes");
            }
            FunctionCall call =
                    new FunctionCall(id, mapping, changesOf(records), simulation.nowNanos());
            checker.began(call, concurrency);
            simulation.happened(RareEvent.FUNCTION_CALLED);
            if (workload.globalTable()
                    .filter(table -> table.name().equals(mapping.uuid()))
                    .isPresent()) {
                simulation.happened(RareEvent.GLOBAL_TABLE_TRIGGERED);
            }
            if (records.size() % 2 == 1) {
                process.execute(sent);
            }
            simulation.after(
                    (faultsStoppedNanos == Long.MAX_VALUE ? CALL_LATENCY : HEALTHY_LATENCY)
                            .draw(random),
                    () -> {
                        Invocation answer = answer(call, records);
                        Invocation outcome =
                                answer instanceof Invocation.Failed && records.size() % 2 == 0
                                        ? new Invocation.Unanswered("timed out")
                                        : answer;
                        process.execute(() -> then.accept(reported(outcome)));
                    });
            return () -> {}; // The function has the event at once.
        }

        private Invocation reported(Invocation outcome) {
            if (bug == PlantedBug.FAILURE_AS_SUCCESS) {
                return new Invocation.Succeeded();
            }
            return bug == PlantedBug.UNSTARTED_AS_FAILURE
                            && outcome instanceof Invocation.NotStarted(String cause)
                    ? new Invocation.Failed(cause)
                    : outcome;
        }

        private Invocation answer(FunctionCall call, List<Bytes> records) {
            if (!starts(call.mapping().settings().functionName())) {
                checker.ended(call, 0);
                return new Invocation.NotStarted("refused");
            }
            if (!goesWrong()) {
                checker.ended(call, records.size());
                return new Invocation.Succeeded();
            }
            call.changes()
                    .forEach(change ->
                            failuresOf(call.mapping()).merge(change.number(), 1, Integer::sum));
            if (call.mapping().settings().reportsItemFailures() && random.nextBoolean()) {
                int processed = random.nextInt(records.size());
                checker.ended(call, processed);
                return new Invocation.ItemsFailed(
                        List.of(numberOf(records.getLast()), numberOf(records.get(processed))));
            }
            checker.ended(call, 0);
            return new Invocation.Failed("thrown");
        }

        private boolean starts(String function) {
            long nowNanos = simulation.nowNanos();
            if (isCutOff) {
                simulation.happened(RareEvent.FUNCTION_UNREACHABLE);
                return false;
            }
            if (nowNanos < downUntilNanos.getOrDefault(function, Long.MIN_VALUE)) {
                return false;
            }
            if (!goesWrong() || random.nextInt(4) != 0) {
                return true;
            }
            if (random.nextInt(OUTAGE_ONE_IN) == 0) {
                downUntilNanos.put(function, nowNanos + random.nextLong(OUTAGE_NANOS_MAX));
            }
            return false;
        }

        private Map<Integer, Integer> failuresOf(Mapping mapping) {
            return failures.computeIfAbsent(mapping.uuid(), _ -> new TreeMap<>());
        }

        /** Only calls that have started use up retries. */
        private void checkRetriesAreUsedUp(Mapping mapping, FailedBatch batch) {
            ItemChange first = changesOf(batch.records()).getFirst();
            int failed = failuresOf(mapping).getOrDefault(first.number(), 0);
            if (batch.reason() == FailedBatch.Reason.RETRIES_EXHAUSTED
                    && failed <= mapping.settings().retriesMax()) {
                checker.violated(
                        "mapping %s gives up change %d after %d failures, with %d retries"
                                .formatted(
                                        mapping.uuid(),
                                        first.number(),
                                        failed,
                                        mapping.settings().retriesMax()));
            }
        }

        private static String numberOf(Bytes record) {
            BinaryReader reader = new BinaryReader(record);
            reader.readVarint();
            return reader.readString();
        }

        @Override
        public void store(Mapping mapping, FailedBatch batch, Consumer<Optional<String>> then) {
            checkRetriesAreUsedUp(mapping, batch);
            simulation.after(
                    HEALTHY_LATENCY.draw(random),
                    () -> {
                        Optional<String> failure =
                                Optional.of("down").filter(_ -> isCutOff || goesWrong());
                        if (failure.isEmpty()) {
                            simulation.happened(RareEvent.BATCH_GIVEN_UP);
                            checker.stored(mapping, changesOf(batch.records()));
                        }
                        process.execute(() -> then.accept(failure));
                    });
        }
    }
}
