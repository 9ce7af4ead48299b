package dev.stator.server.security.audit;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.interchange.json.Json;
import dev.stator.server.endpoint.json.ApiJson;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.StreamConstraintsException;

/**
 * Copies the members that are known to hold no secret and no item, from the requests and responses
 * of the control plane and of operators. A name begins in lower case, as in CloudTrail.
 */
final class ControlMembers {
    /**
     * The members that are copied. Tokens are not listed, nor are filters, which hold values of
     * items.
     */
    private static final Set<String> ALLOWED =
            Set.of(
                    """
                    TableName TableArn IndexName ResourceArn StreamArn GlobalTableName RegionName
                    AttributeDefinitions KeySchema LocalSecondaryIndexes GlobalSecondaryIndexes
                    GlobalSecondaryIndexUpdates BillingMode ProvisionedThroughput OnDemandThroughput WarmThroughput
                    VectorIndexes VectorIndexUpdates VectorIndexOverride
                    StreamSpecification SSESpecification TableClass DeletionProtectionEnabled Tags TagKeys
                    TimeToLiveSpecification ContributorInsightsAction ContributorInsightsMode
                    ResourcePolicy Policy ExpectedRevisionId ConfirmRemoveSelfResourceAccess RestoredFrom OnlyForCaller
                    ReplicaUpdates ReplicationGroup MultiRegionConsistency DisassociationProtectionEnabled
                    PointInTimeRecoverySpecification BackupName BackupArn SourceTableName SourceTableArn
                    TargetTableName RestoreDateTime UseLatestRestorableTime BillingModeOverride
                    GlobalSecondaryIndexOverride LocalSecondaryIndexOverride ProvisionedThroughputOverride
                    OnDemandThroughputOverride SSESpecificationOverride
                    ExportArn ExportTime ExportFormat ExportType IncrementalExportSpecification S3Bucket
                    S3BucketOwner S3Prefix ImportArn S3BucketSource InputFormat InputCompressionType
                    TableCreationParameters
                    UUID Resource EventSourceArn FunctionName Enabled BatchSize StartingPosition DestinationConfig
                    MaximumBatchingWindowInSeconds MaximumRecordAgeInSeconds MaximumRetryAttempts
                    ParallelizationFactor BisectBatchOnFunctionError FunctionResponseTypes MetricsConfig
                    NodeName Drain Account AccountId Table Region Confirmed Paused Id Job Mode Reset Run From Cluster
                    Epoch Tables Begin CheckObjects CheckFiles Principal Operation
                    """
                            .split("\\s+"));

    /** The members that hold values of items. They are not copied at any depth. */
    private static final Set<String> VALUE_MEMBERS =
            Set.of("FilterSpecification", "FilterCriteria", "ExpressionAttributeValues");

    /** The members of a response that identify a created resource. */
    private static final Set<String> CREATED =
            Set.of(
                    "TableArn",
                    "TableId",
                    "LatestStreamArn",
                    "BackupArn",
                    "ExportArn",
                    "ImportArn",
                    "UUID",
                    "RevisionId");

    /** From a longer body only the short members are copied, which bounds a record's size. */
    private static final int BODY_BYTES_MAX = 64 << 10;

    private static final int SHORT_BYTES_MAX = 2_048;
    private static final int DEPTH_MAX = 10;
    private static final Json LEFT_OUT = new Json.Text("(too large, left out)");

    private static final ApiJson JSON = new ApiJson();

    private ControlMembers() {}

    /**
     * Copies the allowed members of a body. It builds no other value, so a huge body takes no
     * memory here.
     *
     * @return whether the request has values of items, which an error may quote
     */
    static boolean copy(byte[] body, int offset, int length, AuditFields into) {
        boolean hasValues = false;
        Map<String, String> texts = new LinkedHashMap<>();
        int bytesMax = length > BODY_BYTES_MAX ? SHORT_BYTES_MAX : length;
        try (JsonParser parser = JSON.parser(body, offset, length)) {
            JsonToken token =
                    parser.nextToken() == JsonToken.START_OBJECT ? parser.nextToken() : null;
            while (token == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                boolean isNull = parser.nextToken() == JsonToken.VALUE_NULL; // It counts as absent.
                hasValues |= VALUE_MEMBERS.contains(name) && !isNull;
                int from = offset + (int) parser.currentTokenLocation().getByteOffset();
                parser.skipChildren();
                token = parser.nextToken();
                int to = offset + (int) parser.currentTokenLocation().getByteOffset();
                while (to > from && " \t\r\n,".indexOf(body[to - 1]) >= 0) {
                    to--;
                }
                if (ALLOWED.contains(name) && !isNull && to > from) {
                    texts.put(
                            name,
                            to - from > bytesMax
                                    ? LEFT_OUT.serialize()
                                    : new String(body, from, to - from, StandardCharsets.UTF_8));
                }
            }
            texts.forEach((name, text) -> copy(new Json.Member(name, parse(text)), into));
        } catch (JacksonException _) {
            // The request is refused as malformed, and its record says so.
        }
        return hasValues;
    }

    private static Json parse(String text) {
        try {
            return Json.parse(text);
        } catch (StreamConstraintsException _) {
            return LEFT_OUT;
        }
    }

    static void copy(Json.Member member, AuditFields into) {
        if (member.name().equals("From") && member.value() instanceof Json.Text(String url)) {
            // The URL of an archive may hold a password by mistake.
            into.put("from", url.substring(url.lastIndexOf('@') + 1));
        } else if (ALLOWED.contains(member.name())) {
            boolean hasUserKeys =
                    member.name().equals("Tags") && member.value() instanceof Json.Obj;
            into.put(lowerFirst(member.name()), copyOf(member.value(), 1, hasUserKeys));
        }
    }

    private static Json copyOf(Json value, int depth, boolean keepsNames) {
        return switch (value) {
            case Json.Text(String text) -> new Json.Text(AuditFields.wellFormed(text));
            case Json.Raw _ -> value;
            case Json.Arr _, Json.Obj _ when depth > DEPTH_MAX -> LEFT_OUT;
            case Json.Arr(List<Json> elements) ->
                    new Json.Arr(
                            elements.stream().map(each -> copyOf(each, depth + 1, false)).toList());
            case Json.Obj(List<Json.Member> members) ->
                    new Json.Obj(
                            members.stream()
                                    .filter(each ->
                                            keepsNames || !VALUE_MEMBERS.contains(each.name()))
                                    .map(each ->
                                            new Json.Member(
                                                    AuditFields.wellFormed(
                                                            keepsNames
                                                                    ? each.name()
                                                                    : lowerFirst(each.name())),
                                                    copyOf(each.value(), depth + 1, false)))
                                    .toList());
        };
    }

    static void copyCreated(ApiResponse response, AuditFields into) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        JSON.write(response, body);
        Json.of(body.toByteArray()).ifPresent(json -> copyCreated(json, into));
    }

    private static void copyCreated(Json json, AuditFields into) {
        if (json instanceof Json.Obj(List<Json.Member> members)) {
            for (Json.Member member : members) {
                if (CREATED.contains(member.name())) {
                    into.put(lowerFirst(member.name()), member.value());
                }
                copyCreated(member.value(), into);
            }
        }
    }

    static String lowerFirst(String name) {
        return name.isEmpty() ? name : Character.toLowerCase(name.charAt(0)) + name.substring(1);
    }
}
