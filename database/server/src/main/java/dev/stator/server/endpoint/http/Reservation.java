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

    private final BufferBudget.Part budget;

    private long heldBytes;
    private boolean isReleased;

    Reservation(BufferBudget.Part budget) {
        this.budget = budget;
    }

    /** False where the bytes are not there, or the request has ended. */
    synchronized boolean tryTake(long bytes) {
        if (isReleased || !budget.tryTake(heldBytes, bytes)) {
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
        return bytes -> take(bodyBytes, bytes);
    }

    private synchronized void take(long bodyBytes, long bytes) {
        if (bodyBytes + heldBytes + bytes > budget.maxBytes()) {
            throw ApiException.validation(
                    ("The request has more values than fit into the %d MiB that this server"
                                    + " has for requests. Send fewer at a time, or raise"
                                    + " STATOR_MEMORY.")
                            .formatted(budget.maxBytes() >> 20));
        }
        if (!tryTake(bytes)) {
            throw new ApiException(Overload.MEMORY.error());
        }
    }

    synchronized void release() {
        isReleased = true;
        budget.giveBack(heldBytes);
        heldBytes = 0;
    }
}
