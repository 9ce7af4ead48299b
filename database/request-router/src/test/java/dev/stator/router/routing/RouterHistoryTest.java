package dev.stator.router.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.BatchWriteItemResponse;
import dev.stator.api.shapes.ConsumedCapacity;
import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.WriteCondition;
import dev.stator.api.shapes.WriteRequest;
import dev.stator.api.shapes.WriteReturns;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.Indeterminate;
import dev.stator.protocol.items.PartitionResponse.OverCap;
import dev.stator.protocol.items.PartitionResponse.Overloaded;
import dev.stator.protocol.items.PartitionResponse.Refused;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.jobs.LoadPort;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.protocol.throttling.ThrottlingSetting;
import dev.stator.replication.NodeId;
import dev.stator.router.operations.items.BatchWriteItemRequest;
import dev.stator.router.operations.items.PutItemRequest;
import dev.stator.router.routing.LittleCluster.Client;
import dev.stator.router.routing.LittleCluster.End;
import dev.stator.router.routing.ScriptedPartitions.Fate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Random batches, single writes and loads through a router whose caches are often wrong. Each write
 * can fail by itself, and each answer is compared with what the {@link ScriptedPartitions} did.
 *
 * <p>Replay one seed with {@code ./build -pl database/request-router -am test
 * -Dtest=RouterHistoryTest -Dsurefire.failIfNoSpecifiedTests=false -Dstator.seed=N}, try more by
 * {@code -Dstator.seeds=N}.
 */
class RouterHistoryTest {
    private static final int SEEDS = Integer.getInteger("stator.seeds", 60);
    private static final int STEPS = 120;

    /** Each must be the answer to a write in a call with others. */
    private static final List<String> ANSWERS =
            List.of(
                    "Written",
                    "OverCap",
                    "Validation",
                    "ItemCollectionSizeLimitExceeded",
                    "ProvisionedThroughputExceeded",
                    "ServiceUnavailable",
                    "Overloaded",
                    "Conflict",
                    "Indeterminate",
                    "none");

    private static final List<String> ENDS =
            List.of("blind", "unprocessed", "capacity", "Loaded", "Deferred", "Rejected");

    private final Map<String, Integer> reached = new TreeMap<>();

    @Test
    void everyAnswerSaysWhatBecameOfEachWrite() {
        Long seed = Long.getLong("stator.seed");
        if (seed != null) {
            run(seed);
            return;
        }
        for (long next = 1; next <= SEEDS; next++) {
            run(next);
        }
        assertThat(Stream.concat(ANSWERS.stream(), ENDS.stream()))
                .as("what the histories must reach; they reached %s", reached)
                .allMatch(what -> reached.getOrDefault(what, 0) >= SEEDS / 10);
    }

    private void run(long seed) {
        try {
            new OneHistory(new Random(new SplittableRandom(seed).nextLong())).run();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("-Dstator.seed=" + seed + ": " + e.getMessage(), e);
        }
    }

    private void count(String what) {
        reached.merge(what, 1, Integer::sum);
    }

    private static boolean isKnownDone(Fate fate) {
        return fate.response instanceof Written || fate.response instanceof OverCap;
    }

    private static boolean isOpen(Fate fate) {
        return fate.isUnanswered || fate.response instanceof Indeterminate;
    }

    private static boolean isInvalid(Fate fate) {
        return fate.response instanceof Refused(ApiError error, int _)
                && (error instanceof ApiError.Validation
                        || error instanceof ApiError.ItemCollectionSizeLimitExceeded);
    }

    /** A write of a BatchWriteItem. */
    private record Asked(String table, WriteRequest request, Fate fate) {}

    private final class OneHistory {
        private final Random random;
        private final LittleCluster cluster = new LittleCluster();
        private final ScriptedPartitions partitions;

        /** Each returns whether its request has ended, and then checks the answer. */
        private final List<BooleanSupplier> open = new ArrayList<>();

        private int keys;

        OneHistory(Random random) {
            this.random = random;
            if (random.nextInt(8) == 0) {
                cluster.featureLevel = FeatureLevel.WRITE_BATCHES - 1;
            }
            if (random.nextInt(4) == 0) {
                cluster.throttling =
                        Throttling.of(ThrottlingMode.REPORT, ThrottlingSetting.DEFAULT);
            }
            if (random.nextInt(4) == 0) {
                cluster.flushCachesEvery(100);
            }
            partitions = new ScriptedPartitions(cluster, random);
            cluster.replica = partitions;
        }

        void run() {
            for (int i = 0; i < STEPS; i++) {
                step();
                open.removeIf(BooleanSupplier::getAsBoolean);
            }
            pass(RouterLimits.DEFAULT.deadlineMillis() + 100);
            assertThat(open).as("requests without an answer after their deadline").isEmpty();
            for (Fate fate : partitions.fates.values()) {
                if (fate.wasInBatch) {
                    count(fate.isUnanswered ? "none" : nameOf(fate.response));
                }
                if (fate.mayBeBlind && fate.isDone) {
                    count("blind");
                }
            }
        }

        private static String nameOf(@Nullable PartitionResponse response) {
            Object kind = response instanceof Refused refused ? refused.error() : response;
            return Objects.requireNonNull(kind).getClass().getSimpleName();
        }

        private void pass(int millis) {
            cluster.advance(millis);
            open.removeIf(BooleanSupplier::getAsBoolean);
        }

        private void step() {
            NodeId node = ScriptedPartitions.NODES.get(random.nextInt(3));
            switch (random.nextInt(24)) {
                case 0, 1, 2, 3, 4 -> batch();
                case 5, 6 -> single();
                case 7, 8 -> load();
                case 9, 10 -> partitions.moveLeader();
                case 11 -> partitions.split();
                case 12, 13 -> partitions.tellMemDs();
                case 14 -> partitions.disconnect(node);
                case 15 -> cluster.refusing.add(node);
                case 16, 17 -> cluster.refusing.clear();
                case 18, 19, 20 -> pass(random.nextInt(random.nextInt(20) == 0 ? 5_000 : 100));
                default -> partitions.answerLate();
            }
        }

        private Item newItem() {
            return Item.of(Map.of("pk", new AttributeValue.S("k" + keys++)));
        }

        private TableDescriptor someTable() {
            return partitions.tables.get(random.nextInt(partitions.tables.size()));
        }

        private Fate expect(TableDescriptor table, Item item, Change change, boolean needsItem) {
            PlacementKey key = table.key().placementKey(item);
            boolean isBlind =
                    !needsItem
                            && cluster.featureLevel >= FeatureLevel.BLIND_WRITES
                            && cluster.throttling.mode() == ThrottlingMode.OFF;
            var write = new Write(key, change, Optional.empty(), false, false, false);
            Fate fate = new Fate(table.id(), write, isBlind);
            partitions.fates.put(key, fate);
            return fate;
        }

        private void await(Client client, Consumer<End> check) {
            open.add(() -> {
                End end = client.end();
                if (end != null) {
                    check.accept(end);
                }
                return end != null;
            });
        }

        private ReturnConsumedCapacity capacity() {
            return random.nextBoolean()
                    ? ReturnConsumedCapacity.TOTAL
                    : ReturnConsumedCapacity.NONE;
        }

        private void single() {
            TableDescriptor table = someTable();
            Item item = newItem();
            ReturnConsumedCapacity capacity = capacity();
            Fate fate =
                    expect(
                            table,
                            item,
                            new Change.Put(item),
                            capacity != ReturnConsumedCapacity.NONE);
            var returns =
                    new WriteReturns(ReturnValue.NONE, capacity, ReturnItemCollectionMetrics.NONE);
            var put =
                    new PutItemRequest(
                            table.name(),
                            item,
                            WriteCondition.NONE,
                            ExpressionAttributes.NONE,
                            returns);
            await(
                    cluster.send(put),
                    end -> {
                        if (end instanceof End.Failed(ApiError error)) {
                            checkError(error, List.of(fate));
                        } else {
                            assertThat(fate).matches(RouterHistoryTest::isKnownDone);
                        }
                    });
        }

        private void batch() {
            ReturnConsumedCapacity capacity = capacity();
            boolean needsItem = capacity != ReturnConsumedCapacity.NONE;
            List<Asked> all = new ArrayList<>();
            SequencedMap<String, List<WriteRequest>> items = new LinkedHashMap<>();
            for (int i = random.nextInt(2, 10); i > 0; i--) {
                TableDescriptor table = someTable();
                Item item = newItem();
                boolean isPut = random.nextBoolean();
                WriteRequest request =
                        isPut ? new WriteRequest.Put(item) : new WriteRequest.Delete(item);
                Change change = isPut ? new Change.Put(item) : new Change.Delete();
                all.add(new Asked(table.name(), request, expect(table, item, change, needsItem)));
                items.computeIfAbsent(table.name(), _ -> new ArrayList<>()).add(request);
            }
            long sentNanos = cluster.nowNanos();
            var request =
                    new BatchWriteItemRequest(items, capacity, ReturnItemCollectionMetrics.NONE);
            await(
                    cluster.send(request),
                    end -> {
                        List<Fate> fates = all.stream().map(Asked::fate).toList();
                        switch (end) {
                            case End.Failed(ApiError error) -> checkError(error, fates);
                            case End.Answered(var response) ->
                                    checkBatch((BatchWriteItemResponse) response, all, needsItem);
                        }
                        if (cluster.nowNanos() - sentNanos < 4_000_000_000L) {
                            assertThat(fates)
                                    .as(
                                            "a write is given up before its deadline only if it is refused")
                                    .allMatch(fate ->
                                            isOpen(fate)
                                                    || isKnownDone(fate)
                                                    || fate.response
                                                            instanceof PartitionResponse.Served
                                                    || fate.response instanceof Overloaded);
                        }
                    });
        }

        private void checkError(ApiError error, List<Fate> fates) {
            var writes = assertThat(fates).as("the writes of a request that failed with %s", error);
            switch (error) {
                case ApiError.InternalServerError _ -> writes.anyMatch(RouterHistoryTest::isOpen);
                case ApiError.Validation _, ApiError.ItemCollectionSizeLimitExceeded _ ->
                        writes.anyMatch(RouterHistoryTest::isInvalid);
                default -> writes.noneMatch(fate -> fate.isDone || isOpen(fate) || isInvalid(fate));
            }
        }

        private void checkBatch(
                BatchWriteItemResponse response, List<Asked> all, boolean hasUnits) {
            Map<String, List<WriteRequest>> unprocessed = new TreeMap<>();
            Map<String, Double> units = new TreeMap<>();
            for (Asked asked : all) {
                Fate fate = asked.fate();
                assertThat(isOpen(fate) || isInvalid(fate))
                        .as("a batch fails with a write that is invalid or may be done: %s", fate)
                        .isFalse();
                int cost = Math.max(1, Math.ceilDiv(fate.beforeBytes, 1_024)) + fate.indexUnits;
                units.merge(asked.table(), fate.isDone ? cost : 0.0, Double::sum);
                if (!fate.isDone) {
                    unprocessed
                            .computeIfAbsent(asked.table(), _ -> new ArrayList<>())
                            .add(asked.request());
                    count("unprocessed");
                }
            }
            assertThat(all).as("a batch that is answered").anyMatch(asked -> asked.fate().isDone);
            assertThat(response.unprocessedItems()).isEqualTo(unprocessed);
            if (hasUnits) {
                Map<String, Double> received = new TreeMap<>();
                for (ConsumedCapacity consumed : response.consumedCapacity()) {
                    received.put(consumed.tableName(), consumed.total().capacityUnits());
                }
                assertThat(received).isEqualTo(units);
                count("capacity");
            }
        }

        private void load() {
            TableDescriptor table = someTable();
            List<Fate> fates = new ArrayList<>();
            List<LoadPort.Row> rows = new ArrayList<>();
            for (int i = random.nextInt(2, 6); i > 0; i--) {
                Item item = newItem();
                fates.add(expect(table, item, new Change.Load(item), true));
                rows.add(new LoadPort.Row(table.key().placementKey(item), item));
            }
            List<LoadPort.Outcome> outcomes = new ArrayList<>();
            cluster.load(table.id(), rows, outcomes::add);
            open.add(() -> {
                if (!outcomes.isEmpty()) {
                    checkLoad(outcomes, fates);
                }
                return !outcomes.isEmpty();
            });
        }

        private void checkLoad(List<LoadPort.Outcome> outcomes, List<Fate> fates) {
            String expected = "Deferred";
            if (fates.stream().anyMatch(fate -> isInvalid(fate) && !fate.isUnanswered)) {
                expected = "Rejected";
            } else if (fates.stream().allMatch(fate -> isKnownDone(fate) && !fate.isUnanswered)) {
                expected = "Loaded";
            }
            assertThat(outcomes)
                    .as("the outcome of loading %s", fates)
                    .extracting(outcome -> outcome.getClass().getSimpleName())
                    .containsExactly(expected);
            count(expected);
        }
    }
}
