package dev.stator.archive.jobs;

import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.JobPart;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobScope;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.jobs.LoadPort;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;

/** The work on one job during one turn, from a checkpoint on. One thread uses it at a time. */
public interface JobRun extends AutoCloseable {
    /**
     * What a run needs from the worker.
     *
     * @param clock monotonic nanoseconds; any thread may read it
     * @param wake makes the next step due; any thread may call it
     */
    record Context(LoadPort port, LongSupplier clock, Runnable wake) {}

    /**
     * Begins runs. A run shows that its bucket answers when it is opened, and holds little memory
     * until its first step.
     */
    interface Opener {
        /**
         * Opens a run at a checkpoint.
         *
         * @throws IOException as {@link JobRun#step} does
         */
        JobRun open(JobOrder.Task task, JobScope scope, JobProgress from, Context context)
                throws IOException;
    }

    /**
     * Does a bounded piece of work. After a failure, the next step retries the call that failed.
     *
     * @param mayRead false if the turn is over: the run then works towards {@link #isDrained}
     * @return the nanoseconds until the next step is due, unless the run wakes the worker
     * @throws IOException if the job must wait; a {@link JobFailedException} if it can never be
     *     done
     */
    long step(boolean mayRead) throws IOException;

    /** Returns the latest checkpoint. */
    JobProgress progress();

    JobWorker.State state();

    /** Returns why the job waits or has failed; otherwise nothing. */
    String reason();

    /** Returns the result of {@link JobScope.Dividing}. */
    default List<JobPart> parts() {
        return List.of();
    }

    /** Returns whether no work is lost if the run ends now. */
    boolean isDrained();

    /** Returns whether the next step may block in a call to a store. */
    default boolean callsStore() {
        return true;
    }

    @Override
    default void close() {}
}
