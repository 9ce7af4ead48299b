package dev.stator.core.operations.api;

import dev.stator.core.wire.ScrubOrder;
import java.util.List;

/**
 * Asks for the scrubs of one page of groups, and passes an order on. Only operators have this
 * operation.
 */
public record ListScrubsRequest(ListGroupsRequest page, ScrubOrder order) implements ApiRequest {
    @Override
    public List<String> tableNames() {
        return List.of();
    }
}
