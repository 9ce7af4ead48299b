package dev.stator.server.recover;

import dev.stator.api.rules.TableDescriptions;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.controlplane.autoadmin.records.ResourcePolicy;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.Throughput;
import dev.stator.model.table.ThroughputLimits;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes a table's {@code schema.json}. Its member {@code "Table"} is a CreateTable request, with
 * the specifications of time to live and point-in-time recovery added. Its member {@code "Stream"}
 * has the label, the tags and the policy of an enabled stream.
 */
final class TableSchemaFile {
    static final String NAME = "schema.json";

    /**
     * The member for a policy that had no effect. It is separate because an import would enforce a
     * policy within the request.
     */
    static final String IGNORED_POLICY = "IgnoredResourcePolicy";

    private TableSchemaFile() {}

    static byte[] of(TableRecord record) {
        TableDescriptor table = record.table();
        ObjectNode file = JsonNodeFactory.instance.objectNode();
        ObjectNode request = file.putObject("Table").put("TableName", table.name());
        addSchema(table, request);
        addSettings(table.settings(), request);
        addPolicy(record.policy(), request, file);
        TableSettings.Stream stream = table.settings().stream();
        if (stream != null && stream.enabled()) {
            ObjectNode added = request.putObject("Stream").put("StreamLabel", stream.label());
            addTags(record.ofEnabledStream().tags(), added);
            addPolicy(record.ofEnabledStream().policy(), added, added);
        }
        return (file.toPrettyString() + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static void addPolicy(
            @Nullable ResourcePolicy policy, ObjectNode inForce, ObjectNode ignored) {
        if (policy != null && policy.document() != null) {
            if (policy.isEvaluated()) {
                inForce.put("ResourcePolicy", policy.document());
            } else {
                ignored.put(IGNORED_POLICY, policy.document());
            }
        }
    }

    private static void addSchema(TableDescriptor table, ObjectNode request) {
        ArrayNode definitions = request.putArray("AttributeDefinitions");
        KeySchema key = table.key();
        List<KeyAttribute> sortKey = Optional.ofNullable(key.sortKey()).stream().toList();
        Set<KeyAttribute> used = new LinkedHashSet<>();
        addKey(List.of(key.partitionKey()), sortKey, request, used);
        for (SecondaryIndex.Local index : table.schema().localIndexes()) {
            addIndex(index, request.withArray("LocalSecondaryIndexes").addObject(), used);
        }
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            if (index.state().status() == IndexStatus.DELETING) {
                continue;
            }
            if (index.vector().isPresent()) {
                addIndex(index, request.withArray("VectorIndexes").addObject(), used);
            } else {
                ObjectNode added = request.withArray("GlobalSecondaryIndexes").addObject();
                addIndex(index, added, used);
                addThroughput(table.settings().billing().mode(), index.throughput(), added);
            }
        }
        for (KeyAttribute attribute : used) {
            definitions
                    .addObject()
                    .put("AttributeName", attribute.name())
                    .put("AttributeType", attribute.type().name());
        }
    }

    private static void addIndex(SecondaryIndex index, ObjectNode to, Set<KeyAttribute> used) {
        to.put("IndexName", index.name());
        if (index.vector().isPresent()) {
            addVectors(TableDescriptions.vectorIndex(index), to);
            used.addAll(index.definedAttributes());
        } else {
            addKey(index.keySchema().partitionKey(), index.keySchema().sortKey(), to, used);
        }
        IndexProjection projection = index.projection();
        ObjectNode added =
                to.putObject("Projection").put("ProjectionType", projection.type().name());
        projection
                .nonKeyAttributes()
                .forEach(name -> added.withArray("NonKeyAttributes").add(name));
    }

    private static void addVectors(VectorIndex index, ObjectNode to) {
        to.putObject("VectorAttribute").put("AttributeName", index.attribute());
        to.put("Dimensions", index.dimensions()).put("DistanceFunction", index.distance().name());
        for (VectorIndex.Element element : index.searchSchema()) {
            to.withArray("SearchSchema")
                    .addObject()
                    .put("AttributeName", element.attributeName())
                    .put("SearchSchemaElementType", element.type().name());
        }
    }

    private static void addKey(
            List<KeyAttribute> partitionKey,
            List<KeyAttribute> sortKey,
            ObjectNode to,
            Set<KeyAttribute> used) {
        ArrayNode key = to.putArray("KeySchema");
        partitionKey.forEach(
                it -> key.addObject().put("AttributeName", it.name()).put("KeyType", "HASH"));
        sortKey.forEach(
                it -> key.addObject().put("AttributeName", it.name()).put("KeyType", "RANGE"));
        used.addAll(partitionKey);
        used.addAll(sortKey);
    }

    private static void addThroughput(BillingMode mode, Throughput throughput, ObjectNode to) {
        ThroughputLimits limits = throughput.limits();
        if (mode == BillingMode.PROVISIONED) {
            to.putObject("ProvisionedThroughput")
                    .put("ReadCapacityUnits", throughput.provisioned().readUnits())
                    .put("WriteCapacityUnits", throughput.provisioned().writeUnits());
        } else {
            addLimit("MaxReadRequestUnits", limits.readUnits(), to);
            addLimit("MaxWriteRequestUnits", limits.writeUnits(), to);
        }
        // The new table is loaded in on-demand mode, which gives it at least that mode's warm
        // throughput.
        ProvisionedThroughput warm = throughput.warm();
        ProvisionedThroughput least = Throughput.WARM_ON_DEMAND;
        if (warm.readUnits() > least.readUnits() || warm.writeUnits() > least.writeUnits()) {
            to.putObject("WarmThroughput")
                    .put("ReadUnitsPerSecond", Math.max(warm.readUnits(), least.readUnits()))
                    .put("WriteUnitsPerSecond", Math.max(warm.writeUnits(), least.writeUnits()));
        }
    }

    private static void addLimit(String name, @Nullable Long units, ObjectNode to) {
        if (units != null) {
            to.withObjectProperty("OnDemandThroughput").put(name, units);
        }
    }

    private static void addSettings(TableSettings settings, ObjectNode request) {
        request.put("BillingMode", settings.billing().mode().name());
        addThroughput(settings.billing().mode(), settings.billing().throughput(), request);
        if (settings.storage().tableClass() != null) {
            request.put("TableClass", settings.storage().tableClass().name());
        }
        String keyArn = settings.storage().encryption().withChangeApplied().keyArn();
        if (keyArn != null) {
            request.putObject("SSESpecification")
                    .put("Enabled", true)
                    .put("SSEType", "KMS")
                    .put("KMSMasterKeyId", keyArn);
        }
        if (settings.stream() != null && settings.stream().enabled()) {
            request.putObject("StreamSpecification")
                    .put("StreamEnabled", true)
                    .put("StreamViewType", settings.stream().viewType().name());
        }
        if (settings.timeToLive() != null && settings.timeToLive().enabled()) {
            request.putObject("TimeToLiveSpecification")
                    .put("Enabled", true)
                    .put("AttributeName", settings.timeToLive().attributeName());
        }
        if (settings.recovery() != null) {
            request.putObject("PointInTimeRecoverySpecification")
                    .put("PointInTimeRecoveryEnabled", true)
                    .put("RecoveryPeriodInDays", settings.recovery().periodDays());
        }
        if (settings.deletionProtection()) {
            request.put("DeletionProtectionEnabled", true);
        }
        addTags(settings.tags(), request);
    }

    private static void addTags(Map<String, String> tags, ObjectNode to) {
        tags.forEach((key, value) ->
                to.withArray("Tags").addObject().put("Key", key).put("Value", value));
    }
}
