package dev.stator.core.jobs;

import dev.stator.model.table.TableId;

/**
 * What a worker is to do for one job.
 *
 * @param id unique in the cluster, and never used again
 * @param from the job's last checkpoint
 */
public record JobOrder(long id, Task task, JobProgress from) {
    /** The kinds of work. */
    public sealed interface Task {}

    /** Loads the items of the source into the target. */
    public record Load(TableMoment source, TableId target) implements Task {}
}
