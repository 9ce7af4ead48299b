package dev.stator.core.jobs;

import dev.stator.model.key.PlacementKey;
import java.util.Optional;

/**
 * How far a job has come. A worker that starts here repeats nothing that was counted.
 *
 * @param after all items up to this key are done; empty at the beginning
 * @param sizeBytes of the items that are done, as capacity counts them
 */
public record JobProgress(Optional<PlacementKey> after, long items, long sizeBytes) {
    public static final JobProgress NONE = new JobProgress(Optional.empty(), 0, 0);
}
