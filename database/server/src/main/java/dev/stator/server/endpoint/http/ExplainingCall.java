package dev.stator.server.endpoint.http;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.admin.PolicyCall.AccessExplanation;
import dev.stator.model.admin.PolicyCall.ExplainAccess;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Principal;
import dev.stator.model.table.TableDescriptor;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.admin.OperatorRequest;
import dev.stator.router.operations.admin.OperatorResponse;
import dev.stator.router.routing.Caller;
import dev.stator.router.routing.Router;
import dev.stator.server.endpoint.json.ApiJson;
import dev.stator.server.security.explain.DryRunDecisions;
import dev.stator.server.security.explain.ExplainedCall;
import dev.stator.server.security.signature.CallerIdentity;
import dev.stator.server.security.signature.SigV4Verifier;
import dev.stator.server.security.sts.Sessions;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs an ExplainAccess call in two passes through the router. The first only authorizes the
 * caller. The second is a dry run of the request to explain, as the principal that the call names.
 */
final class ExplainingCall extends ApiCall {
    /** Wraps a handler to intercept ExplainAccess. All other calls pass unchanged. */
    record Interceptor(
            ApiJson json, SigV4Verifier verifier, Supplier<Sessions> sessions, ApiHandler handler)
            implements ApiHandler {
        @Override
        public void handle(ApiCall call) {
            handler.handle(
                    call.request() instanceof OperatorRequest(_, ExplainAccess query)
                            ? new ExplainingCall(call, query, this)
                            : call);
        }

        @Override
        public long roundTripNanos() {
            return handler.roundTripNanos();
        }

        @Override
        public Optional<ApiError> healthError() {
            return handler.healthError();
        }
    }

    private final ExplainAccess query;
    private final Interceptor interceptor;

    private ExplainingCall(ApiCall call, ExplainAccess query, Interceptor interceptor) {
        super(call, call.request(), call.caller());
        this.query = query;
        this.interceptor = interceptor;
    }

    /**
     * Starts the dry run once the caller is authorized. That is a new task, because the router is
     * not reentrant.
     */
    @Override
    public void answer(ApiResponse allowed) {
        eventLoop()
                .execute(() -> {
                    try {
                        ExplainedCall call = new ExplainedCall(query);
                        Principal principal =
                                call.principal(
                                        interceptor.sessions.get(),
                                        interceptor.verifier::principalsNamed);
                        CallerIdentity signer =
                                new CallerIdentity(
                                        principal.accountId(),
                                        query.principal(),
                                        caller().region(),
                                        principal.isOperator(),
                                        principal);
                        interceptor.handler.handle(
                                new DryRun(
                                        call.request(interceptor.json, this::parseMemory),
                                        signer,
                                        principal,
                                        call.connection(connection())));
                    } catch (ApiException refused) {
                        fail(refused.error());
                    } catch (IllegalArgumentException wrong) {
                        fail(ApiException.validation(String.valueOf(wrong.getMessage())).error());
                    }
                });
    }

    private void finish(AccessExplanation explanation) {
        super.answer(new OperatorResponse<>(query, explanation));
    }

    /**
     * Collects the router's decisions. It counts for no table, and its denials are not audited as
     * refusals.
     */
    private final class DryRun extends ApiCall {
        private final DryRunDecisions decisions;
        private final Caller.Connection source;

        DryRun(
                ApiRequest request,
                CallerIdentity signer,
                Principal principal,
                Caller.Connection source) {
            super(ExplainingCall.this, request, signer);
            this.decisions = new DryRunDecisions(principal);
            this.source = source;
        }

        @Override
        public boolean isDryRun() {
            return true;
        }

        @Override
        public Caller.Connection connection() {
            return source;
        }

        @Override
        public void uses(String tableName, @Nullable TableDescriptor found) {}

        @Override
        public void decided(AccessRequest part, Decision decision, boolean isEnforced) {
            decisions.add(part, decision, isEnforced);
        }

        @Override
        public void answer(ApiResponse response) {
            fail(Router.DRY_RUN_ENDED);
        }

        @Override
        public void fail(ApiError error) {
            decisions
                    .explanationAfter(error)
                    .ifPresentOrElse(
                            ExplainingCall.this::finish, () -> ExplainingCall.this.fail(error));
        }
    }
}
