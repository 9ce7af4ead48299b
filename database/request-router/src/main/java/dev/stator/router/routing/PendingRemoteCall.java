package dev.stator.router.routing;

import dev.stator.model.error.ApiError;
import java.util.function.Consumer;

/** A call to another region that a request waits for. */
final class PendingRemoteCall implements PendingCall {
    private final String region;
    private final Consumer<Runnable> next;
    private final Consumer<ApiError> failed;
    private boolean ended;

    /**
     * @param next runs a step of the request that waits
     */
    PendingRemoteCall(String region, Consumer<Runnable> next, Consumer<ApiError> failed) {
        this.region = region;
        this.next = next;
        this.failed = failed;
    }

    @Override
    public void expire() {
        fail(new ApiError.ServiceUnavailable("The region " + region + " has not answered in time"));
    }

    void fail(ApiError error) {
        end(() -> failed.accept(error));
    }

    void end(Runnable step) {
        if (!ended) {
            ended = true;
            next.accept(step);
        }
    }
}
