package dev.stator.core.routing;

import dev.stator.core.operations.api.ApiRequest;
import dev.stator.core.operations.api.Operation;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What one account has under way at a router: its requests in flight, their limits, and its budget
 * of retries.
 *
 * <p>Each operation has an {@link InFlightLimit} of its own. Requests of one operation cost about
 * the same, and the operation is known before a body is read. So a flood of batches does not have
 * reads refused that are still fast.
 */
final class AccountLoad {
    /** Neither map is iterated. */
    private final Map<Class<?>, InFlightLimit> byType = new HashMap<>();

    private final Map<String, InFlightLimit> byName = new HashMap<>();
    private final RetryBudget retries = new RetryBudget();
    private int inFlight;

    InFlightLimit limitOf(ApiRequest request, long nowNanos) {
        InFlightLimit limit = byType.get(request.getClass());
        if (limit == null) {
            limit = new InFlightLimit(nowNanos);
            byType.put(request.getClass(), limit);
            byName.put(request.operationName(), limit);
        }
        return limit;
    }

    /** Returns null if the account has sent no request of the operation. */
    @Nullable InFlightLimit limitOf(Operation operation) {
        return byName.get(operation.wireName());
    }

    RetryBudget retries() {
        return retries;
    }

    int inFlight() {
        return inFlight;
    }

    void addInFlight(int requests) {
        inFlight += requests;
    }
}
