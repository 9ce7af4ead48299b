package dev.stator.router.admission;

import dev.stator.protocol.admission.FairQueue;
import dev.stator.protocol.admission.TrackedAccounts;
import dev.stator.router.metering.RequestOutcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests that one thread of a router has read, and has not parsed yet. A request is refused
 * for overload when it has waited here for too long.
 *
 * <p>Each account is a sub-queue of a {@link FairQueue}, and is charged the time that the thread
 * took to begin its requests. It has a queue and a {@link RequestWindow} for each {@link
 * RequestKind}, and its queues take turns.
 *
 * @param <T> a request. The owner bounds their number and their memory
 */
public final class WaitingRequests<T> {
    /** How often {@link #onTick} is due while requests wait. */
    public static final long TICK_MILLIS = 50;

    /** A request may wait so long in a queue that grows, and twice as long at most. */
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(4);

    public static final long WAIT_NANOS_MAX = 2 * WAIT_NANOS;

    /**
     * Queues whose requests together use less than this fraction of a processor do not count as the
     * cause of saturation.
     */
    private static final double LIGHT_USAGE = 0.03;

    /** For how long a refusal, or a client that has given up, is remembered. */
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A request's claim to a slot in its window, from its arrival until its work ends. */
    public final class Permit {
        private final T request;
        private final KindQueue kindQueue;
        private final long arrivedAtNanos;
        private final long begunBefore;
        private final long fullTicksBefore;
        private long begunAtNanos;
        private int load;
        private long costNanos;
        private boolean isInWindow;

        private Permit(T request, KindQueue kindQueue, long nowNanos) {
            this.request = request;
            this.kindQueue = kindQueue;
            this.begunBefore = kindQueue.begun;
            this.fullTicksBefore = kindQueue.account.fullTicks;
            this.arrivedAtNanos = nowNanos;
        }

        public T request() {
            return request;
        }

        /**
         * Begins the request if nothing is before it. Otherwise the caller lets it {@link #await}.
         */
        public boolean tryBegin() {
            if (kindQueue.waiting.isEmpty() && kindQueue.window.hasCapacity()) {
                begin(arrivedAtNanos);
            }
            return isInWindow;
        }

        /** Lets the request wait until {@link #next} returns it, or it is refused. */
        public void await() {
            kindQueue.waiting.add(this);
            kindQueue.updateReadiness();
        }

        private void begin(long nowNanos) {
            isInWindow = true;
            begunAtNanos = nowNanos;
            load = kindQueue.window.begin(nowNanos);
            kindQueue.begun++;
        }

        /** Whether requests of its account have waited for a window since it arrived. */
        public boolean hasMetBacklog() {
            return kindQueue.account.fullTicks > fullTicksBefore;
        }

        /** Charges the account for the time that the thread took to begin the request. */
        public void chargeStartTime(long nanos) {
            kindQueue.account.subQueue.charge(Math.max(0, nanos));
        }

        /** Adds the {@code CallCost} of a call that was served for the request. */
        public void charge(long nanos) {
            costNanos += nanos;
        }

        /** The client has hung up. A request that still waits is refused. */
        public void giveUp(long nowNanos) {
            boolean waits = kindQueue.waiting.contains(this);
            if (waits || (isInWindow && begunAtNanos - arrivedAtNanos > nowNanos - begunAtNanos)) {
                kindQueue.clientTimeoutNanos = nowNanos - arrivedAtNanos;
                kindQueue.gaveUpAtNanos = nowNanos;
            }
            if (waits) {
                refuse();
            }
        }

        private void refuse() {
            leave();
            refusals.accept(request);
        }

        /** Releases the request's slot. Only a success or a server failure adjusts the window. */
        public void end(RequestOutcome outcome, long nowNanos) {
            if (isInWindow && outcome == RequestOutcome.SUCCESS) {
                kindQueue.window.noteCost(costNanos);
                kindQueue.window.served(
                        load,
                        begunAtNanos,
                        nowNanos,
                        isSaturated
                                && kindQueue.window.usage(nowNanos - begunAtNanos)
                                        > LIGHT_USAGE / Math.max(2, backlogged.size()));
            } else if (isInWindow && outcome == RequestOutcome.FAILED) {
                kindQueue.window.failed(load, begunAtNanos);
            }
            leave();
        }

        private void leave() {
            boolean hasQueue = !kindQueue.waiting.isEmpty();
            if (isInWindow) {
                isInWindow = false;
                kindQueue.window.leave();
            } else if (hasQueue) {
                kindQueue.waiting.remove(this);
            }
            if (hasQueue) {
                kindQueue.updateReadiness();
            }
        }
    }

    private final class KindQueue {
        final Account account;
        final RequestWindow window;
        final SequencedSet<Permit> waiting = new LinkedHashSet<>();

        /** How long the last client that gave up because of this queue had waited. */
        long clientTimeoutNanos;

        long gaveUpAtNanos;
        long begun;

        KindQueue(Account account, RequestKind kind) {
            this.account = account;
            this.window = new RequestWindow(kind.initialWindow(), roundTripNanos);
        }

        /**
         * Returns how long a request may wait. The limit is higher if the queue is not growing, as
         * with a fixed number of clients. It is also higher for a slow operation, whose window
         * needs time to grow.
         */
        long waitNanosMax() {
            boolean grows =
                    waiting.isEmpty()
                            || 2L * waiting.size() > 3 * (begun - waiting.getFirst().begunBefore);
            return WAIT_NANOS
                    + (grows ? Math.min(WAIT_NANOS, 2 * window.latencyNanos()) : WAIT_NANOS);
        }

        void refuseOverdue(long nowNanos) {
            while (!waiting.isEmpty()
                    && nowNanos - waiting.getFirst().arrivedAtNanos > waitNanosMax()) {
                hasRefused = true;
                refusedAtNanos = nowNanos;
                waiting.getFirst().refuse();
            }
        }

        /**
         * Dequeues the next request. While clients time out, the oldest request is likely to be
         * abandoned too, so the order is LIFO. A request that has outlasted their timeout has a
         * client that waits longer, and keeps its position.
         */
        Permit take(long nowNanos) {
            long ageNanos = nowNanos - waiting.getFirst().arrivedAtNanos;
            boolean isLikelyToTimeOut =
                    nowNanos - gaveUpAtNanos < RECENT_NANOS
                            && ageNanos < clientTimeoutNanos + clientTimeoutNanos / 4;
            return isLikelyToTimeOut ? waiting.removeLast() : waiting.removeFirst();
        }

        void updateReadiness() {
            if (waiting.isEmpty()) {
                backlogged.remove(this);
            } else {
                backlogged.add(this);
            }
            if (waiting.isEmpty() || !window.hasCapacity()) {
                account.ready.remove(this);
            } else {
                account.ready.add(this);
            }
            account.subQueue.setReady(!account.ready.isEmpty());
        }
    }

    private final class Account {
        final FairQueue<Account>.SubQueue subQueue = queue.newSubQueue(this, 1);
        final Map<RequestKind, KindQueue> kindQueues = new LinkedHashMap<>();

        /** The queues that can begin a request, in round-robin order. */
        final SequencedSet<KindQueue> ready = new LinkedHashSet<>();

        long fullTicks;

        boolean isIdle() {
            return kindQueues.values().stream()
                    .allMatch(kindQueue ->
                            kindQueue.waiting.isEmpty() && kindQueue.window.inFlight() == 0);
        }
    }

    private final Consumer<T> refusals;
    private final long roundTripNanos;
    private final FairQueue<Account> queue = new FairQueue<>();
    private final TrackedAccounts<Account> accounts =
            new TrackedAccounts<>(_ -> new Account(), Account::isIdle);
    private final Set<KindQueue> backlogged = new LinkedHashSet<>();
    private boolean isSaturated;
    private boolean hasRefused;
    private long refusedAtNanos;

    /**
     * @param refusals takes the requests that are not begun; it may call back
     */
    public WaitingRequests(Consumer<T> refusals) {
        this(refusals, 0);
    }

    /** Creates the queues for a cluster with this round trip between its zones. */
    public WaitingRequests(Consumer<T> refusals, long roundTripNanos) {
        this.roundTripNanos = roundTripNanos;
        this.refusals = refusals;
    }

    public Permit arrive(T request, long accountNumber, RequestKind kind, long nowNanos) {
        hasRefused &= nowNanos - refusedAtNanos < RECENT_NANOS;
        Account account = accounts.of(accountNumber);
        return new Permit(
                request,
                account.kindQueues.computeIfAbsent(kind, _ -> new KindQueue(account, kind)),
                nowNanos);
    }

    /** Begins the request whose turn it is. Returns null if all that wait have a full window. */
    public @Nullable Permit next(long nowNanos) {
        Account account = queue.next();
        if (account == null) {
            return null;
        }
        KindQueue kindQueue = account.ready.removeFirst();
        Permit permit = kindQueue.take(nowNanos);
        permit.begin(nowNanos);
        kindQueue.updateReadiness();
        return permit;
    }

    /**
     * Refuses what has waited for too long.
     *
     * @param saturated whether the router's process is short of processors
     */
    public void onTick(long nowNanos, boolean saturated) {
        isSaturated = saturated;
        for (KindQueue kindQueue : List.copyOf(backlogged)) {
            kindQueue.account.fullTicks += kindQueue.window.hasCapacity() ? 0 : 1;
            kindQueue.refuseOverdue(nowNanos);
            kindQueue.window.onTick(nowNanos, saturated);
            kindQueue.updateReadiness();
        }
    }

    public void refuseAll() {
        while (!backlogged.isEmpty()) {
            backlogged.iterator().next().waiting.getFirst().refuse();
        }
    }

    public boolean isEmpty() {
        return backlogged.isEmpty();
    }

    /** Whether {@link #next} may return a request. It is false after a call that returned none. */
    public boolean mayHaveNext() {
        return queue.mayHaveNext();
    }

    /** Whether a request has recently waited for too long. */
    public boolean isOverloaded() {
        return hasRefused;
    }

    /** The state of one queue. */
    public record QueueStatus(
            RequestKind kind, int window, int inFlight, int waiting, long waitNanosMax) {}

    public List<QueueStatus> status() {
        List<QueueStatus> all = new ArrayList<>();
        for (Account account : accounts.all()) {
            account.kindQueues.forEach((kind, kindQueue) ->
                    all.add(
                            new QueueStatus(
                                    kind,
                                    kindQueue.window.size(),
                                    kindQueue.window.inFlight(),
                                    kindQueue.waiting.size(),
                                    kindQueue.waitNanosMax())));
        }
        return all;
    }
}
