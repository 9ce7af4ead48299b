package dev.stator.controlplane.autoadmin.jobs;

import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.TableId;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.jobs.JobOrder;
import java.util.List;
import java.util.Optional;

/**
 * What is particular to one kind of jobs during a term. The kind's own records are the authority:
 * they say which jobs are wanted, and when one is done. {@link JobAdmin} stores the jobs, and
 * passes a kind only those that it owns.
 */
public interface JobKind {
    boolean owns(Job.Definition definition);

    /** Returns whether no job of this kind is wanted. */
    boolean isEmpty();

    /** Returns the wanted jobs, each as it is when it begins. */
    List<Job> wanted();

    /** Called with every tick, unless all jobs have ended and none is wanted. */
    default void tick() {}

    default void changed(TableRecord record) {}

    default void removed(TableId table) {}

    /** Returns what the worker has to do for the job at present. */
    Optional<JobOrder.Task> task(Job job);

    /** Returns why the job cannot be given to the worker. */
    Optional<String> obstacle(Job job);

    /** Returns why the job must fail, whatever its worker reports. */
    default Optional<String> failure(Job job) {
        return Optional.empty();
    }

    /** Returns what the job does at present, in words. */
    String activity(Job job);

    /** Called repeatedly while the task is done and its last checkpoint is stored. */
    void taskDone(Job job);

    /** Returns whether a job that has not failed is done. */
    boolean isDone(Job job);

    boolean canBeCancelled(Job job);

    /** Called repeatedly for a job whose end is stored. It undoes one that is not done. */
    void ended(Job job);
}
