package dev.stator.core.operations.api;

import java.util.List;

/** An operator's request to cancel a job. */
public record CancelJobRequest(long id) implements ApiRequest {

    @Override
    public List<String> tableNames() {
        return List.of();
    }
}
