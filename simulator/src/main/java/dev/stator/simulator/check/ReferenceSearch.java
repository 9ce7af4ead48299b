package dev.stator.simulator.check;

import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.SearchVectorsResponse;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.VectorSchema;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.queries.SearchVectorsRequest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * A vector search, and its answer by brute force. It shares no code with the server's search.
 *
 * @param tenant the HASH value, if the index has a HASH attribute
 * @param priceMax of the inline filter
 */
public record ReferenceSearch(
        SecondaryIndex.Global index,
        List<AttributeValue> vector,
        int topK,
        int tenant,
        OptionalInt priceMax) {
    public static final String VECTOR = "embedding";
    public static final String TENANT = "tenant";
    public static final String PRICE = "price";

    private static final double ROUNDING = 1e-9;

    public ApiRequest request(String table) {
        List<String> terms = new ArrayList<>();
        SequencedMap<String, AttributeValue> values = new LinkedHashMap<>();
        if (schema().hash().isPresent()) {
            terms.add(TENANT + " = :tenant");
            values.put(":tenant", WorkloadItems.token(tenant));
        }
        if (priceMax.isPresent()) {
            terms.add(PRICE + " <= :price");
            values.put(":price", WorkloadItems.number(priceMax.getAsInt()));
        }
        return new SearchVectorsRequest(
                table,
                index.name(),
                vector,
                topK,
                terms.stream().reduce((left, right) -> left + " AND " + right),
                ReadProjection.of(
                        String.join(
                                ", ",
                                WorkloadItems.PARTITION_KEY,
                                WorkloadItems.SORT_KEY,
                                WorkloadItems.WRITE,
                                VECTOR,
                                TENANT,
                                PRICE)),
                new ExpressionAttributes(
                        Optional.empty(), Optional.of(values).filter(_ -> !terms.isEmpty())),
                ReturnConsumedCapacity.NONE);
    }

    /** Returns how an answer differs from brute force over these items, apart from ties. */
    public Optional<String> errorOf(SearchVectorsResponse answer, List<Item> items) {
        return errorOf(answer, items, items);
    }

    /**
     * @param certain the items or entries that the search must have examined
     * @param possible those that it may have examined
     */
    Optional<String> errorOf(
            SearchVectorsResponse answer, List<Item> certain, List<Item> possible) {
        Map<Long, Item> byWrite = new HashMap<>();
        possible.stream()
                .filter(this::matches)
                .forEach(item -> byWrite.put(WorkloadItems.writeId(item), item));
        Set<ItemKey> found = new HashSet<>();
        double last = Double.NEGATIVE_INFINITY;
        for (SearchVectorsResponse.Result result : answer.results()) {
            Item item = byWrite.get(WorkloadItems.writeId(result.item()));
            double distance =
                    schema().distance() == DistanceFunction.DOT_PRODUCT
                            ? -result.score()
                            : result.score();
            if (item == null
                    || !WorkloadItems.isOf(keyOf(item), result.item())
                    || !Arrays.equals(vectorOf(item), vectorOf(result.item()))) {
                return Optional.of(
                        this + " returns what is not there: " + Descriptions.of(result.item()));
            }
            if (!found.add(keyOf(item))
                    || found.size() > topK
                    || distance < last
                    || !(Math.abs(distance - distanceTo(item)) < ROUNDING)) {
                return Optional.of(
                        "%s has a wrong place or score for %s: it scores %s, and lies at the distance %s"
                                .formatted(
                                        this,
                                        Descriptions.of(result.item()),
                                        result.score(),
                                        distanceTo(item)));
            }
            last = distance;
        }
        double limit = found.size() == topK ? last - ROUNDING : Double.POSITIVE_INFINITY;
        return certain.stream()
                .filter(item ->
                        matches(item) && distanceTo(item) < limit && !found.contains(keyOf(item)))
                .findFirst()
                .map(item -> this + " misses " + Descriptions.of(item));
    }

    private VectorSchema schema() {
        return index.vector().orElseThrow();
    }

    private ItemKey keyOf(Item item) {
        return WorkloadItems.key(index.name(), item);
    }

    private boolean matches(Item item) {
        return vectorOf(item).length == vector.size()
                && (schema().hash().isEmpty()
                        || WorkloadItems.token(tenant).equals(item.get(TENANT)))
                && (priceMax.isEmpty()
                        || (item.get(PRICE) instanceof AttributeValue.N price
                                && floatOf(price) <= priceMax.getAsInt()));
    }

    private double distanceTo(Item item) {
        double[] left = vector.stream().mapToDouble(ReferenceSearch::floatOf).toArray();
        double[] right = vectorOf(item);
        double norms = Math.sqrt(sum(i -> left[i] * left[i]) * sum(i -> right[i] * right[i]));
        double dot = sum(i -> left[i] * right[i]);
        return switch (schema().distance()) {
            case COSINE -> norms == 0 ? 1 : 1 - dot / norms;
            case DOT_PRODUCT -> -dot;
            case EUCLIDEAN -> Math.sqrt(sum(i -> (left[i] - right[i]) * (left[i] - right[i])));
        };
    }

    private double sum(IntToDoubleFunction term) {
        return IntStream.range(0, vector.size()).mapToDouble(term).sum();
    }

    private static double[] vectorOf(Item item) {
        if (item.get(VECTOR) instanceof AttributeValue.B(var encoded)) {
            FloatBuffer floats =
                    ByteBuffer.wrap(encoded.unsafeArray())
                            .order(ByteOrder.LITTLE_ENDIAN)
                            .asFloatBuffer();
            return IntStream.range(0, floats.limit()).mapToDouble(floats::get).toArray();
        }
        return item.get(VECTOR) instanceof AttributeValue.L(var elements)
                ? elements.stream().mapToDouble(ReferenceSearch::floatOf).toArray()
                : new double[0];
    }

    private static float floatOf(AttributeValue number) {
        return ((AttributeValue.N) number).value().value().floatValue();
    }

    @Override
    public String toString() {
        return "a search of %s for the nearest %d".formatted(index.name(), topK);
    }
}
