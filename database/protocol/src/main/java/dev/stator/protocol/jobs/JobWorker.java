package dev.stator.protocol.jobs;

import dev.stator.generator.Tag;
import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The port from auto-admin to the worker that moves the data of jobs on a thread of its own. No
 * method blocks, and none calls auto-admin back.
 */
public interface JobWorker {
    /** The worker of a process that cannot run jobs. They wait. */
    JobWorker NONE =
            new JobWorker() {
                @Override
                public void assign(List<JobOrder> orders) {}

                @Override
                public List<Report> reports() {
                    return List.of();
                }

                @Override
                public Supplier<Optional<Found>> find(RestorePoint restorePoint, PlacementKey key) {
                    return () ->
                            Optional.of(new Found(Optional.empty(), "this node reads no archive"));
                }
            };

    /** The state of an assigned job. */
    enum State {
        @Tag(0)
        RUNNING,
        /** The last attempt met an error that may be temporary. The worker retries. */
        @Tag(1)
        WAITING,
        @Tag(2)
        DONE,
        /** The job can never be done. */
        @Tag(3)
        FAILED
    }

    /**
     * @param reason why the job waits or has failed; otherwise empty
     * @param parts the result of {@link JobScope.Dividing}
     */
    record Report(long id, State state, JobProgress progress, String reason, List<JobPart> parts) {
        public Report(long id, State state, JobProgress progress, String reason) {
            this(id, state, progress, reason, List.of());
        }
    }

    /**
     * Replaces the jobs to work on. A job that was assigned before goes on where it is. The worker
     * gives the others up soon, but writes that it has sent may still arrive at any later time.
     */
    void assign(List<JobOrder> orders);

    /** Returns the latest state of the assigned jobs that the worker has taken up. */
    List<Report> reports();

    /**
     * What the archive has of one key.
     *
     * @param error why the archive could not be read; otherwise empty
     */
    record Found(Optional<Item> item, String error) {}

    /** Begins to read one item from the archive. The supplier is empty until that has ended. */
    Supplier<Optional<Found>> find(RestorePoint restorePoint, PlacementKey key);
}
