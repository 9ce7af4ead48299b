package dev.stator.router.routing;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.table.TableDescriptor;
import dev.stator.router.operations.context.DeclaredResources;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The life of one request in a router, from its start to its one answer. The operation runs in
 * steps. A step makes calls through the {@link RoutedContext}, and each answer starts another step.
 * This class keeps the pending calls, so that the deadline or an error can end them all.
 *
 * <p>A run is <i>running</i> until it is <i>answered</i>, <i>refused</i> or <i>replaced</i> by a
 * second run. After that it runs no step and sends no call.
 *
 * <p>A run is replaced if a cached table turns out to be deleted, because another table may have
 * its name by now. The answer that the table is gone is held back until no other call is pending.
 * Only then is it known whether the run has written anything.
 *
 * <p>Invariants: a request starts again at most once, and never after it may have written. Of the
 * operation's calls, only the look-up of a table is sent before the request is authorized.
 */
final class RequestRun implements GatedRequest {
    private final Router router;
    private final RouterCore core;
    private final Arrival arrival;
    private final Operation operation;
    private final boolean isDryRun;

    /** Whether this is the second run of its request. */
    private final boolean isRestart;

    private final DeclaredResources resources;
    private final RequestAuthorization authorization;

    /**
     * The calls in flight, oldest first. A list suffices: they are few, and the oldest end first.
     */
    private final List<PendingCall> pending = new ArrayList<>(2);

    /** The failures of the pending calls whose table is gone. */
    private final List<Runnable> heldBack = new ArrayList<>(0);

    private boolean mayHaveWritten;
    private boolean ended;

    /** Whether the run has used a table whose existence no MemDS node could confirm. */
    private boolean usedUnconfirmedTable;

    /** How long the request has waited for a stream record. This does not count as latency. */
    private long parkedNanos;

    RequestRun(Router router, RouterCore core, Arrival arrival, boolean isRestart) {
        this.router = router;
        this.core = core;
        this.arrival = arrival;
        this.operation = arrival.request().operation();
        this.isDryRun = arrival.requester().isDryRun();
        this.isRestart = isRestart;
        this.resources = new DeclaredResources(operation, accountId());
        this.authorization =
                new RequestAuthorization(this, arrival, core, router.policies(), resources);
    }

    /**
     * Runs a step of the operation. Any exception ends this request, and no other. One that
     * indicates a bug is rethrown, so that it is reported.
     */
    @Override
    public void step(Runnable step) {
        if (ended) {
            return;
        }
        try {
            step.run();
        } catch (ApiException e) {
            // The name may now belong to another table, for which the request is valid.
            authorization.fail(
                    usedUnconfirmedTable && !mayHaveWritten ? RouterErrors.NO_METADATA : e.error());
        } catch (RuntimeException e) {
            refuse(RouterErrors.INTERNAL);
            throw e;
        }
    }

    /**
     * Makes a call as soon as the request is authorized, which may be now or never.
     *
     * @param then the step that takes the answer
     * @param send creates the call, and sends it if {@link Completion#register} agrees
     */
    <T> void call(Consumer<T> then, Consumer<Completion<T>> send) {
        if (authorization.isHeld()) {
            authorization.hold(() -> call(then, send));
        } else {
            send.accept(new Completion<>(then));
        }
    }

    /** Looks a table up at once, since authorization needs it. Only the result is held back. */
    void findTable(String tableName, Consumer<Optional<TableDescriptor>> then) {
        Completion<Optional<TableDescriptor>> answer =
                new Completion<>(found -> {
                    if (found.isPresent()) {
                        usedUnconfirmedTable |= !core.metadataCache().isConfirmed(found.get());
                        resources.noteFound(found.get());
                        arrival.requester().uses(tableName, found.get());
                    }
                    authorization.deliver(tableName, found, !usedUnconfirmedTable, then);
                });
        Runnable failed =
                () -> {
                    arrival.requester().uses(tableName, null);
                    refuse(
                            mayHaveWritten
                                    ? RouterErrors.NO_ANSWER_IN_TIME
                                    : RouterErrors.NO_METADATA);
                };
        TableSearch search = new TableSearch(core, accountId(), tableName, answer, failed);
        if (answer.register(search)) {
            search.start();
        }
    }

    /** Ends the request with its response, as soon as it is authorized. */
    void answer(ApiResponse response) {
        if (authorization.isHeld()) {
            authorization.hold(() -> answer(response));
        } else if (!ended) {
            authorization.checkAllowed();
            end();
            long nanos = core.nowNanos() - arrival.times().arrivedNanos() - parkedNanos;
            for (int i = 0; i < resources.foundCount(); i++) {
                RequestMetering.answered(
                        core.meter(), resources.found(i), operation(), response, nanos);
            }
            arrival.requester().answer(response);
        }
    }

    @Override
    public void refuse(ApiError error) {
        if (!ended) {
            end();
            for (int i = 0; i < resources.foundCount(); i++) {
                RequestMetering.failed(core.meter(), resources.found(i), operation(), error);
            }
            arrival.requester().fail(error);
        }
    }

    /**
     * Handles the deadline. It expires the pending calls, or refuses the request if there are none.
     */
    void expire() {
        if (pending.isEmpty() && heldBack.isEmpty()) {
            refuse(
                    authorization.awaitsPolicy() && !mayHaveWritten
                            ? RouterErrors.NO_POLICY
                            : RouterErrors.NO_ANSWER_IN_TIME);
            return;
        }
        releaseHeldBack();
        List.copyOf(pending).forEach(PendingCall::expire);
    }

    private void end() {
        abandon();
        router.ended(this);
    }

    /** Stops the run: it receives no more answers, and its pending calls end. */
    private void abandon() {
        ended = true;
        List.copyOf(pending).forEach(PendingCall::expire);
    }

    /** A call has found its table deleted. The failure runs unless the request starts again. */
    void onTableDeleted(TableDescriptor table, Runnable failure) {
        core.metadataCache().invalidate(table);
        heldBack.add(failure);
        restartIfPossible();
    }

    private void restartIfPossible() {
        if (heldBack.isEmpty() || ended) {
            return;
        }
        if (isRestart || mayHaveWritten) {
            releaseHeldBack();
        } else if (pending.size() == heldBack.size()) {
            abandon();
            router.restart(this);
        }
    }

    private void releaseHeldBack() {
        List<Runnable> released = List.copyOf(heldBack);
        heldBack.clear();
        released.forEach(Runnable::run);
    }

    /** From now on the request cannot start again. */
    void notePossibleWrite() {
        mayHaveWritten = true;
    }

    void noteParked(long nanos) {
        parkedNanos += nanos;
    }

    /** Reserves memory for a part of the response. Returns false if not enough is free. */
    boolean reserve(long bytes) {
        return arrival.requester().reserve(bytes);
    }

    @Override
    public void decided(AccessRequest request, Decision decision, boolean isEnforced) {
        arrival.requester().decided(request, decision, isEnforced);
    }

    @Override
    public boolean hasEnded() {
        return ended;
    }

    Arrival arrival() {
        return arrival;
    }

    DeclaredResources resources() {
        return resources;
    }

    RequestAuthorization authorization() {
        return authorization;
    }

    @Override
    public Caller caller() {
        return arrival.caller();
    }

    @Override
    public boolean isDryRun() {
        return isDryRun;
    }

    @Override
    public Operation operation() {
        return operation;
    }

    @Override
    public String accountId() {
        return caller().accountId();
    }

    @Override
    public String region() {
        return caller().region();
    }

    @Override
    public long arrivedAtMillis() {
        return arrival.times().wallMillis();
    }

    /** Delivers one answer to the operation, after the current step. */
    final class Completion<T> implements Consumer<T> {
        private final Consumer<T> then;
        private @Nullable PendingCall call;

        private Completion(Consumer<T> then) {
            this.then = then;
        }

        /** Registers the call as pending. Returns false if it is too late to send it. */
        boolean register(PendingCall call) {
            if (ended) {
                return false;
            }
            if (!(call instanceof TableSearch)) {
                authorization.checkAllowed();
            }
            this.call = call;
            pending.add(call);
            if (arrival.times().deadlineNanos() - core.nowNanos() > 0) {
                return true;
            }
            call.expire();
            return false;
        }

        @Override
        public void accept(T value) {
            if (call != null) {
                pending.remove(call);
            }
            if (!ended) {
                core.taskQueue().next(() -> step(() -> then.accept(value)));
                restartIfPossible();
            }
        }
    }
}
