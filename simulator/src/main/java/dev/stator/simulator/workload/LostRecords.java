package dev.stator.simulator.workload;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.DescribeStreamResponse;
import dev.stator.api.shapes.GetRecordsResponse;
import dev.stator.api.shapes.GetShardIteratorResponse;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.ShardIteratorType;
import dev.stator.model.error.ApiError;
import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.streams.StreamName;
import dev.stator.replication.GroupId;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.consumertable.Mapping.StartingPosition;
import dev.stator.router.consumertable.MappingProgress;
import dev.stator.router.consumertable.MappingSettings;
import dev.stator.router.consumertable.MappingStore;
import dev.stator.router.consumertable.StoredMapping;
import dev.stator.router.consumertable.StoredMapping.State;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.streams.DescribeStreamRequest;
import dev.stator.router.operations.streams.GetRecordsRequest;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import dev.stator.router.operations.streams.StreamPositions;
import dev.stator.router.operations.tables.DeleteTableRequest;
import dev.stator.router.operations.tables.DescribeTableRequest;
import dev.stator.simulator.check.Descriptions;
import dev.stator.simulator.check.StreamRepairChecker;
import dev.stator.simulator.check.TriggerChecker;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The last part of a history with triggers, after the other faults. A table is written while its
 * mapping is disabled, and most often deleted. Then the change logs of some or all nodes are
 * trimmed or damaged, and the mapping is enabled. Every record must be delivered or counted, and a
 * plain reader must get every record or an error. While a replica has them, none may be lost.
 */
public final class LostRecords {
    private static final String TABLE = "letters";
    private static final long SECOND = 1_000_000_000L;
    private static final long STEP_NANOS_MAX = 90 * SECOND;
    private static final long POLL_NANOS = SECOND / 4;
    private static final int REPAIR_STEPS_MAX = 5;
    private static final int ROUNDS = 3;
    private static final int WRITES_A_ROUND = 12;
    private static final int PADDING_BYTES = 1_500;

    /** After so many empty pages in a row, an open shard has no more. */
    private static final int EMPTY_PAGES = 3;

    private final Workload workload;
    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final TriggerChecker checker;
    private final MappingStore store;
    private final SplittableRandom random;
    private final Connection connection;
    private final BooleanSupplier isHealthy;

    /** How many of the writes were acknowledged. */
    private int written;

    private int read;
    private boolean hasReaderGotError;

    LostRecords(Workload workload, MappingStore store, BooleanSupplier isHealthy) {
        this.workload = workload;
        this.cluster = workload.cluster();
        this.simulation = cluster.simulation();
        this.checker = workload.checkers().triggers();
        this.store = store;
        this.random = simulation.split();
        this.connection = new Connection(workload, random.split(), 0, true);
        this.isHealthy = isHealthy;
    }

    /** Ends this part, because the history has a violation. */
    private static final class EndedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    void run() {
        try {
            play();
        } catch (EndedException _) {
            simulation.note("the records of " + TABLE + " are not checked further");
        }
    }

    private void play() {
        workload.createOwn(TABLE, TableCreation.request(TABLE, false, true));
        await(workload::tablesReady, "the table is not created");
        TableDescriptor table = cluster.findTable(TABLE).orElseThrow();
        checker.monitor(TABLE, table.id());
        checker.requireFromNow(TABLE);
        String arn =
                ask(new DescribeTableRequest(TABLE), DescribeTableRequest.Response.class)
                        .orElseThrow()
                        .table()
                        .latestStreamArn()
                        .orElseThrow();
        putMapping(table, false);
        SortedMap<String, Optional<String>> early = iterators(arn, ShardIteratorType.TRIM_HORIZON);
        write();
        await(isHealthy, "the replicas do not catch up");
        boolean deletes = random.nextInt(4) != 0;
        if (deletes) {
            send(new DeleteTableRequest(TABLE));
            await(
                    () ->
                            cluster.nodes().stream()
                                    .flatMap(node -> node.replicas().stream())
                                    .noneMatch(replica -> isOf(table, replica.group())),
                    "the table's replicas stay");
        }
        boolean mayLose = lose();
        putMapping(table, true);
        iterators(arn, ShardIteratorType.AT_SEQUENCE_NUMBER)
                .forEach((shard, late) -> read(early.getOrDefault(shard, late)));
        if (read < written && !(mayLose && hasReaderGotError)) {
            checker.violated(
                    "a reader gets %d of %d records, %s"
                            .formatted(
                                    read,
                                    written,
                                    hasReaderGotError
                                            ? "although a replica has all"
                                            : "and no error"));
        }
        checkCounted(deletes, mayLose);
        awaitRepair();
    }

    /** A node that has lost the records of all its groups fetches them for minutes. */
    private void awaitRepair() {
        BooleanSupplier isRepaired = () -> StreamRepairChecker.isRepaired(cluster);
        for (int steps = 1; !isRepaired.getAsBoolean(); steps++) {
            long before = StreamRepairChecker.recordsOfLacking(cluster);
            simulation.runUntil(isRepaired, STEP_NANOS_MAX);
            require(
                    isRepaired.getAsBoolean()
                            || (steps < REPAIR_STEPS_MAX
                                    && StreamRepairChecker.recordsOfLacking(cluster) != before),
                    "health does not pass again");
        }
    }

    private static boolean isOf(TableDescriptor table, GroupId group) {
        return table.partitions().stream()
                .anyMatch(partition -> partition.groupId() == group.value());
    }

    private void write() {
        for (int i = 1; i <= ROUNDS * WRITES_A_ROUND; i++) {
            ItemKey key = new ItemKey(TABLE, "letter" + i, "");
            ItemCall put =
                    new ItemCall.Put(
                            ItemImage.of(
                                    OptionalLong.of(workload.newToken()), OptionalLong.empty()),
                            Guard.NONE);
            if (send(ApiCalls.write(workload.newWrite(key, put), ReturnValue.NONE, PADDING_BYTES))
                    instanceof Connection.Result.Served) {
                written++;
            }
            if (i % WRITES_A_ROUND == 0) {
                simulation.runFor(random.nextLong(2 * SECOND));
            }
        }
    }

    /** Returns whether all three copies of a record may be hit. */
    private boolean lose() {
        List<SimulatedNode> nodes = new ArrayList<>(cluster.nodes());
        int count = random.nextInt(3) == 0 ? random.nextInt(3) : nodes.size();
        boolean trims = random.nextBoolean();
        long ageMillis = random.nextBoolean() ? 0 : random.nextLong(5_000);
        for (int i = 0; i < count; i++) {
            SimulatedNode node = nodes.remove(random.nextInt(nodes.size()));
            if (trims) {
                node.changeFiles().trim(ageMillis);
            } else {
                node.crash(SimulatedNode.Crash.PROCESS);
                node.changeFiles().inject(random);
                node.start();
                await(node::isRunning, node.name() + " does not start");
                node.changeFiles().reveal();
            }
        }
        return count > 2;
    }

    /** Creates or updates the mapping, and waits until it is in force. */
    private void putMapping(TableDescriptor table, boolean isEnabled) {
        MappingSettings settings =
                new MappingSettings(
                        SimulatedFunctions.NAMES.getFirst(),
                        isEnabled,
                        10,
                        0,
                        random.nextBoolean() ? 1 : 3,
                        MappingSettings.UNLIMITED,
                        MappingSettings.UNLIMITED,
                        false,
                        false,
                        List.of(),
                        Optional.empty(),
                        false);
        StreamName stream =
                new StreamName(TABLE, Objects.requireNonNull(table.settings().stream()).label());
        awaitMapping(
                found -> {
                    if (found.isPresent() && found.get().mapping().settings().equals(settings)) {
                        return found.get().progress().appliedRevision()
                                        == found.get().mapping().revision()
                                || found.get().progress().stopReason().isPresent();
                    }
                    StoredMapping next =
                            found.map(stored -> stored.revised(settings, State.UPDATING, 0))
                                    .orElseGet(() ->
                                            StoredMapping.created(
                                                    new Mapping(
                                                            TABLE,
                                                            ClientCall.ACCOUNT,
                                                            "local",
                                                            stream,
                                                            StartingPosition.TRIM_HORIZON,
                                                            settings,
                                                            1),
                                                    new TreeMap<>(),
                                                    0));
                    store.save(found, next, _ -> {}, _ -> {});
                    return false;
                },
                "the mapping does not follow its settings");
    }

    private void checkCounted(boolean hasEnded, boolean mayLose) {
        awaitMapping(
                found -> {
                    MappingProgress progress = found.orElseThrow().progress();
                    if (progress.trimmed() > 0) {
                        simulation.happened(RareEvent.LOST_RECORDS_COUNTED);
                        if (!mayLose) {
                            checker.violated(
                                    "records count as trimmed although a replica has all: "
                                            + Descriptions.of(progress));
                        }
                    }
                    boolean isCounted = checker.pendingCount(TABLE) <= progress.trimmed();
                    if (progress.stopReason().isPresent() && !isCounted) {
                        checker.violated(
                                "%d records are not delivered: %s"
                                        .formatted(
                                                checker.pendingCount(TABLE),
                                                Descriptions.of(progress)));
                    }
                    return hasEnded ? progress.stopReason().isPresent() : isCounted;
                },
                "records are neither delivered nor counted");
    }

    private void awaitMapping(Predicate<Optional<StoredMapping>> holds, String otherwise) {
        long untilNanos = simulation.nowNanos() + STEP_NANOS_MAX;
        List<Boolean> answers = new ArrayList<>();
        while (!answers.contains(true)) {
            answers.clear();
            store.get(
                    ClientCall.ACCOUNT,
                    TABLE,
                    found -> answers.add(holds.test(found)),
                    _ -> answers.add(false));
            await(() -> !answers.isEmpty(), otherwise);
            simulation.runFor(POLL_NANOS);
            require(simulation.nowNanos() < untilNanos, otherwise);
        }
    }

    /** Returns an iterator at the start of each shard, unless its first records are gone. */
    private SortedMap<String, Optional<String>> iterators(String arn, ShardIteratorType type) {
        SortedMap<String, Optional<String>> iterators = new TreeMap<>();
        ApiRequest list =
                new DescribeStreamRequest(
                        arn, DescribeStreamRequest.MAX_LIMIT, Optional.empty(), Optional.empty());
        for (var shard :
                ask(list, DescribeStreamResponse.class)
                        .orElseThrow()
                        .streamDescription()
                        .shards()) {
            ApiRequest start =
                    new GetShardIteratorRequest(
                            arn,
                            shard.shardId(),
                            type,
                            Optional.of(shard.startingSequenceNumber())
                                    .filter(_ -> type == ShardIteratorType.AT_SEQUENCE_NUMBER),
                            OptionalLong.empty());
            iterators.put(
                    shard.shardId(),
                    ask(start, GetShardIteratorResponse.class)
                            .map(GetShardIteratorResponse::shardIterator));
        }
        return iterators;
    }

    /** Reads a shard to its end, or to the first records that are gone. */
    private void read(Optional<String> first) {
        hasReaderGotError |= first.isEmpty();
        Optional<String> iterator = first;
        for (int empty = 0; iterator.isPresent() && empty < EMPTY_PAGES; ) {
            Optional<Long> before = iterator.map(StreamPositions::ofIterator);
            Optional<GetRecordsResponse> page =
                    ask(
                            new GetRecordsRequest(iterator.get(), WRITES_A_ROUND),
                            GetRecordsResponse.class);
            hasReaderGotError |= page.isEmpty();
            read += page.map(found -> found.records().size()).orElse(0);
            iterator = page.flatMap(GetRecordsResponse::nextShardIterator);
            if (iterator.map(StreamPositions::ofIterator).equals(before)) {
                empty++;
                simulation.runFor(POLL_NANOS);
            }
        }
    }

    /** Asks until it is served. Returns empty for a TrimmedDataAccessException. */
    private <R extends ApiResponse> Optional<R> ask(ApiRequest request, Class<R> type) {
        long untilNanos = simulation.nowNanos() + STEP_NANOS_MAX;
        while (true) {
            switch (send(request)) {
                case Connection.Result.Served(ApiResponse response) -> {
                    return Optional.of(type.cast(response));
                }
                case Connection.Result.Refused(ApiError.TrimmedDataAccess _) -> {
                    return Optional.empty();
                }
                default -> require(simulation.nowNanos() < untilNanos, "the stream cannot be read");
            }
        }
    }

    private Connection.Result send(ApiRequest request) {
        List<Connection.Result> ends = new ArrayList<>();
        connection.send("lose records", request, ends::add);
        await(() -> !ends.isEmpty(), request.operation().wireName() + " has no answer");
        return ends.getFirst();
    }

    private void await(BooleanSupplier reached, String otherwise) {
        simulation.runUntil(reached, STEP_NANOS_MAX);
        require(reached.getAsBoolean(), otherwise);
    }

    private void require(boolean holds, String otherwise) {
        if (!holds && !simulation.stopped()) {
            checker.violated(otherwise);
        }
        if (!holds || simulation.stopped()) {
            throw new EndedException();
        }
    }
}
