package dev.stator.core.admission;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The requests that one thread of a router has read, and has not parsed yet. Each account is a flow
 * of a {@link FairQueue}, and is charged the time that the thread took to begin its requests.
 *
 * <p>An account's long requests also have a <i>window</i>: no more of them are begun while those
 * that are not answered have {@link #WINDOW_BYTES}. So they wait here, and not in the connections
 * between nodes, where the calls of other accounts would wait behind them.
 *
 * @param <T> a request. The owner bounds their number and their memory
 */
public final class WaitingRequests<T> {
    /** A request with a body of this length is long. */
    public static final int LONG_BYTES = 16 << 10;

    static final long WINDOW_BYTES = 2 << 20;

    /** A request from its arrival until its answer. */
    public final class Turn {
        private final T request;
        private final Account account;
        private final long number = arrivals++;
        private final int bodyBytes;
        private final long arrivedAtNanos;
        private long begunAtNanos;
        private boolean isRefused;

        private Turn(T request, Account account, int bodyBytes, long nowNanos) {
            this.request = request;
            this.account = account;
            this.bodyBytes = bodyBytes;
            this.arrivedAtNanos = nowNanos;
        }

        public T request() {
            return request;
        }

        /** Whether it has waited in a {@link StandingQueue}, and is to be refused for overload. */
        public boolean isRefused() {
            return isRefused;
        }

        /** The thread took this time to begin or to refuse the request. */
        public void took(long nanos) {
            account.flow.charge(Math.max(0, nanos));
        }

        /** The request is answered or given up. Further calls do nothing. */
        public void end() {
            if (bodyBytes >= LONG_BYTES && inWindows.remove(this)) {
                account.windowBytes -= bodyBytes;
                account.tellQueue();
            }
        }
    }

    private final class Lane {
        final Queue<Turn> turns = new ArrayDeque<>();
        final StandingQueue standing = new StandingQueue();

        long firstNumber() {
            Turn first = turns.peek();
            return first == null ? Long.MAX_VALUE : first.number;
        }
    }

    private final class Account {
        final FairQueue<Account>.Flow flow = queue.newFlow(this, 1);
        final Lane shorts = new Lane();
        final Lane longs = new Lane();
        long windowBytes;

        boolean isIdle() {
            return windowBytes == 0 && shorts.turns.isEmpty() && longs.turns.isEmpty();
        }

        /** Short requests pass the long ones while the window is full. */
        Lane nextLane() {
            return windowBytes < WINDOW_BYTES && longs.firstNumber() < shorts.firstNumber()
                    ? longs
                    : shorts;
        }

        void tellQueue() {
            flow.setReady(!nextLane().turns.isEmpty());
        }
    }

    private final FairQueue<Account> queue = new FairQueue<>();
    private final TrackedAccounts<Account> accounts =
            new TrackedAccounts<>(_ -> new Account(), Account::isIdle);

    /** The oldest come first. */
    private final SequencedSet<Turn> inWindows = new LinkedHashSet<>();

    private long arrivals;
    private int waiting;

    public void add(T request, long accountNumber, int bodyBytes, long nowNanos) {
        Account account = accounts.of(accountNumber);
        Lane lane = bodyBytes >= LONG_BYTES ? account.longs : account.shorts;
        lane.turns.add(new Turn(request, account, bodyBytes, nowNanos));
        waiting++;
        account.tellQueue();
    }

    /** Takes the request whose turn it is. Returns null if all that wait have a full window. */
    public @Nullable Turn next(long nowNanos) {
        while (!inWindows.isEmpty()
                && nowNanos - inWindows.getFirst().begunAtNanos
                        >= ClientCalls.IN_WINDOW_NANOS_MAX) {
            inWindows.getFirst().end();
        }
        Account account = queue.next();
        if (account == null) {
            return null;
        }
        Lane lane = account.nextLane();
        Turn turn = lane.turns.remove();
        waiting--;
        turn.begunAtNanos = nowNanos;
        turn.isRefused = lane.standing.refuses(nowNanos - turn.arrivedAtNanos, nowNanos);
        if (!turn.isRefused && turn.bodyBytes >= LONG_BYTES) {
            inWindows.add(turn);
            account.windowBytes += turn.bodyBytes;
        }
        account.tellQueue();
        return turn;
    }

    public boolean isEmpty() {
        return waiting == 0;
    }

    /** Whether {@link #next} may return a request. It is false after a call that returned none. */
    public boolean mayHaveNext() {
        return queue.mayHaveNext();
    }
}
