package dev.stator.protocol.workers;

import dev.stator.generator.Tag;
import dev.stator.model.Bytes;
import dev.stator.protocol.jobs.JobWorker;

/** How far a worker has come with a part. */
public sealed interface PartState {
    /**
     * The worker is at a part of the archive's work.
     *
     * @param steps rises while the worker makes progress
     */
    @Tag(1)
    record Running(long steps) implements PartState {
        public static final Running BEGUN = new Running(0);
    }

    /** The worker has finished a part of the archive's work. */
    @Tag(2)
    record Done(Bytes result) implements PartState {}

    /** The worker cannot do the part. The fault may be its own, so this proves nothing. */
    @Tag(3)
    record Failed(String reason) implements PartState {}

    /** The worker is down, has restarted or has stalled. It may still write. */
    @Tag(4)
    record Lost(String reason) implements PartState {}

    /** The worker is at a part of a job, or has ended it. A failure proves nothing here either. */
    @Tag(5)
    record OfJob(JobWorker.Report report) implements PartState {}

    /** Returns whether no other state follows. */
    default boolean isFinal() {
        return switch (this) {
            case Running _ -> false;
            case Done _, Failed _, Lost _ -> true;
            case OfJob(JobWorker.Report report) ->
                    report.state() == JobWorker.State.DONE
                            || report.state() == JobWorker.State.FAILED;
        };
    }
}
