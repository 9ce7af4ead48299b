package dev.stator.router.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.CreateTableResponse;
import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.SearchVectorsResponse;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.DistanceFunction;
import dev.stator.protocol.admission.PartitionBuckets;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.VectorSearch;
import dev.stator.protocol.items.VectorSearch.Rank;
import dev.stator.router.operations.context.OperationContext.RangeOutcome;
import dev.stator.router.operations.queries.SearchVectorsRequest;
import dev.stator.router.routing.Overload;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a router joins the pages of a search, of which this index has four at first. */
class SearchVectorsTest {
    private final FakeCluster cluster = Requests.clusterWithTables();

    @BeforeEach
    void createIndex() {
        var index =
                new VectorIndex(
                        "near", "v", 1, DistanceFunction.EUCLIDEAN, List.of(), Requests.all());
        cluster.run(
                Requests.createTable("vectors", "a:S")
                        .keySchema(Requests.schema("a"))
                        .vectorIndexes(List.of(index))
                        .build(),
                CreateTableResponse.class);
    }

    private static SearchVectorsRequest search(int topK) {
        return new SearchVectorsRequest(
                "vectors",
                "near",
                List.of(TestItems.value(0)),
                topK,
                Optional.empty(),
                ReadProjection.NONE,
                ExpressionAttributes.NONE,
                ReturnConsumedCapacity.TOTAL);
    }

    private static RangeOutcome page(
            int entries, long bytes, Rank best, Optional<PlacementKey> next) {
        return new RangeOutcome.Served(
                new PartitionResponse.Page(
                        List.of(Item.EMPTY),
                        1,
                        entries,
                        bytes,
                        PartitionResponse.Fetched.NONE,
                        Optional.empty(),
                        Optional.of(new VectorSearch.Ranking(List.of(best), next))),
                Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({"10400, not in SearchSchema", "10500, exceeded the maximum allowed size"})
    void eachUseOfAValueCountsTowardTheSizeOfTheCondition(int valueBytes, String refusal) {
        var values = new LinkedHashMap<String, AttributeValue>();
        values.put(":v", new AttributeValue.S("x".repeat(valueBytes)));
        var request =
                new SearchVectorsRequest(
                        "vectors",
                        "near",
                        List.of(TestItems.value(0)),
                        1,
                        Optional.of("b IN (:v" + ",:v".repeat(99) + ")"),
                        ReadProjection.NONE,
                        new ExpressionAttributes(Optional.empty(), Optional.of(values)),
                        ReturnConsumedCapacity.NONE);

        assertThat(cluster.refuse(request).message()).contains(refusal);
    }

    @Test
    void aSearchAtItsBoundsIsAnswered() {
        cluster.searched = _ -> page(250_000, 256 << 20, new Rank(1, 4 << 20), Optional.empty());

        assertThat(cluster.run(search(4), SearchVectorsResponse.class).searchedBytes())
                .hasValue(1L << 30);
    }

    @ParameterizedTest
    @CsvSource({
        "250001, 1, 1, HASH attribute",
        "1, 268435457, 1, HASH attribute",
        "1, 1, 4194305, Lower TopK"
    })
    void aSearchPastABoundIsRefusedWithAdvice(
            int entries, long bytes, int resultBytes, String advice) {
        cluster.searched = _ -> page(entries, bytes, new Rank(1, resultBytes), Optional.empty());

        assertThat(cluster.refuse(search(4)))
                .isInstanceOf(ApiError.Validation.class)
                .extracting(ApiError::message)
                .asString()
                .contains(advice);
    }

    @Test
    void onePageThatFailsFailsTheSearch() {
        ApiError down = Overload.NODE.error();
        cluster.searched =
                asked ->
                        asked.range().to() == null
                                ? new RangeOutcome.Failed(down)
                                : page(1, 1, new Rank(1, 1), Optional.empty());

        assertThat(cluster.refuse(search(1))).isEqualTo(down);

        cluster.searched =
                asked ->
                        asked.range().to() == null
                                ? new RangeOutcome.Failed(down)
                                : page(5, 100 << 20, new Rank(1, 1), Optional.empty());
        assertThat(cluster.refuse(search(1)).message()).contains("15 items", "HASH attribute");
        assertThat(Overload.of(cluster.refuse(search(1)))).contains(Overload.NODE);
    }

    @Test
    void laterPagesKnowTheDistanceToBeatAndAreNotThrottled() {
        cluster.searched =
                asked ->
                        PartitionBuckets.continuesSearch(asked)
                                ? page(
                                        1,
                                        1,
                                        new Rank(
                                                asked.search().orElseThrow().distanceLimit() - 1,
                                                1),
                                        Optional.empty())
                                : page(
                                        1,
                                        1,
                                        new Rank(7, 1),
                                        Optional.of(asked.range().from().next()));

        assertThat(cluster.run(search(1), SearchVectorsResponse.class).results())
                .extracting(SearchVectorsResponse.Result::score)
                .containsExactly(6.0);
    }

    @Test
    void largeItemsThatNearerOnesReplaceTakeNoMoreThanOneAnswer() {
        var ranks =
                List.of(
                                new Rank(9, 15 << 20),
                                new Rank(8, 15 << 20),
                                new Rank(7, 15 << 20),
                                new Rank(6, 1))
                        .iterator();
        cluster.searched = _ -> page(1, 1, ranks.next(), Optional.empty());

        assertThat(cluster.run(search(2), SearchVectorsResponse.class).results())
                .extracting(SearchVectorsResponse.Result::score)
                .containsExactly(6.0, 7.0);
        assertThat(cluster.reservedBytes).isEqualTo(16 << 20);
    }
}
