package dev.stator.storagenode.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.error.Messages;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableSchema;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.Refused;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.storagenode.partition.History.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random requests that take all shortcuts of a partition together, while its table is redefined and
 * split, and while everything around it goes as badly as it may. A {@link HistoryChecker} compares
 * each step with a plain model.
 *
 * <p>Replay one seed with {@code ./build -pl database/storage-node -am test
 * -Dtest=PartitionHistoryTest -Dsurefire.failIfNoSpecifiedTests=false -Dstator.seed=N}, try more by
 * {@code -Dstator.seeds=N}.
 */
@Tag("slow")
class PartitionHistoryTest {
    private static final int SEEDS = Integer.getInteger("stator.seeds", 200);
    private static final int STEPS = 2_500;
    private static final long COLLECTION_BYTES_MAX = 3_000;

    private static final List<PlacementKey> KEYS =
            RandomRequests.PLACEMENTS.stream().sorted().toList();

    private static final List<String> SHORTCUTS =
            List.of(
                    "blind write over an item",
                    "blind delete",
                    "shared entry",
                    "cached item",
                    "unstored item",
                    "evicted item",
                    "write on an uncommitted image",
                    "answer that waits for another write",
                    "write without an entry");

    private static final List<String> FEATURES =
            List.of(
                    "stream record",
                    "change for a global index",
                    "write for a peer",
                    "purge",
                    "expiry",
                    "commit",
                    "dated write",
                    "split",
                    "child of a split");

    /** Each must hit one write of a batch, while another write of that batch succeeds. */
    private static final List<String> FAILURES =
            List.of(
                    "ConditionFailed",
                    "Validation",
                    "item size",
                    "ItemCollectionSizeLimitExceeded",
                    "full disk",
                    "full log",
                    "deadline",
                    "Conflict",
                    "Moved",
                    "NotHere",
                    "read error",
                    "no lease",
                    "lost leadership",
                    "Indeterminate");

    private static final Map<PartitionResponse, String> REFUSALS =
            Map.of(
                    PartitionHost.DISK_FULL, "full disk",
                    Refusals.NOT_PROPOSED, "full log",
                    Refusals.TOO_LATE, "deadline",
                    Refusals.DAMAGED, "read error",
                    Refusals.NO_LEASE, "no lease",
                    Refusals.LEADERSHIP_LOST, "lost leadership");

    private final Map<String, Integer> reached = new TreeMap<>();

    @Test
    void everyHistoryIsThatOfAPlainTable() {
        Long seed = Long.getLong("stator.seed");
        if (seed != null) {
            run(seed);
            return;
        }
        for (long next = 1; next <= SEEDS; next++) {
            run(next);
        }
        assertThat(Stream.of(SHORTCUTS, FEATURES, FAILURES).flatMap(List::stream))
                .as("what the histories must reach; they reached %s", reached)
                .allMatch(what -> reached.getOrDefault(what, 0) >= SEEDS / 40);
    }

    private void run(long seed) {
        try {
            new OneHistory(new Random(new SplittableRandom(seed).nextLong())).run();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("-Dstator.seed=" + seed + ": " + e.getMessage(), e);
        }
    }

    private final class OneHistory {
        private final Random random;
        private final History history = new History();
        private final HistoryChecker checker;
        private final ScriptedCluster cluster;
        private final RandomRequests requests;
        private final List<List<Operation>> batches = new ArrayList<>();

        /** Whether the table stays without a stream, an index and the like. */
        private final boolean staysPlain;

        private long definitions;

        OneHistory(Random random) {
            this.random = random;
            boolean hasLocalIndexes = random.nextInt(5) == 0;
            staysPlain = random.nextInt(3) == 0;
            TableSchema local = LocalIndexTable.SCHEMA;
            var definition =
                    TableDefinition.of(
                            hasLocalIndexes
                                    ? local
                                    : new TableSchema(
                                            local.key(),
                                            local.attributeDefinitions(),
                                            List.of(),
                                            List.of()));
            var empty = new PlainTable(KeyRange.ALL, definition, COLLECTION_BYTES_MAX, Map.of(), 0);
            checker = new HistoryChecker(empty, KEYS, reached);
            cluster =
                    new ScriptedCluster(
                            random,
                            history,
                            hasLocalIndexes
                                    ? LocalIndexTable.descriptor()
                                    : LeaderFixture.descriptor(KeyRange.ALL),
                            COLLECTION_BYTES_MAX,
                            checker);
            requests = new RandomRequests(random, checker::table, cluster::clockMicros);
        }

        void run() {
            for (int i = 0; i < STEPS; i++) {
                int draw = random.nextInt(1_000);
                if (draw < 110) {
                    cluster.send(requests.request());
                } else if (draw < 135) {
                    batches.add(cluster.sendBatch(requests.batch()));
                } else if (draw < 140 && !staysPlain) {
                    definitions++;
                    cluster.define(definitions, requests.definition(definitions));
                } else if (draw == 999 && random.nextInt(3) == 0) {
                    split();
                } else {
                    cluster.step();
                }
            }
            cluster.finish();
            for (int i = 0; i < 3; i++) {
                checker.checkReplica(cluster.host(i), cluster.group());
            }
            for (Operation operation : history.operations()) {
                HistoryChecker.require(
                        operation.response != null || cluster.mayBeUnanswered(operation),
                        "every request is answered",
                        operation);
            }
            batches.forEach(this::countFailures);
        }

        /** Splits one item collection off, and goes on with the others. */
        private void split() {
            List<PlacementKey> keys =
                    KEYS.stream().filter(checker.table().range()::contains).toList();
            boolean followsChild = random.nextBoolean();
            if (keys.size() > 3) {
                cluster.split(
                        keys.get(followsChild ? 3 : keys.size() - 1).collection(), followsChild);
            }
        }

        private void countFailures(List<Operation> batch) {
            if (batch.stream().anyMatch(operation -> operation.response instanceof Written)) {
                for (Operation operation : batch) {
                    reached.merge(
                            nameOf(Objects.requireNonNull(operation.response)), 1, Integer::sum);
                }
            }
        }
    }

    private static String nameOf(PartitionResponse response) {
        if (response instanceof Refused refused && !REFUSALS.containsKey(refused)) {
            return refused.error().message().equals(Messages.ITEM_TOO_LARGE)
                    ? "item size"
                    : refused.error().getClass().getSimpleName();
        }
        return REFUSALS.getOrDefault(response, response.getClass().getSimpleName());
    }
}
