package dev.stator.consumers.streams;

import dev.stator.api.shapes.GetRecordsResponse;
import dev.stator.api.shapes.ShardIteratorType;
import dev.stator.api.shapes.StreamRecord;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.items.ItemChange;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.Invariants;
import dev.stator.router.operations.streams.GetRecordsRequest;
import dev.stator.router.operations.streams.StreamPositions;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Reads one shard at any position, and never skips a record silently. It builds a fresh iterator
 * for each read, so none expires. Reads may overlap.
 */
public final class ShardReader {
    private static final int WAIT_MILLIS = 3_000;

    private final StreamSource source;
    private final IteratorRequests iterators;
    private final Runnable missing;

    /**
     * Names the shard, or its successor if it has left the stream: its records may still be there.
     */
    private String listedShardId;

    /** No record lies above this position. Pages end here, since an iterator may go further. */
    private long endLsn;

    /** The latest iterator, which the next ones are built from; empty before the first read. */
    private String iterator = "";

    /**
     * @param toLsn the page has all records up to this position, or {@link Cursor#END}
     * @param trimmed how many records were lost instead; entries without a record count too
     * @param withheldBytes the size of the next record if it exceeded the read's byte limit, or
     *     zero
     * @param changes in place of records, from {@link #readWrites}
     */
    public record Page(
            List<StreamRecord> records,
            long toLsn,
            long trimmed,
            int withheldBytes,
            List<ItemChange> changes) {
        public Page(List<StreamRecord> records, long toLsn, long trimmed, int withheldBytes) {
            this(records, toLsn, trimmed, withheldBytes, List.of());
        }

        public List<VersionedItem> writes() {
            return changes.stream().map(change -> change.write().orElseThrow()).toList();
        }
    }

    private enum Mode {
        RECORDS,
        OLDEST_RECORDS,
        WRITES
    }

    /**
     * @param waits whether the read waits a few seconds for a record if there is none
     * @param bytesMax the page ends before a record that would exceed this size
     */
    public record Read(long afterLsn, int limit, boolean waits, int bytesMax) {}

    /**
     * @param missing is run when the shard or the stream is not found
     */
    ShardReader(StreamSource source, IteratorRequests iterators, Cursor cursor, Runnable missing) {
        this.source = source;
        this.iterators = iterators;
        this.listedShardId = cursor.shardId();
        this.endLsn = cursor.endLsn();
        this.missing = missing;
    }

    long endLsn() {
        return endLsn;
    }

    /**
     * @param successor the start of the partition's next listed shard
     */
    void precedes(Cursor successor, boolean isListed) {
        if (isListed || endLsn == Cursor.END) {
            endLsn = successor.lowestLsn();
        }
        if (!isListed) {
            listedShardId = successor.shardId();
        }
    }

    public static long lsnOf(StreamRecord record) {
        return StreamPositions.ofNumber(record.change().sequenceNumber());
    }

    public void read(Read read, Consumer<Page> then, Consumer<ApiError> failed) {
        read(read, Mode.RECORDS, then, failed);
    }

    /**
     * Reads the writes that this region has made to a global table. A page fits one ApplyWrites.
     * Writes that no reachable node has count as one trimmed record, and the position stays: the
     * reader does not wait for a node that is down, since a pass can bring them.
     */
    public void readWrites(Read read, Consumer<Page> then, Consumer<ApiError> failed) {
        read(read, Mode.WRITES, then, failed);
    }

    private void read(Read read, Mode mode, Consumer<Page> then, Consumer<ApiError> failed) {
        Consumer<ApiError> refused =
                error -> {
                    if (error instanceof ApiError.ResourceNotFound) {
                        missing.run();
                    }
                    failed.accept(error);
                };
        get(
                read,
                mode,
                page -> {
                    if (page.toLsn() == Cursor.END && endLsn == Cursor.END) {
                        endLsn =
                                page.records().isEmpty()
                                        ? read.afterLsn()
                                        : lsnOf(page.records().getLast());
                        page.changes().forEach(change -> endLsn = change.lsn());
                    }
                    then.accept(page);
                },
                error -> {
                    if (!(error instanceof ApiError.TrimmedDataAccess)) {
                        refused.accept(error);
                    } else if (mode == Mode.WRITES) {
                        then.accept(new Page(List.of(), read.afterLsn(), 1, 0));
                    } else {
                        skipTrimmed(read.afterLsn(), then, refused);
                    }
                });
    }

    private void skipTrimmed(long afterLsn, Consumer<Page> then, Consumer<ApiError> failed) {
        LongConsumer ended =
                lsn -> {
                    endLsn = lsn;
                    long lost = lsn < StreamBounds.UNKNOWN_END ? Math.max(0, lsn - afterLsn) : 1;
                    then.accept(new Page(List.of(), Cursor.END, lost, 0));
                };
        findOldest(
                afterLsn,
                lsn -> {
                    if (lsn == Cursor.END && endLsn != Cursor.END) {
                        ended.accept(endLsn);
                    } else if (lsn == Cursor.END) {
                        findLatest(found -> ended.accept(Math.max(found, afterLsn + 1)), failed);
                    } else {
                        Invariants.check(
                                lsn >= afterLsn,
                                "a read skips only entries ahead, and counts them",
                                afterLsn,
                                lsn);
                        then.accept(new Page(List.of(), lsn, lsn - afterLsn, 0));
                    }
                },
                failed);
    }

    /** Finds the position before the oldest record that is left above a position. */
    void findOldest(long afterLsn, LongConsumer then, Consumer<ApiError> failed) {
        get(
                new Read(afterLsn, 1, false, 0),
                Mode.OLDEST_RECORDS,
                page ->
                        then.accept(
                                page.records().isEmpty()
                                        ? page.toLsn()
                                        : lsnOf(page.records().getFirst()) - 1),
                failed);
    }

    private static void checkWithin(List<StreamRecord> records, long afterLsn, long toLsn) {
        Invariants.check(
                records.isEmpty()
                        || (lsnOf(records.getFirst()) > afterLsn
                                && lsnOf(records.getLast()) <= toLsn),
                "a page has the records between its position and the next one",
                afterLsn,
                toLsn);
    }

    /** Finds the position after the newest record. */
    void findLatest(LongConsumer then, Consumer<ApiError> failed) {
        iterators.get(
                listedShardId,
                ShardIteratorType.LATEST,
                found -> {
                    iterator = found;
                    then.accept(StreamPositions.ofIterator(found));
                },
                failed);
    }

    private void get(Read read, Mode mode, Consumer<Page> then, Consumer<ApiError> failed) {
        if (iterator.isEmpty()) {
            iterators.get(
                    listedShardId,
                    ShardIteratorType.AT_TIMESTAMP,
                    found -> {
                        iterator = found;
                        get(read, mode, then, failed);
                    },
                    failed);
            return;
        }
        source.run(
                new GetRecordsRequest(
                        StreamPositions.move(
                                iterator,
                                read.afterLsn(),
                                mode == Mode.OLDEST_RECORDS,
                                source.wallMillis()),
                        read.limit(),
                        read.waits() ? WAIT_MILLIS : 0,
                        read.bytesMax(),
                        mode == Mode.WRITES),
                response -> {
                    GetRecordsResponse page = (GetRecordsResponse) response;
                    Optional<String> next = page.nextShardIterator();
                    iterator = next.orElse(iterator);
                    long toLsn = next.map(StreamPositions::ofIterator).orElse(Cursor.END);
                    checkWithin(page.records(), read.afterLsn(), toLsn);
                    if (toLsn >= endLsn) {
                        List<StreamRecord> own =
                                page.records().stream()
                                        .filter(record -> lsnOf(record) <= endLsn)
                                        .toList();
                        List<ItemChange> writes =
                                page.writes().stream()
                                        .filter(write -> write.lsn() <= endLsn)
                                        .toList();
                        then.accept(new Page(own, Cursor.END, 0, 0, writes));
                        return;
                    }
                    then.accept(
                            new Page(
                                    page.records(),
                                    Math.max(toLsn, read.afterLsn()),
                                    0,
                                    page.withheldBytes(),
                                    page.writes()));
                },
                failed);
    }
}
