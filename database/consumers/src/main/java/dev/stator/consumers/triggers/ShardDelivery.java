package dev.stator.consumers.triggers;

import dev.stator.api.shapes.StreamRecord;
import dev.stator.consumers.streams.Cursor;
import dev.stator.consumers.streams.ShardReader;
import dev.stator.consumers.streams.ShardReader.Page;
import dev.stator.consumers.streams.ShardReader.Read;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.KeyHash;
import dev.stator.replication.Invariants;
import dev.stator.router.operations.streams.GetRecordsRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Reads a stream shard, and distributes its records to its queues. At the end of the shard, a long
 * poll waits for one small record, or for the size of a larger one. Memory for a page is reserved
 * only where records are known to exist. No read returns more than was reserved for it.
 */
final class ShardDelivery {
    /** Lets records gather after a short page, so that a busy shard is read in larger ones. */
    private static final long SHORT_PAGE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The least time from one empty read to the next. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A page of this size may have been ended by a bound of bytes. */
    private static final int LARGE_PAGE_BYTES = 64 << 10;

    private static final long RESERVATION_BYTES_MAX = 2 << 20;

    /** About what a record takes in an event besides its keys and images. */
    private static final long RECORD_FRAME_BYTES = 640;

    /** So many reads must fail in a row before the mapping's last result reports it. */
    private static final int FAILURES_MIN = 2;

    private final Delivery delivery;
    private final ShardReader reader;
    private Cursor cursor;
    private List<DeliveryQueue> queues = List.of();

    /**
     * Where the queues stop. If their number is to change, they all stop at the most advanced one's
     * position, so that no record is repeated.
     */
    private long untilLsn;

    /** The highest position that a read has reached. */
    private long headLsn;

    /**
     * Trimmed records are counted up to this LSN. Each queue finds them separately, and they must
     * count once.
     */
    private long countedLsn;

    /** The highest position of a record that a page has brought. */
    private long seenLsn;

    private boolean hasMore;
    private long recordBytes = RECORD_FRAME_BYTES;
    private boolean isReading;
    private boolean isWaiting;
    private boolean isPaused;
    private boolean isClosed;
    private int failures;

    /** Since when the shard could not be read, for failures or for lack of memory. */
    private long unreadSinceMillis = Long.MAX_VALUE;

    ShardDelivery(Delivery delivery, Cursor cursor, ShardReader reader) {
        this.delivery = delivery;
        this.cursor = cursor;
        this.reader = reader;
        this.headLsn = cursor.lowestLsn();
        divide(cursor.lsns());
    }

    private void divide(List<Long> lsns) {
        int wanted = delivery.queueCountOf(id());
        List<Long> starts = lsns.size() == 1 ? Collections.nCopies(wanted, lsns.getFirst()) : lsns;
        untilLsn = starts.size() == wanted ? Cursor.END : Collections.max(starts);
        queues = starts.stream().map(lsn -> new DeliveryQueue(delivery, this, lsn)).toList();
    }

    String id() {
        return cursor.shardId();
    }

    long untilLsn() {
        return untilLsn;
    }

    boolean hasRecordsAfter(long lsn) {
        return lsn < headLsn || hasMore;
    }

    long oldestMillis() {
        return queues.stream()
                .mapToLong(DeliveryQueue::oldestMillis)
                .reduce(unreadSinceMillis, Math::min);
    }

    List<BatchRetry> retries() {
        List<BatchRetry> all = new ArrayList<>();
        for (int i = 0; i < queues.size(); i++) {
            queues.get(i).retryAs(queues.size(), i).ifPresent(all::add);
        }
        return all;
    }

    /** Continues an earlier holder's retries. It must be called before the first read. */
    void resume(BatchRetry retry) {
        if (retry.queueCount() == queues.size()) {
            queues.get(retry.queueIndex()).resume(retry);
        }
    }

    void dropRecords() {
        queues.forEach(DeliveryQueue::dropRecords);
    }

    /** Reads and starts nothing more. Batches that are in flight still advance the cursor. */
    void close() {
        isClosed = true;
        dropRecords();
        queues.forEach(delivery::clearProblem);
        delivery.clearProblem(this);
    }

    /** Runs the task later, and then does what has become possible. */
    void after(long nanos, Runnable task) {
        delivery.port()
                .after(
                        nanos,
                        () -> {
                            task.run();
                            advance();
                        });
    }

    void advance() {
        Cursor now = new Cursor(id(), queues.stream().map(DeliveryQueue::doneLsn).toList());
        if (!now.equals(cursor)) {
            queues.forEach(DeliveryQueue::checkProgress);
            Invariants.check(
                    now.lowestLsn() >= cursor.lowestLsn(), "a cursor never goes back", cursor, now);
            Invariants.check(
                    !now.isAtEnd() || queues.stream().allMatch(DeliveryQueue::isIdle),
                    "a shard ends when no record is queued or in flight",
                    cursor,
                    headLsn);
            cursor = now;
            delivery.moved(this, now);
        }
        if (isClosed) {
            return;
        }
        if (now.lowestLsn() >= untilLsn) {
            queues.forEach(delivery::clearProblem);
            divide(now.lsns());
        }
        queues.forEach(DeliveryQueue::advance);
        read();
    }

    /** Starts a read if a queue wants records. */
    void read() {
        long afterLsn = Cursor.END;
        for (DeliveryQueue queue : queues) {
            afterLsn = queue.wantsRecords() ? Math.min(afterLsn, queue.readLsn()) : afterLsn;
        }
        if (afterLsn == Cursor.END || isClosed || isPaused || isReading) {
            delivery.needsNoMemory(this);
        } else if (hasRecordsAfter(afterLsn)) {
            readPage(afterLsn);
        } else {
            delivery.needsNoMemory(this);
            if (!isWaiting) {
                isWaiting = true;
                DeliveryMemory.Share memory = delivery.memory();
                int bytes = memory.reserveLongPoll();
                send(new Read(afterLsn, 1, true, bytes), () -> memory.releaseLongPoll(bytes));
            }
        }
    }

    private void readPage(long afterLsn) {
        long wanted = (long) queues.getFirst().targetRecords() * queues.size();
        long fitting = failures > 0 ? 1 : RESERVATION_BYTES_MAX / recordBytes;
        int most = Math.clamp(Math.min(wanted, fitting), 1, GetRecordsRequest.MAX_LIMIT);
        int limit = delivery.reserve(this, most, recordBytes);
        if (limit == 0) {
            noteUnread();
        } else {
            isReading = true;
            long bytes = limit * recordBytes;
            int bytesMax =
                    (int) Math.max(recordBytes, Math.min(bytes, GetRecordsRequest.MAX_BYTES));
            send(
                    new Read(afterLsn, limit, false, bytesMax),
                    () -> delivery.memory().release(bytes));
        }
    }

    private void send(Read read, Runnable release) {
        long sentNanos = delivery.port().nowNanos();
        Consumer<LongSupplier> answered =
                takeAnswer -> {
                    isWaiting &= !read.waits();
                    isReading &= read.waits();
                    release.run();
                    if (!isClosed) {
                        pause(takeAnswer.getAsLong());
                        advance();
                    }
                    delivery.released();
                };
        reader.read(
                read,
                page -> answered.accept(() -> onPage(read, page, sentNanos)),
                error -> answered.accept(() -> failed(error)));
    }

    /** Returns the pause until the next read. */
    private long onPage(Read read, Page page, long sentNanos) {
        failures = 0;
        unreadSinceMillis = Long.MAX_VALUE;
        delivery.clearProblem(this);
        List<StreamRecord> records = page.records();
        long bytes = records.stream().mapToLong(record -> record.change().sizeBytes()).sum();
        boolean isFull = records.size() == read.limit() || bytes >= LARGE_PAGE_BYTES;
        if (page.toLsn() >= headLsn) {
            headLsn = page.toLsn();
            hasMore = isFull || page.withheldBytes() > 0;
        }
        if (!records.isEmpty()) {
            recordBytes = bytes / records.size() + RECORD_FRAME_BYTES;
        }
        recordBytes = Math.max(recordBytes, page.withheldBytes() + RECORD_FRAME_BYTES);
        distribute(read.afterLsn(), page);
        if (page.withheldBytes() > 0) {
            return 0;
        }
        if (page.toLsn() == read.afterLsn() && (read.waits() || hasRecordsAfter(page.toLsn()))) {
            return POLL_NANOS - (delivery.port().nowNanos() - sentNanos);
        }
        return hasRecordsAfter(page.toLsn()) ? 0 : SHORT_PAGE_PAUSE_NANOS;
    }

    private void distribute(long afterLsn, Page page) {
        List<DeliveryQueue> taking =
                queues.stream().filter(queue -> queue.takesPage(afterLsn)).toList();
        long toLsn = Math.min(page.toLsn(), untilLsn);
        long trimmedLsn = afterLsn + page.trimmed();
        if (page.trimmed() > 0 && taking.stream().anyMatch(queue -> queue.readLsn() < trimmedLsn)) {
            countUpTo(trimmedLsn);
        }
        if (page.trimmed() > 0) {
            taking.forEach(queue -> queue.accountFor(page.toLsn()));
        }
        taking.forEach(queue -> countVanished(queue, page));
        for (StreamRecord record : page.records()) {
            long lsn = ShardReader.lsnOf(record);
            seenLsn = Math.max(seenLsn, lsn);
            DeliveryQueue queue = queueOf(record);
            if (lsn > toLsn || lsn <= queue.readLsn() || !taking.contains(queue)) {
                continue;
            }
            long pauseNanos = delivery.nextPauseNanos();
            if (pauseNanos > 0) {
                pause(pauseNanos);
                queue.postpone(lsn, record.change());
                toLsn = lsn - 1;
                break;
            }
            queue.noteRead(lsn);
            Optional<Bytes> encoded = delivery.encode(record);
            if (encoded.isPresent() && !queue.offer(lsn, record.change(), encoded.get())) {
                recordBytes = (long) encoded.get().size() + DeliveryQueue.RECORD_OVERHEAD_BYTES;
                toLsn = lsn - 1;
            }
        }
        for (DeliveryQueue queue : taking) {
            queue.readTo(toLsn);
        }
    }

    private void countUpTo(long lsn) {
        if (lsn > countedLsn) {
            delivery.trimmed(id(), lsn - Math.max(countedLsn, cursor.lowestLsn()));
            countedLsn = lsn;
        }
    }

    /**
     * Counts records as trimmed that an earlier read returned and this page lacks. Below feature
     * level 11, a node may not report them as missing.
     */
    private void countVanished(DeliveryQueue queue, Page page) {
        long rereadLsn = queue.rereadLsn();
        if (rereadLsn == Cursor.END) {
            return;
        }
        long goneLsn =
                page.records().stream()
                        .mapToLong(ShardReader::lsnOf)
                        .filter(lsn -> lsn >= rereadLsn)
                        .map(lsn -> lsn - 1)
                        .findFirst()
                        .orElse(page.toLsn());
        if (goneLsn >= rereadLsn) {
            countUpTo(goneLsn == Cursor.END ? seenLsn : goneLsn);
            queue.accountFor(goneLsn);
        }
    }

    /**
     * Chooses a queue by the hash of the key. Saved cursors depend on this function, so it must not
     * change.
     */
    private DeliveryQueue queueOf(StreamRecord record) {
        if (queues.size() == 1) {
            return queues.getFirst();
        }
        Item keys = record.change().images().keys();
        Bytes hash = KeyHash.of(List.copyOf(keys.attributes().values()));
        return queues.get(Math.floorMod(new BinaryReader(hash).readFixed32(), queues.size()));
    }

    /** Returns the pause until the next read. */
    private long failed(ApiError error) {
        noteUnread();
        if (++failures >= FAILURES_MIN) {
            delivery.unreadable(this, error);
        }
        return POLL_NANOS * Math.min(failures, 8);
    }

    private void noteUnread() {
        unreadSinceMillis = Math.min(unreadSinceMillis, delivery.port().wallMillis());
    }

    private void pause(long nanos) {
        if (nanos > 0 && !isPaused) {
            isPaused = true;
            after(nanos, () -> isPaused = false);
        }
    }
}
