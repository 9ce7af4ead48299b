package dev.stator.simulator.workload;

import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.IndexProjection;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.history.WorkloadItems;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.ProjectionType;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.items.PutItemRequest;
import dev.stator.router.operations.tables.UpdateTableRequest;
import dev.stator.simulator.check.ReferenceSearch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.SplittableRandom;

/** The vectors, vector indexes and searches of the workloads. */
public final class Embeddings {
    /** The indexes differ in their distance and in having a HASH attribute. */
    public static final int KINDS = 6;

    private static final List<DistanceFunction> DISTANCES = List.of(DistanceFunction.values());
    private static final int DIMENSIONS = 5;
    private static final int TENANTS = 2;
    private static final int PRICES = 4;
    private static final int TOP_K_MAX = 100;
    private static final AttributeDefinition TENANT =
            new AttributeDefinition(ReferenceSearch.TENANT, ScalarType.S);
    private static final AttributeDefinition PRICE =
            new AttributeDefinition(ReferenceSearch.PRICE, ScalarType.N);

    private Embeddings() {}

    /** Returns a request for a table with indexes of this kind and the next. */
    static ApiRequest tableCreation(String table, int kind) {
        return TableCreation.builder(table, true, false)
                .attributeDefinitions(
                        List.of(
                                new AttributeDefinition(WorkloadItems.PARTITION_KEY, ScalarType.S),
                                new AttributeDefinition(WorkloadItems.SORT_KEY, ScalarType.S),
                                TENANT,
                                PRICE))
                .vectorIndexes(List.of(index(kind), index(kind + 1)))
                .billingMode(BillingMode.PAY_PER_REQUEST)
                .build();
    }

    /** The number gives the index its name and its kind. */
    public static ApiRequest indexCreation(String table, int number) {
        return update(
                table,
                Optional.of(hasHash(number) ? List.of(TENANT, PRICE) : List.of(PRICE)),
                new VectorIndex.Update(Optional.of(index(number)), Optional.empty()));
    }

    static ApiRequest indexDeletion(String table, String index) {
        return update(
                table,
                Optional.empty(),
                new VectorIndex.Update(Optional.empty(), Optional.of(index)));
    }

    private static ApiRequest update(
            String table,
            Optional<List<AttributeDefinition>> definitions,
            VectorIndex.Update update) {
        return new UpdateTableRequest(
                table,
                definitions,
                Optional.empty(),
                ThroughputSettings.NONE,
                Optional.empty(),
                TableOptions.NONE,
                List.of(),
                List.of(),
                Optional.of(List.of(update)));
    }

    private static boolean hasHash(int number) {
        return number % 2 == 0;
    }

    private static VectorIndex index(int number) {
        var hash = new VectorIndex.Element(ReferenceSearch.TENANT, VectorIndex.ElementType.HASH);
        var filter =
                new VectorIndex.Element(
                        ReferenceSearch.PRICE, VectorIndex.ElementType.INLINE_FILTER);
        return new VectorIndex(
                "near-" + number,
                ReferenceSearch.VECTOR,
                DIMENSIONS,
                DISTANCES.get(number % DISTANCES.size()),
                hasHash(number) ? List.of(hash, filter) : List.of(filter),
                number % 4 < 2
                        ? new IndexProjection(Optional.of(ProjectionType.ALL), Optional.empty())
                        : new IndexProjection(
                                Optional.of(ProjectionType.INCLUDE),
                                Optional.of(List.of(WorkloadItems.WRITE))));
    }

    /** Gives most puts a vector, a tenant and a price, which follow from the write's identifier. */
    public static ApiRequest addedTo(ApiRequest request) {
        if (!(request instanceof PutItemRequest put)) {
            return request;
        }
        SplittableRandom random = new SplittableRandom(WorkloadItems.writeId(put.item()));
        SequencedMap<String, AttributeValue> item = new LinkedHashMap<>();
        item.put(ReferenceSearch.VECTOR, new AttributeValue.L(anyVector(random)));
        item.put(ReferenceSearch.TENANT, WorkloadItems.token(random.nextInt(TENANTS)));
        item.put(ReferenceSearch.PRICE, WorkloadItems.number(random.nextInt(PRICES)));
        item.keySet().removeIf(_ -> random.nextInt(6) == 0);
        item.putAll(put.item().attributes());
        return new PutItemRequest(
                put.tableName(),
                new Item(item),
                put.condition(),
                put.expressionAttributes(),
                put.returns());
    }

    /** Short vectors tie, and differ by less than the rounding of a block that has long ones. */
    private static List<AttributeValue> anyVector(SplittableRandom random) {
        int bound = random.nextBoolean() ? 1 : 1_000;
        return random.longs(DIMENSIONS, -bound, bound + 1L)
                .mapToObj(WorkloadItems::number)
                .toList();
    }

    static ReferenceSearch anySearch(SecondaryIndex.Global index, SplittableRandom random) {
        return new ReferenceSearch(
                index,
                anyVector(random),
                1 + random.nextInt(random.nextBoolean() ? 4 : TOP_K_MAX),
                random.nextInt(TENANTS),
                random.nextBoolean()
                        ? OptionalInt.empty()
                        : OptionalInt.of(random.nextInt(PRICES)));
    }

    /** Returns wide and narrow searches of each index. Each comes twice, to meet cached blocks. */
    public static List<ReferenceSearch> searchesOf(TableDescriptor table) {
        SplittableRandom random = new SplittableRandom(table.id().value());
        List<ReferenceSearch> searches = new ArrayList<>();
        for (SecondaryIndex.Global index : table.schema().vectorIndexes()) {
            for (int tenant = 0; tenant < TENANTS; tenant++) {
                ReferenceSearch wide =
                        new ReferenceSearch(
                                index, anyVector(random), TOP_K_MAX, tenant, OptionalInt.empty());
                ReferenceSearch any = anySearch(index, random);
                searches.addAll(List.of(wide, wide, any, any));
            }
        }
        return searches;
    }
}
