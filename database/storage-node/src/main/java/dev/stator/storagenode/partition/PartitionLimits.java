package dev.stator.storagenode.partition;

import dev.stator.protocol.format.CommandCodec;

/**
 * The bounds on what one partition holds at a time. A request that meets a full queue is answered
 * {@code Unavailable}, and has no effect.
 */
public final class PartitionLimits {
    /** Writes that are proposed and not yet committed. */
    static final int PENDING_WRITES_MAX = 2_048;

    /** The size of the pending writes' commands. The last accepted one may exceed it. */
    static final int PENDING_BYTES_MAX = 16 << 20;

    /** Writes that wait for the item of one key to be read. */
    static final int WAITING_WRITES_PER_KEY_MAX = 256;

    /**
     * Writes that wait for an item to be read, or that change nothing and wait for the commit of
     * the image that they saw.
     */
    static final int WAITING_WRITES_MAX = 2_048;

    /** Reads of single items that the store has not answered. */
    static final int GETS_MAX = 2_048;

    /** Range reads that the store has not answered; each may hold a page. */
    static final int SCANS_MAX = 64;

    /**
     * A page ends with the item that makes it this long, whatever was asked for. DynamoDB also
     * returns that item (dynalite, test/query.js).
     */
    static final int PAGE_BYTES_MAX = 1 << 20;

    /**
     * The size at which a stream's page ends if it comes from the log in memory. The shard's thread
     * decodes that page, and all its other groups wait meanwhile.
     */
    static final int MEMORY_CHANGES_BYTES_MAX = 256 << 10;

    /**
     * Bytes of change records that an index of the table has not applied. From here on writes are
     * throttled, as DynamoDB does where an index cannot keep up.
     */
    public static final long RECORD_BYTES_MAX = 64L << 20;

    /** Items that transactions have prepared. */
    static final int PREPARED_ITEMS_MAX = 10_000;

    /**
     * The longest command that prepares an item. It leaves space for the old image, which the
     * commit may add.
     */
    static final int PREPARE_BYTES_MAX = CommandCodec.COMMAND_BYTES_MAX - (512 << 10);

    /** How far the timestamp of a transaction may be from the leader's clock, before or after. */
    static final long PREPARE_SKEW_MILLIS = 10_000;

    /**
     * The age at which an intent counts as stalled, so that a router recovers its transaction.
     * Clients of DynamoDB are advised to wait as long (API reference,
     * TransactionInProgressException).
     */
    static final long STALLED_MILLIS = 5_000;

    private PartitionLimits() {}

    /**
     * Returns the longest command. An item that just fits in another region needs more here, for
     * its version and its old keys.
     */
    static int commandBytesMax(boolean isOfReplication) {
        return CommandCodec.COMMAND_BYTES_MAX + (isOfReplication ? 512 << 10 : 0);
    }
}
