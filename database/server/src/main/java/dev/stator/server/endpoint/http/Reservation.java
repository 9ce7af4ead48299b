package dev.stator.server.endpoint.http;

import dev.stator.model.error.ApiException;
import dev.stator.router.routing.Overload;
import dev.stator.server.endpoint.json.ParseMemory;

/**
 * The part of the {@link BufferBudget} that one request in flight holds for its parsed objects, and
 * for the items of its answer. It is held until the work ends, even if the client has disconnected.
 * Any thread may call it.
 */
final class Reservation {

    private final BufferBudget.AccountShare budget;

    private long heldBytes;
    private boolean isReleased;

    Reservation(BufferBudget.AccountShare budget) {
        this.budget = budget;
    }

    /** Reserves more bytes. Returns false if the budget lacks them, or the request has ended. */
    synchronized boolean tryReserve(long bytes) {
        if (isReleased || !budget.tryReserve(heldBytes, bytes)) {
            return false;
        }
        heldBytes += bytes;
        return true;
    }

    /**
     * Returns the memory for parsing the request.
     *
     * @param bodyBytes what the connection holds for the body meanwhile
     */
    ParseMemory forParsing(long bodyBytes) {
        return bytes -> reserve(bodyBytes, bytes);
    }

    private synchronized void reserve(long bodyBytes, long bytes) {
        if (bodyBytes + heldBytes + bytes > budget.maxBytes()) {
            throw ApiException.validation(
                    ("The request has more values than fit into the %d MiB that this server"
                                    + " has for requests. Send fewer at a time, or raise"
                                    + " STATOR_MEMORY.")
                            .formatted(budget.maxBytes() >> 20));
        }
        if (!tryReserve(bytes)) {
            throw new ApiException(Overload.MEMORY.error());
        }
    }

    synchronized void release() {
        isReleased = true;
        budget.release(heldBytes);
        heldBytes = 0;
    }
}
