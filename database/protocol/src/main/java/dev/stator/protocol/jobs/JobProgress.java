package dev.stator.protocol.jobs;

import dev.stator.model.key.PlacementKey;
import java.util.Optional;

/**
 * How far a job has come. A worker that starts here repeats nothing that was counted.
 *
 * @param after all items up to this key are done; empty at the beginning
 * @param sizeBytes of the items that are done, as capacity counts them
 * @param files what exports and imports add
 */
public record JobProgress(
        Optional<PlacementKey> after, long items, long sizeBytes, FileProgress files) {
    public static final JobProgress NONE = new JobProgress(Optional.empty(), 0, 0);

    public JobProgress(Optional<PlacementKey> after, long items, long sizeBytes) {
        this(after, items, sizeBytes, FileProgress.NONE);
    }
}
