package dev.stator.protocol.jobs;

import dev.stator.generator.Signed;
import dev.stator.generator.Tag;
import dev.stator.protocol.importexport.ImportExportSpec;
import java.util.Optional;

/**
 * Long work of the cluster that survives the death of any process. The system group stores it.
 *
 * @param id from the numbers of tables, so it is never used again. A restore has that of its target
 * @param endedMillis zero until it ends
 * @param detail what it does at present, why it waits, or why it has failed
 */
public record Job(
        long id,
        Definition definition,
        @Signed long startedMillis,
        @Signed long endedMillis,
        State state,
        JobProgress progress,
        String detail) {
    /** The longest detail. A longer one is shortened. */
    static final int DETAIL_LENGTH_MAX = 500;

    public Job {
        if (detail.codePointCount(0, detail.length()) > DETAIL_LENGTH_MAX) {
            detail =
                    detail.substring(0, detail.offsetByCodePoints(0, DETAIL_LENGTH_MAX - 3))
                            + "...";
        }
    }

    /** The kinds of jobs. */
    public sealed interface Definition {
        String accountId();
    }

    /** Fills a new table with the items that another one had at a point in time. */
    @Tag(1)
    public record Restoring(
            String accountId, String sourceName, String targetName, @Signed long atMillis)
            implements Definition {}

    /** Exports a table to a bucket, or imports one from there. */
    @Tag({2, 3})
    public record ImportingExporting(
            ImportExportSpec.Kind kind, String accountId, String tableName, String bucket)
            implements Definition {}

    /** The state of a job. */
    public enum State {
        @Tag(0)
        RUNNING,
        /**
         * It is blocked by an error that may be temporary. This state is reported, and never
         * stored.
         */
        @Tag(1)
        WAITING,
        @Tag(2)
        DONE,
        @Tag(3)
        FAILED,
        @Tag(4)
        CANCELLED
    }

    public static Job started(long id, Definition definition, long startedMillis) {
        return new Job(id, definition, startedMillis, 0, State.RUNNING, JobProgress.NONE, "");
    }

    public boolean hasEnded() {
        return state != State.RUNNING && state != State.WAITING;
    }

    public Job at(JobProgress reached) {
        return new Job(id, definition, startedMillis, endedMillis, state, reached, detail);
    }

    public Job in(State present, String why) {
        return new Job(id, definition, startedMillis, endedMillis, present, progress, why);
    }

    /** Returns the job after its end. It keeps its counts and drops the key of its checkpoint. */
    public Job ended(State outcome, String why, long nowMillis) {
        JobProgress counts =
                new JobProgress(
                        Optional.empty(),
                        progress.items(),
                        progress.sizeBytes(),
                        progress.files().withoutPosition());
        return new Job(id, definition, startedMillis, nowMillis, outcome, counts, why);
    }
}
