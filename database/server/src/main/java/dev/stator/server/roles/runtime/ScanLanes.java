package dev.stator.server.roles.runtime;

import dev.stator.protocol.admission.FairQueue;
import dev.stator.protocol.admission.TrackedAccounts;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps the scans of one table or account from holding up those of others. Each table has a lane,
 * in which its scans wait in their order. A lane has only some of the threads at a time, and fewer
 * while its scans take long. The partitions bound how many scans wait.
 *
 * <p>The scans that their lanes let pass get the threads through a {@link FairQueue}, by account
 * and by the time that they take. No account gets the last thread. Within an account, the slow
 * lanes together keep one thread, or every other turn; beyond that the quick lanes go first.
 *
 * <p>For any thread.
 */
final class ScanLanes {
    /** A full page takes less, unless many deleted items lie between its items. */
    static final long LONG_SCAN_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** How many threads there are, and how many of them a lane gets. */
    record Threads(int all, int ofALane, int ofASlowLane) {}

    private final Executor executor;
    private final Threads threads;
    private final LongSupplier clock;

    /** Those that have let a scan pass which has not ended. */
    private final Map<Long, Lane> lanes = new HashMap<>();

    private final FairQueue<Account> turns = new FairQueue<>();
    private final TrackedAccounts<Account> accounts =
            new TrackedAccounts<>(_ -> new Account(), account -> account.scans == 0);
    private int running;
    private boolean stopped;

    private static final class Lane {
        private final long id;
        private final Queue<Scan> waiting = new ArrayDeque<>();
        private int passed;
        private boolean lastTookLong;

        Lane(long id) {
            this.id = id;
        }
    }

    private final class Account {
        private final FairQueue<Account>.SubQueue flow = turns.newSubQueue(this, 1);

        // The scans that their lanes have let pass, and that wait for a thread.
        private final Queue<Scan> quick = new ArrayDeque<>();
        private final Queue<Scan> slow = new ArrayDeque<>();

        private int runningSlow;
        private boolean lastWasSlow;

        private int scans;
        private int running;
        private long lastTookNanos;

        /** What the running scans were charged in advance. */
        private long prepaidNanos;

        /**
         * A scan is expected to take as long as the last one, or an account would begin several.
         */
        Scan begin() {
            lastWasSlow =
                    !slow.isEmpty() && (quick.isEmpty() || (runningSlow == 0 && !lastWasSlow));
            Scan scan = (lastWasSlow ? slow : quick).remove();
            runningSlow += lastWasSlow ? 1 : 0;
            running++;
            prepay(running * lastTookNanos);
            return scan;
        }

        void end(boolean wasSlow, long tookNanos) {
            runningSlow -= wasSlow ? 1 : 0;
            running--;
            scans--;
            lastTookNanos = tookNanos;
            prepaidNanos -= tookNanos;
            prepay(0);
        }

        private void prepay(long nanos) {
            flow.charge(Math.max(0, nanos - prepaidNanos));
            prepaidNanos = Math.max(prepaidNanos, nanos);
            tellQueue();
        }

        void tellQueue() {
            flow.setReady(!(quick.isEmpty() && slow.isEmpty()) && running < threads.all() - 1);
        }
    }

    private record Scan(Lane lane, Account account, Runnable work) {}

    ScanLanes(Executor executor, Threads threads, LongSupplier clock) {
        this.executor = executor;
        this.threads = threads;
        this.clock = clock;
    }

    synchronized void execute(long laneId, long accountNumber, Runnable work) {
        Lane lane = lanes.computeIfAbsent(laneId, Lane::new);
        Account account = accounts.of(accountNumber);
        account.scans++;
        lane.waiting.add(new Scan(lane, account, work));
        startWaiting(lane);
    }

    /** No further scan begins. */
    synchronized void stop() {
        stopped = true;
    }

    private void startWaiting(Lane lane) {
        int passedMax = lane.lastTookLong ? threads.ofASlowLane() : threads.ofALane();
        while (lane.passed < passedMax && !lane.waiting.isEmpty()) {
            Scan scan = lane.waiting.remove();
            lane.passed++;
            (lane.lastTookLong ? scan.account().slow : scan.account().quick).add(scan);
            scan.account().tellQueue();
        }
        while (!stopped && running < threads.all()) {
            Account account = turns.next();
            if (account == null) {
                return;
            }
            Scan scan = account.begin();
            boolean isSlow = account.lastWasSlow;
            running++;
            executor.execute(() -> run(scan, isSlow));
        }
    }

    private void run(Scan scan, boolean isSlow) {
        long beganNanos = clock.getAsLong();
        try {
            scan.work().run();
        } finally {
            ended(scan, isSlow, clock.getAsLong() - beganNanos);
        }
    }

    private synchronized void ended(Scan scan, boolean wasSlow, long tookNanos) {
        running--;
        scan.account().end(wasSlow, Math.max(tookNanos, 0));
        Lane lane = scan.lane();
        lane.passed--;
        lane.lastTookLong = tookNanos >= LONG_SCAN_NANOS;
        startWaiting(lane);
        if (lane.passed == 0) {
            lanes.remove(lane.id);
        }
    }
}
