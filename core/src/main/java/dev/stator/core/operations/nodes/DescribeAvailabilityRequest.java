package dev.stator.core.operations.nodes;

import dev.stator.core.availability.Subject;
import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Asks for availability and latency over time. Only operators have this operation. A text that is
 * empty selects all.
 *
 * @param fromSecond a negative one counts back from the router's present
 * @param measure never {@link Subject.Kind#TABLE}: an account or a name selects tables of the
 *     service
 * @param subjects how many subjects are listed at most
 */
public record DescribeAvailabilityRequest(
        OptionalLong fromSecond,
        OptionalLong toSecond,
        OptionalInt stepSeconds,
        Subject.Kind measure,
        String account,
        String name,
        String node,
        int subjects)
        implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.DESCRIBE_AVAILABILITY;
    }

    @Override
    public void start(OperationContext context) {
        WatchOperations.describe(this, context);
    }
}
