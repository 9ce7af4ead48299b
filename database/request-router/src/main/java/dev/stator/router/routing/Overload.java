package dev.stator.router.routing;

import dev.stator.model.error.ApiError;
import java.util.Optional;

/** The causes for which a request is refused under load. Nothing was done, and SDKs retry. */
public enum Overload {
    /** A request has waited too long at its router. */
    ROUTER("The server has too many requests in flight."),

    /** A call has waited too long for its storage node. */
    NODE("The storage node has more requests than it can serve in time."),

    /** The requests in flight have used up their share of the heap. */
    MEMORY("The requests in flight take all the memory that the server has for them."),

    /** A write has waited unread while its router did not run, for an unknown time. */
    PAUSE("The server was paused when the write arrived.");

    private final String message;

    Overload(String cause) {
        // The helpers for tests retry an answer with these words.
        message = cause + " Nothing was done; try again.";
    }

    public ApiError error() {
        return new ApiError.ServiceUnavailable(message);
    }

    /**
     * Returns the cause of an error, which may end with advice; empty where it is no refusal under
     * load.
     */
    public static Optional<Overload> of(ApiError error) {
        for (Overload cause : values()) {
            if (error instanceof ApiError.ServiceUnavailable
                    && error.message().startsWith(cause.message)) {
                return Optional.of(cause);
            }
        }
        return Optional.empty();
    }
}
