package dev.stator.simulator.check;

import dev.stator.model.Item;
import dev.stator.model.history.WorkloadItems;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the tables' streams against the committed changes. Each change of an item must appear
 * once, in order, with the right old and new image. A write that changes nothing must have no
 * record. The maps are never iterated in an order that matters.
 */
public final class StreamChecker implements CommitListener {
    private static final List<ImageDigest> NEVER_WRITTEN = List.of(ImageDigest.NOTHING);

    private final Violations violations;

    /** The successive distinct images of each item. */
    private final Map<ByteBuffer, List<ImageDigest>> images = new HashMap<>();

    /** For each item, the number of changes that the stream has delivered. */
    private final Map<ByteBuffer, Integer> recordsRead = new HashMap<>();

    /** How many changes each item had when streams were enabled late; these need no records. */
    private final Map<ByteBuffer, Integer> earlierChanges = new HashMap<>();

    private long records;

    /** Identifies an image in less memory than the item takes. */
    private record ImageDigest(long writeId, int hash) {
        static final ImageDigest NOTHING = new ImageDigest(0, 0);

        static ImageDigest of(Optional<Item> item) {
            return item.map(there ->
                            new ImageDigest(WorkloadItems.writeId(there), there.hashCode()))
                    .orElse(NOTHING);
        }

        @Override
        public String toString() {
            return equals(NOTHING)
                    ? "no item"
                    : "the item of write %d (hash %x)".formatted(writeId, hash);
        }
    }

    public StreamChecker(Violations violations) {
        this.violations = violations;
    }

    @Override
    public void committed(StoreWrite write) {
        ImageDigest after =
                switch (write) {
                    case StoreWrite.Put(var _, StoreValue value) ->
                            ImageDigest.of(Optional.of(StoredItem.parse(value).item()));
                    case StoreWrite.Delete _ -> ImageDigest.NOTHING;
                };
        List<ImageDigest> known =
                images.computeIfAbsent(
                        ByteBuffer.wrap(write.key()), _ -> new ArrayList<>(NEVER_WRITTEN));
        if (!known.getLast().equals(after)) {
            known.add(after);
        }
    }

    /**
     * Records that streams were enabled on tables in use. Every later change must have a record.
     */
    public void enabledLate() {
        images.forEach((key, known) -> earlierChanges.put(key, known.size() - 1));
    }

    /** Starts over for another reader, which must also get every record. */
    public void readAgain() {
        recordsRead.clear();
    }

    /** Returns how many changes precede the first record of an item. */
    private int changesBeforeStream(ByteBuffer key, ImageDigest was, ImageDigest is) {
        List<ImageDigest> known = images.getOrDefault(key, NEVER_WRITTEN);
        int changes = Math.min(earlierChanges.getOrDefault(key, 0), known.size() - 2);
        while (changes > 0
                && !(known.get(changes).equals(was) && known.get(changes + 1).equals(is))) {
            changes--;
        }
        return Math.max(changes, 0);
    }

    /** Checks an item's next record. Records must be given from the stream's beginning. */
    public void checkRecord(byte[] storeKey, Optional<Item> before, Optional<Item> after) {
        records++;
        ByteBuffer key = ByteBuffer.wrap(storeKey);
        List<ImageDigest> known = images.getOrDefault(key, NEVER_WRITTEN);
        ImageDigest was = ImageDigest.of(before);
        ImageDigest is = ImageDigest.of(after);
        recordsRead.computeIfAbsent(key, _ -> changesBeforeStream(key, was, is));
        int number = recordsRead.merge(key, 1, Integer::sum);
        if (number >= known.size()) {
            violations.add(
                    Property.STREAMS,
                    "a record has a change that was never committed: from " + was + " to " + is);
        } else if (!known.get(number - 1).equals(was) || !known.get(number).equals(is)) {
            violations.add(
                    Property.STREAMS,
                    "change %d of an item is streamed as %s to %s, and was %s to %s"
                            .formatted(number, was, is, known.get(number - 1), known.get(number)));
        }
    }

    /** Returns whether all changes of an item were delivered. */
    public boolean isRead(byte[] storeKey) {
        ByteBuffer key = ByteBuffer.wrap(storeKey);
        return changesRead(key) >= images.getOrDefault(key, NEVER_WRITTEN).size() - 1;
    }

    private int changesRead(ByteBuffer key) {
        return recordsRead.getOrDefault(key, earlierChanges.getOrDefault(key, 0));
    }

    /** Checks that all changes of an item were delivered, once the stream is read to its end. */
    public void atEnd(byte[] storeKey) {
        ByteBuffer key = ByteBuffer.wrap(storeKey);
        List<ImageDigest> known = images.getOrDefault(key, NEVER_WRITTEN);
        if (!isRead(storeKey)) {
            violations.add(
                    Property.STREAMS,
                    "%d of %d changes of an item are streamed, which became %s"
                            .formatted(changesRead(key), known.size() - 1, known.getLast()));
        }
    }

    /** Reports a shard that has ended without a child. */
    public void childless(String shardId) {
        violations.add(Property.STREAMS, "no shard goes on from " + shardId + ", which has ended");
    }

    /** Reports a stream that cannot be read in the idle cluster. */
    public void unreadable(String table) {
        violations.add(Property.STREAMS, "the stream of " + table + " cannot be read to its end");
    }

    public long records() {
        return records;
    }
}
