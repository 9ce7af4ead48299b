package dev.stator.router.operations;

import static dev.stator.router.operations.Requests.RANGE;
import static dev.stator.router.operations.Requests.read;
import static dev.stator.router.operations.TestItems.item;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.QueryResponse;
import dev.stator.api.shapes.RangeRead;
import dev.stator.model.Item;
import dev.stator.router.operations.queries.QueryRequest;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A page that ends with the last key of its range has no LastEvaluatedKey, and that key is refused
 * as a start key. In an index several entries may have one key, so there neither holds.
 */
class RangeEndsTest {
    private static final String RANGE_KEY =
            "The provided starting key does not match the range key predicate";
    private static final String OUTSIDE =
            "The provided starting key is outside query boundaries based on provided conditions";
    private static final String ONE_ITEM = "The provided exclusive start key is invalid";

    private final FakeCluster cluster = Requests.clusterWithTables();

    RangeEndsTest() {
        for (String b : List.of("l", "m", "mm", "n")) {
            cluster.put(RANGE, item("a", "k", "b", b, "c", "x", "d", b));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "b <= :m, true, 2, " + RANGE_KEY,
        "b >= :m, false, 3, " + RANGE_KEY,
        "b BETWEEN :l AND :m, true, 2, " + RANGE_KEY,
        "b BETWEEN :m AND :n, false, 3, " + RANGE_KEY,
        "b = :m, true, 1, " + ONE_ITEM,
        "b = :m, false, 1, " + ONE_ITEM,
        "'begins_with(b, :m)', false, 2, " + OUTSIDE,
    })
    void noPageBeginsAfterTheLastKey(String range, boolean forward, int count, String refusal) {
        QueryResponse page = answer(query("a = :a AND " + range, forward, reading(range, count)));

        assertThat(page.count()).isEqualTo(count);
        assertThat(page.lastEvaluatedKey()).isEmpty();
        RangeRead.Builder after = reading(range, count).exclusiveStartKey(item("a", "k", "b", "m"));
        assertThat(cluster.refuse(query("a = :a AND " + range, forward, after)).message())
                .isEqualTo(refusal);
    }

    @ParameterizedTest
    @CsvSource({
        "b <= :m, false, 1",
        "b >= :m, true, 2",
        "b BETWEEN :l AND :m, false, 1",
        "b BETWEEN :m AND :n, true, 2",
        "'begins_with(b, :m)', true, 1",
    })
    void aPageBeginsAfterTheFirstKey(String range, boolean forward, int rest) {
        RangeRead.Builder after = reading(range, 10).exclusiveStartKey(item("a", "k", "b", "m"));

        assertThat(answer(query("a = :a AND " + range, forward, after)).count()).isEqualTo(rest);
    }

    @ParameterizedTest
    @CsvSource({"d <= :m, true", "d >= :m, false", "d = :m, true", "d = :m, false"})
    void inAnIndexAPageBeginsAfterAnyKey(String range, boolean forward) {
        Item last = item("a", "k", "b", "m", "c", "x", "d", "m");
        RangeRead.Builder after =
                read(":c", "x", ":m", "m").indexName("index4").exclusiveStartKey(last);

        assertThat(answer(query("c = :c AND " + range, forward, after)).count()).isZero();
    }

    private static RangeRead.Builder reading(String range, int limit) {
        Object[] values = {":a", "k", ":m", "m"};
        if (range.contains(":l")) {
            values = new Object[] {":a", "k", ":m", "m", ":l", "l"};
        } else if (range.contains(":n")) {
            values = new Object[] {":a", "k", ":m", "m", ":n", "n"};
        }
        return read(values).limit(limit);
    }

    private static QueryRequest query(String condition, boolean forward, RangeRead.Builder read) {
        return forward
                ? Requests.query(RANGE, condition, read.build())
                : Requests.queryBackward(RANGE, condition, read.build());
    }

    private QueryResponse answer(QueryRequest request) {
        return cluster.run(request, QueryResponse.class);
    }
}
