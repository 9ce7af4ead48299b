package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.BackupResponse;
import dev.stator.api.shapes.CreateBackupResponse;
import dev.stator.api.shapes.GlobalSecondaryIndexDescription;
import dev.stator.api.shapes.IndexProjection;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.ListBackupsResponse;
import dev.stator.api.shapes.LocalSecondaryIndexDescription;
import dev.stator.api.shapes.TableDescription;
import dev.stator.api.shapes.TimeToLiveStatus;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.archive.Backup;
import dev.stator.router.operations.backups.BackupRequest;
import dev.stator.router.operations.tables.DescribeTimeToLiveRequest;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of CreateBackup, DescribeBackup, DeleteBackup and ListBackups. */
final class BackupsCodec {
    private static final int PAGE_MAX = 100;
    private static final StringMember NAME = new StringMember("backupName", 3, 255, true);
    private static final StringMember START =
            new StringMember("exclusiveStartBackupArn", 37, 1024, false);
    private static final NumberMember LIMIT = new NumberMember("limit", 1, PAGE_MAX);
    private static final EnumMember<TypeFilter> TYPE =
            new EnumMember<>("backupType", List.of(TypeFilter.values()));

    private enum TypeFilter {
        USER,
        SYSTEM,
        AWS_BACKUP,
        ALL
    }

    private BackupsCodec() {}

    static BackupRequest readCreate(RequestReader in) {
        String tableName = null;
        String name = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "TableName" -> tableName = in.string();
                case "BackupName" -> name = in.string();
                default -> in.skip();
            }
        }
        in.endRequest();
        String table = TableNames.required(tableName);
        Violations violations = new Violations();
        TableNames.checkControlPlane(table, violations);
        if (name == null) {
            violations.addNull(NAME.name());
        }
        NAME.check(name, violations);
        violations.throwIfAny();
        return new BackupRequest.Create(table, Objects.requireNonNull(name));
    }

    static String readArn(RequestReader in) {
        String arn = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            if (member.equals("BackupArn")) {
                arn = in.string();
            } else {
                in.skip();
            }
        }
        in.endRequest();
        Violations violations = new Violations();
        if (arn == null) {
            violations.addNull("backupArn");
        }
        violations.throwIfAny();
        return Objects.requireNonNull(arn);
    }

    static BackupRequest readList(RequestReader in) {
        String tableName = null;
        String type = null;
        String startArn = null;
        long fromMillis = Long.MIN_VALUE;
        long beforeMillis = Long.MAX_VALUE;
        int limit = PAGE_MAX;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "TableName" -> tableName = in.string();
                case "BackupType" -> type = in.string();
                case "ExclusiveStartBackupArn" -> startArn = in.string();
                case "TimeRangeLowerBound" -> fromMillis = in.timeMillis();
                case "TimeRangeUpperBound" -> beforeMillis = in.timeMillis();
                case "Limit" -> limit = in.integer();
                default -> in.skip();
            }
        }
        in.endRequest();
        Violations violations = new Violations();
        if (tableName != null) {
            TableNames.checkControlPlane(tableName, violations);
        }
        LIMIT.check(limit, violations);
        START.check(startArn, violations);
        TypeFilter filter = TYPE.check(type, TypeFilter.USER, violations);
        violations.throwIfAny();
        if (fromMillis > beforeMillis) {
            throw ApiException.validation(
                    "One or more parameter values were invalid: Time range lower bound must be less than or equal to upper bound");
        }
        List<Backup.Type> types =
                switch (filter) {
                    case USER -> List.of(Backup.Type.USER);
                    case SYSTEM -> List.of(Backup.Type.SYSTEM);
                    case AWS_BACKUP -> List.of();
                    case ALL -> List.of(Backup.Type.values());
                };
        return new BackupRequest.Listing(
                Optional.ofNullable(tableName),
                types,
                fromMillis,
                beforeMillis,
                Optional.ofNullable(startArn),
                limit);
    }

    static void writeCreated(CreateBackupResponse response, JsonGenerator out) {
        writeDetails(response.backup(), out);
    }

    private static void writeDetails(BackupResponse response, JsonGenerator out) {
        out.writeObjectPropertyStart("BackupDetails");
        writeBackup(response, out);
        out.writeEndObject();
    }

    static void writeDescription(BackupResponse response, JsonGenerator out) {
        TableDescription table = response.table();
        out.writeObjectPropertyStart("BackupDescription");
        writeDetails(response, out);
        out.writeObjectPropertyStart("SourceTableDetails");
        out.writeStringProperty(
                "BillingMode", response.backup().table().settings().billing().mode().name());
        out.writeNumberProperty("ItemCount", table.itemCount());
        TableDescriptionWriter.writeKeySchema(table.keySchema(), out);
        table.onDemandThroughput()
                .ifPresent(bounds -> TableDescriptionWriter.writeOnDemand(bounds, out));
        table.provisionedThroughput()
                .ifPresent(units -> TableDescriptionWriter.writeUnits(units, out));
        StringsWriter.writeTime("TableCreationDateTime", table.creationMillis(), out);
        writeTable(table, out);
        out.writeNumberProperty("TableSizeBytes", table.tableSizeBytes());
        out.writeEndObject();
        out.writeObjectPropertyStart("SourceTableFeatureDetails");
        writeIndexes(table, out);
        table.sseDescription().ifPresent(sse -> TableDescriptionWriter.writeSse(sse, out));
        table.streamSpecification()
                .ifPresent(stream ->
                        TableDescriptionWriter.writeStream("StreamDescription", stream, out));
        TableSettings.TimeToLive timeToLive = response.backup().table().settings().timeToLive();
        if (timeToLive != null && timeToLive.enabled()) {
            DescribeTimeToLiveCodec.write(
                    new DescribeTimeToLiveRequest.Response(
                            TimeToLiveStatus.ENABLED, Optional.of(timeToLive.attributeName())),
                    out);
        }
        out.writeEndObject();
        out.writeEndObject();
    }

    static void writeList(ListBackupsResponse response, JsonGenerator out) {
        out.writeArrayPropertyStart("BackupSummaries");
        for (BackupResponse each : response.backups()) {
            out.writeStartObject();
            writeBackup(each, out);
            writeTable(each.table(), out);
            out.writeEndObject();
        }
        out.writeEndArray();
        if (response.more()) {
            out.writeStringProperty("LastEvaluatedBackupArn", response.backups().getLast().arn());
        }
    }

    private static void writeBackup(BackupResponse response, JsonGenerator out) {
        Backup backup = response.backup();
        out.writeStringProperty("BackupArn", response.arn());
        StringsWriter.writeTime("BackupCreationDateTime", backup.reachedMillis(), out);
        StringsWriter.writeTime("BackupExpiryDateTime", backup.expiryMillis(), out);
        out.writeStringProperty("BackupName", backup.name());
        out.writeNumberProperty("BackupSizeBytes", backup.contents().sizeBytes());
        out.writeStringProperty("BackupStatus", response.status().name());
        out.writeStringProperty("BackupType", backup.type().name());
        Optional<String> warning =
                switch (backup.state()) {
                    case Backup.Lost lost -> Optional.of("it is lost: " + lost.cause());
                    case Backup.LossAccepted given ->
                            Optional.of("an operator has accepted its loss: " + given.cause());
                    case Backup.Creating _, Backup.Available _, Backup.Failed _ ->
                            backup.shortfall();
                };
        StringsWriter.writeOptional("StatorWarning", warning, out);
    }

    private static void writeTable(TableDescription table, JsonGenerator out) {
        StringsWriter.writeOptional("TableArn", table.tableArn(), out);
        StringsWriter.writeOptional("TableId", table.tableId(), out);
        out.writeStringProperty("TableName", table.tableName());
    }

    private static void writeIndexes(TableDescription table, JsonGenerator out) {
        VectorIndexCodec.write(table, false, out);
        if (!table.globalSecondaryIndexes().isEmpty()) {
            out.writeArrayPropertyStart("GlobalSecondaryIndexes");
            for (GlobalSecondaryIndexDescription index : table.globalSecondaryIndexes()) {
                beginIndex(index.indexName(), index.keySchema(), index.projection(), out);
                index.onDemandThroughput()
                        .ifPresent(bounds -> TableDescriptionWriter.writeOnDemand(bounds, out));
                index.provisionedThroughput()
                        .ifPresent(units -> TableDescriptionWriter.writeUnits(units, out));
                out.writeEndObject();
            }
            out.writeEndArray();
        }
        if (!table.localSecondaryIndexes().isEmpty()) {
            out.writeArrayPropertyStart("LocalSecondaryIndexes");
            for (LocalSecondaryIndexDescription index : table.localSecondaryIndexes()) {
                beginIndex(index.indexName(), index.keySchema(), index.projection(), out);
                out.writeEndObject();
            }
            out.writeEndArray();
        }
    }

    private static void beginIndex(
            String name,
            List<KeySchemaElement> keys,
            IndexProjection projection,
            JsonGenerator out) {
        out.writeStartObject();
        out.writeStringProperty("IndexName", name);
        TableDescriptionWriter.writeKeySchema(keys, out);
        TableDescriptionWriter.writeProjection(projection, out);
    }
}
