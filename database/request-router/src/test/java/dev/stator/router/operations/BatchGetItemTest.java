package dev.stator.router.operations;

import static dev.stator.router.operations.TestItems.item;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.BatchGetItemResponse;
import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.KeysAndAttributes;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.KeySchema;
import dev.stator.router.operations.items.BatchGetItemRequest;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BatchGetItemTest {
    private static final String TABLE = "NumberTable";

    @Test
    void aKeyThatIsWrittenInTwoWaysIsReadOnce() {
        FakeCluster cluster = new FakeCluster();
        cluster.end(Requests.createTable(TABLE, "a:N").keySchema(Requests.schema("a")).build());
        Item stored = item("a", 1_000, "b", "text");
        cluster.put(TABLE, stored);
        Item key = item("a", 1_000);
        LinkedHashMap<String, KeysAndAttributes> asked = new LinkedHashMap<>();
        asked.put(
                TABLE,
                new KeysAndAttributes(
                        List.of(key, key),
                        List.of("1000", "1e3"),
                        ReadProjection.NONE,
                        false,
                        ExpressionAttributes.NONE));
        BatchGetItemResponse response =
                cluster.run(
                        new BatchGetItemRequest(asked, ReturnConsumedCapacity.NONE),
                        BatchGetItemResponse.class);
        assertThat(response.responses().get(TABLE)).containsExactly(stored);
    }

    @Test
    void aPartitionGivesOneMegabyteAndAnItem() {
        FakeCluster cluster = largeItems(400_000, 400_000, 400_000, 258_000, 1);
        cluster.put(TABLE, item("a", 5, "b", "x".repeat(400_000)));
        BatchGetItemResponse response = get(cluster, keys(0, 6));
        assertThat(response.responses().get(TABLE)).hasSize(5);
        assertThat(unprocessed(response)).isEqualTo(keys(5, 6));
        assertThat(get(cluster, keys(5, 6)).unprocessedKeys()).isEmpty();
    }

    @Test
    void nothingMoreIsReadOfAPartitionThatIsFull() {
        int[] sizes = new int[100];
        Arrays.fill(sizes, 400_000);
        FakeCluster cluster = largeItems(sizes);
        cluster.calls = 0;
        BatchGetItemResponse response = get(cluster, keys(0, 100));
        assertThat(response.responses().get(TABLE)).hasSize(3);
        assertThat(unprocessed(response)).isEqualTo(keys(3, 100));
        assertThat(cluster.calls).isLessThan(25);
    }

    @Test
    void allPartitionsTogetherGiveSixteenMegabytes() {
        FakeCluster cluster = new FakeCluster();
        cluster.end(Requests.createTable(TABLE, "a:N").keySchema(Requests.schema("a")).build());
        KeySchema schema = cluster.descriptor(TABLE).key();
        List<PlacementKey> ownPartitions =
                keys(0, 50).stream().map(schema::placementKey).sorted().toList();
        cluster.partition(TABLE, ownPartitions);
        for (int i = 0; i < 50; i++) {
            cluster.put(TABLE, item("a", i, "b", "x".repeat(400_000)));
        }
        BatchGetItemResponse response = get(cluster, keys(0, 50));
        assertThat(response.responses().get(TABLE)).hasSize((16 << 20) / 400_000);
        assertThat(unprocessed(response)).isEqualTo(keys(41, 50));
    }

    /** A table of one partition that holds items of so many bytes. */
    private static FakeCluster largeItems(int... sizes) {
        FakeCluster cluster = new FakeCluster();
        cluster.end(Requests.createTable(TABLE, "a:N").keySchema(Requests.schema("a")).build());
        cluster.partition(TABLE, List.of());
        for (int i = 0; i < sizes.length; i++) {
            cluster.put(TABLE, item("a", i, "b", "x".repeat(sizes[i])));
        }
        return cluster;
    }

    private static List<Item> keys(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> item("a", i)).toList();
    }

    private static List<Item> unprocessed(BatchGetItemResponse response) {
        return Objects.requireNonNull(response.unprocessedKeys().get(TABLE)).keys();
    }

    private static BatchGetItemResponse get(FakeCluster cluster, List<Item> keys) {
        LinkedHashMap<String, KeysAndAttributes> asked = new LinkedHashMap<>();
        asked.put(
                TABLE,
                new KeysAndAttributes(keys, ReadProjection.NONE, false, ExpressionAttributes.NONE));
        return cluster.run(
                new BatchGetItemRequest(asked, ReturnConsumedCapacity.NONE),
                BatchGetItemResponse.class);
    }
}
