package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.ImportExportResponse;
import dev.stator.interchange.files.ExportLayout;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.importexport.BucketPath;
import dev.stator.protocol.importexport.ExportFilter;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.importexport.ImportExportSpec.ExportType;
import dev.stator.protocol.importexport.ImportExportSpec.Format;
import dev.stator.protocol.importexport.ImportExportSpec.SseAlgorithm;
import dev.stator.protocol.importexport.ImportExportSpec.View;
import dev.stator.router.operations.backups.ExportTableToPointInTimeRequest;
import dev.stator.server.endpoint.json.RequestReader.Position;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of ExportTableToPointInTime, and the description of an export. */
final class ExportCodec {
    private static final EnumMember<Format> FORMAT =
            new EnumMember<>("exportFormat", List.of(Format.DYNAMODB_JSON, Format.ION));
    private static final EnumMember<ExportType> TYPE =
            new EnumMember<>("exportType", List.of(ExportType.values()));
    private static final EnumMember<SseAlgorithm> SSE =
            new EnumMember<>("s3SseAlgorithm", List.of(SseAlgorithm.values()));
    private static final EnumMember<View> VIEW =
            new EnumMember<>(
                    "incrementalExportSpecification.exportViewType", List.of(View.values()));
    private static final StringMember KEY_ID = new StringMember("s3SseKmsKeyId", 1, 2048, false);

    private ExportCodec() {}

    static ExportTableToPointInTimeRequest read(RequestReader in) {
        Members members = new Members();
        ImportCodec.readMembers(in, true, member -> members.read(member, in));
        in.endRequest();
        ExportTableToPointInTimeRequest request = members.toRequest();
        in.valueErrors().throwIfAny();
        return request;
    }

    /** The members that were read. */
    private static final class Members {
        private final Violations memberViolations = new Violations();
        private final ImportExportMembers bucket = new ImportExportMembers("", "S3Prefix");
        private @Nullable String tableArn;
        private @Nullable String token;
        private @Nullable String keyId;
        private @Nullable Long atMillis;
        private @Nullable Long fromMillis;
        private @Nullable Long toMillis;
        private boolean hasIncrement;
        private Format format = Format.DYNAMODB_JSON;
        private View view = View.NEW_AND_OLD_IMAGES;
        private Optional<ExportType> type = Optional.empty();
        private Optional<SseAlgorithm> sse = Optional.empty();
        private ExportFilter filter = ExportFilter.NONE;

        void read(String member, RequestReader in) {
            switch (member) {
                case "TableArn" -> tableArn = in.string();
                case "ClientToken" -> token = ImportExportMembers.token(in, memberViolations);
                case "ExportTime" -> atMillis = in.timeMillisRoundedDown();
                case "ExportFormat" -> format = FORMAT.check(in.string(), format, memberViolations);
                case "ExportType" -> type = TYPE.check(in.string(), memberViolations);
                case "S3SseAlgorithm" -> sse = SSE.check(in.string(), memberViolations);
                case "S3SseKmsKeyId" -> keyId = in.string();
                case "IncrementalExportSpecification" -> readIncrement(in);
                case "FilterSpecification" -> filter = readFilter(in);
                default -> bucket.readOrSkip(member, in, memberViolations);
            }
        }

        private void readIncrement(RequestReader in) {
            hasIncrement = true;
            in.beginStructure(Position.MEMBER);
            String member;
            while ((member = in.nextMember()) != null) {
                switch (member) {
                    case "ExportFromTime" -> fromMillis = in.timeMillisRoundedDown();
                    case "ExportToTime" -> toMillis = in.timeMillisRoundedDown();
                    case "ExportViewType" -> view = VIEW.check(in.string(), view, memberViolations);
                    default -> in.skip();
                }
            }
        }

        ExportTableToPointInTimeRequest toRequest() {
            Violations violations = new Violations();
            if (tableArn == null) {
                violations.addNull("tableArn");
            }
            BucketPath path = bucket.path(violations);
            violations.addAll(memberViolations);
            KEY_ID.check(keyId, violations);
            violations.throwIfAny();
            if (tableArn == null || !tableArn.startsWith("arn:")) {
                throw ApiException.validation("Invalid TableArn: Invalid Table ARN");
            }
            checkCombination();
            return new ExportTableToPointInTimeRequest(
                    tableArn,
                    Optional.ofNullable(token),
                    new ImportExportSpec.Export(
                            path,
                            format,
                            type.isPresent(),
                            Optional.ofNullable(hasIncrement ? toMillis : atMillis),
                            Optional.ofNullable(fromMillis)
                                    .map(from -> new ImportExportSpec.Increment(from, view)),
                            new ImportExportSpec.Sse(sse, Optional.ofNullable(keyId)),
                            filter));
        }

        private void checkCombination() {
            boolean isIncremental = type.equals(Optional.of(ExportType.INCREMENTAL_EXPORT));
            if (isIncremental != hasIncrement) {
                throw invalid(
                        "IncrementalExportSpecification must be provided exactly when ExportType is INCREMENTAL_EXPORT");
            }
            if (hasIncrement && fromMillis == null) {
                throw invalid("ExportFromTime must be provided in IncrementalExportSpecification");
            }
            if (hasIncrement && atMillis != null) {
                throw invalid(
                        "ExportTime cannot be provided when ExportType is INCREMENTAL_EXPORT");
            }
            if (keyId != null && !sse.equals(Optional.of(SseAlgorithm.KMS))) {
                throw invalid("S3SseKmsKeyId can be provided only when S3SseAlgorithm is KMS");
            }
            if (keyId != null && !keyId.chars().allMatch(c -> c > ' ' && c <= '~')) {
                throw invalid("S3SseKmsKeyId must consist of printable ASCII characters");
            }
        }
    }

    private static ApiException invalid(String reason) {
        return ApiException.validation("Invalid Request: " + reason);
    }

    private static ExportFilter readFilter(RequestReader in) {
        String keyCondition = null;
        String filter = null;
        String projection = null;
        SequencedMap<String, String> names = null;
        SequencedMap<String, AttributeValue> values = null;
        in.beginStructure(Position.MEMBER);
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "KeyConditionExpression" -> keyCondition = in.string();
                case "FilterExpression" -> filter = in.string();
                case "ProjectionExpression" -> projection = in.string();
                case "ExpressionAttributeNames" -> names = LegacyReader.names(in);
                case "ExpressionAttributeValues" -> values = in.values().expressionValues();
                default -> in.skip();
            }
        }
        return new ExportFilter(
                Optional.ofNullable(keyCondition),
                Optional.ofNullable(filter),
                Optional.ofNullable(projection),
                Optional.ofNullable(names),
                Optional.ofNullable(values));
    }

    static void writeSummary(ImportExportResponse response, JsonGenerator out) {
        out.writeStringProperty("ExportArn", response.arn());
        out.writeStringProperty("ExportStatus", response.importExport().outcome().status().name());
        out.writeStringProperty(
                "ExportType",
                ((ImportExportSpec.Export) response.importExport().spec()).type().name());
    }

    /** Writes the members that only the description of an export has. */
    static void write(
            ImportExportResponse response, ImportExportSpec.Export spec, JsonGenerator out) {
        ImportExport export = response.importExport();
        out.writeStringProperty("ExportArn", response.arn());
        out.writeStringProperty("ExportStatus", export.outcome().status().name());
        out.writeStringProperty("ExportFormat", spec.format().name());
        if (spec.namesType()) {
            out.writeStringProperty("ExportType", spec.type().name());
        }
        spec.increment()
                .ifPresentOrElse(
                        increment -> {
                            out.writeObjectPropertyStart("IncrementalExportSpecification");
                            StringsWriter.writeTime("ExportFromTime", increment.fromMillis(), out);
                            StringsWriter.writeTime("ExportToTime", export.atMillis(), out);
                            out.writeStringProperty("ExportViewType", increment.view().name());
                            out.writeEndObject();
                        },
                        () -> StringsWriter.writeTime("ExportTime", export.atMillis(), out));
        out.writeStringProperty("S3Bucket", spec.path().bucket());
        StringsWriter.writeOptional("S3BucketOwner", spec.path().owner(), out);
        StringsWriter.writeOptional("S3Prefix", spec.path().prefix(), out);
        out.writeStringProperty(
                "S3SseAlgorithm", spec.sse().algorithm().orElse(SseAlgorithm.AES256).name());
        StringsWriter.writeOptional("S3SseKmsKeyId", spec.sse().keyId(), out);
        if (!spec.filter().equals(ExportFilter.NONE)) {
            write(spec.filter(), out);
        }
        if (export.outcome().status() == ImportExport.Status.COMPLETED) {
            out.writeNumberProperty("BilledSizeBytes", export.outcome().counts().sizeBytes());
            out.writeNumberProperty("ItemCount", export.outcome().counts().items());
            out.writeStringProperty(
                    "ExportManifest",
                    new ExportLayout(spec.path().folder(), export.name()).summaryKey());
        }
    }

    private static void write(ExportFilter filter, JsonGenerator out) {
        out.writeObjectPropertyStart("FilterSpecification");
        StringsWriter.writeOptional("KeyConditionExpression", filter.keyCondition(), out);
        StringsWriter.writeOptional("FilterExpression", filter.filter(), out);
        StringsWriter.writeOptional("ProjectionExpression", filter.projection(), out);
        filter.names()
                .ifPresent(names -> StringsWriter.write("ExpressionAttributeNames", names, out));
        ItemWriter.writeOptional("ExpressionAttributeValues", filter.values().map(Item::new), out);
        out.writeEndObject();
    }
}
