package dev.stator.protocol.jobs;

import dev.stator.model.key.PlacementKey;
import dev.stator.replication.Invariants;
import java.util.stream.Stream;

/**
 * A part of a large job, with its checkpoint. The system group stores it before any worker gets it.
 */
public record JobPart(JobScope scope, JobProgress progress, boolean isDone) {
    /** The most parts of one job. */
    public static final int MAX = 128;

    /** The ids of jobs lie far below this bit. */
    private static final int INDEX_SHIFT = 48;

    /** Returns the {@link JobOrder#id} of a job's part, which is the id of no job. */
    public static long idOf(long job, int index) {
        Invariants.check(
                jobOf(job) == job, "the id of a job has room for the index of a part", job, index);
        return job | (index + 1L) << INDEX_SHIFT;
    }

    /** Returns the job of a {@link JobOrder#id}. */
    public static long jobOf(long orderId) {
        return orderId & ((1L << INDEX_SHIFT) - 1);
    }

    /** Returns the index in the {@link JobOrder#id} of a part. */
    public static int indexOf(long orderId) {
        return (int) (orderId >>> INDEX_SHIFT) - 1;
    }

    /**
     * Returns this part after its end. It keeps its counts and drops the keys of its checkpoint.
     */
    public JobPart doneAt(JobProgress last) {
        return new JobPart(scope, totalOf(Stream.of(last)), true);
    }

    /**
     * Returns a part that is done without the text of its first error, for which the list of jobs
     * has no room.
     */
    public JobPart shortened() {
        FileProgress files = progress.files();
        return !isDone || files.errors() == 0
                ? this
                : new JobPart(
                        scope,
                        new JobProgress(
                                progress.after(),
                                progress.items(),
                                progress.sizeBytes(),
                                new FileProgress(
                                        files.files(),
                                        files.position(),
                                        files.textBytes(),
                                        files.errors(),
                                        "see the logs")),
                        true);
    }

    /**
     * Returns the sum of some counts. It is no checkpoint, and names the lowest key once any is
     * done. Its error is the first, or that of a part that has stopped reading.
     */
    public static JobProgress totalOf(Stream<JobProgress> parts) {
        return parts.reduce(JobProgress.NONE, JobPart::sum);
    }

    private static JobProgress sum(JobProgress a, JobProgress b) {
        FileProgress first = a.files();
        FileProgress second = b.files();
        return new JobProgress(
                a.after().or(b::after).map(_ -> PlacementKey.FIRST),
                a.items() + b.items(),
                a.sizeBytes() + b.sizeBytes(),
                new FileProgress(
                        first.files() + second.files(),
                        new FileProgress.Position(
                                "",
                                "",
                                FileProgress.ALL_RECORDS,
                                first.position().bytesBefore() + second.position().bytesBefore(),
                                first.position().bytesRead() + second.position().bytesRead(),
                                first.position().bytesTotal() + second.position().bytesTotal()),
                        first.textBytes() + second.textBytes(),
                        first.errors() + second.errors(),
                        first.errors() == 0 || second.errors() >= FileProgress.ERRORS_MAX
                                ? second.firstError()
                                : first.firstError()));
    }
}
