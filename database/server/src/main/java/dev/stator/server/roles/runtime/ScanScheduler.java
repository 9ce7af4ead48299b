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
 * Shares the scan threads, so that the scans of one table or account do not hold up those of
 * others. A scan passes two stages:
 *
 * <ol>
 *   <li>It waits in its table's FIFO queue, which admits only a few scans at a time. A table whose
 *       last scan took long counts as slow, and admits fewer. The partitions bound how many scans
 *       wait.
 *   <li>Once admitted, it gets a thread through a {@link FairQueue}, which charges each account for
 *       the time of its scans. Within an account, quick tables go first. But a slow table's scan
 *       goes first if none is running and the account's previous scan was of a quick table, so slow
 *       tables do not starve.
 * </ol>
 *
 * <p>No account ever holds all threads. Any thread may use this class.
 */
final class ScanScheduler {
    /**
     * A scan that takes this long is slow. A full page takes less, unless many deleted items lie
     * between its items.
     */
    static final long LONG_SCAN_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** How many threads there are, and how many of them one table gets. */
    record ThreadLimits(int all, int perTable, int perSlowTable) {}

    private final Executor executor;
    private final ThreadLimits threads;
    private final LongSupplier clock;

    /** The queues that have an admitted scan which has not ended. */
    private final Map<Long, TableQueue> queues = new HashMap<>();

    private final FairQueue<AccountScans> fairQueue = new FairQueue<>();
    private final TrackedAccounts<AccountScans> accounts =
            new TrackedAccounts<>(_ -> new AccountScans(), account -> account.scans == 0);
    private int running;
    private boolean stopped;

    private static final class TableQueue {
        private final long id;
        private final Queue<QueuedScan> waiting = new ArrayDeque<>();
        private int admitted;
        private boolean lastTookLong;

        TableQueue(long id) {
            this.id = id;
        }
    }

    private final class AccountScans {
        private final FairQueue<AccountScans>.SubQueue subQueue = fairQueue.newSubQueue(this, 1);

        // The admitted scans that wait for a thread.
        private final Queue<QueuedScan> quick = new ArrayDeque<>();
        private final Queue<QueuedScan> slow = new ArrayDeque<>();

        private int runningSlow;
        private boolean lastWasSlow;

        private int scans;
        private int running;
        private long lastTookNanos;

        /** What the running scans were charged in advance. */
        private long prepaidNanos;

        /**
         * Takes the next scan, and charges the last scan's duration in advance. Otherwise an
         * account could start several scans before it is charged.
         */
        QueuedScan begin() {
            lastWasSlow =
                    !slow.isEmpty() && (quick.isEmpty() || (runningSlow == 0 && !lastWasSlow));
            QueuedScan scan = (lastWasSlow ? slow : quick).remove();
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
            subQueue.charge(Math.max(0, nanos - prepaidNanos));
            prepaidNanos = Math.max(prepaidNanos, nanos);
            updateReady();
        }

        void updateReady() {
            subQueue.setReady(!(quick.isEmpty() && slow.isEmpty()) && running < threads.all() - 1);
        }
    }

    private record QueuedScan(TableQueue queue, AccountScans account, Runnable work) {}

    ScanScheduler(Executor executor, ThreadLimits threads, LongSupplier clock) {
        this.executor = executor;
        this.threads = threads;
        this.clock = clock;
    }

    synchronized void execute(long queueId, long accountNumber, Runnable work) {
        TableQueue queue = queues.computeIfAbsent(queueId, TableQueue::new);
        AccountScans account = accounts.of(accountNumber);
        account.scans++;
        queue.waiting.add(new QueuedScan(queue, account, work));
        startWaiting(queue);
    }

    /** No further scan begins. */
    synchronized void stop() {
        stopped = true;
    }

    private void startWaiting(TableQueue queue) {
        int admittedMax = queue.lastTookLong ? threads.perSlowTable() : threads.perTable();
        while (queue.admitted < admittedMax && !queue.waiting.isEmpty()) {
            QueuedScan scan = queue.waiting.remove();
            queue.admitted++;
            (queue.lastTookLong ? scan.account().slow : scan.account().quick).add(scan);
            scan.account().updateReady();
        }
        while (!stopped && running < threads.all()) {
            AccountScans account = fairQueue.next();
            if (account == null) {
                return;
            }
            QueuedScan scan = account.begin();
            boolean isSlow = account.lastWasSlow;
            running++;
            executor.execute(() -> run(scan, isSlow));
        }
    }

    private void run(QueuedScan scan, boolean isSlow) {
        long beganNanos = clock.getAsLong();
        try {
            scan.work().run();
        } finally {
            ended(scan, isSlow, clock.getAsLong() - beganNanos);
        }
    }

    private synchronized void ended(QueuedScan scan, boolean wasSlow, long tookNanos) {
        running--;
        scan.account().end(wasSlow, Math.max(tookNanos, 0));
        TableQueue queue = scan.queue();
        queue.admitted--;
        queue.lastTookLong = tookNanos >= LONG_SCAN_NANOS;
        startWaiting(queue);
        if (queue.admitted == 0) {
            queues.remove(queue.id);
        }
    }
}
