package dev.stator.model.admin;

import dev.stator.generator.Default;
import dev.stator.generator.Inline;
import dev.stator.generator.Tag;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The calls that begin restores, and that list and cancel jobs. */
public sealed interface JobCall<A> extends OperatorCall<A> {
    @Tag(value = 44, since = 9)
    record ListJobs() implements JobCall<Jobs>, ForwardedCall.AboutJobs {}

    @Tag(value = 45, since = 9)
    record CancelJob(long job) implements JobCall<Jobs>, ForwardedCall.AboutJobs {}

    /** The jobs, oldest first. */
    record Jobs(List<Job> jobs) {}

    /**
     * @param kind RESTORE, EXPORT or IMPORT
     * @param errors the items that were not imported, if there are any
     * @param percent empty after a failure or a cancellation
     */
    record Job(
            long job,
            String kind,
            String account,
            String source,
            String target,
            Optional<Instant> restoreTime,
            String state,
            Instant started,
            Optional<Instant> ended,
            long items,
            long bytes,
            Optional<Long> errors,
            Optional<Long> percent,
            String detail) {}

    /**
     * Restores any table that the archive has.
     *
     * @param accountId of both tables; empty for the operator's own
     * @param restoreDateTime in seconds since 1970
     */
    @Tag(value = 43, since = 9)
    record RestoreArchivedTable(
            Optional<String> accountId,
            String tableName,
            String targetTableName,
            double restoreDateTime)
            implements JobCall<RestoreBegun>, ForwardedCall {
        public RestoreArchivedTable(
                String accountId, String tableName, String targetTableName, long atMillis) {
            this(Optional.of(accountId), tableName, targetTableName, atMillis / 1_000.0);
        }

        /** Returns the account, which the router has filled in before it sends the call. */
        public String account() {
            return accountId.orElseThrow();
        }

        public long atMillis() {
            return millis(restoreDateTime);
        }
    }

    /** Returns the millisecond in which a RestoreDateTime lies. */
    static long millis(double seconds) {
        return Math.floorDiv(Math.round(seconds * 1_000_000), 1_000);
    }

    /**
     * Stands for the answer of RestoreTableToPointInTime, which the codec of the DynamoDB API
     * writes.
     */
    record RestoreBegun() {}

    /**
     * Asks for the plan of a lost cluster's archive.
     *
     * @param run a random number of each command; a new number causes the archive to be read again
     * @param first the number of the page's first entry
     * @param begin the keys of the entries that are to be restored now
     */
    record RestoreCluster(
            @Default("0") long run,
            @Inline RestoreSource source,
            @Default("0") int first,
            @Default("[]") List<String> begin)
            implements JobCall<PlanProgress> {}

    /**
     * @param cluster empty for the only other cluster at the location
     * @param epoch empty for the one that was written last
     * @param restoreDateTime in seconds since 1970; empty for the latest intact point in time
     * @param tables each a name or ACCOUNT/NAME; none for all tables
     * @param checkObjects whether every object is read before the plan is made
     */
    record RestoreSource(
            String from,
            Optional<String> cluster,
            Optional<String> epoch,
            Optional<Double> restoreDateTime,
            @Default("[]") List<String> tables,
            @Default("true") boolean checkObjects) {}

    /** Holds either the progress of reading the archive, or a page of the plan. */
    record PlanProgress(Optional<String> reading, @Inline Optional<PlanPage> page) {}

    /**
     * @param total how many entries the plan has
     */
    record PlanPage(@Inline PlanSummary summary, int total, List<PlanEntry> entries) {}

    record PlanSummary(
            String from,
            String cluster,
            String epoch,
            Instant restoreTime,
            Instant lastWritten,
            List<String> damage,
            List<String> notes) {}

    /**
     * A table or a backup of the lost cluster.
     *
     * @param latest a table's latest point in time in the archive, or a backup's point in time
     */
    record PlanEntry(
            String key,
            String account,
            String table,
            Optional<String> backup,
            Optional<Instant> latest,
            EntryState state,
            String detail) {
        public boolean isBackup() {
            return backup.isPresent();
        }

        /** Returns whether a run restores it, or has done so. */
        public boolean isRestorable() {
            return switch (state) {
                case READY, RUNNING, FAILED, DONE -> true;
                case LEFT_OUT, LOST, TAKEN -> false;
            };
        }
    }

    enum EntryState {
        READY,
        LEFT_OUT,
        LOST,
        TAKEN,
        RUNNING,
        FAILED,
        DONE
    }
}
