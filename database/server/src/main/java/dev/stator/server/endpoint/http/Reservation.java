package dev.stator.server.endpoint.http;

import dev.stator.model.error.ApiException;
import dev.stator.router.routing.Overload;
import dev.stator.server.endpoint.json.ParseMemory;

/**
 * What one request holds of the {@link BufferBudget} while it is worked on: for the objects that
 * its body was read into, and for the items that were read for its answer. It is held until the
 * work ends, also where the client has gone before. For any thread.
 */
final class Reservation {

    private final BufferBudget.AccountShare budget;

    private long heldBytes;
    private boolean isReleased;

    Reservation(BufferBudget.AccountShare budget) {
        this.budget = budget;
    }

    /** False where the bytes are not there, or the request has ended. */
    synchronized boolean tryReserve(long bytes) {
        if (isReleased || !budget.tryReserve(heldBytes, bytes)) {
            return false;
        }
        heldBytes += bytes;
        return true;
    }

    /**
     * The memory for reading the request.
     *
     * @param bodyBytes that the connection has taken for its body meanwhile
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
