package dev.stator.tools.copy;

import dev.stator.interchange.DisplayText;
import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.KeySchema;
import dev.stator.tools.transfer.Parallel;
import dev.stator.tools.transfer.TransferException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Finds the keys whose items differ between two tables.
 *
 * <p>The tables scan in different orders. So each scan adds the digests of its items into buckets,
 * by the hash of their keys, and equal tables need no more than that. If some buckets differ, both
 * tables are scanned again, and the items of those buckets are looked up in the other table.
 */
final class Comparison {
    private static final int BUCKETS = 1 << 20;

    /** The least pause between two looks. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final TablePair pair;
    private final Expiry expiry;
    private final ItemDigests digests = new ItemDigests();

    /** For each bucket, the sum of the source's digests less that of the target's. */
    private final AtomicLongArray buckets = new AtomicLongArray(BUCKETS);

    private final AtomicLong sourceItems = new AtomicLong();
    private final AtomicLong targetItems = new AtomicLong();
    private final AtomicLong expired = new AtomicLong();

    private volatile boolean hasTargetExpired;

    /** Creates a comparison that runs once. */
    Comparison(TablePair pair, Expiry expiry) {
        this.pair = pair;
        this.expiry = expiry;
    }

    Expiry expiry() {
        return expiry;
    }

    /** Says what was read, and how many items have expired in one table only. */
    String summary() {
        return String.format(
                Locale.ROOT,
                "%s in the source, %,d in the target%s",
                DisplayText.counted(sourceItems.get(), "item"),
                targetItems.get(),
                expired.get() == 0
                        ? ""
                        : ", apart from "
                                + DisplayText.counted(expired.get(), "expired item")
                                + " that only one has deleted");
    }

    /** Returns what to do if the target lacks items that it would delete again after a repair. */
    Optional<String> whyRepairCannotLast() {
        return hasTargetExpired
                ? Optional.of(
                        "The target's time to live deletes items that the source keeps, so a repair would not last."
                                + " Give both tables the same time to live, or disable the target's")
                : Optional.empty();
    }

    /** Reads both tables whole, and returns what has differed at one look. The caller closes it. */
    Differences run() throws IOException, InterruptedException, TransferException {
        long described =
                pair.source.description().member("ItemCount").number()
                        + pair.target.description().member("ItemCount").number();
        showScan("comparing", () -> sourceItems.get() + targetItems.get(), described);
        scanBoth((table, items) -> {
            boolean isSource = table == pair.source;
            (isSource ? sourceItems : targetItems).addAndGet(items.size());
            for (Item item : items) {
                buckets.addAndGet(bucketOf(item), isSource ? digests.of(item) : -digests.of(item));
            }
        });
        Differences found = new Differences();
        if (IntStream.range(0, BUCKETS).anyMatch(bucket -> buckets.get(bucket) != 0)) {
            AtomicLong read = new AtomicLong();
            showScan(
                    "finding the keys that differ",
                    read::get,
                    sourceItems.get() + targetItems.get());
            scanBoth((table, items) -> {
                List<Item> suspects =
                        items.stream().filter(item -> buckets.get(bucketOf(item)) != 0).toList();
                Chunks.forEach(suspects, 2, chunk -> lookUp(table, chunk, found));
                read.addAndGet(items.size());
            });
        }
        // A table that was replaced meanwhile has been read only in part.
        pair.source.describe();
        pair.target.describe();
        return found;
    }

    private void showScan(String activity, LongSupplier read, long expected) {
        TimeLeft left = new TimeLeft();
        left.of((double) expected);
        pair.progress.status(() -> {
            long items = read.getAsLong();
            return "%s: %s read%s"
                    .formatted(
                            activity,
                            DisplayText.counted(items, "item"),
                            left.of((double) (expected - items)));
        });
    }

    private interface Pages {
        void take(RemoteTable table, List<Item> items)
                throws IOException, InterruptedException, TransferException;
    }

    private void scanBoth(Pages pages) throws IOException, InterruptedException, TransferException {
        List<String> segments = pair.segments();
        Parallel.forEach(
                List.of(pair.source, pair.target),
                2,
                table ->
                        table.scan()
                                .run(
                                        segments,
                                        segments.size(),
                                        page -> pages.take(table, page.items())));
    }

    private int bucketOf(Item item) {
        int hash = pair.source.schema().placementKey(item).hashCode();
        return (hash * 0x9E3779B9) >>> (Integer.SIZE - Integer.numberOfTrailingZeros(BUCKETS));
    }

    /**
     * Looks up the items of one table in the other. The source's scan answers for a key of both.
     */
    private void lookUp(RemoteTable table, List<Item> items, Differences found)
            throws IOException, InterruptedException, TransferException {
        KeySchema schema = table.schema();
        boolean isSource = table == pair.source;
        Map<PlacementKey, Item> others =
                (isSource ? pair.target : pair.source)
                        .get(items.stream().map(schema::keyOf).toList());
        for (Item item : items) {
            Item other = others.get(schema.placementKey(item));
            ItemPair both =
                    isSource
                            ? new ItemPair(schema.keyOf(item), item, other)
                            : new ItemPair(schema.keyOf(item), other, item);
            if ((isSource || other == null) && !both.isEqual() && !isExpiry(both)) {
                found.add(
                        new Difference(
                                both.key(),
                                digests.of(both.source()),
                                digests.of(both.target()),
                                false,
                                false));
            }
        }
    }

    private boolean isExpiry(ItemPair both) {
        if (expiry.isOnlyOfTarget(both)) {
            hasTargetExpired = true;
        }
        boolean explains = expiry.explains(both);
        expired.addAndGet(explains ? 1 : 0);
        return explains;
    }

    /**
     * Reads the keys of differences again, at least once, and until none is left or the time is
     * over. Closes the given list, and returns what is left.
     *
     * <p>The first look forgets the earlier ones: a repair that has written what the source had
     * then must not pass for a copy that keeps up.
     */
    Differences lookAgain(Differences first, Duration time)
            throws IOException, InterruptedException, TransferException {
        long deadline = System.nanoTime() + time.toNanos();
        Differences left = first;
        long pauseNanos = PAUSE_NANOS;
        boolean isLast = false;
        for (boolean isFirst = true; left.size() > 0 && !isLast; isFirst = false) {
            String status = "looking again at " + DisplayText.counted(left.size(), "item");
            pair.progress.status(() -> status);
            TimeUnit.NANOSECONDS.sleep(Math.min(pauseNanos, deadline - System.nanoTime()));
            long start = System.nanoTime();
            isLast = start - deadline >= 0;
            try (Differences earlier = left) {
                left = look(earlier, isFirst);
            }
            // The looks take a fifth of the time at most, since each costs read units.
            pauseNanos = Math.max(PAUSE_NANOS, 4 * (System.nanoTime() - start));
        }
        return left;
    }

    private Differences look(Differences earlier, boolean isFirst)
            throws IOException, InterruptedException, TransferException {
        Differences left = new Differences();
        earlier.forEachChunk(
                pair.plan.lookUps(),
                chunk -> {
                    List<ItemPair> now = pair.read(chunk.stream().map(Difference::key).toList());
                    for (int i = 0; i < chunk.size(); i++) {
                        ItemPair both = now.get(i);
                        long source = digests.of(both.source());
                        long target = digests.of(both.target());
                        Optional<Difference> still =
                                isFirst
                                        ? Difference.of(both.key(), source, target)
                                        : chunk.get(i).after(source, target);
                        if (still.isPresent() && !isExpiry(both)) {
                            left.add(still.get());
                        }
                    }
                });
        return left;
    }
}
