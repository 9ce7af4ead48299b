package dev.stator.storagenode.partition;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command.Change;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.format.Tombstone;
import dev.stator.protocol.items.PartitionRequest.OnItem;
import dev.stator.replication.Invariants;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The writes to one key that are in flight at the leader, evaluated strictly one after the other.
 *
 * <pre>
 *            the item was read
 *  READING ─────────────────────► EVALUATING ──a write is proposed──► PENDING ─┐
 *  (writes wait here)                 │                                 ▲ └────┘ the next is proposed
 *                                     │ none is proposed                │
 *                                     ▼                                 │ the last one is committed
 *                                   gone ◄──────────────────────────────┘
 * </pre>
 *
 * While PENDING, the image is the one that the newest pending write makes, and nothing waits.
 */
final class KeyQueue {
    private final PlacementKey key;
    private final ArrayDeque<WaitingWrite> waiting = new ArrayDeque<>(2);
    private boolean reading = true;
    private boolean abandoned;
    private @Nullable StoredItem image;
    private @Nullable Tombstone tombstone;
    private @Nullable PendingWrite newest;
    private long unreadBoundMicros = Long.MIN_VALUE;

    /** A write that waits for the item to be read. */
    record WaitingWrite(Caller caller, OnItem<?> request) {}

    /** Null if the table has no local secondary indexes. */
    private CollectionSizes.@Nullable ItemCollection collection;

    KeyQueue(PlacementKey key) {
        this.key = key;
    }

    PlacementKey key() {
        return key;
    }

    void joined(CollectionSizes.ItemCollection itsCollection) {
        collection = itsCollection;
    }

    CollectionSizes.@Nullable ItemCollection collection() {
        return collection;
    }

    boolean reading() {
        return reading;
    }

    void await(Caller caller, OnItem<?> request) {
        Invariants.check(reading, "a write waits although its item is read");
        waiting.add(new WaitingWrite(caller, request));
    }

    int waitingCount() {
        return waiting.size();
    }

    /** Returns the write that has waited longest. */
    WaitingWrite firstWaiting() {
        return waiting.element();
    }

    @Nullable WaitingWrite nextWaiting() {
        return waiting.poll();
    }

    /** Takes the item that was read, and ends READING. */
    void read(@Nullable StoredItem stored) {
        Invariants.check(reading, "an item was read twice");
        reading = false;
        image = stored;
    }

    /**
     * Goes on as if there were no item, for a blind write.
     *
     * @param boundMicros the item has no later timestamp
     */
    void skipRead(long boundMicros) {
        read(null);
        unreadBoundMicros = boundMicros;
    }

    /** Returns whether the {@link #image} only stands for an item that was not read. */
    boolean isUnread() {
        return unreadBoundMicros != Long.MIN_VALUE;
    }

    /** Returns a time that the item's timestamp does not exceed. */
    long timestampBoundMicros() {
        return image == null ? unreadBoundMicros : image.timestampMicros();
    }

    /** Returns the newest image. */
    @Nullable StoredItem image() {
        Invariants.check(!reading, "an image that is not known yet");
        return image;
    }

    /** Returns the newest tombstone, where the table is global and the key has no item. */
    @Nullable Tombstone tombstone() {
        return tombstone;
    }

    void tombstone(@Nullable Tombstone newestOne) {
        tombstone = newestOne;
    }

    /** Returns the change that makes an image. */
    Change changeTo(@Nullable StoredItem after, long timestampMicros) {
        return after == null ? new Change.Delete(key, timestampMicros) : new Change.Put(key, after);
    }

    /** Returns the newest uncommitted write, which has produced {@link #image}, or null. */
    @Nullable PendingWrite newest() {
        return newest;
    }

    void proposed(PendingWrite write, @Nullable StoredItem itsImage) {
        PendingWrite before = newest;
        Invariants.check(
                before == null || before.lsn() < write.lsn(),
                "an older write becomes the newest of a key",
                write.lsn(),
                before == null ? 0 : before.lsn());
        newest = write;
        image = itsImage;
    }

    /** Takes the image that the newest write produces. */
    void changed(@Nullable StoredItem itsImage) {
        unreadBoundMicros = Long.MIN_VALUE;
        image = itsImage;
    }

    /** Notes that the leadership is lost, so that the read in flight is ignored. */
    void abandon() {
        abandoned = true;
    }

    boolean abandoned() {
        return abandoned;
    }
}
