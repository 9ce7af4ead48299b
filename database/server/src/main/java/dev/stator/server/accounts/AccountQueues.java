package dev.stator.server.accounts;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.server.endpoint.http.ApiCall;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the work on each account in order, one piece at a time, on virtual threads. A piece may hold
 * its account's requests back until it ends, so that none sees half of a reset. Any thread may use
 * this class.
 */
final class AccountQueues implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AccountQueues.class);

    /** Bounds the pieces of work of all accounts that run or wait. */
    private static final int WORK_MAX = 1_000;

    private static final ApiError TOO_MUCH_WORK =
            new ApiError.Throttling(
                    "Too many accounts are being reset at once. Nothing was done; try again.");
    private static final ApiError HELD_TOO_LONG =
            new ApiError.ServiceUnavailable(
                    "The account is being reset or seeded. Nothing was done; try again.");
    private static final ApiError STOPPING =
            new ApiError.ServiceUnavailable("The server is stopping");
    static final ApiError FAILED =
            new ApiError.InternalServerError("The call has failed; see the server's log");

    /** A piece of work. It refuses a call by an {@link ApiException}. */
    interface Work {
        void run() throws InterruptedException;
    }

    private record Piece(Work work, Consumer<Optional<ApiError>> ended) {}

    /** An account that has work. The lock of the enclosing object guards it. */
    private static final class Queue {
        private final Deque<Piece> waiting = new ArrayDeque<>();

        /** The held requests, each with its timer. */
        private final SequencedMap<ApiCall, Future<?>> held = new LinkedHashMap<>();

        private boolean holdsRequests;
    }

    private final Consumer<ApiCall> released;
    private final Map<String, Queue> queues = new ConcurrentHashMap<>();
    private final Set<Thread> threads = new HashSet<>();
    private int pieces;
    private boolean isClosed;

    /**
     * @param released gets each held request again, in its event loop
     */
    AccountQueues(Consumer<ApiCall> released) {
        this.released = released;
    }

    /**
     * @param ended gets the error, if any, after the held requests are released
     */
    void submit(String accountId, Work work, Consumer<Optional<ApiError>> ended) {
        enqueue(accountId, new Piece(work, ended))
                .ifPresent(refusal -> ended.accept(Optional.of(refusal)));
    }

    private synchronized Optional<ApiError> enqueue(String accountId, Piece piece) {
        if (isClosed || pieces >= WORK_MAX) {
            return Optional.of(isClosed ? STOPPING : TOO_MUCH_WORK);
        }
        pieces++;
        Queue queue = queues.computeIfAbsent(accountId, _ -> new Queue());
        queue.waiting.add(piece);
        if (queue.waiting.size() == 1) {
            start(accountId, queue);
        }
        return Optional.empty();
    }

    private void start(String accountId, Queue queue) {
        Piece piece = queue.waiting.getFirst();
        threads.add(
                Thread.ofVirtual()
                        .name("account-" + accountId)
                        .start(() -> {
                            Optional<ApiError> error = Optional.of(FAILED);
                            try {
                                error = run(piece.work());
                            } finally {
                                end(accountId, queue);
                                piece.ended().accept(error);
                            }
                        }));
    }

    private static Optional<ApiError> run(Work work) {
        try {
            work.run();
            return Optional.empty();
        } catch (ApiException e) {
            return Optional.of(e.error());
        } catch (InterruptedException | RejectedExecutionException _) {
            return Optional.of(STOPPING);
        } catch (RuntimeException e) {
            LOG.error("a call for tests has failed", e);
            return Optional.of(FAILED);
        }
    }

    private synchronized void end(String accountId, Queue queue) {
        threads.remove(Thread.currentThread());
        pieces--;
        queue.waiting.removeFirst();
        queue.holdsRequests = false;
        if (isClosed) {
            return;
        }
        takeHeld(accountId).forEach(call -> call.eventLoop().execute(() -> released.accept(call)));
        if (queue.waiting.isEmpty()) {
            queues.remove(accountId);
        } else {
            start(accountId, queue);
        }
    }

    /** Holds the account's requests back until the current piece of work ends, or the next one. */
    synchronized void holdRequests(String accountId) {
        Queue queue = queues.get(accountId);
        if (queue != null) {
            queue.holdsRequests = true;
        }
    }

    /** Returns the account's held requests, which the caller must now answer. */
    synchronized List<ApiCall> takeHeld(String accountId) {
        Queue queue = Objects.requireNonNull(queues.get(accountId));
        List<ApiCall> calls = List.copyOf(queue.held.keySet());
        queue.held.values().forEach(timer -> timer.cancel(false));
        queue.held.clear();
        return calls;
    }

    /** Takes the request if its account's requests are held. It runs in the request's loop. */
    boolean holds(ApiCall call) {
        return queues.containsKey(call.caller().accountId()) && hold(call);
    }

    /**
     * Holds a request that needs a piece of work first. It submits that work, unless the account's
     * requests are held already. It runs in the request's loop.
     */
    synchronized void holdFor(ApiCall call, Work work) {
        String accountId = call.caller().accountId();
        if (hold(call)) {
            return;
        }
        Optional<ApiError> refusal = enqueue(accountId, new Piece(work, _ -> {}));
        if (refusal.isPresent()) {
            call.fail(refusal.get());
        } else {
            holdRequests(accountId);
            hold(call);
        }
    }

    private synchronized boolean hold(ApiCall call) {
        Queue queue = queues.get(call.caller().accountId());
        if (queue == null || !queue.holdsRequests) {
            return false;
        }
        call.awaitsLeader(); // Its place goes to the requests of other accounts.
        queue.held.put(
                call,
                call.eventLoop()
                        .schedule(() -> timeOut(queue, call), Wait.SECONDS_MAX, TimeUnit.SECONDS));
        return true;
    }

    private synchronized void timeOut(Queue queue, ApiCall call) {
        if (queue.held.remove(call) != null) {
            call.fail(HELD_TOO_LONG);
        }
    }

    /** Interrupts the work in progress. */
    @Override
    public synchronized void close() {
        isClosed = true;
        threads.forEach(Thread::interrupt);
    }
}
