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
 * Builds one page of a stream. It is offered entries in log order, and keeps those with a record
 * for this reader.
 */
public final class StreamPageBuilder {
    /**
     * A page ends once it has skipped this many bytes of entries that are kept for other readers.
     */
    private static final int SKIPPED_BYTES_MAX = 1 << 20;

    private final boolean ofWrites;
    private final long untilLsn;
    private final int maxItems;
    private final int maxBytes;
    private final long strictBytes;
    private final List<ItemChange> changes = new ArrayList<>();
    private long readToLsn;

    /** The LSN above which this node's change log has a gap. */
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

    /** Takes an entry, and returns whether the page wants the next one. */
    public boolean offer(LogEntry entry) {
        if (full()) {
            return false;
        }
        if (entry.lsn() > untilLsn) {
            readToLsn = Math.max(readToLsn, untilLsn); // The stream has no record in between.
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

    /** Notes that entries are missing above this LSN. */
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
     * Returns the page.
     *
     * @param lsn all records up to this LSN were offered
     * @param missingToLsn the LSN up to which this node lacks entries, or zero
     */
    public ChangesRead page(long lsn, long missingToLsn) {
        long known = Math.min(endLsn, Math.min(lsn, untilLsn));
        long readTo = full() ? readToLsn : Math.max(readToLsn, known);
        return new ChangesRead(changes, readTo, missingToLsn, withheldBytes);
    }
}
