package dev.stator.consumers.triggers;

import dev.stator.api.shapes.StreamRecord;
import dev.stator.consumers.streams.Cursor;
import dev.stator.consumers.triggers.FunctionPort.FailedBatch;
import dev.stator.consumers.triggers.FunctionPort.Invocation;
import dev.stator.consumers.triggers.FunctionPort.StreamPosition;
import dev.stator.model.Bytes;
import dev.stator.replication.Invariants;
import dev.stator.router.consumertable.MappingSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the records of some keys of a shard, one batch after the other. A shard has as many
 * queues as the mapping's ParallelizationFactor.
 *
 * <pre>
 * FILLING  it queues records until the batch is full or its batching window is over
 * READY    it waits for a permit to call the function, or the bucket if it gives the batch up
 * CALLING  the batch is in flight, and the queue fills again
 * PARKED   it is READY or CALLING, but others need the memory. It holds no record, and reads again
 *          when it gets a permit or its call has ended
 * PAUSED   after a failure. It holds no record, and reads the batch again afterwards
 * </pre>
 *
 * <p>Queued records can be dropped at any time, since they can be read from the stream again.
 * {@link #doneLsn} never goes back, and never passes a record that must be read again.
 */
final class DeliveryQueue {
    /** Lambda's 6 MB, less the event's own braces. */
    static final int EVENT_BYTES_MAX = 6_000_000 - 16;

    /** What a queued record takes besides its encoding. */
    static final int RECORD_OVERHEAD_BYTES = 192;

    private static final int READ_AHEAD_RECORDS_MIN = 100;
    private static final long FIRST_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long BACKOFF_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** How long a batch waits beyond its window for records that the shard already has. */
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** How often a mapping that does not deliver checks whether its next record is still there. */
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(30);

    /**
     * How long a parked queue keeps its permit while it reads again. This time ends within the
     * function's lease.
     */
    private static final long PERMIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The memory for a record's sequence number, and for its copy in the function's answer. */
    private static final int IDENTIFIER_BYTES = 256;

    private record Permit(boolean givesUp, Runnable ended, long sinceNanos) {}

    private record Queued(long lsn, StreamPosition position, Bytes encoded) {
        long heldBytes() {
            return (long) encoded.size() + RECORD_OVERHEAD_BYTES;
        }
    }

    private final Delivery delivery;
    private final ShardDelivery shard;
    private final MappingSettings settings;
    private final Deque<Queued> queue = new ArrayDeque<>();
    private long queuedBytes;

    /** The LSNs of the batch in flight. Its sequence numbers are kept only for partial failures. */
    private long[] batchLsns = {};

    private List<String> batchNumbers = List.of();
    private long batchSeconds;
    private @Nullable Permit keptPermit;
    private boolean isParked;

    /** The queue's records up to this LSN are done, in flight or queued. */
    private long readLsn;

    /** The position and time of a record that was seen, but is not held. */
    private long droppedLsn;

    private long droppedSeconds;

    /** The lowest record that was dropped undelivered and has not been read again, or END. */
    private long rereadLsn = Cursor.END;

    /** How many records of the running batch have been counted as delivered or given up. */
    private int completedRecords;

    private long checkedLsn;

    /** The ends of the batches that have failed, the lowest first. A retry stops at the first. */
    private final Deque<Long> retryEnds = new ArrayDeque<>();

    /** How often the first of these batches has failed, and how often the queue has paused. */
    private int attempts;

    private int pauses;
    private long windowStartNanos;
    private boolean isPaused;
    private boolean hasTimer;

    DeliveryQueue(Delivery delivery, ShardDelivery shard, long lsn) {
        this.delivery = delivery;
        this.shard = shard;
        this.settings = delivery.mapping().settings();
        this.readLsn = lsn;
        this.checkedLsn = lsn;
    }

    long readLsn() {
        return readLsn;
    }

    /** Returns the position up to which all its records are delivered or counted. */
    long doneLsn() {
        if (isCalling()) {
            return batchLsns[0] - 1;
        }
        return queue.isEmpty() ? readLsn : queue.getFirst().lsn() - 1;
    }

    /** Returns when its oldest undelivered record was written; Long.MAX_VALUE if none is known. */
    long oldestMillis() {
        if (isCalling() || !queue.isEmpty()) {
            return TimeUnit.SECONDS.toMillis(
                    isCalling() ? batchSeconds : queue.getFirst().position().createdAtSeconds());
        }
        return readLsn < droppedLsn ? TimeUnit.SECONDS.toMillis(droppedSeconds) : Long.MAX_VALUE;
    }

    private boolean isCalling() {
        return batchLsns.length > 0;
    }

    boolean isIdle() {
        return !isCalling() && queue.isEmpty() && rereadLsn == Cursor.END;
    }

    /**
     * Checks the invariants. It must be called before the shard's cursor takes this queue's
     * position.
     */
    void checkProgress() {
        long doneLsn = doneLsn();
        Invariants.check(doneLsn >= checkedLsn, "a queue never goes back", checkedLsn, doneLsn);
        Invariants.check(
                rereadLsn == Cursor.END || doneLsn < rereadLsn,
                "a cursor passes no record that is to be read again",
                doneLsn,
                rereadLsn);
        checkedLsn = doneLsn;
    }

    /**
     * Returns what the next holder must know so that no retries, bisection or batching window start
     * again.
     */
    Optional<BatchRetry> retryAs(int queueCount, int index) {
        return retryEnds.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new BatchRetry(
                                shard.id(), queueCount, index, attempts, List.copyOf(retryEnds)));
    }

    void resume(BatchRetry retry) {
        retryEnds.addAll(retry.endLsns());
        attempts = retry.attempts();
        endRetries();
    }

    // ---- Reading

    int targetRecords() {
        return Math.max(settings.batchSize(), READ_AHEAD_RECORDS_MIN);
    }

    boolean wantsRecords() {
        return takesPage(readLsn) && queue.size() < targetRecords();
    }

    /** A queue that skips a page falls behind the others, and reads the page later. */
    boolean takesPage(long afterLsn) {
        return !isPaused
                && !isParked
                && afterLsn <= readLsn
                && readLsn < shard.untilLsn()
                && queue.size() < 2 * targetRecords()
                && queuedBytes < EVENT_BYTES_MAX;
    }

    long rereadLsn() {
        return rereadLsn;
    }

    /** Notes a record of a page, before it is filtered or queued. */
    void noteRead(long lsn) {
        Invariants.check(lsn <= rereadLsn, "a second read skips no record", rereadLsn, lsn);
        accountFor(lsn);
    }

    /** The records up to here have been read again, or counted as trimmed. */
    void accountFor(long lsn) {
        rereadLsn = rereadLsn <= lsn ? Cursor.END : rereadLsn;
    }

    /** Queues a record. Returns false if there is no memory for it. */
    boolean offer(long lsn, StreamRecord.Change change, Bytes encoded) {
        if (queue.isEmpty() && readLsn >= droppedLsn) {
            windowStartNanos = delivery.port().nowNanos();
        }
        StreamPosition position =
                new StreamPosition(change.sequenceNumber(), change.createdAtSeconds());
        Queued record = new Queued(lsn, position, encoded);
        if (!delivery.memory().take(record.heldBytes(), true)) {
            postpone(lsn, change);
            rereadLsn = Math.min(rereadLsn, lsn);
            return false;
        }
        queue.add(record);
        queuedBytes += encoded.size();
        return true;
    }

    /** Counts the age of a record that was seen, and is to be read again. */
    void postpone(long lsn, StreamRecord.Change change) {
        droppedLsn = lsn;
        droppedSeconds = change.createdAtSeconds();
    }

    void readTo(long lsn) {
        readLsn = Math.max(readLsn, lsn);
    }

    /** Forgets the queued records, which are then read again. */
    void dropRecords() {
        if (!queue.isEmpty()) {
            rewind(queue.getFirst().lsn(), queue.getFirst().position().createdAtSeconds());
            delivery.memory().release(heldBytes(queue));
            queue.clear();
            queuedBytes = 0;
        }
    }

    private void rewind(long lsn, long createdAtSeconds) {
        readLsn = lsn - 1;
        rereadLsn = Math.min(rereadLsn, lsn);
        droppedLsn = lsn;
        droppedSeconds = createdAtSeconds;
    }

    /** Resumes reading. Records get time to accumulate again, but no second batching window. */
    private void unpark() {
        if (isParked) {
            isParked = false;
            long windowNanos = TimeUnit.SECONDS.toNanos(settings.batchingWindowSeconds());
            windowStartNanos = Math.max(windowStartNanos, delivery.port().nowNanos() - windowNanos);
        }
    }

    private static long heldBytes(Collection<Queued> records) {
        return records.stream().mapToLong(Queued::heldBytes).sum();
    }

    // ---- Batches

    private void endRetries() {
        while (!retryEnds.isEmpty() && retryEnds.getFirst() <= doneLsn()) {
            retryEnds.removeFirst();
            attempts = 0;
            pauses = 0;
            delivery.clearProblem(this);
        }
    }

    /** Asks for a permit if a batch is ready. */
    void advance() {
        endRetries();
        if (!queue.isEmpty() && !delivery.isDelivering()) {
            pause(POLL_NANOS);
        } else if (isReady()) {
            Permit permit = keptPermit;
            if (permit != null
                    && permit.givesUp() == isGivingUp()
                    && delivery.port().nowNanos() - permit.sinceNanos() < PERMIT_NANOS) {
                keptPermit = null;
                send(permit.givesUp(), permit.ended());
            } else {
                delivery.awaitPermit(this, isGivingUp());
            }
        }
        if (delivery.mustYieldMemory() && (isCalling() || isReady())) {
            dropRecords();
            isParked = true;
        }
    }

    private boolean isReady() {
        if (isCalling() || queue.isEmpty()) {
            return false;
        }
        if (queue.size() >= settings.batchSize()
                || queuedBytes >= EVENT_BYTES_MAX
                || readLsn >= endLsn()
                || delivery.isShortOfMemory()) {
            return true;
        }
        long openNanos = delivery.port().nowNanos() - windowStartNanos;
        long ageMillis = delivery.port().wallMillis() - oldestMillis();
        long waitNanos =
                settings.windowLeftNanos(openNanos, ageMillis)
                        + (shard.hasRecordsAfter(readLsn) ? LINGER_NANOS : 0);
        if (waitNanos > 0 && !hasTimer) {
            hasTimer = true;
            shard.after(waitNanos, () -> hasTimer = false);
        }
        return waitNanos <= 0 && retryEnds.isEmpty();
    }

    private long endLsn() {
        return retryEnds.isEmpty() ? shard.untilLsn() : retryEnds.getFirst();
    }

    private boolean isGivingUp() {
        return areRetriesExhausted() || isTooOld(queue.getFirst());
    }

    private boolean areRetriesExhausted() {
        return settings.retriesMax() != MappingSettings.UNLIMITED
                && attempts > settings.retriesMax();
    }

    /** A record's time is rounded down to seconds. */
    private boolean isTooOld(Queued record) {
        long nowSeconds = TimeUnit.MILLISECONDS.toSeconds(delivery.port().wallMillis());
        return settings.recordAgeSecondsMax() != MappingSettings.UNLIMITED
                && nowSeconds - record.position().createdAtSeconds()
                        > settings.recordAgeSecondsMax();
    }

    /**
     * Uses a permit, unless the queue's state has changed while it waited.
     *
     * @param givesUp whether the permit is for the failure bucket
     */
    boolean start(boolean givesUp, Runnable ended) {
        if (isParked && !isCalling() && keptPermit == null) {
            unpark();
            Permit permit = new Permit(givesUp, ended, delivery.port().nowNanos());
            keptPermit = permit;
            shard.after(
                    PERMIT_NANOS,
                    () -> {
                        if (permit.equals(keptPermit)) {
                            keptPermit = null;
                            ended.run();
                        }
                    });
        } else if (isReady() && givesUp == isGivingUp()) {
            send(givesUp, ended);
        } else {
            if (!isCalling()) {
                unpark();
            }
            advance();
            shard.read();
            return false;
        }
        shard.read();
        return true;
    }

    private void send(boolean givesUp, Runnable releasePermit) {
        boolean onlyOld = givesUp && !areRetriesExhausted();
        long batchBytesMax = delivery.batchBytesMax(givesUp);
        List<Queued> batch = new ArrayList<>();
        long bytes = 0;
        do {
            batch.add(queue.remove());
            queuedBytes -= batch.getLast().encoded().size();
            bytes += batch.getLast().encoded().size() + 1;
        } while (!queue.isEmpty()
                && batch.size() < settings.batchSize()
                && bytes + queue.getFirst().encoded().size() <= EVENT_BYTES_MAX
                && callBytes(givesUp, batch.size(), bytes) < batchBytesMax
                && queue.getFirst().lsn() <= endLsn()
                && (!onlyOld || isTooOld(queue.getFirst())));
        windowStartNanos = delivery.port().nowNanos();
        batchLsns = batch.stream().mapToLong(Queued::lsn).toArray();
        batchSeconds = batch.getFirst().position().createdAtSeconds();
        if (settings.reportsItemFailures()) {
            batchNumbers = batch.stream().map(it -> it.position().sequenceNumber()).toList();
        }
        Runnable ended =
                delivery.beginCall(givesUp, callBytes(givesUp, batch.size(), bytes), releasePermit);
        if (givesUp) {
            giveUp(batch, onlyOld, ended);
        } else {
            delivery.invoke(
                    encoded(batch),
                    heldBytes(batch),
                    invocation -> {
                        invoked(invocation);
                        finish(ended);
                    });
        }
    }

    /** A write to a bucket holds the records, and their event as an escaped string. */
    private long callBytes(boolean givesUp, long records, long eventBytes) {
        return givesUp
                ? 3 * eventBytes
                : records * (settings.reportsItemFailures() ? IDENTIFIER_BYTES : Long.BYTES);
    }

    private static List<Bytes> encoded(List<Queued> batch) {
        return batch.stream().map(Queued::encoded).toList();
    }

    private void giveUp(List<Queued> batch, boolean isForAge, Runnable ended) {
        delivery.memory().release(heldBytes(batch));
        delivery.giveUp(
                new FailedBatch(
                        shard.id(),
                        isForAge
                                ? FailedBatch.Reason.RECORD_AGE_EXCEEDED
                                : FailedBatch.Reason.RETRIES_EXHAUSTED,
                        attempts,
                        batch.getFirst().position(),
                        batch.getLast().position(),
                        encoded(batch)),
                failure -> {
                    if (failure.isPresent()) {
                        retry(
                                0,
                                "The failure destination cannot be written"
                                        + delivery.fromHere()
                                        + ": "
                                        + failure.get());
                        backOff();
                    } else {
                        completedRecords = batchLsns.length;
                    }
                    finish(ended);
                });
    }

    private void invoked(Invocation invocation) {
        switch (invocation) {
            case Invocation.Succeeded() -> delivered(batchLsns.length);
            case Invocation.ItemsFailed(List<String> identifiers) -> itemsFailed(identifiers);
            case Invocation.Failed(String cause) -> failed(0, cause);
            case Invocation.Unanswered(String cause) ->
                    failed(0, cause + ", when called" + delivery.fromHere());
            case Invocation.NotStarted(String cause) -> {
                String problem = "Function cannot be invoked" + delivery.fromHere() + ": " + cause;
                delivery.failed(problem);
                retry(0, problem);
                backOff();
            }
        }
    }

    private void delivered(int records) {
        completedRecords = records;
        delivery.delivered(records);
    }

    private void itemsFailed(List<String> identifiers) {
        Set<String> reported = new HashSet<>(identifiers);
        if (reported.isEmpty()) {
            delivered(batchLsns.length);
        } else if (new HashSet<>(batchNumbers).containsAll(reported)) {
            int done = (int) batchNumbers.stream().takeWhile(it -> !reported.contains(it)).count();
            delivered(done);
            failed(done, "it reported failed records");
        } else {
            failed(0, "it reported a record that is not in the batch");
        }
    }

    /** The records from the given index on have failed. Bisection uses up no retry. */
    private void failed(int done, String cause) {
        String problem = "Function call failed: " + cause;
        delivery.failed(problem);
        retry(done, problem);
        pauses = done > 0 ? 0 : pauses;
        if (settings.bisects() && batchLsns.length > 1) {
            if (done == 0) {
                retryEnds.addFirst(batchLsns[batchLsns.length / 2 - 1]);
            }
            return;
        }
        attempts++;
        if (!areRetriesExhausted()) {
            backOff();
        }
    }

    private void retry(int done, String problem) {
        delivery.setProblem(this, problem);
        long lastLsn = batchLsns[batchLsns.length - 1];
        if (lastLsn < endLsn() || retryEnds.isEmpty()) {
            retryEnds.addFirst(lastLsn);
        }
        dropRecords();
        rewind(batchLsns[done], batchSeconds);
    }

    private void backOff() {
        long nanos = FIRST_BACKOFF_NANOS << pauses;
        pauses += nanos < BACKOFF_NANOS_MAX ? 1 : 0;
        pause(Math.min(nanos, BACKOFF_NANOS_MAX));
    }

    private void pause(long nanos) {
        dropRecords();
        isPaused = true;
        shard.after(nanos, () -> isPaused = false);
    }

    private void finish(Runnable ended) {
        if (completedRecords < batchLsns.length) {
            Invariants.check(
                    readLsn < batchLsns[completedRecords],
                    "a record that is neither delivered nor given up is read again",
                    batchLsns[completedRecords],
                    readLsn);
        }
        completedRecords = 0;
        batchLsns = new long[0];
        batchNumbers = List.of();
        unpark();
        shard.advance();
        ended.run();
    }
}
