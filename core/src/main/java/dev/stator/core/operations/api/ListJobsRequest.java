package dev.stator.core.operations.api;

import java.util.List;

/** An operator's request for the jobs of the cluster. */
public record ListJobsRequest() implements ApiRequest {

    @Override
    public List<String> tableNames() {
        return List.of();
    }
}
