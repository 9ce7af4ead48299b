package dev.stator.protocol.jobs;

import dev.stator.generator.Tag;
import dev.stator.model.table.TableId;
import dev.stator.protocol.importexport.ImportExport;
import java.util.List;

/**
 * What a worker is to do for one job, or for a part of it.
 *
 * @param id the job's or its part's; see {@link JobPart#idOf}
 * @param from the last checkpoint
 * @param isCounted whether a crash of the process would now count as a failed attempt. If not, the
 *     worker only retries the step on which the job waits
 */
public record JobOrder(
        long id, String accountId, Task task, JobProgress from, boolean isCounted, JobScope scope) {
    /** Creates the order for a whole job. */
    public JobOrder(long id, String accountId, Task task, JobProgress from, boolean isCounted) {
        this(id, accountId, task, from, isCounted, JobScope.WHOLE);
    }

    public JobOrder counted(boolean isNowCounted) {
        return new JobOrder(id, accountId, task, from, isNowCounted, scope);
    }

    /** The kinds of work. */
    public sealed interface Task {}

    /** Loads the items of the source into the target. */
    @Tag(1)
    public record Load(RestorePoint source, TableId target) implements Task {}

    /** Writes the files of an export, from the epochs that have its points in time. */
    @Tag(2)
    public record Export(ImportExport importExport, List<RestorePoint> sources) implements Task {
        public RestorePoint sourceAt(long micros) {
            return sources.stream()
                    .filter(source -> source.atMicros() == micros)
                    .findFirst()
                    .orElseThrow();
        }
    }

    /**
     * Loads the objects of an import into its table.
     *
     * @param storesChecksums whether its checkpoints may have the checksum of what was read
     */
    @Tag(3)
    public record Import(ImportExport importExport, boolean storesChecksums) implements Task {}
}
