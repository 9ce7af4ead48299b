package dev.stator.protocol.admission;

import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message.PartitionAnswer;
import dev.stator.protocol.messages.Message.PartitionCall;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The calls of clients and jobs that wait for one shard. Each account has an equal share of a
 * {@link FairQueue}.
 *
 * <p>While several accounts use the shard, a call is charged the time that the shard took to begin
 * it, and its {@link CallCost}. An account's gets, pages and writes then also have a <i>window</i>
 * each: no more of them are begun while those that are not answered cost {@link #WINDOW_NANOS}. So
 * calls wait here, where the order is fair, and not for the WAL or for a reader. An account that is
 * alone has no window.
 *
 * <p>A call that has spent half of its time waiting is not begun. It would likely end after its
 * deadline, with an outcome that the client cannot know.
 */
public final class ClientCalls {
    /** The answer to a call for which the queue has no memory. */
    public static final PartitionResponse TOO_BUSY =
            new PartitionResponse.Unavailable("too many messages wait for the node");

    /** All jobs together get an account's share divided by this. */
    public static final int JOBS_PART = 16;

    /** About 600 small writes, six of the largest, eight full pages, or 4,000 gets. */
    public static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A call leaves its window after this time, so that a stalled partition stalls no others. */
    static final long IN_WINDOW_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** A longer time to begin a call is more likely a pause of the thread than the call's work. */
    static final long MEASURED_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);

    /** A call may wait for its remaining time divided by this. */
    public static final int WAIT_PART = 2;

    /**
     * A call that is refused after a shorter wait has lost its time elsewhere, and may be retried.
     */
    private static final long SHORT_WAIT_MILLIS = 1_000;

    /** What a call takes in memory besides its bytes on the wire. */
    private static final int CALL_BYTES = 256;

    private static final PartitionResponse OVERLOADED = new PartitionResponse.Overloaded();
    private static final PartitionResponse TOO_LATE =
            new PartitionResponse.Unavailable("the call waited too long for the node");

    /**
     * A call that has reached the node.
     *
     * @param wireBytes zero for a call from this process, whose router bounds its memory
     */
    public record Arrival(Envelope envelope, PartitionCall call, int wireBytes, long atNanos) {
        /** Returns what it counts for in the bound on waiting calls. */
        public long memoryBytes() {
            long calls =
                    call.request() instanceof PartitionRequest.WriteBatch(var writes)
                            ? writes.size()
                            : 1;
            return wireBytes == 0 ? 0 : calls * CALL_BYTES + wireBytes;
        }

        /** Returns the answer that refuses it. */
        public Envelope refusal(PartitionResponse response) {
            return new Envelope(
                    envelope.to(), envelope.from(), new PartitionAnswer(call.callId(), response));
        }
    }

    /** The calls of one account and kind. Its other calls pass them while their window is full. */
    private static final class CallQueue {
        final Queue<QueuedCall> waiting = new ArrayDeque<>();

        long windowNanos;

        /**
         * The minimum that a call occupies of the window, because a request does not show its
         * page's size.
         */
        long expectedNanos;

        CallQueue(long expectedNanos) {
            this.expectedNanos = expectedNanos;
        }

        /**
         * Returns the number of the call that could begin now; {@code Long.MAX_VALUE} if none
         * could.
         */
        long nextNumber() {
            QueuedCall first = waiting.peek();
            return first == null || windowNanos >= WINDOW_NANOS ? Long.MAX_VALUE : first.number();
        }
    }

    private final class Account {
        final FairQueue<Account>.SubQueue share;
        final CallQueue gets = new CallQueue(0);
        final CallQueue pages = new CallQueue(WINDOW_NANOS / 8);
        final CallQueue writes = new CallQueue(0);
        int waiting;
        long waitingBytes;

        Account(long number) {
            share = queue.newSubQueue(this, number == Tenant.JOBS ? JOBS_PART : 1);
        }

        boolean isIdle() {
            return waiting == 0 && gets.windowNanos + pages.windowNanos + writes.windowNanos == 0;
        }

        CallQueue queueOf(PartitionRequest<?> request) {
            return switch (request) {
                case PartitionRequest.Write _,
                        PartitionRequest.WriteBatch _,
                        PartitionRequest.Prepare _ ->
                        writes;
                case PartitionRequest.Range _,
                        PartitionRequest.ReadItems _,
                        PartitionRequest.ReadChanges _ ->
                        pages;
                default -> gets;
            };
        }

        CallQueue nextQueue() {
            CallQueue reads = pages.nextNumber() < gets.nextNumber() ? pages : gets;
            return reads.nextNumber() < writes.nextNumber() ? reads : writes;
        }

        void updateReadiness() {
            share.setReady(nextQueue().nextNumber() != Long.MAX_VALUE);
        }
    }

    /**
     * @param number rises in the order of arrival
     */
    private record QueuedCall(long number, Arrival arrival) {}

    private record CallKey(Address caller, long callId) {}

    private record StartedCall(
            Account account,
            CallQueue callQueue,
            long costNanos,
            long inWindowNanos,
            long atNanos) {
        void leaveWindow() {
            callQueue.windowNanos -= inWindowNanos;
            account.updateReadiness();
        }
    }

    private final FairShares memory;
    private final Consumer<Envelope> sender;
    private final FairQueue<Account> queue = new FairQueue<>();
    private final TrackedAccounts<Account> accounts =
            new TrackedAccounts<>(Account::new, Account::isIdle);
    private final Contention contention = new Contention();

    /** The calls in the windows of all accounts; the oldest come first. */
    private final SequencedMap<CallKey, StartedCall> started = new LinkedHashMap<>();

    private @Nullable Account lastCharged;
    private long arrivals;
    private long waitingBytes;

    /** How many accounts have calls waiting. */
    private int holders;

    private long refused;

    private long lastWaitNanos;

    /**
     * @param bytesMax of the calls that wait; accounts share them by {@link FairShares}
     * @param sender takes the refusals
     */
    public ClientCalls(long bytesMax, Consumer<Envelope> sender) {
        this.memory = new FairShares(bytesMax);
        this.sender = sender;
    }

    /** Queues a call that has a deadline, or refuses it for lack of memory. */
    public void add(Arrival arrival) {
        long number = arrival.call().tenant().account();
        if (number != Tenant.PROBES) {
            contention.onUse(number, arrival.atNanos());
        }
        Account account = accounts.of(number);
        // The last call that is taken may exceed the bound, so that no call is too large for it.
        if (arrival.memoryBytes() > 0
                && account.waiting > 0
                && !memory.allow(waitingBytes, account.waitingBytes, holders)) {
            sender.accept(arrival.refusal(TOO_BUSY));
            return;
        }
        holders += account.waiting++ == 0 ? 1 : 0;
        account.waitingBytes += arrival.memoryBytes();
        waitingBytes += arrival.memoryBytes();
        account.queueOf(arrival.call().request()).waiting.add(new QueuedCall(arrivals++, arrival));
        account.updateReadiness();
    }

    /** Whether {@link #next} has anything to do. */
    public boolean hasWork() {
        return queue.mayHaveNext();
    }

    /**
     * Takes one call from the queue.
     *
     * @return the call for the shard, with the time that it has left; null if there is none, or if
     *     it was refused
     */
    public @Nullable Envelope next(long nowNanos) {
        lastCharged = null;
        Account account = queue.next();
        if (account == null) {
            return null;
        }
        Envelope call = take(account, account.nextQueue(), nowNanos);
        account.updateReadiness();
        return call;
    }

    private @Nullable Envelope take(Account account, CallQueue callQueue, long nowNanos) {
        Arrival arrival = callQueue.waiting.remove().arrival();
        holders -= --account.waiting == 0 ? 1 : 0;
        account.waitingBytes -= arrival.memoryBytes();
        waitingBytes -= arrival.memoryBytes();
        long waitedNanos = nowNanos - arrival.atNanos();
        lastWaitNanos = waitedNanos;
        long waitedMillis = TimeUnit.NANOSECONDS.toMillis(waitedNanos);
        if (waitedMillis * WAIT_PART > arrival.call().timeLeftMillis()) {
            refused++;
            sender.accept(
                    arrival.refusal(waitedMillis > SHORT_WAIT_MILLIS ? OVERLOADED : TOO_LATE));
            return null;
        }
        if (contention.isShared()) {
            charge(account, callQueue, arrival, nowNanos);
        }
        return waitedMillis <= 0 ? arrival.envelope() : afterWait(arrival, (int) waitedMillis);
    }

    private static Envelope afterWait(Arrival arrival, int waitedMillis) {
        Tenant tenant = arrival.call().tenant();
        Tenant later = new Tenant(tenant.account(), tenant.timeLeftMillis() - waitedMillis);
        return new Envelope(
                arrival.envelope().from(), arrival.envelope().to(), arrival.call().with(later));
    }

    private void charge(Account account, CallQueue callQueue, Arrival arrival, long nowNanos) {
        long costNanos = CallCost.of(arrival.call().request(), arrival.wireBytes());
        CallKey name = new CallKey(arrival.envelope().from(), arrival.call().callId());
        // A read that waits for a record does no work meanwhile.
        boolean waits =
                arrival.call().request() instanceof PartitionRequest.ReadChanges read
                        && read.waits();
        StartedCall call =
                new StartedCall(
                        account,
                        callQueue,
                        costNanos,
                        waits ? 0 : Math.max(costNanos, callQueue.expectedNanos),
                        nowNanos);
        if (started.putIfAbsent(name, call) == null) {
            callQueue.windowNanos += call.inWindowNanos();
        }
        account.share.charge(costNanos);
        lastCharged = account;
    }

    /** Returns how long the call that {@link #next} has just returned has waited. */
    public long lastWaitNanos() {
        return lastWaitNanos;
    }

    /** Whether {@link #took} is wanted for the call that {@link #next} has just returned. */
    public boolean measures() {
        return lastCharged != null;
    }

    /**
     * Charges the time that the shard took to begin the call that {@link #next} has just returned.
     */
    public void took(long nanos) {
        if (lastCharged != null) {
            lastCharged.share.charge(Math.clamp(nanos, 0, MEASURED_NANOS_MAX));
        }
    }

    /** Settles a call's cost and frees its window, if this outgoing message answers it. */
    public void onSend(Envelope envelope) {
        if (started.isEmpty() || !(envelope.message() instanceof PartitionAnswer answer)) {
            return;
        }
        StartedCall call = started.remove(new CallKey(envelope.to(), answer.callId()));
        if (call != null) {
            long costNanos = CallCost.of(answer.response());
            call.account().share.charge(Math.max(0, costNanos - call.costNanos()));
            CallQueue callQueue = call.callQueue();
            if (callQueue.equals(call.account().pages) && costNanos > 0) {
                // A long page counts at once, and is forgotten slowly.
                callQueue.expectedNanos = Math.max(costNanos, callQueue.expectedNanos / 8 * 7);
            }
            call.leaveWindow();
        }
    }

    /** Lets time pass. */
    public void onTick(long nowNanos) {
        while (!started.isEmpty()
                && nowNanos - started.firstEntry().getValue().atNanos() >= IN_WINDOW_NANOS_MAX) {
            started.pollFirstEntry().getValue().leaveWindow();
        }
    }

    public long waitingBytes() {
        return waitingBytes;
    }

    /** Returns how many calls were refused or dropped for their waiting time. */
    public long refused() {
        return refused;
    }
}
