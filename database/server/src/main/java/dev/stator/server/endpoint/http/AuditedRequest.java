package dev.stator.server.endpoint.http;

import dev.stator.api.catalogue.Operation;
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
import dev.stator.server.endpoint.http.BodyDecompression.Body;
import dev.stator.server.security.audit.AuditLog;
import dev.stator.server.security.audit.AuditedCall;
import dev.stator.server.security.audit.DataMembers;
import dev.stator.server.security.signature.CallerIdentity;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request gets a record in the audit log. It is a base of {@link Exchange}, so
 * that a request without a record allocates nothing.
 */
abstract class AuditedRequest extends MeasuredRequest {
    private @Nullable CallerIdentity caller;
    private @Nullable AuditedCall audited;

    AuditedRequest(long claimedAccount) {
        super(claimedAccount);
    }

    abstract AuditLog auditLog();

    abstract ErrorMapping mappingOf(ApiError error);

    abstract AuditedCall.Origin auditOrigin();

    abstract @Nullable Operation operation();

    /** Returns the record of the request, which has one from now on. */
    final AuditedCall audit() {
        if (audited == null) {
            audited = new AuditedCall(auditLog(), auditOrigin());
            Operation operation = operation();
            if (operation != null) {
                audited.isOf(operation, writes(operation));
            }
            if (caller != null) {
                audited.isSignedBy(caller);
            }
        }
        return audited;
    }

    final CallerIdentity isSignedBy(CallerIdentity signer) {
        caller = signer;
        if (audited != null) {
            audited.isSignedBy(signer);
        }
        return signer;
    }

    private boolean isAlwaysRecorded() {
        Operation operation = operation();
        return operation != null && !AuditedCall.isOfData(operation) && auditLog().isOn();
    }

    /** The signature of this body is verified. */
    final void sends(Body body, List<Json.Member> ofRoute) {
        if (isAlwaysRecorded()) {
            audit().sends(body.bytes(), body.offset(), body.length(), ofRoute);
        }
    }

    /** Of the calls of other regions, those that replicate items are not recorded. */
    final void begins(ApiRequest request, CallerIdentity from) {
        caller = from;
        Operation operation = operation();
        if (operation == null
                ? request.operation() == Operation.CONTROL_REPLICA && auditLog().isOn()
                : isAlwaysRecorded()) {
            audit().begins(request);
        } else if (operation == Operation.GET_RECORDS
                || operation == Operation.GET_SHARD_ITERATOR) {
            readsStream(request, from);
        }
    }

    /** A stream can be read after its table is deleted, so the router may find no table. */
    private void readsStream(ApiRequest request, CallerIdentity from) {
        try {
            if (auditLog().recordsAnyData()) {
                String table =
                        request instanceof GetRecordsRequest get
                                ? get.tableName()
                                : DataMembers.tableIn(
                                        ((GetShardIteratorRequest) request).streamArn());
                if (auditLog().recordsDataOf(from.accountId(), table)) {
                    audit().uses(request, table, null);
                }
            }
        } catch (ApiException _) {
            // The router refuses the request for the same reason.
        }
    }

    final void uses(ApiRequest request, String table, @Nullable TableDescriptor found) {
        AuditLog log = auditLog();
        if (log.recordsAnyData()
                && log.recordsDataOf(account(), table)
                && AuditedCall.isOfData(request.operation())) {
            audit().uses(request, table, found);
        }
    }

    final void decided(
            ApiRequest request, AccessRequest part, Decision decision, boolean isEnforced) {
        if (audited != null || !decision.allows()) {
            audit().decided(request, part, decision, isEnforced);
        }
    }

    final void recordEnd(ApiResponse answer) {
        if (audited != null) {
            audited.answer(answer);
        }
    }

    /** A malformed body hides a wrong signature, so that error counts as a refusal too. */
    final void recordEnd(ApiError error) {
        boolean isRefused =
                AuditedCall.isRefusal(error)
                        || (caller == null && error instanceof ApiError.Serialization);
        if (auditLog().isOn() && (audited != null || isRefused || isAlwaysRecorded())) {
            String type = mappingOf(error).type();
            audit().fail(error, type.substring(type.indexOf('#') + 1));
        }
    }

    final void recordEnd(HttpResponseStatus status) {
        if (audited == null
                && !isAlwaysRecorded()
                && !status.equals(HttpResponseStatus.FORBIDDEN)) {
            return;
        }
        if (status.equals(HttpResponseStatus.OK)) {
            audit().end();
        } else {
            audit().fail(status.reasonPhrase().replace(" ", ""), null);
        }
    }
}
