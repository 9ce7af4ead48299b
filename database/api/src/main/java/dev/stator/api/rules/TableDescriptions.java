package dev.stator.api.rules;

import dev.stator.api.catalogue.RequestContext;
import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.BillingModeSummary;
import dev.stator.api.shapes.GlobalSecondaryIndexDescription;
import dev.stator.api.shapes.IndexProjection;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.KeyType;
import dev.stator.api.shapes.LocalSecondaryIndexDescription;
import dev.stator.api.shapes.OnDemandThroughput;
import dev.stator.api.shapes.ProvisionedThroughputDescription;
import dev.stator.api.shapes.RestoreSummary;
import dev.stator.api.shapes.SseDescription;
import dev.stator.api.shapes.SseType;
import dev.stator.api.shapes.StreamSpecification;
import dev.stator.api.shapes.TableClassSummary;
import dev.stator.api.shapes.TableDescription;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.api.shapes.WarmThroughput;
import dev.stator.api.shapes.WarmThroughputDescription;
import dev.stator.model.table.Encryption;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.Restore;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableClass;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.model.table.Throughput;
import dev.stator.model.table.ThroughputLimits;
import dev.stator.model.table.VectorSchema;
import dev.stator.protocol.tables.Contents;
import dev.stator.protocol.tables.TableChange;
import dev.stator.protocol.tables.TableContents;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts table descriptors into the API's descriptions (API reference, TableDescription).
 *
 * @param region the region of the ARNs
 * @param nowMillis the time of the request, for values that depend on the day
 * @param sourceRegion the region in the ARNs of a restore's source
 */
public record TableDescriptions(String region, long nowMillis, String sourceRegion) {

    public static TableDescriptions at(RequestContext context) {
        return restoring(context, "");
    }

    /**
     * @param sourceRegion as the request names it; empty for the caller's
     */
    public static TableDescriptions restoring(RequestContext context, String sourceRegion) {
        return new TableDescriptions(
                context.region(),
                context.arrivedAtMillis(),
                sourceRegion.isEmpty() ? context.region() : sourceRegion);
    }

    public TableDescription describe(TableDescriptor stored, TableContents contents) {
        TableDescriptor table = stored.withStatus(stored.effectiveStatus());
        if (table.status() == TableStatus.CREATING) {
            return describeNew(
                    table, nonDefaultWarm(table.settings().billing().throughput()), Map.of());
        }
        TableDescription.Builder description = described(table, contents, Map.of(), Set.of());
        description.warmThroughput(warm(table, false));
        billingModeSummary(table, true).ifPresent(description::billingModeSummary);
        return description.build();
    }

    /**
     * Describes a table whose warm throughput UpdateTable raises. It shows the old values, as
     * UPDATING.
     *
     * @param table the table before the change
     */
    public TableDescription describeWarming(
            TableDescriptor table, TableContents contents, TableChange.WarmCapacity change) {
        TableDescription.Builder description =
                described(table, contents, Map.of(), change.indexes().keySet());
        description.warmThroughput(warm(table, !change.table().equals(ProvisionedThroughput.NONE)));
        billingModeSummary(table, true).ifPresent(description::billingModeSummary);
        return description.build();
    }

    /**
     * Describes a table that is being created, for CreateTable and DescribeTable. Warm throughput
     * is shown only where it was requested.
     *
     * @param warm the requested values for the table
     * @param warmIndexes the requested values for its indexes, by name
     */
    public TableDescription describeNew(
            TableDescriptor table, WarmThroughput warm, Map<String, WarmThroughput> warmIndexes) {
        TableDescription.Builder description =
                described(table, TableContents.NONE, warmIndexes, Set.of());
        echoed(warm).ifPresent(description::warmThroughput);
        billingModeSummary(table, false).ifPresent(description::billingModeSummary);
        return description.build();
    }

    private TableDescription.Builder described(
            TableDescriptor table,
            TableContents contents,
            Map<String, WarmThroughput> warmIndexes,
            Set<String> warming) {
        TableSettings settings = table.settings();
        TableDescription.Builder description = builder(table, contents.table());
        description
                .creationMillis(table.identity().createdAtMillis())
                .attributeDefinitions(definitions(table))
                .keySchema(keySchema(table.key()))
                .localSecondaryIndexes(localIndexes(table, contents))
                .globalSecondaryIndexes(globalIndexes(table, contents, warmIndexes, warming))
                .vectorIndexes(
                        table.schema().vectorIndexes().stream()
                                .map(index ->
                                        describeVectors(
                                                table, index, contents.ofIndex(index.name())))
                                .toList());
        encryption(settings.storage().encryption()).ifPresent(description::sseDescription);
        TableClass tableClass = settings.storage().tableClass();
        if (tableClass != null) {
            description.tableClassSummary(
                    new TableClassSummary(
                            tableClass, optional(settings.storage().classChangedAtMillis())));
        }
        limits(settings.billing().throughput()).ifPresent(description::onDemandThroughput);
        describeStream(table, description);
        Restore restore = settings.restore();
        if (restore != null && !restore.isImport()) {
            String source = Arns.arn(sourceRegion, table.accountId(), restore.sourceName());
            description.restoreSummary(
                    new RestoreSummary(
                            restore.backupId().map(id -> source + "/backup/" + id),
                            source,
                            restore.atMillis()));
        }
        return description;
    }

    /** Returns empty for the default, AWS owned key. */
    private static Optional<SseDescription> encryption(Encryption encryption) {
        if (encryption.equals(Encryption.NONE)) {
            return Optional.empty();
        }
        Optional<String> keyArn = Optional.ofNullable(encryption.keyArn());
        return Optional.of(
                new SseDescription(
                        encryption.change() == null
                                ? SseDescription.Status.ENABLED
                                : SseDescription.Status.UPDATING,
                        keyArn.map(key -> SseType.KMS),
                        keyArn));
    }

    /** Describes a table for DeleteTable, which omits keys, indexes and the creation time. */
    public TableDescription describeDeleted(TableDescriptor table, TableContents contents) {
        TableDescription.Builder description = builder(table, contents.table());
        billingModeSummary(table, true).ifPresent(description::billingModeSummary);
        return description.build();
    }

    private TableDescription.Builder builder(TableDescriptor table, Contents contents) {
        TableSettings.Billing billing = table.settings().billing();
        return new TableDescription.Builder(table.name(), table.describedStatus())
                .provisionedThroughput(provisioned(billing.throughput()))
                .itemCount(contents.itemCount())
                .tableSizeBytes(contents.sizeBytes())
                .tableArn(arn(table))
                .tableId(table.id().toUuid())
                .settings(table.settings());
    }

    /**
     * Returns empty unless the table is or was on-demand. A table that was created on-demand shows
     * its creation time, not the arrival of the request.
     */
    private static Optional<BillingModeSummary> billingModeSummary(
            TableDescriptor table, boolean since) {
        TableSettings.Billing billing = table.settings().billing();
        if (billing.onDemandSinceMillis() == null) {
            return Optional.empty();
        }
        return Optional.of(
                new BillingModeSummary(
                        billing.mode(),
                        since
                                ? OptionalLong.of(
                                        Math.max(
                                                billing.onDemandSinceMillis(),
                                                table.identity().createdAtMillis()))
                                : OptionalLong.empty()));
    }

    private String arn(TableDescriptor table) {
        return Arns.arn(region, table.accountId(), table.name());
    }

    /** Returns the attribute definitions, sorted by name. */
    static List<AttributeDefinition> definitions(TableDescriptor table) {
        List<AttributeDefinition> definitions = new ArrayList<>();
        new TreeMap<>(table.schema().attributeDefinitions())
                .forEach((name, type) -> definitions.add(new AttributeDefinition(name, type)));
        return definitions;
    }

    public static List<KeySchemaElement> keySchema(KeySchema key) {
        KeyAttribute sortKey = key.sortKey();
        return keySchema(
                List.of(key.partitionKey()), sortKey == null ? List.of() : List.of(sortKey));
    }

    private static List<KeySchemaElement> keySchema(
            List<KeyAttribute> partitionKey, List<KeyAttribute> sortKey) {
        List<KeySchemaElement> elements = new ArrayList<>();
        for (KeyAttribute attribute : partitionKey) {
            elements.add(new KeySchemaElement(attribute.name(), KeyType.HASH));
        }
        for (KeyAttribute attribute : sortKey) {
            elements.add(new KeySchemaElement(attribute.name(), KeyType.RANGE));
        }
        return elements;
    }

    static List<KeySchemaElement> keySchema(SecondaryIndex index) {
        return keySchema(index.keySchema().partitionKey(), index.keySchema().sortKey());
    }

    private List<LocalSecondaryIndexDescription> localIndexes(
            TableDescriptor table, TableContents contents) {
        List<LocalSecondaryIndexDescription> descriptions = new ArrayList<>();
        for (SecondaryIndex.Local index : table.schema().localIndexes()) {
            Contents entries = contents.ofIndex(index.name());
            descriptions.add(
                    new LocalSecondaryIndexDescription(
                            index.name(),
                            keySchema(index),
                            projection(index),
                            entries.sizeBytes(),
                            entries.itemCount(),
                            indexArn(table, index)));
        }
        return descriptions;
    }

    private List<GlobalSecondaryIndexDescription> globalIndexes(
            TableDescriptor table,
            TableContents contents,
            Map<String, WarmThroughput> warm,
            Set<String> warming) {
        List<GlobalSecondaryIndexDescription> descriptions = new ArrayList<>();
        for (SecondaryIndex.Global index : table.schema().globalSecondaryIndexes()) {
            Contents entries = contents.ofIndex(index.name());
            GlobalSecondaryIndexDescription.Builder description =
                    new GlobalSecondaryIndexDescription.Builder(
                                    index.name(),
                                    keySchema(index),
                                    projection(index),
                                    status(table, index))
                            .itemCount(entries.itemCount())
                            .indexSizeBytes(entries.sizeBytes())
                            .provisionedThroughput(provisioned(index.throughput()))
                            .indexArn(indexArn(table, index));
            if (status(table, index) == IndexStatus.CREATING) {
                echoed(warm.getOrDefault(index.name(), nonDefaultWarm(index.throughput())))
                        .ifPresent(description::warmThroughput);
            } else {
                description.warmThroughput(
                        warm(index.throughput(), warming.contains(index.name())));
            }
            if (index.state().status() == IndexStatus.CREATING) {
                description.backfilling(index.state().backfilling());
            }
            limits(index.throughput()).ifPresent(description::onDemandThroughput);
            descriptions.add(description.build());
        }
        return descriptions;
    }

    private VectorIndex.Description describeVectors(
            TableDescriptor table, SecondaryIndex.Global index, Contents entries) {
        return new VectorIndex.Description(
                vectorIndex(index),
                status(table, index),
                Optional.of(index.state().backfilling())
                        .filter(_ -> index.state().status() == IndexStatus.CREATING),
                entries.sizeBytes(),
                entries.itemCount(),
                indexArn(table, index));
    }

    /** Returns a vector index as a request would ask for it. */
    public static VectorIndex vectorIndex(SecondaryIndex index) {
        VectorSchema vector = index.vector().orElseThrow();
        List<VectorIndex.Element> elements = new ArrayList<>();
        for (VectorSchema.Element each : vector.searchSchema()) {
            elements.add(
                    new VectorIndex.Element(
                            each.attribute().name(),
                            each.isHash()
                                    ? VectorIndex.ElementType.HASH
                                    : VectorIndex.ElementType.INLINE_FILTER));
        }
        return new VectorIndex(
                index.name(),
                vector.attribute(),
                vector.dimensions(),
                vector.distance(),
                elements,
                projection(index));
    }

    /** An index that is created with its table is ready when the table is. */
    private static IndexStatus status(TableDescriptor table, SecondaryIndex.Global index) {
        return table.status() == TableStatus.CREATING
                ? IndexStatus.CREATING
                : index.state().status();
    }

    private String indexArn(TableDescriptor table, SecondaryIndex index) {
        return arn(table) + "/index/" + index.name();
    }

    static IndexProjection projection(SecondaryIndex index) {
        List<String> included = index.projection().nonKeyAttributes().stream().sorted().toList();
        return new IndexProjection(
                Optional.of(index.projection().type()),
                included.isEmpty() ? Optional.empty() : Optional.of(included));
    }

    private ProvisionedThroughputDescription provisioned(Throughput throughput) {
        return new ProvisionedThroughputDescription(
                optional(throughput.changes().lastIncreaseMillis()),
                optional(throughput.changes().lastDecreaseMillis()),
                throughput.changes().decreasesToday(nowMillis),
                throughput.provisioned().readUnits(),
                throughput.provisioned().writeUnits());
    }

    private static WarmThroughputDescription warm(TableDescriptor table, boolean changes) {
        return warm(table.settings().billing().throughput(), changes);
    }

    /** Returns the warm throughput of a new table or index, where it differs from the default. */
    private static WarmThroughput nonDefaultWarm(Throughput throughput) {
        ProvisionedThroughput warm = throughput.warm();
        ProvisionedThroughput defaults = throughput.defaultWarm();
        return new WarmThroughput(
                warm.readUnits() == defaults.readUnits()
                        ? OptionalLong.empty()
                        : OptionalLong.of(warm.readUnits()),
                warm.writeUnits() == defaults.writeUnits()
                        ? OptionalLong.empty()
                        : OptionalLong.of(warm.writeUnits()));
    }

    private static Optional<WarmThroughputDescription> echoed(WarmThroughput requested) {
        return requested.equals(WarmThroughput.NONE)
                ? Optional.empty()
                : Optional.of(
                        new WarmThroughputDescription(
                                requested.readUnitsPerSecond(),
                                requested.writeUnitsPerSecond(),
                                TableStatus.UPDATING));
    }

    /**
     * Describes warm throughput. Its status is independent of other changes to the table or index.
     */
    private static WarmThroughputDescription warm(Throughput throughput, boolean changes) {
        return new WarmThroughputDescription(
                throughput.warm().readUnits(),
                throughput.warm().writeUnits(),
                changes ? TableStatus.UPDATING : TableStatus.ACTIVE);
    }

    static Optional<OnDemandThroughput> limits(Throughput throughput) {
        ThroughputLimits limits = throughput.limits();
        return limits.equals(ThroughputLimits.NONE)
                ? Optional.empty()
                : Optional.of(
                        new OnDemandThroughput(
                                optional(limits.readUnits()), optional(limits.writeUnits())));
    }

    private void describeStream(TableDescriptor table, TableDescription.Builder description) {
        TableSettings.Stream stream = table.settings().stream();
        if (stream == null) {
            return;
        }
        description
                .latestStreamLabel(stream.label())
                .latestStreamArn(arn(table) + "/stream/" + stream.label());
        if (stream.enabled()) {
            description.streamSpecification(
                    new StreamSpecification(true, Optional.of(stream.viewType())));
        }
    }

    private static OptionalLong optional(@Nullable Long value) {
        return value == null ? OptionalLong.empty() : OptionalLong.of(value);
    }
}
