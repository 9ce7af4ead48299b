package dev.stator.server.endpoint;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.routing.Caller;
import dev.stator.router.routing.Router;
import dev.stator.server.roles.runtime.LocalRequester;
import dev.stator.server.roles.runtime.RouterRunner;
import dev.stator.server.startup.seed.LocalCalls;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Runs API calls within this process, without HTTP. They block, so no event loop may call it. */
record LocalRouter(RouterRunner router, EventLoop loop, Caller caller) implements LocalCalls {
    private static final int ATTEMPTS_MAX = 20;

    /** Runs a request, and retries it while the cluster is unavailable. */
    @Override
    public ApiResponse call(ApiRequest request) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return callOnce(request);
            } catch (ApiException e) {
                boolean isRetryable =
                        e.error() instanceof ApiError.ServiceUnavailable
                                || e.error() instanceof ApiError.InternalServerError;
                if (!isRetryable || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    private ApiResponse callOnce(ApiRequest request) throws InterruptedException {
        CompletableFuture<ApiResponse> answered = new CompletableFuture<>();
        Router.Requester requester =
                new LocalRequester(
                        answered::complete,
                        error -> answered.completeExceptionally(new ApiException(error)));
        loop.execute(() -> router.run(request, caller, requester));
        try {
            return answered.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ApiException refused) {
                throw new ApiException(refused.error());
            }
            throw new IllegalStateException(e);
        }
    }
}
