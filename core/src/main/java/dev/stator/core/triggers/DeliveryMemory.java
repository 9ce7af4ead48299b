package dev.stator.core.triggers;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * The memory for records that are being read, wait, or are being delivered. A quarter is set aside:
 * part of it for the reads that wait for a record, and the remainder in equal shares for the
 * mappings. Of the rest, a mapping takes no more than it leaves free (Choudhury and Hahne, "Dynamic
 * Queue Length Thresholds for Shared-Memory Packet Switches", 1998).
 *
 * <p>Mappings with slow functions together leave a third of that rest to the others. They also give
 * way to mappings that have no room for a single record.
 */
final class DeliveryMemory {
    /** Keeps the equal shares small while more mappings may come. */
    private static final int SHARES_MIN = 8;

    /** A record up to this size comes with the answer to a read that has waited for it. */
    private static final int WAIT_BYTES = 4 << 10;

    /** The shares that hold nothing and were refused a record, in the order of their refusals. */
    private final SequencedSet<Share> waiting = new LinkedHashSet<>();

    private final long totalBytes;
    private final long commonBytes;
    private final long slowBytesMax;
    private long equalBytes;
    private long heldBytes;
    private long slowBytes;
    private long freeWaitBytes;

    DeliveryMemory(long totalBytes) {
        this.freeWaitBytes = totalBytes / 16;
        this.totalBytes = totalBytes - freeWaitBytes;
        this.commonBytes = totalBytes - totalBytes / 4;
        this.slowBytesMax = commonBytes - commonBytes / 3;
        divideAmong(0);
    }

    void divideAmong(int mappings) {
        equalBytes = (totalBytes - commonBytes) / Math.max(mappings, SHARES_MIN);
    }

    long heldBytes() {
        return heldBytes;
    }

    void serveWaiting() {
        List.copyOf(waiting).forEach(share -> share.retry.run());
    }

    /** What one mapping holds. */
    final class Share {
        private final Runnable retry;
        private long ownBytes;
        private boolean isSlow;

        /**
         * @param retry repeats a reservation that was refused
         */
        Share(Runnable retry) {
            this.retry = retry;
        }

        /** Takes room for a page, and returns for how many records. */
        int reserve(int records, long recordBytes) {
            // Small remainders are left alone, or the pages of many shards would shrink for good.
            int least = isEmpty() ? 1 : Math.max(1, records / 4);
            for (int limit = records; limit >= least; limit /= 2) {
                long bytes = limit * recordBytes;
                boolean mayTake = ownBytes + bytes <= equalBytes || !givesWay();
                if (mayTake && (limit == 1 ? takeRecord(bytes) : take(bytes))) {
                    return limit;
                }
            }
            if (isEmpty()) {
                waiting.add(this);
            }
            return 0;
        }

        private boolean take(long bytes) {
            long own = ownBytes + bytes;
            long all = heldBytes + bytes;
            boolean fitsCommon =
                    own <= commonBytes - all && (!isSlow || slowBytes + bytes <= slowBytesMax);
            return (fitsCommon || (own <= equalBytes && all <= totalBytes)) && grant(bytes);
        }

        /** Takes room for one record. A mapping that holds nothing may take all that is free. */
        boolean takeRecord(long bytes) {
            // Otherwise a record that is larger than the memory would stop its shard for ever.
            boolean fits = heldBytes == 0 || heldBytes + bytes <= commonBytes;
            boolean mayTake = isEmpty() && (!isSlow || slowBytes < slowBytesMax);
            return take(bytes) || (mayTake && fits && grant(bytes));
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

        void release(long bytes) {
            add(-bytes);
        }

        void setSlow(boolean slow) {
            long bytes = ownBytes;
            add(-bytes);
            isSlow = slow;
            add(bytes);
        }

        boolean isWaiting() {
            return waiting.contains(this);
        }

        void stopWaiting() {
            waiting.remove(this);
        }

        /** Whether others have taken or need so much that this one should drop what it can. */
        boolean isExcessive() {
            return ownBytes > equalBytes
                    && (givesWay() || ownBytes > 2 * (commonBytes - heldBytes));
        }

        private boolean isEmpty() {
            return ownBytes == 0;
        }

        private boolean givesWay() {
            return isSlow && !waiting.isEmpty() && !waiting.getFirst().equals(this);
        }

        private boolean grant(long bytes) {
            stopWaiting();
            add(bytes);
            return true;
        }

        private void add(long bytes) {
            ownBytes += bytes;
            heldBytes += bytes;
            slowBytes += isSlow ? bytes : 0;
        }
    }
}
