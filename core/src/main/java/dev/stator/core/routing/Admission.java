package dev.stator.core.routing;

import dev.stator.core.operations.api.ApiRequest;
import dev.stator.core.operations.api.Operation;
import java.util.HashMap;
import java.util.Map;

/**
 * The {@link InFlightLimit}s of a router, one for each operation. Requests of one operation cost
 * about the same, and the operation is known before a body is read. So a flood of batches does not
 * have reads refused that are still fast.
 */
final class Admission {
    /** Neither map is iterated. */
    private final Map<Class<?>, InFlightLimit> byType = new HashMap<>();

    private final Map<String, InFlightLimit> byName = new HashMap<>();

    InFlightLimit limitOf(ApiRequest request, long nowNanos) {
        InFlightLimit limit = byType.get(request.getClass());
        if (limit == null) {
            limit = new InFlightLimit(nowNanos);
            byType.put(request.getClass(), limit);
            byName.put(request.operationName(), limit);
        }
        return limit;
    }

    boolean refuses(Operation operation, long nowNanos) {
        InFlightLimit limit = byName.get(operation.wireName());
        return limit != null && limit.refuses(nowNanos);
    }
}
