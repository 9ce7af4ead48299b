package dev.stator.server.endpoint;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.routing.Caller;
import dev.stator.router.routing.Router;
import dev.stator.server.roles.runtime.LocalRequester;
import dev.stator.server.roles.runtime.RouterRunner;
import dev.stator.server.startup.seed.LocalCalls;
import io.netty.channel.EventLoop;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/** Runs API calls within this process, without HTTP. They block, so no event loop may call it. */
public record LocalRouter(
        RouterRunner router,
        EventLoop loop,
        Caller caller,
        Function<ApiRequest, Optional<ApiError>> refusalOf)
        implements LocalCalls {
    private static final int ATTEMPTS_MAX = 20;

    /** The pause after a refusal for load grows by this much. */
    private static final long PAUSE_MILLIS = 50;

    private interface Attempt<T> {
        T run() throws InterruptedException;
    }

    @Override
    public ApiResponse call(ApiRequest request) throws InterruptedException {
        Optional<ApiError> refusal = refusalOf.apply(request);
        if (refusal.isPresent()) {
            throw new ApiException(refusal.get());
        }
        return retrying(() -> callOnce(request));
    }

    /**
     * Asks the control plane.
     *
     * @throws ApiException if it answers with an error
     */
    public <R extends AdminResponse> R administer(AdminRequest request, Class<R> expected)
            throws InterruptedException {
        return expected.cast(retrying(() -> administerOnce(request)));
    }

    /** Retries while the cluster is unavailable or busy. */
    private static <T> T retrying(Attempt<T> attempt) throws InterruptedException {
        for (int number = 1; ; number++) {
            try {
                return attempt.run();
            } catch (ApiException e) {
                boolean isBusy =
                        e.error().equals(AdminErrors.RATE_EXCEEDED)
                                || e.error().equals(AdminErrors.TOO_MANY_CHANGING);
                boolean isUnavailable =
                        e.error() instanceof ApiError.ServiceUnavailable
                                || e.error() instanceof ApiError.InternalServerError;
                if (!(isBusy || isUnavailable) || number == ATTEMPTS_MAX) {
                    throw e;
                }
                if (isBusy) {
                    Thread.sleep(number * PAUSE_MILLIS);
                }
            }
        }
    }

    private AdminResponse administerOnce(AdminRequest request) throws InterruptedException {
        CompletableFuture<AdminResponse> answered = new CompletableFuture<>();
        router.administer(request, answered::complete);
        AdminResponse response = await(answered);
        if (response instanceof AdminResponse.Failed(ApiError error)) {
            throw new ApiException(error);
        }
        return response;
    }

    private ApiResponse callOnce(ApiRequest request) throws InterruptedException {
        CompletableFuture<ApiResponse> answered = new CompletableFuture<>();
        Router.Requester requester =
                new LocalRequester(
                        answered::complete,
                        error -> answered.completeExceptionally(new ApiException(error)));
        loop.execute(() -> router.run(request, caller, requester));
        return await(answered);
    }

    private static <T> T await(CompletableFuture<T> answered) throws InterruptedException {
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
