package dev.stator.server.security.audit;

import dev.stator.api.catalogue.Metering;
import dev.stator.api.catalogue.Operation;
import dev.stator.api.catalogue.Trait;
import dev.stator.api.rules.Arns;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.BatchExecuteStatementResponse;
import dev.stator.interchange.json.Json;
import dev.stator.model.admin.CapacityCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.ConditionKey;
import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Principal;
import dev.stator.model.table.CanaryAccount;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableName;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.admin.OperatorRequest;
import dev.stator.router.operations.globaltables.RemoteRequest;
import dev.stator.server.security.signature.CallerIdentity;
import dev.stator.server.security.sts.StsForm;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Builds the audit record of one call. Any thread may call it.
 *
 * <p>The HTTP server and the router add what they learn: the operation, the signer, the parameters,
 * the tables and the policies' decisions. The first answer or error ends the call, even if the
 * client has disconnected. The record is then added to the log once, in the {@link AuditSeries}
 * that its outcome selects. Calls of canaries are not recorded.
 *
 * <p>A record must hold no secret, and no value of an item except its key.
 */
public final class AuditedCall {
    private static final Set<String> TABLE_NAME_MEMBERS =
            Set.of("tableName", "sourceTableName", "targetTableName");
    private static final int LISTED_MAX = 100;

    /** CloudTrail's code for a denial. */
    private static final String DENIED = "AccessDenied";

    private static final String MESSAGE_LEFT_OUT = "(may quote a value of the filter, left out)";

    /**
     * The fields that come from the connection and the headers.
     *
     * @param claimedKey null unless the server knows the key: an unknown one may be a misplaced
     *     secret
     */
    public record RequestOrigin(
            String requestId,
            String sourceIp,
            @Nullable String userAgent,
            @Nullable String claimedKey) {}

    private final AuditLog log;
    private final RequestOrigin origin;
    private final Map<String, TableDescriptor> tables = new HashMap<>();
    private final Set<String> resources = new LinkedHashSet<>();
    private final Set<Json> denials = new LinkedHashSet<>();
    private final AuditFields results = new AuditFields();
    private AuditFields parameters = new AuditFields();
    private @Nullable Operation operation;
    private @Nullable CallerIdentity caller;
    private @Nullable String remoteRegion;

    /** The request, if it is a data call on a recorded table; otherwise null. */
    private @Nullable ApiRequest dataRequest;

    /** The response, if the call has changed the control plane; otherwise null. */
    private @Nullable ApiResponse answer;

    /** Whether a request to the control plane has values of items. */
    private boolean hasValues;

    private boolean writes;
    private boolean mayChange;
    private boolean isEnded;

    /**
     * Whether the caller's policies have yet to be evaluated. A failure until then counts as a
     * refusal.
     */
    private boolean awaitsDecision;

    /**
     * Whether a part of the request was denied. A batch or a transaction reports that in its
     * answer, and not as its error.
     */
    private boolean isPartlyDenied;

    private @Nullable String errorCode;
    private @Nullable String errorMessage;

    public AuditedCall(AuditLog log, RequestOrigin origin) {
        this.log = log;
        this.origin = origin;
    }

    /** Returns whether CloudTrail counts the operation among the data events. */
    public static boolean isDataEvent(Operation operation) {
        return operation.metering() != Metering.NONE || operation.has(Trait.READS_STREAM_SHARD);
    }

    /** Returns whether the error means that the caller is not known, or not allowed. */
    public static boolean isRefusal(ApiError error) {
        return error instanceof ApiError.AccessDenied
                || error instanceof ApiError.MissingAuthenticationToken
                || error instanceof ApiError.IncompleteSignature
                || error instanceof ApiError.InvalidSignature
                || error instanceof ApiError.UnrecognizedClient
                || error instanceof ApiError.ExpiredToken;
    }

    public synchronized void setOperation(Operation requested, boolean mayWrite) {
        operation = requested;
        writes = mayWrite;
    }

    public synchronized void setSigner(CallerIdentity signer) {
        caller = signer;
        Principal declared = signer.declared();
        awaitsDecision = declared != null && declared.policies() != null;
    }

    /** Records the parameters of a request to the control plane, from its JSON body and its URL. */
    public synchronized void recordBody(
            byte[] body, int offset, int length, List<Json.Member> routeMembers) {
        hasValues = ControlMembers.copy(body, offset, length, parameters);
        routeMembers.forEach(member -> ControlMembers.copy(member, parameters));
    }

    /** Records the request to assume a role. */
    public synchronized void recordRoleRequest(StsForm.RoleRequest request) {
        parameters
                .put("roleArn", request.roleArn())
                .put("roleSessionName", request.sessionName())
                .put("policy", request.policy());
        List<Json> tags = new ArrayList<>();
        request.tags()
                .forEach((key, value) -> {
                    parameters.put("tag:" + key, value);
                    tags.add(
                            new AuditFields()
                                    .put("key", key)
                                    .put("value", AuditFields.text(value))
                                    .json());
                });
        parameters.put("tags", tags);
        request.durationSeconds()
                .ifPresent(it -> parameters.put("durationSeconds", new Json.Raw(it.toString())));
    }

    /** Records the fields of an answer of STS. They must hold no secret. */
    public synchronized void recordResults(Map<String, String> fields) {
        fields.forEach(results::put);
        results.put(
                "credentials",
                new AuditFields()
                        .put("accessKeyId", fields.get("accessKeyId"))
                        .put("expiration", fields.get("expiration")));
    }

    /** A router is about to run this request to the control plane. */
    public synchronized void onBegin(ApiRequest request) {
        setOperation(request.operation(), !request.operation().isReadOnly());
        if (request instanceof RemoteRequest(String fromRegion, RemoteCall<?> call)) {
            remoteRegion = fromRegion;
            parameters
                    .put("tableName", call.target().tableName())
                    .put("call", call.getClass().getSimpleName());
        } else if (request
                instanceof OperatorRequest(var _, CapacityCall.ConfigureThrottling call)) {
            writes = !call.onlyReads();
            call.numbers().entrySet().stream()
                    .limit(LISTED_MAX)
                    .forEach(each ->
                            parameters.put(
                                    ControlMembers.lowerFirst(each.getKey()),
                                    new Json.Raw(each.getValue().toString())));
        }
        mayChange = writes;
        if (mayChange && !isCanary()) {
            log.begin(this);
        }
    }

    /** The data call uses a table whose calls are recorded. */
    public synchronized void onTableUse(
            ApiRequest request, String table, @Nullable TableDescriptor found) {
        dataRequest = request;
        addResource(table);
        if (found != null) {
            tables.put(table, found);
        }
    }

    /** Policies have allowed or denied a part of the request. */
    public synchronized void onDecision(
            ApiRequest request, AccessRequest part, Decision decision, boolean isEnforced) {
        awaitsDecision = false;
        if (decision.allows()) {
            return;
        }
        isPartlyDenied |= isEnforced;
        addResource(part.resource());
        if (isDataEvent(request.operation())
                && recordsDataOf(DataMembers.tableIn(part.resource()))) {
            dataRequest = request;
        }
        if (denials.size() < LISTED_MAX) {
            denials.add(
                    new AuditFields()
                            .put("action", part.action())
                            .put("resource", part.resource())
                            .put(
                                    "effect",
                                    decision.effect() == Decision.Effect.EXPLICIT_DENY
                                            ? "explicitDeny"
                                            : "implicitDeny")
                            .put("statement", decision.statement())
                            .put("enforced", isEnforced)
                            .json());
        }
    }

    private boolean recordsDataOf(String table) {
        return caller != null && log.recordsDataOf(caller.accountId(), table);
    }

    private void addResource(String nameOrArn) {
        if (nameOrArn.startsWith("arn:")) {
            resources.add(nameOrArn);
        } else if (caller != null && TableName.isValid(nameOrArn)) {
            resources.add(Arns.arn(region(), caller.accountId(), nameOrArn));
        }
    }

    public synchronized void answer(ApiResponse response) {
        answer = mayChange && remoteRegion == null ? response : null;
        if (isPartlyDenied
                && response instanceof BatchExecuteStatementResponse batch
                && batch.isAllRefused()) {
            errorCode = DENIED;
            errorMessage = "A part of the request was denied, and none was served.";
        }
        end();
    }

    /**
     * @param type the name of the error in the API
     */
    public synchronized void fail(ApiError error, String type) {
        fail(
                error instanceof ApiError.AccessDenied ? DENIED : type,
                messageOf(error),
                error instanceof ApiError.InternalServerError
                        || error instanceof ApiError.ServiceUnavailable);
    }

    /**
     * Returns the error's message, without any text that may quote a token, a signature or a value
     * of an item.
     */
    private @Nullable String messageOf(ApiError error) {
        return switch (error) {
            case ApiError.IncompleteSignature _ -> null;
            case ApiError.InvalidSignature(String message) -> message.split("[\n']", 2)[0].strip();
            case ApiError.Validation _, ApiError.Serialization _
                    when !service().equals("dynamodb") ->
                    null;
            case ApiError.Validation _, ApiError.Serialization _ when hasValues -> MESSAGE_LEFT_OUT;
            default -> isRefusal(error) || !isDataEvent() ? error.message() : null;
        };
    }

    /**
     * Ends a call with an error that DynamoDB's API does not have. The message must hold no secret.
     */
    public void fail(String code, @Nullable String message) {
        fail(code, message, false);
    }

    private synchronized void fail(
            String code, @Nullable String message, boolean mayHaveTakenEffect) {
        mayChange &= mayHaveTakenEffect && !awaitsDecision;
        errorCode = code;
        errorMessage = message;
        end();
    }

    void abandon() {
        fail(
                "ServerStopped",
                "The server stopped during the call, which may have taken effect.",
                true);
    }

    public synchronized void end() {
        if (!isEnded && !isCanary()) {
            // Chosen before the error code changes, so that a partly served request stays in the
            // data series.
            AuditSeries series = series();
            if (isPartlyDenied && isDataEvent() && !DENIED.equals(errorCode)) {
                series = errorCode == null ? series : AuditSeries.DENIALS;
                errorMessage =
                        errorCode == null
                                ? "A part of the request was denied. The rest may have been served."
                                : errorCode;
                errorCode = DENIED;
            }
            log.add(this, series, () -> record().line());
        }
        isEnded = true;
        dataRequest = null;
    }

    private boolean isCanary() {
        return caller != null && caller.accountId().equals(CanaryAccount.ID);
    }

    private AuditSeries series() {
        if (mayChange) {
            return AuditSeries.CHANGES;
        } else if (errorCode == null && has(Trait.STARTS_SESSION)) {
            return AuditSeries.SESSIONS;
        } else if (caller == null) {
            return AuditSeries.UNAUTHENTICATED;
        } else if (dataRequest != null && !DENIED.equals(errorCode)) {
            return AuditSeries.DATA;
        } else if (DENIED.equals(errorCode)
                || !denials.isEmpty()
                || (errorCode != null && awaitsDecision)) {
            return AuditSeries.DENIALS;
        }
        boolean isPolled = (!writes && service().equals("stator")) || has(Trait.POLLED);
        return isPolled ? AuditSeries.MONITORING : AuditSeries.CALLS;
    }

    private boolean has(Trait trait) {
        return operation != null && operation.has(trait);
    }

    private boolean isDataEvent() {
        return operation != null && isDataEvent(operation);
    }

    private String service() {
        return operation == null || operation.action().isOfMembers()
                ? "dynamodb"
                : operation.action().name().split(":", 2)[0];
    }

    private String region() {
        return log.regionFor(caller == null ? "" : caller.region());
    }

    private AuditFields record() {
        if (answer != null) {
            ControlMembers.copyCreated(answer, results);
        }
        if (dataRequest != null) {
            parameters = new DataMembers(this::recordsDataOf, tables).of(dataRequest);
        }
        for (Json.Member member : parameters.members()) {
            if (TABLE_NAME_MEMBERS.contains(member.name()) || member.name().endsWith("Arn")) {
                addResource(member.value().textOr(""));
            }
        }
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return new AuditFields()
                .put("eventVersion", AuditFields.EVENT_VERSION)
                .put("userIdentity", identity())
                .put("eventTime", Instant.now())
                .put(
                        "eventSource",
                        service().equals("stator") ? "stator" : service() + ".amazonaws.com")
                .put(
                        "eventName",
                        operation == null ? "Unknown" : operation.wireName().replace("Lambda", ""))
                .put("awsRegion", region())
                .put("sourceIPAddress", origin.sourceIp)
                .put("userAgent", origin.userAgent)
                .put("errorCode", errorCode)
                .put("errorMessage", errorMessage)
                .put("requestParameters", parameters.json())
                .put("responseElements", results.json())
                .put("additionalEventData", new AuditFields().put("denials", List.copyOf(denials)))
                .put("requestID", origin.requestId)
                .put("eventID", new UUID(random.nextLong(), random.nextLong()).toString())
                .put("readOnly", !writes)
                .put(
                        "resources",
                        resources.stream().limit(LISTED_MAX).map(ResourceMembers::of).toList())
                .put("eventType", "AwsApiCall")
                .put("apiVersion", apiVersion())
                .put("managementEvent", !isDataEvent())
                .put("recipientAccountId", caller == null ? null : caller.accountId())
                .put("eventCategory", isDataEvent() ? "Data" : "Management");
    }

    /**
     * Returns the version of the call's API. For Lambda, it is the one that CloudTrail appends to
     * the event's name.
     */
    private @Nullable String apiVersion() {
        return switch (operation == null ? "" : service()) {
            case "dynamodb" -> "2012-08-10";
            case "lambda" ->
                    Objects.requireNonNull(operation).wireName().startsWith("Lambda")
                            ? "20170331"
                            : "20150331";
            default -> null;
        };
    }

    private AuditFields identity() {
        AuditFields identity = new AuditFields();
        if (operation == Operation.ASSUME_ROLE_WITH_WEB_IDENTITY && errorCode == null) {
            return identity.put("type", "WebIdentityUser")
                    .put("userName", results.json().member("subjectFromWebIdentityToken").text())
                    .put("identityProvider", results.json().member("provider").text());
        } else if (caller == null) {
            return identity.put("type", "Unknown").put("accessKeyId", origin.claimedKey);
        } else if (remoteRegion != null) {
            return identity.put("type", "AWSService").put("invokedBy", remoteRegion);
        }
        Principal declared = caller.declared();
        Principal principal =
                declared != null
                        ? declared
                        : Principal.user(caller.accountId(), caller.accessKeyId(), true);
        identity.put("type", principal.session() == null ? "IAMUser" : "AssumedRole")
                .put("principalId", principal.userId())
                .put("arn", principal.arn())
                .put("accountId", principal.accountId())
                .put("accessKeyId", caller.accessKeyId());
        Principal.Session session = principal.session();
        if (session == null) {
            return identity.put("userName", principal.name());
        }
        AuditFields issuer =
                new AuditFields()
                        .put("type", "Role")
                        .put("arn", principal.iamArn())
                        .put("userName", principal.name())
                        .put("principalId", principal.name())
                        .put("accountId", principal.accountId());
        AuditFields attributes =
                new AuditFields()
                        .put(
                                "creationDate",
                                session.claims().get(ConditionKey.TOKEN_ISSUE_TIME.iamName()))
                        .put("mfaAuthenticated", "false");
        AuditFields claims = new AuditFields();
        new TreeMap<>(session.claims())
                .forEach((key, value) -> claims.put(key, key.startsWith("aws:") ? null : value));
        return identity.put(
                "sessionContext",
                new AuditFields()
                        .put("sessionIssuer", issuer)
                        .put("webIdFederationData", new AuditFields().put("attributes", claims))
                        .put("attributes", attributes));
    }
}
