package dev.stator.core.operations.api;

import dev.stator.core.wire.Consumption;
import java.util.List;

/**
 * What tables and global indexes have consumed and were refused, over all routers that answered.
 *
 * @param millis the time that the counts cover
 * @param resources the most throttled first, then by consumption
 * @param more whether the request's limit has cut the list
 */
public record CapacityResponse(
        int millis, List<Consumption> resources, boolean more, List<Node> nodes)
        implements ApiResponse {
    /** A node of the cluster; the counts lack its routers unless it has answered. */
    public record Node(String name, boolean answered) {}
}
