package dev.stator.server.http;

import dev.stator.core.routing.Overload;
import dev.stator.model.error.ApiException;
import dev.stator.server.json.ParseMemory;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What one request holds of the {@link BufferBudget} while it is worked on: for the objects that
 * its body was read into, and for the items that were read for its answer. It is held until the
 * work ends, also where the client has gone before. For any thread.
 */
final class Reservation {
    private static final long RELEASED = Long.MIN_VALUE / 2;

    private final BufferBudget.Part budget;

    /** Below zero once it is released. */
    private final AtomicLong heldBytes = new AtomicLong();

    Reservation(BufferBudget.Part budget) {
        this.budget = budget;
    }

    /** False where the bytes are not there, or the request has ended. */
    boolean tryTake(long bytes) {
        if (!budget.tryTake(bytes)) {
            return false;
        }
        if (heldBytes.addAndGet(bytes) < 0) {
            budget.giveBack(bytes);
            return false;
        }
        return true;
    }

    /**
     * The memory for reading the request.
     *
     * @param bodyBytes that the connection has taken for its body meanwhile
     */
    ParseMemory forParsing(long bodyBytes) {
        return bytes -> {
            if (bodyBytes + heldBytes.get() + bytes > budget.maxBytes()) {
                throw ApiException.validation(
                        ("The request has more values than fit into the %d MiB that this server"
                                        + " has for requests. Send fewer at a time, or raise"
                                        + " STATOR_MEMORY.")
                                .formatted(budget.maxBytes() >> 20));
            }
            if (!tryTake(bytes)) {
                throw new ApiException(Overload.MEMORY.error());
            }
        };
    }

    void release() {
        long bytes = heldBytes.getAndSet(RELEASED);
        if (bytes > 0) {
            budget.giveBack(bytes);
        }
    }
}
