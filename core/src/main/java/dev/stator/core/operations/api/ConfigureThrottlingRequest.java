package dev.stator.core.operations.api;

import dev.stator.core.wire.ThrottlingChange;
import java.util.List;

/** An operator's request for the setting of throttling, after a change that may be empty. */
public record ConfigureThrottlingRequest(ThrottlingChange change) implements ApiRequest {

    @Override
    public List<String> tableNames() {
        return List.of();
    }
}
