package dev.stator.consumers.streams;

import dev.stator.api.shapes.DescribeStreamResponse;
import dev.stator.api.shapes.StreamDescription;
import dev.stator.model.error.ApiError;
import dev.stator.replication.Invariants;
import dev.stator.router.operations.streams.DescribeStreamRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Follows the shards of a stream, parents before children. It lists them at its start and when one
 * has ended or is missing. A shard that has left the stream is read as far as its records are
 * there.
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

        /** The shard can no longer be read, and may have had unread records. */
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
    private final SortedMap<String, ShardReader> readers = new TreeMap<>();
    private OptionalLong unreadEntries = OptionalLong.empty();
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

    /** Records the sink's progress in an open shard, also after {@link #close}. */
    public void advance(Cursor cursor) {
        ShardReader reader = readers.get(cursor.shardId());
        if (reader != null) {
            cursors.put(
                    cursor.shardId(), new Cursor(cursor.shardId(), cursor.lsns(), reader.endLsn()));
            if (cursor.isAtEnd()) {
                list();
            }
        }
    }

    /** Returns how many entries were unread when the stream was last listed, if it was disabled. */
    public OptionalLong unreadEntries() {
        return unreadEntries;
    }

    /**
     * Lists the shards. A sink that is behind calls this periodically, so that shards do not expire
     * unseen.
     */
    public void list() {
        listsAgain = isListing;
        if (!isListing && !isClosed) {
            isListing = true;
            listPage(new ShardLineage(), Optional.empty(), true);
        }
    }

    /**
     * @param wasDisabled whether all pages so far have shown a disabled stream, so that no shard
     *     can have been added meanwhile
     */
    private void listPage(ShardLineage lineage, Optional<String> after, boolean wasDisabled) {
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
                        onListed(lineage, isDisabled);
                    }
                },
                error -> {
                    if (error instanceof ApiError.ResourceNotFound) {
                        onListed(new ShardLineage(), true);
                    } else {
                        fail(error);
                    }
                });
    }

    private void onListed(ShardLineage lineage, boolean isDisabled) {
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

    /**
     * Finds the starting positions. It skips the shards that have no record left, one generation at
     * a time.
     */
    private void findStarts(ShardLineage lineage, boolean isDisabled) {
        cursors.keySet().removeIf(id -> !lineage.has(id));
        List<Cursor> starts = startsAtLatest ? lineage.leaves() : lineage.next(cursors);
        if (startsAtLatest) { // A shard may have got children since an earlier round.
            cursors.keySet().retainAll(starts.stream().map(Cursor::shardId).toList());
        }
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
                        onListed(lineage, isDisabled);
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

    private void follow(ShardLineage lineage, boolean isDisabled) {
        skipUnlisted(lineage);
        lineage.next(cursors).forEach(start -> cursors.put(start.shardId(), start));
        Set<String> ancestors = lineage.ancestorsOf(cursors.keySet());
        ancestors.forEach(id -> retireAncestor(id, lineage));
        readers.keySet().retainAll(cursors.keySet());
        for (Cursor cursor : cursors()) {
            String id = cursor.shardId();
            boolean opens = !cursor.isAtEnd() && !readers.containsKey(id);
            ShardReader reader = readers.computeIfAbsent(id, _ -> readerOf(cursor));
            lineage.successorOf(id).ifPresent(next -> reader.precedes(next, lineage.has(id)));
            if (opens) {
                sink.open(cursor, reader);
            }
        }
        if (isDisabled && !lineage.isEmpty()) {
            unreadEntries = OptionalLong.of(lineage.entriesAfter(cursors));
        }
        sink.listed();
        if (isDisabled && cursors.values().stream().allMatch(Cursor::isAtEnd)) {
            Invariants.check(
                    lineage.next(cursors).isEmpty(),
                    "a stream ends only when no shard is left to read",
                    source.streamArn(),
                    cursors.keySet());
            close();
            sink.ended();
            return;
        }
        long pauseNanos = Math.min(lineage.size() * PAUSE_NANOS_PER_SHARD, PAUSE_NANOS_MAX);
        boolean lacksChildren =
                cursors.values().stream()
                        .anyMatch(cursor -> cursor.isAtEnd() && lineage.has(cursor.shardId()));
        if (!listsAgain && !isDisabled && lacksChildren) {
            listsAgain = true;
            pauseNanos = Math.max(pauseNanos, RETRY_NANOS);
        }
        pause(pauseNanos);
    }

    /**
     * The unlisted shards that follow a finished one are read as one, under the last one's name.
     * Those of a partition that was split off meanwhile are lost, since their order is unknown.
     */
    private void skipUnlisted(ShardLineage lineage) {
        List<Cursor> unlisted =
                cursors().stream().filter(cursor -> !lineage.has(cursor.shardId())).toList();
        if (unlisted.isEmpty()) {
            return;
        }
        long lowestLsn =
                unlisted.stream()
                        .mapToLong(cursor -> Math.min(cursor.lowestLsn(), cursor.endLsn()))
                        .min()
                        .orElseThrow();
        for (Cursor end : lineage.unlistedWithout(cursors.keySet())) {
            cursors.put(end.shardId(), end);
            sink.lost(end.shardId(), Math.max(1, end.endLsn() - lowestLsn));
        }
        for (Cursor cursor : unlisted) {
            String id = cursor.shardId();
            Optional<String> last =
                    lineage.successorOf(id).flatMap(next -> lineage.parentOf(next.shardId()));
            if (last.isPresent() && (!cursor.isAtEnd() || last.get().equals(id))) {
                continue;
            }
            cursors.remove(id);
            if (last.isPresent() && cursor.endLsn() != Cursor.END) {
                cursors.put(last.get(), Cursor.at(last.get(), cursor.endLsn()));
            } else if (!cursor.isAtEnd()
                    || last.isPresent()
                    || unlisted.stream().allMatch(Cursor::isAtEnd)) {
                sink.lost(id, 1);
            }
        }
    }

    /**
     * Drops an ancestor's cursor, and reports its unread records as lost. It can have some if a
     * wrong clock hid it from the list until its children were opened.
     */
    private void retireAncestor(String ancestor, ShardLineage lineage) {
        Cursor cursor = cursors.remove(ancestor);
        if (cursor != null && !cursor.isAtEnd()) {
            long endLsn = lineage.successorOf(ancestor).map(Cursor::lowestLsn).orElse(0L);
            sink.lost(ancestor, Math.max(1, endLsn - cursor.lowestLsn()));
        }
    }

    private ShardReader readerOf(Cursor cursor) {
        return new ShardReader(source, iterators, cursor, this::list);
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
