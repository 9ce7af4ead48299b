package dev.stator.tools.copy;

import dev.stator.interchange.json.Json;
import dev.stator.tools.client.StreamCalls;
import dev.stator.tools.transfer.Parallel;
import dev.stator.tools.transfer.RefusedException;
import dev.stator.tools.transfer.ShardLineage;
import dev.stator.tools.transfer.ShardListings;
import dev.stator.tools.transfer.ShardPosition;
import dev.stator.tools.transfer.ShardReader;
import dev.stator.tools.transfer.TransferException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads the source's stream from a position, each shard after its parent. So it returns the records
 * of an item in their order. One thread calls it, but for {@link #lag}.
 */
final class SourceStream {
    private static final Duration RETENTION = Duration.ofHours(24);

    /** The lag up to which a reader can count as caught up. */
    private static final Duration RECENT = Duration.ofSeconds(30);

    /** A disabled stream has ended if no further shard is listed this long after the last one. */
    private static final Duration LAST_CHILDREN = Duration.ofSeconds(3);

    /** No further shard is read once a call has this much. Small records count as 1 KB. */
    private static final int CALL_BYTES = 4 << 20;

    private static final int RECORD_BYTES_MIN = 1 << 10;

    private static final Set<String> LOSSES =
            Set.of(ShardReader.TRIMMED, ShardReader.EXPIRED, RemoteTable.NOT_FOUND);

    private final RemoteTable source;
    private final StreamCalls<RefusedException, TransferException> stream;
    private final Map<String, Shard> open = new HashMap<>();
    private final ShardListings listings;
    private final ShardLineage lineage;
    private final Instant startedAt = Instant.now();
    private boolean hasAnyEnded;
    private volatile Instant asOf;

    /** A shard that is being read. */
    private static final class Shard {
        ShardReader cursor;
        Instant asOf;
        long dueNanos = System.nanoTime();

        /** The pages in a row that were not full, and had no write of the application. */
        int quietPages;

        List<StreamRecord> page = List.of();

        Shard(ShardReader cursor, Instant asOf) {
            this.cursor = cursor;
            this.asOf = asOf;
        }
    }

    SourceStream(RemoteTable source, StreamPosition position) throws RecordsLostException {
        // Not every server tells a reader that its position is gone.
        if (position.asOf().plus(RETENTION).isBefore(Instant.now())) {
            throw new RecordsLostException("the position in it is over 24 hours old");
        }
        this.source = source;
        stream = source.stream(position.arn());
        listings = new ShardListings(this::describe);
        lineage =
                new ShardLineage(
                        listings, position.open().keySet(), position.finished(), LAST_CHILDREN);
        asOf = position.asOf();
        position.open().forEach((id, at) -> open(id, at, asOf));
    }

    private void open(String id, ShardPosition position, Instant readUpTo) {
        open.put(id, new Shard(new ShardReader(stream, id, position), readUpTo));
    }

    /** Returns the position behind the records that were returned. */
    StreamPosition position() {
        Map<String, ShardPosition> positions = new HashMap<>();
        open.forEach((id, shard) -> positions.put(id, shard.cursor.position()));
        return new StreamPosition(stream.streamArn(), asOf, positions, lineage.finished());
    }

    /** Returns whether the stream is disabled, and all its records have been returned. */
    boolean hasEnded() {
        return lineage.hasEnded();
    }

    /** Returns whether no write of the application seems to be waiting. It proves nothing. */
    boolean isQuiet() {
        return open.values().stream()
                .allMatch(shard -> shard.quietPages >= StreamPosition.EMPTY_PAGES);
    }

    /** Returns whether all records from before the start seem to be handled, and the lag is low. */
    boolean hasCaughtUp() {
        return asOf.isAfter(startedAt) && lag().compareTo(RECENT) < 0;
    }

    /** Returns about how old the oldest record is that has not been handled. */
    Duration lag() {
        Duration lag = Duration.between(asOf, Instant.now());
        return lag.isNegative() ? Duration.ZERO : lag;
    }

    /**
     * Reads a page of the shards that are due, after a pause if none is. The caller has handled all
     * the records of the last call.
     */
    List<StreamRecord> next() throws IOException, InterruptedException, TransferException {
        asOf = open.values().stream().map(shard -> shard.asOf).min(Instant::compareTo).orElse(asOf);
        boolean isNewListing = listings.poll();
        if (isNewListing || hasAnyEnded) {
            finishEnded(listings.latest(), isNewListing);
            openNext();
            hasAnyEnded = false;
        }
        long now = System.nanoTime();
        List<Shard> due =
                open.values().stream()
                        .filter(shard -> !shard.cursor.hasEnded() && shard.dueNanos - now <= 0)
                        .sorted(Comparator.comparingLong(shard -> shard.dueNanos - now))
                        .toList();
        if (due.isEmpty()) {
            TimeUnit.MILLISECONDS.sleep(StreamPosition.PAGE_INTERVAL_MILLIS / 4);
        }
        AtomicLong bytes = new AtomicLong();
        Parallel.forEach(
                due,
                StreamPosition.SHARDS_AT_ONCE,
                shard -> bytes.addAndGet(bytes.get() < CALL_BYTES ? read(shard) : 0));
        List<StreamRecord> records = new ArrayList<>();
        for (Shard shard : due) {
            records.addAll(shard.page);
            shard.page = List.of();
            if (shard.cursor.hasEnded()) {
                hasAnyEnded = true;
                listings.hurry();
            }
        }
        return records;
    }

    /** Reads a page, and returns its size. */
    private long read(Shard shard) throws InterruptedException, TransferException {
        long startNanos = System.nanoTime();
        Instant start = Instant.now();
        List<Json> page;
        try {
            page = shard.cursor.next();
        } catch (RefusedException e) {
            throw failure(e);
        }
        List<StreamRecord> records = new ArrayList<>(page.size());
        for (Json record : page) {
            records.add(StreamRecord.of(record));
        }
        shard.page = records;
        boolean isFull = ShardReader.isFull(page);
        boolean isQuiet = !isFull && records.stream().allMatch(StreamRecord::isExpiry);
        shard.quietPages = isQuiet ? shard.quietPages + 1 : 0;
        shard.dueNanos =
                startNanos
                        + (isFull
                                ? 0
                                : TimeUnit.MILLISECONDS.toNanos(
                                        StreamPosition.PAGE_INTERVAL_MILLIS));
        if (!page.isEmpty()) {
            shard.asOf = ShardReader.creationTime(page.getLast()).orElse(start);
        } else if (shard.quietPages >= StreamPosition.EMPTY_PAGES) {
            shard.asOf = start;
        }
        return Math.max(ShardReader.sizeBytes(page), (long) page.size() * RECORD_BYTES_MIN);
    }

    private void openNext() throws RecordsLostException {
        for (StreamCalls.Shard shard : lineage.openNext(asOf)) {
            String parent = shard.parentId();
            Optional<Instant> parentEnd = lineage.endOf(parent);
            if (!parent.isEmpty() && parentEnd.isEmpty()) {
                throw new RecordsLostException("the shard " + parent + " has expired unread");
            }
            open(shard.id(), ShardPosition.startOf(shard), parentEnd.orElse(asOf));
        }
    }

    private StreamCalls.Description describe() throws InterruptedException, TransferException {
        try {
            return stream.describe();
        } catch (RefusedException e) {
            throw failure(e);
        }
    }

    /** A shard whose pages have ended is read on, unless the listing agrees that it is closed. */
    private void finishEnded(StreamCalls.Description listing, boolean isNew) {
        Map<String, StreamCalls.Shard> listed = new HashMap<>();
        listing.shards().forEach(shard -> listed.put(shard.id(), shard));
        Set<String> parents = listing.parents();
        for (Map.Entry<String, Shard> entry : List.copyOf(open.entrySet())) {
            String id = entry.getKey();
            Shard shard = entry.getValue();
            StreamCalls.Shard described = listed.get(id);
            if (!shard.cursor.hasEnded()) {
                continue;
            }
            if (parents.contains(id) || described == null || described.isClosed()) {
                open.remove(id);
                lineage.finish(id, shard.asOf);
            } else if (isNew) {
                shard.cursor = new ShardReader(stream, id, shard.cursor.position());
            }
        }
    }

    private TransferException failure(RefusedException refusal) {
        return LOSSES.contains(refusal.errorType())
                ? new RecordsLostException(refusal.errorType() + ": " + refusal.getMessage())
                : source.failure("the stream", refusal);
    }
}
