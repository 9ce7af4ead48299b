package dev.stator.controlplane.autoadmin.context;

import dev.stator.controlplane.autoadmin.records.ChangeQueue;
import dev.stator.controlplane.autoadmin.records.ClusterRecords;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.records.TableRecords;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminResponse;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A change that a client has requested. The task decides on the records as they are when its turn
 * comes. If its write meets a conflict, it reloads the records and decides again.
 *
 * <p>The client gets one answer. Until {@link #beginWriting}, the task may redirect or throttle the
 * client, and then never writes the change. If the term ends during the write, the client learns
 * that the outcome is unknown.
 */
public abstract class ClientTask implements ChangeQueue.Task {
    /**
     * How long a change may wait for its turn. This is far enough below a router's deadline that
     * the client learns in time whether the change was written.
     */
    static final long QUEUED_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    private final AdminContext context;
    private final Consumer<AdminResponse> reply;
    private final long arrivedNanos;
    private boolean writing;
    private boolean answered;

    protected ClientTask(AdminContext context, Consumer<AdminResponse> reply) {
        this.context = context;
        this.reply = reply;
        this.arrivedNanos = context.nowNanos();
    }

    protected AdminContext context() {
        return context;
    }

    protected long arrivedNanos() {
        return arrivedNanos;
    }

    protected ClusterRecords records() {
        return context.records();
    }

    protected TableRecords tables() {
        return context.tables();
    }

    /**
     * Marks the point from which the change may have taken effect.
     *
     * @return false if the client was already informed that nothing was done; the task has then
     *     ended
     */
    protected boolean beginWriting() {
        if (answered) {
            context.changeQueue().finished();
            return false;
        }
        writing = true;
        return true;
    }

    /**
     * Sends the answer to a committed change. A subclass may hold it until the change is in effect.
     */
    protected void answerWhenInEffect(TableId table, Runnable answer) {
        answer.run();
    }

    protected void fail(ApiError error) {
        endUnchanged(new AdminResponse.Failed(error));
    }

    /**
     * Ends a task that has written nothing. The answer rests on records in memory, so it is sent
     * only after the leadership is confirmed; otherwise the client is sent to another auto-admin.
     */
    protected void endUnchanged(AdminResponse response) {
        records()
                .confirm(
                        () -> end(response),
                        () -> end(new AdminResponse.NotLeader(Optional.empty())));
    }

    protected void end(AdminResponse response) {
        answer(response);
        context.changeQueue().finished();
    }

    private void answer(AdminResponse response) {
        if (!answered) {
            answered = true;
            reply.accept(response);
        }
    }

    /** Ends the task if the record was committed; otherwise acts as {@link #notCommitted}. */
    protected void committed(Commit commit, TableRecord record) {
        committed(commit, record, record.table());
    }

    protected void committed(Commit commit, TableRecord record, TableDescriptor answer) {
        committed(commit, record, context.descriptions().of(answer));
    }

    protected void committed(Commit commit, TableRecord record, AdminResponse answer) {
        switch (commit) {
            case DONE -> {
                context.changed(record);
                answerWhenInEffect(record.id(), () -> answer(answer));
                context.changeQueue().finished();
            }
            case CONFLICT, REFUSED, UNKNOWN -> notCommitted(commit);
        }
    }

    /** Reloads and decides again after a conflict; ends the task after any other failure. */
    protected void notCommitted(Commit commit) {
        switch (commit) {
            case CONFLICT -> {
                writing = false;
                context.reload(commit, this::start);
            }
            case REFUSED -> end(new AdminResponse.NotLeader(Optional.empty()));
            case UNKNOWN -> end(new AdminResponse.Failed(AdminErrors.OUTCOME_UNKNOWN));
            case DONE -> throw new IllegalArgumentException("it was committed");
        }
    }

    @Override
    public boolean isWriting() {
        return writing && !answered;
    }

    @Override
    public boolean redirect() {
        if (!writing) {
            answer(new AdminResponse.NotLeader(Optional.empty()));
        }
        return !writing;
    }

    @Override
    public boolean rejectIfLate() {
        boolean isLate = !writing && context.nowNanos() - arrivedNanos >= QUEUED_NANOS_MAX;
        if (isLate) {
            answer(new AdminResponse.Failed(AdminErrors.RATE_EXCEEDED));
        }
        return isLate;
    }

    @Override
    public void abandon() {
        answer(
                writing
                        ? new AdminResponse.Failed(AdminErrors.OUTCOME_UNKNOWN)
                        : new AdminResponse.NotLeader(Optional.empty()));
    }
}
