package dev.stator.storagenode.indexes;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.store.StoreRange;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.partition.PartitionHost.ScanEnd;
import org.jspecify.annotations.Nullable;

/** Collects a page of what a feed reads. Used by one thread at a time. */
abstract class FeedPage implements Collector {
    /** A page ends at this many records or items, or at {@link FeedHost#PAGE_BYTES}. */
    private static final int COUNT_MAX = 1_000;

    private long bytes;
    private int count;
    private byte @Nullable [] corruptKey;
    private String corruptDetail = "";

    boolean full() {
        return bytes >= FeedHost.PAGE_BYTES || count >= COUNT_MAX;
    }

    void count(long sizeBytes) {
        bytes += sizeBytes;
        count++;
    }

    abstract void add(byte[] key, byte[] value);

    /** Returns whether the page continues after a row that cannot be decoded. */
    abstract boolean skipsUndecodable();

    @Override
    public boolean collect(byte[] key, byte[] value) {
        try {
            add(key, value);
        } catch (MalformedEncodingException e) {
            corruptKey = key;
            corruptDetail = String.valueOf(e.getMessage());
            return skipsUndecodable();
        }
        count(value.length);
        return !full();
    }

    /**
     * Fills the page from the store.
     *
     * @param then does not run if the page ends at a row that cannot be decoded
     */
    void read(FeedHost host, StoreRange range, Runnable then) {
        host.scan(
                range,
                this,
                new ScanEnd() {
                    @Override
                    public void done() {
                        if (corruptKey != null) {
                            host.corrupt(corruptKey, corruptDetail);
                        }
                        if (corruptKey == null || skipsUndecodable()) {
                            then.run();
                        }
                    }

                    @Override
                    public void damaged() {} // The host waits for the repair, and reads on.
                });
    }
}
