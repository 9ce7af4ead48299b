package dev.stator.storagenode.partition;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.store.StoreRange;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A time that no timestamp in a replica's store exceeds. While the clock is above it, a write needs
 * no old item to get a later timestamp.
 *
 * <p>The partition's state has such a bound once the log has a {@link Command.TimestampsBounded}.
 * To propose that, a leader scans its items, a page for every few writes that had to read.
 */
final class TimestampBound {
    static final int PAGE_ITEMS = 256;
    static final int PAGE_BYTES = 256 << 10;

    /** A page takes about as long as the reads of this many writes. */
    static final int WRITES_PER_PAGE = 32;

    private final PartitionHost host;
    private final InternalCommands commands;
    private final Supplier<StoreRange> items;

    private boolean isKnown;

    /** The latest timestamp that is committed, as far as this replica has seen them. */
    private long committedMicros;

    /** The {@link #committedMicros} at the store's last report of progress. */
    private long storedMicros;

    /** The latest timestamp that this replica has proposed for an item. */
    private long proposedMicros;

    /** The last key that was scanned. */
    private byte @Nullable [] lastKey;

    private boolean hasSeenAll;
    private boolean isBusy;
    private int writesUntilPage;
    private int repairCount;

    /**
     * @param items supplies the partition's keys, which splits narrow
     */
    TimestampBound(
            PartitionHost host,
            InternalCommands commands,
            Supplier<StoreRange> items,
            PartitionState stored) {
        this.host = host;
        this.commands = commands;
        this.items = items;
        committed(0, stored);
    }

    /** Returns the bound for the items that are not cached, or {@link PartitionState#UNBOUNDED}. */
    long ofStoredItems() {
        return isKnown ? storedMicros : PartitionState.UNBOUNDED;
    }

    void proposed(long timestampMicros) {
        proposedMicros = Math.max(proposedMicros, timestampMicros);
    }

    /** Takes the latest timestamp of a committed entry's items, and the state after the entry. */
    void committed(long timestampMicros, PartitionState after) {
        committedMicros = Math.max(committedMicros, timestampMicros);
        if (!isKnown && after.timestampBoundMicros() != PartitionState.UNBOUNDED) {
            isKnown = true;
            committedMicros = after.timestampBoundMicros();
            storedMicros = committedMicros;
        }
    }

    /** Raises the bound, because the store has applied entries whose items may now be evicted. */
    void applied() {
        storedMicros = committedMicros;
    }

    /** Restarts the scan, because wrong rows were replaced. */
    void onRepaired() {
        repairCount++;
        lastKey = null;
        hasSeenAll = false;
    }

    /** Notes that a blind write has to read. Only a leader that serves may call it. */
    void onForcedRead() {
        if (isKnown || isBusy || host.featureLevel() < FeatureLevel.BLIND_WRITES) {
            return;
        }
        if (hasSeenAll) {
            propose();
        } else if (--writesUntilPage <= 0) {
            writesUntilPage = WRITES_PER_PAGE;
            new TimestampPage().read();
        }
    }

    private void propose() {
        long micros = Math.max(committedMicros, proposedMicros);
        isBusy =
                commands.propose(
                        CommandCodec.encode(new Command.TimestampsBounded(micros)),
                        new InternalCommands.Callback() {
                            @Override
                            public void lost() {
                                isBusy = false;
                            }
                        });
    }

    /**
     * One page of the scan. A write that the store still lacks was committed since the replica
     * opened, and so is counted already.
     */
    private final class TimestampPage implements PartitionHost.Collector, PartitionHost.ScanEnd {
        private byte @Nullable [] last;
        private long micros;
        private int count;
        private int bytes;
        private final int repairCountBefore = repairCount;

        void read() {
            StoreRange range = items.get();
            byte[] from = lastKey == null ? range.from() : StoreRange.after(lastKey);
            if (Arrays.compareUnsigned(from, range.to()) >= 0) {
                hasSeenAll = true;
                return;
            }
            isBusy = true;
            host.scan(from, range.to(), true, this, this);
        }

        @Override
        public boolean collect(byte[] key, byte[] value) {
            last = key;
            if (StoreKey.isItem(key)) {
                micros = Math.max(micros, timestampOf(value));
            }
            count++;
            bytes += value.length;
            return !isFull();
        }

        private boolean isFull() {
            return count >= PAGE_ITEMS || bytes >= PAGE_BYTES;
        }

        /**
         * Returns zero for an undecodable value, which a write replaces regardless of its
         * timestamp.
         */
        private static long timestampOf(byte[] value) {
            try {
                return StoredItem.parse(value).timestampMicros();
            } catch (MalformedEncodingException _) {
                return 0;
            }
        }

        @Override
        public void done() {
            isBusy = false;
            committedMicros = Math.max(committedMicros, micros);
            if (repairCount == repairCountBefore) {
                lastKey = last;
                hasSeenAll = !isFull();
            }
        }

        @Override
        public void damaged() {
            isBusy = false;
        }
    }
}
