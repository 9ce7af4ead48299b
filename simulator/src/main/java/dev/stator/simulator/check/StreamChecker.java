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
 * Holds what the streams of tables tell of each item against what was committed: each change once,
 * in its order, with the item as it was and as it became, and nothing where nothing changed. The
 * maps are never iterated in an order that matters.
 */
public final class StreamChecker implements CommitListener {
    private static final List<ImageDigest> NEVER_WRITTEN = List.of(ImageDigest.NOTHING);

    private final Violations violations;

    /** What each item was, one after the other, where that changed. */
    private final Map<ByteBuffer, List<ImageDigest>> images = new HashMap<>();

    /** How many of these changes the stream has told. */
    private final Map<ByteBuffer, Integer> recordsRead = new HashMap<>();

    /** How many changes each item had when streams were enabled late; these need not be told. */
    private final Map<ByteBuffer, Integer> earlierChanges = new HashMap<>();

    private long records;

    /** Tells an item from what it was otherwise, in less memory. */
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

    /** The streams of tables that were in use already tell every change from now on. */
    public void enabledLate() {
        images.forEach((key, known) -> earlierChanges.put(key, known.size() - 1));
    }

    /** Another reader begins, and must be told everything as well. */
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

    /** The next record of an item, from the beginning of its stream. */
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
                    Property.STREAMS, "a change is told that never was: from " + was + " to " + is);
        } else if (!known.get(number - 1).equals(was) || !known.get(number).equals(is)) {
            violations.add(
                    Property.STREAMS,
                    "change %d of an item is told as %s to %s, and was %s to %s"
                            .formatted(number, was, is, known.get(number - 1), known.get(number)));
        }
    }

    /** The stream was read to its end; an item must have been told all its changes. */
    public void atEnd(byte[] storeKey) {
        ByteBuffer key = ByteBuffer.wrap(storeKey);
        List<ImageDigest> known = images.getOrDefault(key, NEVER_WRITTEN);
        int changes = known.size() - 1;
        int read = recordsRead.getOrDefault(key, earlierChanges.getOrDefault(key, 0));
        if (read < changes) {
            violations.add(
                    Property.STREAMS,
                    "%d of %d changes of an item are told, which became %s"
                            .formatted(read, changes, known.getLast()));
        }
    }

    /** A shard has ended, and nothing goes on from it. */
    public void childless(String shardId) {
        violations.add(Property.STREAMS, "no shard goes on from " + shardId + ", which has ended");
    }

    /** A stream cannot be read although all is quiet. */
    public void unreadable(String table) {
        violations.add(Property.STREAMS, "the stream of " + table + " cannot be read to its end");
    }

    public long records() {
        return records;
    }
}
