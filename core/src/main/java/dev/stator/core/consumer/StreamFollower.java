package dev.stator.core.consumer;

import dev.stator.core.operations.api.DescribeStreamResponse;
import dev.stator.core.operations.api.StreamDescription;
import dev.stator.core.operations.streams.DescribeStreamRequest;
import dev.stator.core.operations.streams.StreamPositions;
import dev.stator.model.error.ApiError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Follows the shards of a stream, parents before children. It lists them at its start and when one
 * has ended or is missing.
 *
 * <pre>
 * STARTING   there are no cursors. It finds the starting position in every partition; records that
 *            are trimmed by then are no loss
 * FOLLOWING  the sink reads each shard that has a cursor, and advances the cursor
 * CLOSED     by the owner, or because the stream has ended
 * </pre>
 */
public final class StreamFollower {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Long lists are read less often, since each of their shards ends at a time of its own. */
    private static final long PAUSE_NANOS_PER_SHARD = TimeUnit.MICROSECONDS.toNanos(250);

    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    public interface Sink {
        /** The shard is to be consumed from the cursor on. */
        void open(Cursor cursor, ShardReader reader);

        /** The shard has left the stream with an estimated number of unread records. */
        void lost(String shardId, long records);

        /** The cursors have been found, or have moved on to other shards. */
        void listed();

        /** The stream is disabled and consumed, or exists no more. */
        void ended();

        /** The shards cannot be listed or their starts found. The follower retries. */
        void failed(ApiError error);
    }

    private final StreamSource source;
    private final Sink sink;
    private final boolean startsAtLatest;
    private final IteratorRequests iterators;
    private final SortedMap<String, Cursor> cursors = new TreeMap<>();
    private final Set<String> opened = new TreeSet<>();
    private boolean isStarting;
    private boolean isListing;
    private boolean listsAgain;
    private boolean isClosed;

    /** How many starting positions are being looked for. */
    private int searches;

    /**
     * @param saved what {@link #cursors} has returned to an earlier follower
     * @param startsAtLatest applies if nothing is saved; otherwise it starts at the oldest records
     */
    public StreamFollower(
            StreamSource source, Sink sink, List<Cursor> saved, boolean startsAtLatest) {
        this.source = source;
        this.sink = sink;
        this.startsAtLatest = startsAtLatest;
        this.iterators = new IteratorRequests(source);
        this.isStarting = saved.isEmpty();
        saved.forEach(cursor -> cursors.put(cursor.shardId(), cursor));
    }

    public void start() {
        list();
    }

    public void close() {
        isClosed = true;
        iterators.close();
    }

    public boolean isStarting() {
        return isStarting;
    }

    /** Returns what must be saved, all or nothing. There is nothing while it is starting. */
    public List<Cursor> cursors() {
        return isStarting ? List.of() : List.copyOf(cursors.values());
    }

    /** Takes the sink's progress in an open shard, also after {@link #close}. */
    public void advance(Cursor cursor) {
        if (cursors.replace(cursor.shardId(), cursor) != null && cursor.isAtEnd()) {
            list();
        }
    }

    private void list() {
        listsAgain = isListing;
        if (!isListing && !isClosed) {
            isListing = true;
            listPage(new Lineage(), Optional.empty(), true);
        }
    }

    /**
     * @param wasDisabled whether all pages so far have shown a disabled stream, so that no shard
     *     can have been added meanwhile
     */
    private void listPage(Lineage lineage, Optional<String> after, boolean wasDisabled) {
        source.run(
                new DescribeStreamRequest(
                        source.streamArn(),
                        DescribeStreamRequest.MAX_LIMIT,
                        after,
                        Optional.empty()),
                response -> {
                    StreamDescription page =
                            ((DescribeStreamResponse) response).streamDescription();
                    page.shards().forEach(lineage::add);
                    boolean isDisabled =
                            wasDisabled
                                    && page.settings().status()
                                            == StreamDescription.Status.DISABLED;
                    if (page.lastEvaluatedShardId().isPresent() && !isClosed) {
                        listPage(lineage, page.lastEvaluatedShardId(), isDisabled);
                    } else {
                        take(lineage, isDisabled);
                    }
                },
                error -> {
                    if (error instanceof ApiError.ResourceNotFound) {
                        take(new Lineage(), true);
                    } else {
                        fail(error);
                    }
                });
    }

    private void take(Lineage lineage, boolean isDisabled) {
        if (isClosed) {
            return;
        }
        if (lineage.isEmpty() && !isDisabled) {
            listLater(); // The stream is being enabled.
        } else if (isStarting) {
            findStarts(lineage, isDisabled);
        } else {
            follow(lineage, isDisabled);
        }
    }

    /** Passes over the shards that have no record left, one generation in each round. */
    private void findStarts(Lineage lineage, boolean isDisabled) {
        cursors.keySet().removeIf(id -> !lineage.has(id));
        List<Cursor> starts = startsAtLatest ? lineage.leaves() : lineage.next(cursors);
        starts = starts.stream().filter(start -> !cursors.containsKey(start.shardId())).toList();
        if (starts.isEmpty()) {
            isStarting = false;
            follow(lineage, isDisabled);
            return;
        }
        searches = starts.size();
        List<ApiError> errors = new ArrayList<>();
        Runnable searched =
                () -> {
                    if (--searches > 0) {
                        return;
                    }
                    if (errors.isEmpty()) {
                        take(lineage, isDisabled);
                    } else {
                        fail(errors.getFirst());
                    }
                };
        starts.forEach(start -> findStart(start, errors, searched));
    }

    private void findStart(Cursor start, List<ApiError> errors, Runnable searched) {
        LongConsumer found =
                lsn -> {
                    cursors.put(start.shardId(), Cursor.at(start.shardId(), lsn));
                    searched.run();
                };
        Consumer<ApiError> failed =
                error -> {
                    errors.add(error);
                    searched.run();
                };
        if (startsAtLatest) {
            readerOf(start).findLatest(found, failed);
        } else {
            readerOf(start).findOldest(start.lowestLsn(), found, failed);
        }
    }

    private void follow(Lineage lineage, boolean isDisabled) {
        dropUnlisted(lineage);
        lineage.next(cursors).forEach(start -> cursors.put(start.shardId(), start));
        Set<String> ancestors = lineage.ancestorsOf(cursors.keySet());
        cursors.keySet().removeAll(ancestors);
        opened.retainAll(cursors.keySet());
        for (Cursor cursor : cursors()) {
            if (!cursor.isAtEnd() && opened.add(cursor.shardId())) {
                sink.open(cursor, readerOf(cursor));
            }
        }
        sink.listed();
        if (isDisabled && cursors.values().stream().allMatch(Cursor::isAtEnd)) {
            close();
            sink.ended();
            return;
        }
        long pauseNanos = Math.min(lineage.size() * PAUSE_NANOS_PER_SHARD, PAUSE_NANOS_MAX);
        if (!listsAgain && !isDisabled && cursors.values().stream().anyMatch(Cursor::isAtEnd)) {
            listsAgain = true;
            pauseNanos = Math.max(pauseNanos, RETRY_NANOS);
        }
        pause(pauseNanos);
    }

    private void dropUnlisted(Lineage lineage) {
        Map<Long, Long> oldestLsns = lineage.oldestLsns();
        for (Cursor cursor : cursors()) {
            if (lineage.has(cursor.shardId())) {
                continue;
            }
            cursors.remove(cursor.shardId());
            boolean areChildrenGone = !lineage.isEmpty() && !lineage.hasChildren(cursor.shardId());
            if (!cursor.isAtEnd() || areChildrenGone) {
                long group = StreamPositions.shardName(cursor.shardId()).groupId();
                long entries = oldestLsns.getOrDefault(group, 0L) - cursor.lowestLsn();
                sink.lost(cursor.shardId(), Math.max(1, entries));
            }
        }
    }

    private ShardReader readerOf(Cursor cursor) {
        return new ShardReader(source, iterators, cursor.shardId(), this::list);
    }

    private void fail(ApiError error) {
        if (!isClosed) {
            sink.failed(error);
            listLater();
        }
    }

    private void listLater() {
        listsAgain = true;
        pause(RETRY_NANOS);
    }

    private void pause(long nanos) {
        source.after(
                nanos,
                () -> {
                    isListing = false;
                    if (listsAgain) {
                        list();
                    }
                });
    }
}
