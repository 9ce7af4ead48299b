package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.BillingModeSummary;
import dev.stator.api.shapes.GlobalSecondaryIndexDescription;
import dev.stator.api.shapes.IndexProjection;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.LocalSecondaryIndexDescription;
import dev.stator.api.shapes.OnDemandThroughput;
import dev.stator.api.shapes.ProvisionedThroughputDescription;
import dev.stator.api.shapes.RestoreSummary;
import dev.stator.api.shapes.SseDescription;
import dev.stator.api.shapes.StreamSpecification;
import dev.stator.api.shapes.TableClassSummary;
import dev.stator.api.shapes.TableDescription;
import dev.stator.api.shapes.WarmThroughputDescription;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.TableSettings;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/** Writes descriptions of tables and indexes. Members are sorted by name, as in DynamoDB. */
final class TableDescriptionWriter {
    private TableDescriptionWriter() {}

    static void write(String name, TableDescription table, JsonGenerator out) {
        out.writeObjectPropertyStart(name);
        writeDefinitions(table.attributeDefinitions(), out);
        table.billingModeSummary().ifPresent(summary -> writeBillingMode(summary, out));
        StringsWriter.writeTime("CreationDateTime", table.creationMillis(), out);
        table.settings()
                .map(TableSettings::deletionProtection)
                .ifPresent(on -> out.writeBooleanProperty("DeletionProtectionEnabled", on));
        writeGlobalIndexes(table.globalSecondaryIndexes(), out);
        out.writeNumberProperty("ItemCount", table.itemCount());
        writeKeySchema(table.keySchema(), out);
        StringsWriter.writeOptional("LatestStreamArn", table.latestStreamArn(), out);
        StringsWriter.writeOptional("LatestStreamLabel", table.latestStreamLabel(), out);
        writeLocalIndexes(table.localSecondaryIndexes(), out);
        table.onDemandThroughput().ifPresent(bounds -> writeOnDemand(bounds, out));
        table.provisionedThroughput().ifPresent(units -> writeProvisioned(units, out));
        table.settings()
                .map(TableSettings::global)
                .ifPresent(global -> ReplicaWriter.write(global, out));
        table.restoreSummary().ifPresent(summary -> writeRestore(summary, out));
        table.sseDescription().ifPresent(sse -> writeSse(sse, out));
        table.streamSpecification()
                .ifPresent(stream -> writeStream("StreamSpecification", stream, out));
        StringsWriter.writeOptional("TableArn", table.tableArn(), out);
        table.tableClassSummary().ifPresent(summary -> writeTableClass(summary, out));
        StringsWriter.writeOptional("TableId", table.tableId(), out);
        out.writeStringProperty("TableName", table.tableName());
        out.writeNumberProperty("TableSizeBytes", table.tableSizeBytes());
        out.writeStringProperty("TableStatus", table.tableStatus().name());
        table.billingModeSummary().ifPresent(summary -> writeThroughputMode(summary, out));
        VectorIndexCodec.write(table, true, out);
        table.warmThroughput().ifPresent(warm -> writeWarm(warm, out));
        out.writeEndObject();
    }

    /** Writes what an import was asked to create. */
    static void writeCreationParameters(
            TableDescription table, Optional<String> keyId, JsonGenerator out) {
        BillingMode mode =
                table.billingModeSummary()
                        .map(BillingModeSummary::billingMode)
                        .orElse(BillingMode.PROVISIONED);
        out.writeObjectPropertyStart("TableCreationParameters");
        out.writeStringProperty("TableName", table.tableName());
        writeDefinitions(table.attributeDefinitions(), out);
        writeKeySchema(table.keySchema(), out);
        out.writeStringProperty("BillingMode", mode.name());
        table.provisionedThroughput().ifPresent(units -> writeRequestedUnits(units, out));
        table.onDemandThroughput().ifPresent(bounds -> writeOnDemand(bounds, out));
        table.sseDescription()
                .ifPresent(sse -> {
                    out.writeObjectPropertyStart("SSESpecification");
                    out.writeBooleanProperty("Enabled", true);
                    sse.sseType()
                            .ifPresent(type -> out.writeStringProperty("SSEType", type.name()));
                    StringsWriter.writeOptional(
                            "KMSMasterKeyId", keyId.or(sse::kmsMasterKeyArn), out);
                    out.writeEndObject();
                });
        VectorIndexCodec.write(table, false, out);
        if (!table.globalSecondaryIndexes().isEmpty()) {
            out.writeArrayPropertyStart("GlobalSecondaryIndexes");
            for (GlobalSecondaryIndexDescription index : table.globalSecondaryIndexes()) {
                out.writeStartObject();
                out.writeStringProperty("IndexName", index.indexName());
                writeKeySchema(index.keySchema(), out);
                writeProjection(index.projection(), out);
                index.provisionedThroughput().ifPresent(units -> writeRequestedUnits(units, out));
                index.onDemandThroughput().ifPresent(bounds -> writeOnDemand(bounds, out));
                out.writeEndObject();
            }
            out.writeEndArray();
        }
        out.writeEndObject();
    }

    /**
     * Writes the units that were requested. An on-demand table is described with zero units, but
     * its request had none.
     */
    private static void writeRequestedUnits(
            ProvisionedThroughputDescription units, JsonGenerator out) {
        if (units.readCapacityUnits() > 0) {
            writeUnits(units, out);
        }
    }

    static void writeUnits(ProvisionedThroughputDescription units, JsonGenerator out) {
        out.writeObjectPropertyStart("ProvisionedThroughput");
        out.writeNumberProperty("ReadCapacityUnits", units.readCapacityUnits());
        out.writeNumberProperty("WriteCapacityUnits", units.writeCapacityUnits());
        out.writeEndObject();
    }

    private static void writeDefinitions(List<AttributeDefinition> definitions, JsonGenerator out) {
        if (definitions.isEmpty()) {
            return;
        }
        out.writeArrayPropertyStart("AttributeDefinitions");
        for (AttributeDefinition definition : definitions) {
            out.writeStartObject();
            out.writeStringProperty("AttributeName", definition.attributeName());
            out.writeStringProperty("AttributeType", definition.attributeType().name());
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    static void writeKeySchema(List<KeySchemaElement> elements, JsonGenerator out) {
        if (elements.isEmpty()) {
            return;
        }
        out.writeArrayPropertyStart("KeySchema");
        for (KeySchemaElement element : elements) {
            out.writeStartObject();
            out.writeStringProperty("AttributeName", element.attributeName());
            out.writeStringProperty("KeyType", element.keyType().name());
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static void writeProvisioned(
            ProvisionedThroughputDescription units, JsonGenerator out) {
        out.writeObjectPropertyStart("ProvisionedThroughput");
        StringsWriter.writeTime("LastDecreaseDateTime", units.lastDecreaseMillis(), out);
        StringsWriter.writeTime("LastIncreaseDateTime", units.lastIncreaseMillis(), out);
        out.writeNumberProperty("NumberOfDecreasesToday", units.numberOfDecreasesToday());
        out.writeNumberProperty("ReadCapacityUnits", units.readCapacityUnits());
        out.writeNumberProperty("WriteCapacityUnits", units.writeCapacityUnits());
        out.writeEndObject();
    }

    private static void writeBillingMode(BillingModeSummary summary, JsonGenerator out) {
        out.writeObjectPropertyStart("BillingModeSummary");
        out.writeStringProperty("BillingMode", summary.billingMode().name());
        writeLastUpdate(summary, out);
        out.writeEndObject();
    }

    /**
     * Writes the billing mode under a second name, as DynamoDB does. Its published model lacks this
     * member.
     */
    private static void writeThroughputMode(BillingModeSummary summary, JsonGenerator out) {
        out.writeObjectPropertyStart("TableThroughputModeSummary");
        writeLastUpdate(summary, out);
        out.writeStringProperty("TableThroughputMode", summary.billingMode().name());
        out.writeEndObject();
    }

    private static void writeLastUpdate(BillingModeSummary summary, JsonGenerator out) {
        StringsWriter.writeTime(
                "LastUpdateToPayPerRequestDateTime",
                summary.lastUpdateToPayPerRequestMillis(),
                out);
    }

    private static void writeLocalIndexes(
            List<LocalSecondaryIndexDescription> indexes, JsonGenerator out) {
        if (indexes.isEmpty()) {
            return;
        }
        out.writeArrayPropertyStart("LocalSecondaryIndexes");
        for (LocalSecondaryIndexDescription index : indexes) {
            out.writeStartObject();
            out.writeStringProperty("IndexArn", index.indexArn());
            out.writeStringProperty("IndexName", index.indexName());
            out.writeNumberProperty("IndexSizeBytes", index.indexSizeBytes());
            out.writeNumberProperty("ItemCount", index.itemCount());
            writeKeySchema(index.keySchema(), out);
            writeProjection(index.projection(), out);
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static void writeGlobalIndexes(
            List<GlobalSecondaryIndexDescription> indexes, JsonGenerator out) {
        if (indexes.isEmpty()) {
            return;
        }
        out.writeArrayPropertyStart("GlobalSecondaryIndexes");
        for (GlobalSecondaryIndexDescription index : indexes) {
            out.writeStartObject();
            writeGlobalIndex(index, out);
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static void writeGlobalIndex(GlobalSecondaryIndexDescription index, JsonGenerator out) {
        index.backfilling().ifPresent(on -> out.writeBooleanProperty("Backfilling", on));
        StringsWriter.writeOptional("IndexArn", index.indexArn(), out);
        out.writeStringProperty("IndexName", index.indexName());
        out.writeNumberProperty("IndexSizeBytes", index.indexSizeBytes());
        out.writeStringProperty("IndexStatus", index.indexStatus().name());
        out.writeNumberProperty("ItemCount", index.itemCount());
        writeKeySchema(index.keySchema(), out);
        index.onDemandThroughput().ifPresent(bounds -> writeOnDemand(bounds, out));
        writeProjection(index.projection(), out);
        index.provisionedThroughput().ifPresent(units -> writeProvisioned(units, out));
        index.warmThroughput().ifPresent(warm -> writeWarm(warm, out));
    }

    static void writeProjection(IndexProjection projection, JsonGenerator out) {
        out.writeObjectPropertyStart("Projection");
        projection
                .nonKeyAttributes()
                .ifPresent(names -> StringsWriter.write("NonKeyAttributes", names, out));
        projection
                .projectionType()
                .ifPresent(type -> out.writeStringProperty("ProjectionType", type.name()));
        out.writeEndObject();
    }

    static void writeStream(String name, StreamSpecification stream, JsonGenerator out) {
        out.writeObjectPropertyStart(name);
        out.writeBooleanProperty("StreamEnabled", stream.streamEnabled());
        stream.streamViewType()
                .ifPresent(type -> out.writeStringProperty("StreamViewType", type.name()));
        out.writeEndObject();
    }

    private static void writeRestore(RestoreSummary summary, JsonGenerator out) {
        out.writeObjectPropertyStart("RestoreSummary");
        StringsWriter.writeTime("RestoreDateTime", summary.restoreMillis(), out);
        out.writeBooleanProperty("RestoreInProgress", true);
        StringsWriter.writeOptional("SourceBackupArn", summary.sourceBackupArn(), out);
        out.writeStringProperty("SourceTableArn", summary.sourceTableArn());
        out.writeEndObject();
    }

    static void writeSse(SseDescription sse, JsonGenerator out) {
        out.writeObjectPropertyStart("SSEDescription");
        StringsWriter.writeOptional("KMSMasterKeyArn", sse.kmsMasterKeyArn(), out);
        sse.sseType().ifPresent(type -> out.writeStringProperty("SSEType", type.name()));
        out.writeStringProperty("Status", sse.status().name());
        out.writeEndObject();
    }

    private static void writeTableClass(TableClassSummary summary, JsonGenerator out) {
        out.writeObjectPropertyStart("TableClassSummary");
        StringsWriter.writeTime("LastUpdateDateTime", summary.lastUpdateMillis(), out);
        out.writeStringProperty("TableClass", summary.tableClass().name());
        out.writeEndObject();
    }

    static void writeOnDemand(OnDemandThroughput bounds, JsonGenerator out) {
        out.writeObjectPropertyStart("OnDemandThroughput");
        bounds.maxReadRequestUnits()
                .ifPresent(units -> out.writeNumberProperty("MaxReadRequestUnits", units));
        bounds.maxWriteRequestUnits()
                .ifPresent(units -> out.writeNumberProperty("MaxWriteRequestUnits", units));
        out.writeEndObject();
    }

    private static void writeWarm(WarmThroughputDescription warm, JsonGenerator out) {
        out.writeObjectPropertyStart("WarmThroughput");
        warm.readUnitsPerSecond()
                .ifPresent(units -> out.writeNumberProperty("ReadUnitsPerSecond", units));
        out.writeStringProperty("Status", warm.status().name());
        warm.writeUnitsPerSecond()
                .ifPresent(units -> out.writeNumberProperty("WriteUnitsPerSecond", units));
        out.writeEndObject();
    }
}
