package dev.stator.server.endpoint.http;

import dev.stator.model.error.ApiError;
import java.util.Optional;

/** Answers the requests that the HTTP server has parsed. */
@FunctionalInterface
public interface ApiHandler {
    /**
     * Handles a request. It runs in the connection's event loop, so it must not block. The call is
     * answered once, now or later, by any thread.
     */
    void handle(ApiCall call);

    /** Returns the ID of the node's cluster; empty for a server that is no node of a cluster. */
    default String clusterId() {
        return "";
    }

    /** Returns the longest round trip between the zones to which requests travel. */
    default long roundTripNanos() {
        return 0;
    }

    /**
     * Returns the error that {@code GET /} answers in place of "healthy", if any. It must not
     * block.
     */
    default Optional<ApiError> healthError() {
        return Optional.empty();
    }
}
