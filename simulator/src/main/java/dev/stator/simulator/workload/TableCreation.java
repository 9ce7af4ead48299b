package dev.stator.simulator.workload;

import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.GlobalSecondaryIndex;
import dev.stator.api.shapes.IndexProjection;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.KeyType;
import dev.stator.api.shapes.LocalSecondaryIndex;
import dev.stator.api.shapes.StreamSpecification;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.model.history.WorkloadItems;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.InitialPartitions;
import dev.stator.model.table.ProjectionType;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.StreamViewType;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.tables.CreateTableRequest;
import dev.stator.router.operations.tables.UpdateTableRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Requests for tables of the workloads. */
public final class TableCreation {
    private static final TableOptions WITH_STREAM =
            new TableOptions(
                    Optional.of(
                            new StreamSpecification(
                                    true, Optional.of(StreamViewType.NEW_AND_OLD_IMAGES))),
                    Optional.empty(),
                    Optional.empty(),
                    Map.of());

    private TableCreation() {}

    /** Returns a request for a table with this many partitions. */
    public static ApiRequest wide(String name, int partitions, boolean streamed) {
        return provisioned(builder(name, true, streamed), partitions);
    }

    /**
     * Like {@link #wide}, but without a sort key or a stream, so that items spread over all
     * partitions.
     */
    public static CreateTableRequest spread(String name, int partitions) {
        return provisioned(builder(name, false, false), partitions);
    }

    private static CreateTableRequest provisioned(
            CreateTableRequest.Builder builder, int partitions) {
        long readUnits = (long) partitions * InitialPartitions.READ_UNITS_EACH;
        return builder.billingMode(BillingMode.PROVISIONED)
                .throughput(
                        new ThroughputSettings(
                                Optional.of(new ProvisionedThroughput(readUnits, 1)),
                                Optional.empty(),
                                Optional.empty()))
                .build();
    }

    /**
     * @param streamed whether it has a stream
     */
    static ApiRequest request(String name, boolean sorted, boolean streamed) {
        return builder(name, sorted, streamed).billingMode(BillingMode.PAY_PER_REQUEST).build();
    }

    /** A table whose items are to expire. */
    public static ApiRequest expiring(String name, boolean streamed) {
        IndexProjection all =
                new IndexProjection(Optional.of(ProjectionType.ALL), Optional.empty());
        List<KeySchemaElement> byTime =
                List.of(
                        new KeySchemaElement(WorkloadItems.PARTITION_KEY, KeyType.HASH),
                        new KeySchemaElement(WorkloadItems.COUNT, KeyType.RANGE));
        List<KeySchemaElement> byValue =
                List.of(new KeySchemaElement(WorkloadItems.VALUE, KeyType.HASH));
        return builder(name, true, streamed)
                .attributeDefinitions(
                        List.of(
                                new AttributeDefinition(WorkloadItems.PARTITION_KEY, ScalarType.S),
                                new AttributeDefinition(WorkloadItems.SORT_KEY, ScalarType.S),
                                new AttributeDefinition(WorkloadItems.VALUE, ScalarType.S),
                                new AttributeDefinition(WorkloadItems.COUNT, ScalarType.N)))
                .localSecondaryIndexes(
                        List.of(new LocalSecondaryIndex(ExpiringTable.LOCAL_INDEX, byTime, all)))
                .globalSecondaryIndexes(
                        List.of(
                                new GlobalSecondaryIndex(
                                        ExpiringTable.GLOBAL_INDEX,
                                        byValue,
                                        all,
                                        ThroughputSettings.NONE)))
                .billingMode(BillingMode.PAY_PER_REQUEST)
                .build();
    }

    /** Disables the stream of a table. */
    public static ApiRequest withoutStream(String name) {
        TableOptions disabled =
                new TableOptions(
                        Optional.of(new StreamSpecification(false, Optional.empty())),
                        Optional.empty(),
                        Optional.empty(),
                        Map.of());
        return update(name, disabled);
    }

    /** Enables the stream of a table. */
    static ApiRequest withStream(String name) {
        return update(name, WITH_STREAM);
    }

    private static ApiRequest update(String name, TableOptions options) {
        return new UpdateTableRequest(
                name,
                Optional.empty(),
                Optional.empty(),
                ThroughputSettings.NONE,
                Optional.empty(),
                options,
                List.of(),
                List.of(),
                Optional.empty());
    }

    static CreateTableRequest.Builder builder(String name, boolean sorted, boolean streamed) {
        List<AttributeDefinition> definitions = new ArrayList<>();
        List<KeySchemaElement> schema = new ArrayList<>();
        definitions.add(new AttributeDefinition(WorkloadItems.PARTITION_KEY, ScalarType.S));
        schema.add(new KeySchemaElement(WorkloadItems.PARTITION_KEY, KeyType.HASH));
        if (sorted) {
            definitions.add(new AttributeDefinition(WorkloadItems.SORT_KEY, ScalarType.S));
            schema.add(new KeySchemaElement(WorkloadItems.SORT_KEY, KeyType.RANGE));
        }
        CreateTableRequest.Builder builder =
                new CreateTableRequest.Builder(name)
                        .attributeDefinitions(definitions)
                        .keySchema(schema);
        return streamed ? builder.options(WITH_STREAM) : builder;
    }
}
