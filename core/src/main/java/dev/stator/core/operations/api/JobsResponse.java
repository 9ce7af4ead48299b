package dev.stator.core.operations.api;

import dev.stator.core.wire.Job;
import java.util.List;

/** Jobs of the cluster, the oldest first. */
public record JobsResponse(List<Job> jobs) implements ApiResponse {
    public JobsResponse {
        jobs = List.copyOf(jobs);
    }
}
