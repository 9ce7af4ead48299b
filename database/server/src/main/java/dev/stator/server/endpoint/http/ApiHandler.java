package dev.stator.server.endpoint.http;

import dev.stator.model.error.ApiError;
import java.util.Optional;

/** What answers requests. */
@FunctionalInterface
public interface ApiHandler {
    /**
     * Takes a request over. Called by the event loop of the connection, so it must not block; the
     * call is answered once, now or later, by any thread.
     */
    void handle(ApiCall call);

    /** Returns the longest round trip between the zones to which requests travel. */
    default long roundTripNanos() {
        return 0;
    }

    /** What {@code GET /} answers in place of "healthy"; must not block either. */
    default Optional<ApiError> healthError() {
        return Optional.empty();
    }
}
