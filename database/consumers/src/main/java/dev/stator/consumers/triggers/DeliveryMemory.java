package dev.stator.consumers.triggers;

import dev.stator.consumers.streams.ConsumerPort;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * The memory for records, from their read until their event is sent. Each mapping has a small equal
 * share. Beyond it, a mapping takes from a pool no more than it leaves free (Choudhury and Hahne,
 * "Dynamic Queue Length Thresholds for Shared-Memory Packet Switches", 1998).
 *
 * <p>A mapping that cannot get memory for one record waits, and the others yield memory: they drop
 * the records that they cannot send, and abort the calls that do not send their events within the
 * send timeout. The waiting mappings form a multilevel feedback queue: a mapping that needs less
 * time comes first, and those that need much use a smaller pool, so that they delay only each
 * other.
 */
final class DeliveryMemory {
    /**
     * The send timeout of a mapping whose function answers quickly. Functions that stall together
     * delay the waiting mappings for this long, once for each time that their records fill the
     * pool.
     */
    private static final long SEND_TIMEOUT_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long SEND_TIMEOUT_NANOS_MAX = SEND_TIMEOUT_NANOS_MIN << 9;

    /**
     * From this send timeout on, a mapping uses the smaller pool. One abort after quick answers may
     * be chance, and does not reach it.
     */
    private static final long SLOW_NANOS = SEND_TIMEOUT_NANOS_MIN << 2;

    private static final long RECLAIM_NANOS = SEND_TIMEOUT_NANOS_MIN / 4;

    /** Keeps the equal shares small while more mappings may come. */
    private static final int SHARES_MIN = 8;

    /** A long poll returns a record up to this size directly. */
    private static final int LONG_POLL_BYTES = 4 << 10;

    interface Owner {
        /** Retries the reservations that were refused. */
        void memoryReleased();

        /**
         * Drops the records that cannot be sent, and aborts the calls that have been sending for
         * this long.
         */
        void yieldMemory(long sendTimeoutNanos);
    }

    private final ConsumerPort port;
    private final long sixteenthBytes;
    private final Pool fast;
    private final Pool slow;
    private long equalBytes;
    private long freeLongPollBytes;
    private long heldBytes;
    private long lastWaitOrder;

    DeliveryMemory(ConsumerPort port, long totalBytes) {
        this.port = port;
        sixteenthBytes = totalBytes / 16;
        freeLongPollBytes = sixteenthBytes;
        fast = new Pool(10 * sixteenthBytes);
        slow = new Pool(2 * sixteenthBytes);
        divideAmong(0);
    }

    void divideAmong(int mappings) {
        equalBytes = 3 * sixteenthBytes / Math.max(mappings, SHARES_MIN);
    }

    long heldBytes() {
        return heldBytes;
    }

    private final class Pool {
        private final NavigableSet<Share> waiting =
                new TreeSet<>(
                        Comparator.<Share>comparingLong(share -> share.sendTimeoutNanos)
                                .thenComparingLong(share -> share.waitOrder));
        private final SequencedSet<Share> holders = new LinkedHashSet<>();
        private final long totalBytes;
        private long takenBytes;
        private boolean hasTimer;

        Pool(long totalBytes) {
            this.totalBytes = totalBytes;
        }

        void scheduleReclaim() {
            if (!hasTimer && !waiting.isEmpty()) {
                hasTimer = true;
                port.after(RECLAIM_NANOS, this::reclaim);
            }
        }

        private void reclaim() {
            hasTimer = false;
            for (Share holder : List.copyOf(holders)) {
                if (!waiting.isEmpty()) {
                    holder.owner.yieldMemory(
                            Math.min(holder.sendTimeoutNanos, waiting.first().sendTimeoutNanos));
                }
            }
            serve();
            scheduleReclaim();
        }

        void serve() {
            Share served = null;
            while (!waiting.isEmpty() && !waiting.first().equals(served)) {
                served = waiting.first();
                served.owner.memoryReleased();
            }
        }
    }

    /** What one mapping holds. */
    final class Share {
        private final Owner owner;
        private Pool pool = fast;
        private long ownBytes;

        /** The part of {@link #ownBytes} that comes from the pool. */
        private long pooledBytes;

        /**
         * How long its calls may take to send their events while another mapping waits. A new
         * mapping ranks behind those that have had quick answers.
         */
        private long sendTimeoutNanos = 2 * SEND_TIMEOUT_NANOS_MIN;

        /** Its order of arrival among the waiting mappings; zero if it does not wait. */
        private long waitOrder;

        Share(Owner owner) {
            this.owner = owner;
        }

        /** Reserves memory for a page, and returns the number of records that fit. */
        int reserve(int records, long recordBytes) {
            boolean isNext = pool.waiting.isEmpty() || pool.waiting.first().equals(this);
            // Small remainders are left alone, or the pages of many shards would shrink for good.
            int least = ownBytes == 0 ? 1 : Math.max(1, records / 4);
            for (int limit = records; limit >= least; limit /= 2) {
                long bytes = limit * recordBytes;
                if ((isNext || ownBytes + bytes <= equalBytes) && take(bytes, limit == 1)) {
                    return limit;
                }
            }
            if (ownBytes == 0 && waitOrder == 0) {
                waitOrder = ++lastWaitOrder;
                pool.waiting.add(this);
                pool.scheduleReclaim();
            }
            return 0;
        }

        /** A first record may take all that is free, and an unused pool takes one of any size. */
        boolean take(long bytes, boolean isOneRecord) {
            long wanted = ownBytes + bytes - equalBytes;
            long others = pool.takenBytes - pooledBytes;
            long free = pool.totalBytes - others;
            boolean fits =
                    wanted <= 0
                            || wanted * (2 + pool.waiting.size()) <= free
                            || (isOneRecord && ownBytes == 0 && (wanted <= free || others == 0));
            if (fits) {
                stopWaiting();
                release(-bytes);
            }
            return fits;
        }

        /**
         * Releases memory, and adapts to a changed equal share. A mapping changes pools only while
         * it holds no pooled memory.
         */
        void release(long bytes) {
            ownBytes -= bytes;
            heldBytes -= bytes;
            pool.takenBytes -= pooledBytes;
            pooledBytes = Math.max(0, ownBytes - equalBytes);
            pool.takenBytes += pooledBytes;
            if (pooledBytes > 0) {
                pool.holders.add(this);
            } else if (!pool.waiting.contains(this)) {
                pool.holders.remove(this);
                pool = sendTimeoutNanos < SLOW_NANOS ? fast : slow;
            }
        }

        /**
         * Only an answer shortens the send timeout. That an event was sent proves nothing, since a
         * small one fits into the buffers of a connection that the function does not read.
         */
        void noteAnswered(long sendNanos) {
            while (sendTimeoutNanos > SEND_TIMEOUT_NANOS_MIN && sendNanos < sendTimeoutNanos / 2) {
                setSendTimeout(sendTimeoutNanos / 2);
            }
        }

        /**
         * Doubles the send timeout. An abort before the mapping's own timeout does not count, or
         * the mapping would rank behind equally fast ones forever.
         */
        void noteAborted(long sendNanos) {
            if (sendNanos >= sendTimeoutNanos && sendTimeoutNanos < SEND_TIMEOUT_NANOS_MAX) {
                setSendTimeout(2 * sendTimeoutNanos);
            }
        }

        private void setSendTimeout(long nanos) {
            boolean waits = pool.waiting.remove(this);
            sendTimeoutNanos = nanos;
            release(0);
            if (waits) {
                pool.waiting.add(this);
                pool.scheduleReclaim();
            }
        }

        /** Reserves the bytes that a long poll may return; zero while too many others are open. */
        int reserveLongPoll() {
            int bytes = freeLongPollBytes < LONG_POLL_BYTES ? 0 : LONG_POLL_BYTES;
            freeLongPollBytes -= bytes;
            return bytes;
        }

        void releaseLongPoll(int bytes) {
            freeLongPollBytes += bytes;
        }

        void serveWaiting() {
            pool.serve();
        }

        boolean isWaiting() {
            return waitOrder != 0;
        }

        void stopWaiting() {
            if (waitOrder != 0) {
                pool.waiting.remove(this);
                waitOrder = 0;
            }
        }

        /** Mappings whose functions stall yield memory before any other has to wait. */
        boolean mustYieldMemory(boolean isStalled) {
            return !pool.waiting.isEmpty() || (isStalled && pool.takenBytes > pool.totalBytes / 4);
        }

        boolean blocksOthers() {
            return pooledBytes > 0 && mustYieldMemory(false);
        }
    }
}
