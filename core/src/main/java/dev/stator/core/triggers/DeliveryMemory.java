package dev.stator.core.triggers;

/**
 * The memory for records that are being read, wait, or are being delivered. A quarter is divided
 * equally among the mappings. Of the rest, a mapping takes no more than it leaves free (Choudhury
 * and Hahne, "Dynamic Queue Length Thresholds for Shared-Memory Packet Switches", 1998). So stalled
 * mappings make the events of others smaller, but do not stop them.
 */
final class DeliveryMemory {
    /** Keeps the equal shares small while more mappings may come. */
    private static final int SHARES_MIN = 8;

    private final long totalBytes;
    private final long commonBytes;
    private long equalBytes;
    private long heldBytes;

    DeliveryMemory(long totalBytes) {
        this.totalBytes = totalBytes;
        this.commonBytes = totalBytes - totalBytes / 4;
        divideAmong(0);
    }

    void divideAmong(int mappings) {
        equalBytes = (totalBytes - commonBytes) / Math.max(mappings, SHARES_MIN);
    }

    long heldBytes() {
        return heldBytes;
    }

    /** What one mapping holds. */
    final class Share {
        private long ownBytes;

        boolean take(long bytes) {
            long own = ownBytes + bytes;
            long all = heldBytes + bytes;
            boolean fits = (own <= equalBytes && all <= totalBytes) || own <= commonBytes - all;
            return fits && add(bytes);
        }

        /** Takes room for one record. A mapping that holds nothing may take all that is free. */
        boolean takeRecord(long bytes) {
            // Otherwise a record that is larger than the memory would stop its shard for ever.
            boolean fits = heldBytes == 0 || heldBytes + bytes <= commonBytes;
            return take(bytes) || (isEmpty() && fits && add(bytes));
        }

        void release(long bytes) {
            add(-bytes);
        }

        boolean isEmpty() {
            return ownBytes == 0;
        }

        /** Whether others have taken so much since that this one should drop what it can. */
        boolean isExcessive() {
            return ownBytes > equalBytes && ownBytes > 2 * (commonBytes - heldBytes);
        }

        private boolean add(long bytes) {
            ownBytes += bytes;
            heldBytes += bytes;
            return true;
        }
    }
}
