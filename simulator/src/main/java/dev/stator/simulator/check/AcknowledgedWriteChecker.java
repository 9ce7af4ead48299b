package dev.stator.simulator.check;

import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * Checks that no acknowledged write is lost. It uses items that are written only once, and counters
 * that only rise. A write that was acknowledged, or seen by a consistent read, must stay forever.
 * Nothing may appear that no client wrote.
 *
 * <p>This check is simpler than linearizability, and independent of it.
 */
public final class AcknowledgedWriteChecker {

    private final Violations violations;
    private final Guarantees guarantees;
    private final NavigableMap<ItemKey, Insert> inserts = new TreeMap<>();
    private final SequencedMap<ItemKey, Counter> counters = new TreeMap<>();

    private static final class Insert {
        private final ItemImage image;
        private final long calledNanos;
        private boolean certain;
        private long certainSinceNanos;

        Insert(ItemImage image, long calledNanos) {
            this.image = image;
            this.calledNanos = calledNanos;
        }
    }

    private static final class Counter {
        private long acknowledged;
        private long attempted;
    }

    public AcknowledgedWriteChecker(Violations violations, Guarantees guarantees) {
        this.violations = violations;
        this.guarantees = guarantees;
    }

    // ---- Items that are written once

    /** Records that a client is about to write the item for the first time. */
    public void inserting(ItemKey key, ItemImage image, long nowNanos) {
        inserts.put(key, new Insert(image, nowNanos));
    }

    public void inserted(ItemKey key, long nowNanos) {
        Insert insert = inserts.get(key);
        if (insert != null && !insert.certain) {
            insert.certain = true;
            insert.certainSinceNanos = nowNanos;
        }
    }

    /** Checks an image that a consistent read returned between these two times. */
    public void seen(ItemKey key, ItemImage image, long calledNanos, long endedNanos) {
        Insert insert = inserts.get(key);
        if (insert == null) {
            violations.add(
                    Property.ACKNOWLEDGED_WRITES,
                    "a read saw " + key + " " + image + ", which nobody has written");
        } else if (!image.present()) {
            absent(key, insert, calledNanos);
        } else if (!image.equals(insert.image) || insert.calledNanos > endedNanos) {
            violations.add(
                    Property.ACKNOWLEDGED_WRITES,
                    "a read saw %s %s, which was written as %s"
                            .formatted(key, image, insert.image));
        } else {
            inserted(key, endedNanos);
        }
    }

    private void absent(ItemKey key, Insert insert, long calledNanos) {
        if (insert.certain
                && insert.certainSinceNanos < calledNanos
                && guarantees.readsAreCurrent(calledNanos)) {
            violations.add(
                    Property.ACKNOWLEDGED_WRITES,
                    "the acknowledged write of %s %s is lost".formatted(key, insert.image));
        }
    }

    /**
     * Checks that a consistent read of an item collection or a table has missed no item that was
     * acknowledged before its call.
     */
    public void seenOnly(SeenItems seen, long calledNanos) {
        ItemKey first = new ItemKey(seen.table(), seen.partition().orElse(""), "");
        for (var known : inserts.tailMap(first).entrySet()) {
            ItemKey key = known.getKey();
            boolean asked =
                    key.table().equals(seen.table())
                            && seen.partition().map(key.partition()::equals).orElse(true);
            if (!asked) {
                return;
            }
            if (!seen.items().contains(key)) {
                absent(key, known.getValue(), calledNanos);
            }
        }
    }

    /**
     * What a read of a range saw.
     *
     * @param partition absent where the whole table was read
     */
    public record SeenItems(String table, Optional<String> partition, Collection<ItemKey> items) {}

    // ---- Counters

    /** A client is about to add to a counter; {@code delta} is positive. */
    public void adding(ItemKey key, long delta) {
        counters.computeIfAbsent(key, _ -> new Counter()).attempted += delta;
    }

    public void added(ItemKey key, long delta) {
        counters.computeIfAbsent(key, _ -> new Counter()).acknowledged += delta;
    }

    /** Records that an addition has certainly not taken effect. */
    public void notAdded(ItemKey key, long delta) {
        counters.computeIfAbsent(key, _ -> new Counter()).attempted -= delta;
    }

    /** Checks a counter's value after all additions have ended. */
    public void finalCount(ItemKey key, long count) {
        Counter counter = counters.get(key);
        if (counter == null) {
            return;
        }
        if (count < counter.acknowledged) {
            violations.add(
                    Property.ACKNOWLEDGED_WRITES,
                    "%s is %d although %d was added and acknowledged"
                            .formatted(key, count, counter.acknowledged));
        } else if (count > counter.attempted) {
            violations.add(
                    Property.ACKNOWLEDGED_WRITES,
                    "%s is %d although only %d was ever added"
                            .formatted(key, count, counter.attempted));
        }
    }

    public long inserts() {
        return inserts.size();
    }
}
