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
 * <p>A mapping without room for one record waits in line, and the others give way: they drop the
 * records that they cannot send, and cut off the calls that do not take their events in time. The
 * line is a multilevel feedback queue: a mapping that needs less time comes first, and those that
 * need much use a smaller pool, so that they delay only each other.
 */
final class DeliveryMemory {
    /**
     * The time for taking an event that a mapping with prompt answers gets. Functions that stall
     * together hold up the line for this long, once for each time that their records fill the pool.
     */
    private static final long PATIENCE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long PATIENCE_NANOS_MAX = PATIENCE_NANOS_MIN << 9;

    /** From here on it uses the smaller pool. One cut after prompt answers may be bad luck. */
    private static final long SLOW_NANOS = PATIENCE_NANOS_MIN << 2;

    private static final long RELIEF_NANOS = PATIENCE_NANOS_MIN / 4;

    /** Keeps the equal shares small while more mappings may come. */
    private static final int SHARES_MIN = 8;

    /** A record up to this size comes with the answer to a read that has waited for it. */
    private static final int WAIT_BYTES = 4 << 10;

    interface Owner {
        /** Repeats the reservations that were refused. */
        void memoryReleased();

        /** Drops what it cannot send, and cuts off the calls that have been sending for so long. */
        void giveWay(long patienceNanos);
    }

    private final ConsumerPort port;
    private final long sixteenthBytes;
    private final Pool prompt;
    private final Pool slow;
    private long equalBytes;
    private long freeWaitBytes;
    private long heldBytes;
    private long tickets;

    DeliveryMemory(ConsumerPort port, long totalBytes) {
        this.port = port;
        sixteenthBytes = totalBytes / 16;
        freeWaitBytes = sixteenthBytes;
        prompt = new Pool(10 * sixteenthBytes);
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
                        Comparator.<Share>comparingLong(share -> share.patienceNanos)
                                .thenComparingLong(share -> share.ticket));
        private final SequencedSet<Share> holders = new LinkedHashSet<>();
        private final long totalBytes;
        private long takenBytes;
        private boolean hasTimer;

        Pool(long totalBytes) {
            this.totalBytes = totalBytes;
        }

        void relieveSoon() {
            if (!hasTimer && !waiting.isEmpty()) {
                hasTimer = true;
                port.after(RELIEF_NANOS, this::relieve);
            }
        }

        private void relieve() {
            hasTimer = false;
            for (Share holder : List.copyOf(holders)) {
                if (!waiting.isEmpty()) {
                    holder.owner.giveWay(
                            Math.min(holder.patienceNanos, waiting.first().patienceNanos));
                }
            }
            serve();
            relieveSoon();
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
        private Pool pool = prompt;
        private long ownBytes;

        /** The part of them that is from the pool. */
        private long pooledBytes;

        /**
         * How long its calls may take for their events while another mapping waits. It starts
         * behind those that have had answers.
         */
        private long patienceNanos = 2 * PATIENCE_NANOS_MIN;

        /** Its place in the line; zero if it does not wait. */
        private long ticket;

        Share(Owner owner) {
            this.owner = owner;
        }

        /** Takes room for a page, and returns for how many records. */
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
            if (ownBytes == 0 && ticket == 0) {
                ticket = ++tickets;
                pool.waiting.add(this);
                pool.relieveSoon();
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

        /** Also adapts to a changed equal share. It changes its pool when it has nothing of it. */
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
                pool = patienceNanos < SLOW_NANOS ? prompt : slow;
            }
        }

        /**
         * Only an answer shortens the patience. That an event was sent proves nothing, since a
         * small one fits into the buffers of a connection that nobody reads.
         */
        void noteAnswered(long sendNanos) {
            while (patienceNanos > PATIENCE_NANOS_MIN && sendNanos < patienceNanos / 2) {
                setPatience(patienceNanos / 2);
            }
        }

        /**
         * A cut before its own time does not count, or it would stay behind its equals for ever.
         */
        void noteCutOff(long sendNanos) {
            if (sendNanos >= patienceNanos && patienceNanos < PATIENCE_NANOS_MAX) {
                setPatience(2 * patienceNanos);
            }
        }

        private void setPatience(long nanos) {
            boolean waits = pool.waiting.remove(this);
            patienceNanos = nanos;
            release(0);
            if (waits) {
                pool.waiting.add(this);
                pool.relieveSoon();
            }
        }

        /** Returns the bytes that a waiting read may bring; zero while too many others wait. */
        int reserveWait() {
            int bytes = freeWaitBytes < WAIT_BYTES ? 0 : WAIT_BYTES;
            freeWaitBytes -= bytes;
            return bytes;
        }

        void releaseWait(int bytes) {
            freeWaitBytes += bytes;
        }

        void serveWaiting() {
            pool.serve();
        }

        boolean isWaiting() {
            return ticket != 0;
        }

        void stopWaiting() {
            if (ticket != 0) {
                pool.waiting.remove(this);
                ticket = 0;
            }
        }

        /** Mappings whose functions stall give way before anyone has to wait. */
        boolean mustGiveWay(boolean isStalled) {
            return !pool.waiting.isEmpty() || (isStalled && pool.takenBytes > pool.totalBytes / 4);
        }

        boolean isInTheWay() {
            return pooledBytes > 0 && mustGiveWay(false);
        }
    }
}
