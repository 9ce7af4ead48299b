package dev.stator.core.jobs;

import dev.stator.core.transfer.Transfer;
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

    /** Writes the files of an export, from this epoch of the archive. */
    public record Export(Transfer transfer, long epoch) implements Task {}

    /** Loads the objects of an import into its table. */
    public record Import(Transfer transfer) implements Task {}
}
