package dev.stator.core.autoadmin;

import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A change that a client asked for: decided when its turn comes, on the tables as they are then,
 * and again where they turn out to be others than this auto-admin thought.
 */
abstract class ClientTask implements TaskQueue.Task {
    /**
     * How long a change waits for its turn. Far enough below the deadline of a router for the
     * change to be written before that, or for the client to learn that nothing was done.
     */
    static final long TURN_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    private final AdminContext context;
    private final Consumer<AdminResponse> reply;
    private final long arrivedNanos;
    private boolean writing;
    private boolean answered;

    ClientTask(AdminContext context, Consumer<AdminResponse> reply) {
        this.context = context;
        this.reply = reply;
        this.arrivedNanos = context.nowNanos();
    }

    AdminContext context() {
        return context;
    }

    long arrivedNanos() {
        return arrivedNanos;
    }

    ClusterRecords records() {
        return context.records();
    }

    TableRecords tables() {
        return context.tables();
    }

    /**
     * From now on it is not certain that nothing was done.
     *
     * @return false where whoever asked was told meanwhile that nothing was: then this task is over
     */
    boolean beginWriting() {
        if (answered) {
            context.tasks().finished();
            return false;
        }
        writing = true;
        return true;
    }

    /**
     * Sends the answer to a committed change. A subclass may hold it until the change is in effect.
     */
    void answerWhenInEffect(TableId table, Runnable answer) {
        answer.run();
    }

    void fail(ApiError error) {
        endUnchanged(new AdminResponse.Failed(error));
    }

    /**
     * Ends where nothing was written. What the answer goes by is what this auto-admin remembers, so
     * it is given only once it is certain that it still leads, and else another one is to be asked.
     */
    void endUnchanged(AdminResponse response) {
        records()
                .confirm(
                        () -> end(response),
                        () -> end(new AdminResponse.NotLeader(Optional.empty())));
    }

    void end(AdminResponse response) {
        answer(response);
        context.tasks().finished();
    }

    private void answer(AdminResponse response) {
        if (!answered) {
            answered = true;
            reply.accept(response);
        }
    }

    /** Ends with the record that was written, or decides anew. */
    void committed(Commit commit, TableRecord record) {
        committed(commit, record, record.table());
    }

    void committed(Commit commit, TableRecord record, TableDescriptor answer) {
        committed(commit, record, context.descriptions().of(answer));
    }

    void committed(Commit commit, TableRecord record, AdminResponse answer) {
        switch (commit) {
            case DONE -> {
                context.changed(record);
                answerWhenInEffect(record.id(), () -> answer(answer));
                context.tasks().finished();
            }
            case CONFLICT, REFUSED, UNKNOWN -> notCommitted(commit);
        }
    }

    /** Decides anew, or ends, as a write that was not done demands. */
    void notCommitted(Commit commit) {
        switch (commit) {
            case CONFLICT -> {
                writing = false;
                context.reload(this::start);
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
    public boolean turnAway() {
        if (!writing) {
            answer(new AdminResponse.NotLeader(Optional.empty()));
        }
        return !writing;
    }

    @Override
    public boolean turnAwayIfLate() {
        boolean isLate = !writing && context.nowNanos() - arrivedNanos >= TURN_NANOS_MAX;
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
