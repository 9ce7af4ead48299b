package dev.stator.router.operations.queries;

import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.SearchVectorsResponse;
import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.expression.DocumentPath;
import dev.stator.model.expression.ExpressionContext;
import dev.stator.model.expression.ExpressionParser;
import dev.stator.model.expression.Projection;
import dev.stator.model.expression.SearchCondition;
import dev.stator.model.key.ItemCollection;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.InitialPartitions;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.VectorSchema;
import dev.stator.model.table.Vectors;
import dev.stator.protocol.capacity.PageUnits;
import dev.stator.protocol.items.NearestNeighbors;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.VectorSearch;
import dev.stator.router.operations.context.FanOut;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.RangeOutcome;
import dev.stator.router.operations.context.TableLookup;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.operations.expressions.ExpressionForm;
import dev.stator.router.operations.expressions.Placeholders;
import dev.stator.router.operations.expressions.Projections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Searches a vector index (API reference, SearchVectors). It reads all entries with the HASH value,
 * page after page, and merges the nearest of each. Any page that fails, fails the search.
 */
final class SearchVectorsOperation {
    /** A search of more entries, or of more bytes of entries, is refused. */
    static final int ENTRIES_MAX = 1_000_000;

    static final long ENTRY_BYTES_MAX = 1L << 30;
    static final long RESPONSE_BYTES_MAX = 16L << 20;

    /** A search that fails after so many bytes may be too large for its deadline. */
    private static final long LARGE_BYTES = 128 << 20;

    private static final String ADVICE =
            "Create a vector index whose HASH attribute divides the items into smaller groups, or"
                    + " that projects fewer attributes.";

    /** A cached page takes about a millisecond. The replica ends any other page earlier. */
    private static final PageBounds PAGE = new PageBounds(8_192, 12 << 20);

    /**
     * An index without a HASH attribute is read in these ranges in parallel. They match its initial
     * partitions.
     */
    private static final List<KeyRange> SEGMENTS =
            KeyRange.splitEvenly(InitialPartitions.ON_DEMAND_COUNT);

    private static final List<Integer> ALL_DIMENSIONS =
            IntStream.range(0, VectorSchema.DIMENSIONS_MAX).boxed().toList();

    private static final class Candidate {
        private final int sizeBytes;

        /** Null once it and the nearer ones are too large for an answer. */
        private @Nullable Item item;

        Candidate(Item item, int sizeBytes) {
            this.item = item;
            this.sizeBytes = sizeBytes;
        }
    }

    private final SearchVectorsRequest request;
    private final OperationContext context;
    private final TableDescriptor table;
    private final TableId indexId;
    private final VectorSchema index;
    private final Bytes vector;
    private final SearchCondition.Bound condition;
    private final Optional<Projection> projection;
    private final List<Integer> dimensions;
    private final NearestNeighbors<Candidate> nearest;
    private long entries;
    private long entryBytes;
    private long reservedBytes;

    static void start(SearchVectorsRequest request, OperationContext context) {
        new ExpressionForm()
                .expression("ProjectionExpression", request.projection().expression())
                .expressionWithValues("SearchConditionExpression", request.conditionExpression())
                .check(request.expressionAttributes());
        ExpressionContext placeholders = Placeholders.of(request.expressionAttributes());
        SearchCondition condition =
                request.conditionExpression()
                        .map(text -> ExpressionParser.parseSearchCondition(text, placeholders))
                        .orElseGet(SearchCondition::none);
        Optional<Projection> projection = Projections.compile(request.projection(), placeholders);
        placeholders.refuseUnused();
        TableReference reference = TableReference.parse(request.tableName());
        context.authorize(reference.orIndex(Optional.of(request.indexName())));
        TableLookup.find(
                context,
                reference,
                table ->
                        new SearchVectorsOperation(request, context, table, condition, projection)
                                .search());
    }

    private SearchVectorsOperation(
            SearchVectorsRequest request,
            OperationContext context,
            TableDescriptor table,
            SearchCondition condition,
            Optional<Projection> projection) {
        this.request = request;
        this.context = context;
        this.table = table;
        SecondaryIndex.Global global = searchable(table, request.indexName());
        indexId = global.placement().id();
        index = global.vector().orElseThrow();
        vector = encoded(request.searchVector(), index);
        this.condition = condition.bindTo(index);
        dimensions = projection.map(this::selectedDimensions).orElse(List.of());
        this.projection = dimensions.isEmpty() ? projection : projection.map(this::withWholeVector);
        nearest = new NearestNeighbors<>(request.topK(), Double.POSITIVE_INFINITY);
    }

    private static SecondaryIndex.Global searchable(TableDescriptor table, String name) {
        if (!(table.schema().index(name).orElse(null) instanceof SecondaryIndex.Global index)
                || index.vector().isEmpty()
                || index.state().status() == IndexStatus.DELETING) {
            throw ApiException.validation(Messages.noSuchIndex(name));
        }
        if (index.state().status() == IndexStatus.CREATING) {
            throw ApiException.validation("Cannot search backfilling vector index: " + name);
        }
        return index;
    }

    private static Bytes encoded(List<AttributeValue> elements, VectorSchema index) {
        Bytes encoded = Vectors.encode(elements);
        if (encoded == null) {
            throw ApiException.validation(
                    "Search vector contains invalid values. All values in the search vector must be"
                            + " a 32-bit floating-point number attribute");
        }
        if (elements.size() != index.dimensions()) {
            throw ApiException.validation(
                    "Input search vector dimension %s does not match vector index dimension %s"
                            .formatted(elements.size(), index.dimensions()));
        }
        return encoded;
    }

    /** Applies the projection to a vector whose elements are their own positions. */
    private List<Integer> selectedDimensions(Projection requested) {
        if (!requested.topLevelAttributes().contains(index.attribute())) {
            return List.of();
        }
        if (requested.paths().contains(DocumentPath.of(index.attribute()))) {
            return ALL_DIMENSIONS.subList(0, index.dimensions());
        }
        List<AttributeValue> positions =
                IntStream.range(0, index.dimensions())
                        .<AttributeValue>mapToObj(i -> new AttributeValue.N(DecimalNumber.of(i)))
                        .toList();
        Item selected =
                requested.apply(
                        Item.of(Map.of(index.attribute(), new AttributeValue.L(positions))));
        return selected.get(index.attribute()) instanceof AttributeValue.L(var elements)
                ? elements.stream().map(position -> (int) Vectors.toFloat(position)).toList()
                : List.of();
    }

    /**
     * Widens paths into the vector to the whole attribute, because an encoded vector has no
     * elements to select.
     */
    private Projection withWholeVector(Projection requested) {
        DocumentPath whole = DocumentPath.of(index.attribute());
        return new Projection(
                requested.paths().stream()
                        .map(path -> path.attribute().equals(index.attribute()) ? whole : path)
                        .distinct()
                        .toList());
    }

    private void search() {
        List<KeyRange> ranges =
                condition.hash().map(hash -> List.of(rangeOf(hash))).orElse(SEGMENTS);
        FanOut.run(ranges.size(), (i, done) -> read(ranges.get(i), false, done), this::answer);
    }

    private KeyRange rangeOf(AttributeValue hash) {
        KeySchema key = KeySchema.of(index.hash().orElseThrow());
        key.validateKey(Item.of(Map.of(key.partitionKey().name(), hash)));
        return ItemCollection.of(hash).all();
    }

    private void read(KeyRange rest, boolean isContinued, Runnable done) {
        VectorSearch search =
                new VectorSearch(index, vector, request.topK(), nearest.limit(), isContinued);
        PartitionRequest.Range range =
                new PartitionRequest.Range(
                        rest,
                        true,
                        false,
                        condition.filter(),
                        projection,
                        PAGE,
                        false,
                        List.of(),
                        Optional.empty(),
                        Optional.of(search));
        context.callRange(
                table,
                indexId,
                range,
                PageUnits.begin(table, false),
                outcome -> {
                    switch (outcome) {
                        case RangeOutcome.Served(var page, var nextPartition) ->
                                add(page)
                                        .or(() -> nextPartition)
                                        .ifPresentOrElse(
                                                next ->
                                                        read(
                                                                new KeyRange(next, rest.to()),
                                                                true,
                                                                done),
                                                done);
                        case RangeOutcome.Failed(ApiError error) -> context.fail(withAdvice(error));
                    }
                });
    }

    private ApiError withAdvice(ApiError error) {
        return error instanceof ApiError.ServiceUnavailable && entryBytes >= LARGE_BYTES
                ? new ApiError.ServiceUnavailable(
                        "%s The search had examined %s items, and may be too large for this cluster. %s"
                                .formatted(error.message(), entries, ADVICE))
                : error;
    }

    /** Returns where the next page of the same partition begins. */
    private Optional<PlacementKey> add(PartitionResponse.Page page) {
        entries += page.evaluatedCount();
        entryBytes += page.evaluatedBytes();
        if (entries > ENTRIES_MAX || entryBytes > ENTRY_BYTES_MAX) {
            throw ApiException.validation(
                    "A search examines at most 1 GiB and 1,000,000 items, before any filter, and this"
                            + " one needs more. "
                            + ADVICE
                            + " IndexName: "
                            + request.indexName());
        }
        VectorSearch.Ranking ranking = page.ranking().orElseThrow();
        for (int i = 0; i < page.items().size(); i++) {
            VectorSearch.Rank rank = ranking.ranks().get(i);
            nearest.offer(new Candidate(page.items().get(i), rank.sizeBytes()), rank.distance());
        }
        trimAndReserve();
        return ranking.next();
    }

    /**
     * Drops the items beyond the response limit. It reserves memory only for the peak size, since
     * nearer items replace others.
     */
    private void trimAndReserve() {
        long bytes = 0;
        for (NearestNeighbors.Neighbor<Candidate> each : nearest.inOrder()) {
            bytes += each.value().sizeBytes;
            if (bytes > RESPONSE_BYTES_MAX) {
                each.value().item = null;
            }
        }
        long more = Math.min(bytes, RESPONSE_BYTES_MAX) - reservedBytes;
        if (more > 0) {
            context.reserve(more);
            reservedBytes += more;
        }
    }

    private SearchVectorsResponse.Result resultOf(NearestNeighbors.Neighbor<Candidate> found) {
        Item item = found.value().item;
        if (item == null) {
            throw ApiException.validation(
                    "The search results exceed 16 MB. Lower TopK, or name fewer attributes in"
                            + " ProjectionExpression");
        }
        return new SearchVectorsResponse.Result(item, index.distance().scoreOf(found.distance()));
    }

    private void answer() {
        context.answer(
                new SearchVectorsResponse(
                        nearest.inOrder().stream().map(this::resultOf).toList(),
                        index.attribute(),
                        dimensions,
                        reservedBytes,
                        request.returnConsumedCapacity() == ReturnConsumedCapacity.NONE
                                ? OptionalLong.empty()
                                : OptionalLong.of(
                                        Math.max(CapacityUnits.VECTOR_BYTES_MIN, entryBytes))));
    }
}
