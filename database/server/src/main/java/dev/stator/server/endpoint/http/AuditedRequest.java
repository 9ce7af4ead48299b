package dev.stator.server.endpoint.http;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.catalogue.Trait;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.interchange.json.Json;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.table.TableDescriptor;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.streams.GetRecordsRequest;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import dev.stator.server.endpoint.http.BodyDecompression.RequestBody;
import dev.stator.server.security.audit.AuditLog;
import dev.stator.server.security.audit.AuditedCall;
import dev.stator.server.security.audit.DataMembers;
import dev.stator.server.security.signature.CallerIdentity;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request gets a record in the audit log, and fills the record in. It creates the
 * record only once that is needed, since most requests get none.
 */
final class AuditedRequest {
    private final AuditLog log;
    private final RequestHead head;
    private final RequestSender sender;
    private final MeasuredRequest measured;
    private @Nullable CallerIdentity caller;
    private @Nullable AuditedCall audited;

    AuditedRequest(AuditLog log, RequestHead head, RequestSender sender, MeasuredRequest measured) {
        this.log = log;
        this.head = head;
        this.sender = sender;
        this.measured = measured;
    }

    /** Returns the request's audit record, and creates it if there is none yet. */
    AuditedCall record() {
        if (audited == null) {
            audited = new AuditedCall(log, origin());
            Operation operation = head.operation();
            if (operation != null) {
                audited.setOperation(operation, measured.writes(operation));
            }
            if (caller != null) {
                audited.setSigner(caller);
            }
        }
        return audited;
    }

    private AuditedCall.RequestOrigin origin() {
        return new AuditedCall.RequestOrigin(
                head.requestId().toString(),
                head.source().sourceIp(),
                head.headers().get(HttpHeaderNames.USER_AGENT),
                sender.knownKeyOf(head.request()));
    }

    CallerIdentity setSigner(CallerIdentity signer) {
        caller = signer;
        if (audited != null) {
            audited.setSigner(signer);
        }
        return signer;
    }

    private boolean isAlwaysRecorded() {
        Operation operation = head.operation();
        return operation != null && !AuditedCall.isDataEvent(operation) && log.isOn();
    }

    /**
     * Records the parameters of a request to the control plane. The body's signature must have been
     * verified.
     */
    void recordBody(RequestBody body, List<Json.Member> routeMembers) {
        if (isAlwaysRecorded()) {
            record().recordBody(body.bytes(), body.offset(), body.length(), routeMembers);
        }
    }

    /**
     * Records that a parsed request begins. Calls from other regions that replicate items are not
     * recorded.
     */
    void onBegin(ApiRequest request, CallerIdentity from) {
        caller = from;
        Operation operation = head.operation();
        if (operation == null
                ? request.operation() == Operation.CONTROL_REPLICA && log.isOn()
                : isAlwaysRecorded()) {
            record().onBegin(request);
        } else if (operation != null && operation.has(Trait.READS_STREAM_SHARD)) {
            onStreamRead(request, from);
        }
    }

    /**
     * Takes the table from the request itself. A stream can be read after its table is deleted, so
     * the router may find no table.
     */
    private void onStreamRead(ApiRequest request, CallerIdentity from) {
        try {
            if (log.recordsAnyData()) {
                String table =
                        request instanceof GetRecordsRequest get
                                ? get.tableName()
                                : DataMembers.tableIn(
                                        ((GetShardIteratorRequest) request).streamArn());
                if (log.recordsDataOf(from.accountId(), table)) {
                    record().onTableUse(request, table, null);
                }
            }
        } catch (ApiException _) {
            // The router refuses the request for the same reason.
        }
    }

    void onTableUse(ApiRequest request, String table, @Nullable TableDescriptor found) {
        if (log.recordsAnyData()
                && log.recordsDataOf(measured.account(), table)
                && AuditedCall.isDataEvent(request.operation())) {
            record().onTableUse(request, table, found);
        }
    }

    void onDecision(ApiRequest request, AccessRequest part, Decision decision, boolean isEnforced) {
        if (audited != null || !decision.allows()) {
            record().onDecision(request, part, decision, isEnforced);
        }
    }

    void recordEnd(ApiResponse answer) {
        if (audited != null) {
            audited.answer(answer);
        }
    }

    /**
     * Records an error. A malformed body is reported before a wrong signature, so that error counts
     * as a refusal too.
     */
    void recordEnd(ApiError error, ResponseFormat format) {
        boolean isRefused =
                AuditedCall.isRefusal(error)
                        || (caller == null && error instanceof ApiError.Serialization);
        if (log.isOn() && (audited != null || isRefused || isAlwaysRecorded())) {
            String type = format.mappingOf(error).type();
            record().fail(error, type.substring(type.indexOf('#') + 1));
        }
    }

    void recordEnd(HttpResponseStatus status) {
        if (audited == null
                && !isAlwaysRecorded()
                && !status.equals(HttpResponseStatus.FORBIDDEN)) {
            return;
        }
        if (status.equals(HttpResponseStatus.OK)) {
            record().end();
        } else {
            record().fail(status.reasonPhrase().replace(" ", ""), null);
        }
    }
}
