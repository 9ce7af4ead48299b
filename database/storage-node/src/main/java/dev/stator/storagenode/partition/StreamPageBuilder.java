package dev.stator.storagenode.partition;

import dev.stator.protocol.format.StreamEntry;
import dev.stator.protocol.items.ItemChange;
import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.protocol.items.PartitionResponse.ChangesRead;
import dev.stator.replication.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A page of changes for a stream, as it fills: entries are offered in the order of the log, and
 * those that the stream tells of are taken.
 */
public final class StreamPageBuilder {
    /** A page ends once it has passed over this much of what the stream keeps for others. */
    private static final int SKIPPED_BYTES_MAX = 1 << 20;

    private final boolean ofWrites;
    private final long untilLsn;
    private final int maxItems;
    private final int maxBytes;
    private final long strictBytes;
    private final List<ItemChange> changes = new ArrayList<>();
    private long readToLsn;

    /** More than this the node cannot tell. */
    private long endLsn = Long.MAX_VALUE;

    private long bytes;
    private long skippedBytes;
    private int withheldBytes;

    public StreamPageBuilder(ReadChanges request) {
        this(request, Integer.MAX_VALUE);
    }

    /**
     * @param maxBytes ends the page even where the request would take more
     */
    StreamPageBuilder(ReadChanges request, int maxBytes) {
        this.ofWrites = request.ofWrites();
        this.untilLsn = request.untilLsn();
        this.maxItems = request.bounds().maxItems();
        int wantedBytes = request.bounds().maxBytes();
        this.maxBytes = request.isStrict() ? maxBytes : Math.min(wantedBytes, maxBytes);
        this.strictBytes = request.isStrict() ? wantedBytes : Long.MAX_VALUE;
        this.readToLsn = request.afterLsn();
    }

    /**
     * @return whether the next one is wanted
     */
    public boolean offer(LogEntry entry) {
        if (full()) {
            return false;
        }
        if (entry.lsn() > untilLsn) {
            readToLsn = Math.max(readToLsn, untilLsn); // The stream tells of nothing in between.
            return false;
        }
        if (bytes + entry.payload().length > strictBytes && StreamEntry.isFor(entry, ofWrites)) {
            withheldBytes = entry.payload().length;
            readToLsn = entry.lsn() - 1;
            return false;
        }
        Optional<ItemChange> change = ofWrites ? StreamEntry.writeIn(entry) : StreamEntry.in(entry);
        if (change.isPresent()) {
            changes.add(change.get());
            bytes += entry.payload().length;
        } else if (StreamEntry.isStreamed(entry)) {
            skippedBytes += entry.payload().length;
        }
        readToLsn = entry.lsn();
        return !full();
    }

    /** Something is missing above this entry. */
    public void endsAt(long lsn) {
        endLsn = lsn;
    }

    private boolean full() {
        return changes.size() >= maxItems
                || bytes >= maxBytes
                || withheldBytes > 0
                || skippedBytes >= SKIPPED_BYTES_MAX;
    }

    /**
     * The page.
     *
     * @param lsn up to here the stream tells of nothing but what was offered
     * @param missingToLsn entries up to this one are not here; zero for none
     */
    public ChangesRead page(long lsn, long missingToLsn) {
        long known = Math.min(endLsn, Math.min(lsn, untilLsn));
        long readTo = full() ? readToLsn : Math.max(readToLsn, known);
        return new ChangesRead(changes, readTo, missingToLsn, withheldBytes);
    }
}
