package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.GlobalSecondaryIndex;
import dev.stator.api.shapes.LocalSecondaryIndex;
import dev.stator.api.shapes.OnDemandThroughput;
import dev.stator.api.shapes.RestoreOverrides;
import dev.stator.api.shapes.RestoreTableResponse;
import dev.stator.api.shapes.SseSpecification;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.router.operations.backups.BackupRequest;
import dev.stator.router.operations.backups.RestoreTableToPointInTimeRequest;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of RestoreTableToPointInTime and RestoreTableFromBackup. */
final class RestoreCodec {

    private static final StringMember TARGET = new StringMember("targetTableName", 3, 255, true);

    private RestoreCodec() {}

    static RestoreTableToPointInTimeRequest read(RequestReader in) {
        Members members = new Members();
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            members.read(member, in);
        }
        in.endRequest();
        return members.toRequest();
    }

    static BackupRequest readFromBackup(RequestReader in) {
        Members members = new Members();
        String arn = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            if (member.equals("BackupArn")) {
                arn = in.string();
            } else {
                members.readTargetMember(member, in);
            }
        }
        in.endRequest();
        Violations violations = new Violations();
        checkTarget(members.target, violations);
        if (arn == null) {
            violations.addNull("backupArn");
        }
        violations.addAll(members.overrideViolations);
        violations.throwIfAny();
        return new BackupRequest.RestoreTable(
                Objects.requireNonNull(arn),
                Objects.requireNonNull(members.target),
                members.overrides());
    }

    /** Checks the names of an operator's restore as DynamoDB checks them. */
    static void checkNames(String source, String target) {
        Violations violations = new Violations();
        MemberConstraints.CONTROL_PLANE_TABLE_NAME.check(source, violations);
        checkTarget(target, violations);
        violations.throwIfAny();
    }

    private static void checkTarget(@Nullable String target, Violations violations) {
        if (target == null) {
            violations.addNull(TARGET.name());
        } else {
            UnbuiltCodec.checkLength("TableName", target);
            TARGET.check(target, violations);
        }
    }

    static void write(RestoreTableResponse response, JsonGenerator out) {
        TableDescriptionWriter.write("TableDescription", response.tableDescription(), out);
    }

    /** The members that were read. */
    private static final class Members {
        private @Nullable String sourceName;
        private @Nullable String sourceArn;
        private @Nullable String target;
        private @Nullable Long atMillis;
        private boolean usesLatest;
        private Optional<BillingMode> mode = Optional.empty();
        private @Nullable ProvisionedThroughput provisioned;
        private @Nullable OnDemandThroughput onDemand;
        private @Nullable List<LocalSecondaryIndex> localIndexes;
        private @Nullable List<GlobalSecondaryIndex> globalIndexes;
        private @Nullable SseSpecification sse;
        private @Nullable List<VectorIndex> vectorIndexes;
        private final Violations overrideViolations = new Violations();

        void read(String member, RequestReader in) {
            switch (member) {
                case "SourceTableName" -> sourceName = in.string();
                case "SourceTableArn" -> sourceArn = in.string();
                case "RestoreDateTime" -> atMillis = in.timeMillisRoundedDown();
                case "UseLatestRestorableTime" -> usesLatest = in.bool();
                default -> readTargetMember(member, in);
            }
        }

        void readTargetMember(String member, RequestReader in) {
            switch (member) {
                case "TargetTableName" -> target = in.string();
                case "BillingModeOverride" ->
                        mode =
                                MemberConstraints.BILLING_MODE_OVERRIDE.check(
                                        in.string(), overrideViolations);
                case "ProvisionedThroughputOverride" ->
                        provisioned =
                                ThroughputReader.provisioned(
                                        in, "provisionedThroughputOverride", overrideViolations);
                case "OnDemandThroughputOverride" -> onDemand = ThroughputReader.onDemand(in);
                case "LocalSecondaryIndexOverride" ->
                        localIndexes =
                                IndexReader.local(
                                        in, IndexReader.IndexParent.OVERRIDE, overrideViolations);
                case "GlobalSecondaryIndexOverride" ->
                        globalIndexes =
                                IndexReader.global(
                                        in, IndexReader.IndexParent.OVERRIDE, overrideViolations);
                case "SSESpecificationOverride" ->
                        sse =
                                TableOptionsReader.sse(
                                        in, "sSESpecificationOverride", overrideViolations);
                case "VectorIndexOverride" ->
                        vectorIndexes =
                                VectorIndexCodec.indexes(
                                        in, "vectorIndexOverride", overrideViolations);
                default -> in.skip();
            }
        }

        RestoreTableToPointInTimeRequest toRequest() {
            String source = sourceName == null ? sourceArn : sourceName;
            Violations violations = new Violations();
            if (source != null) {
                TableNames.checkControlPlane(source, violations);
            }
            checkTarget(target, violations);
            violations.addAll(overrideViolations);
            violations.throwIfAny();
            if (source == null || (sourceName != null && sourceArn != null)) {
                throw ApiException.validation(
                        "Invalid Request: Must provide exactly one of: sourceTableArn, sourceTableName");
            }
            checkTime();
            return new RestoreTableToPointInTimeRequest(
                    source,
                    Objects.requireNonNull(target),
                    Optional.ofNullable(atMillis),
                    overrides());
        }

        RestoreOverrides overrides() {

            ThroughputSettings throughput =
                    new ThroughputSettings(
                            Optional.ofNullable(provisioned),
                            Optional.ofNullable(onDemand),
                            Optional.empty());
            return new RestoreOverrides(
                    mode,
                    throughput,
                    Optional.ofNullable(localIndexes),
                    Optional.ofNullable(globalIndexes),
                    Optional.ofNullable(vectorIndexes),
                    Optional.ofNullable(sse));
        }

        private void checkTime() {
            if (usesLatest && atMillis != null) {
                throw ApiException.validation(
                        "Invalid Request: Both RestoreDateTime and UseLatestRestorableTime cannot be set for point-in-time restore request. Please specify only one of them.");
            }
            if (!usesLatest && atMillis == null) {
                throw ApiException.validation(
                        "Invalid Request: Either one of RestoreDateTime or UseLatestRestorableTime must be specified, but not both");
            }
        }
    }
}
