package dev.stator.tools.importexport;

import dev.stator.interchange.DisplayText;
import dev.stator.interchange.OversizeRecord;
import dev.stator.model.AttributeValue;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Tracks an import's progress, and bounds the bytes in flight.
 *
 * <p>Chunks finish in any order, but one is counted only when all before it have finished. So the
 * totals always describe a prefix of the input, and are safe to use as a checkpoint.
 */
final class ImportTracker {
    private static final long POLL_MILLIS = 100;
    private static final int REPLACING_NAMED_MAX = 5;

    /** A longer chunk has a record whose values may take far more memory than its text. */
    private static final int PLAIN_CHUNK_BYTES = 1 << 20;

    private static final int LONG_CHUNK_WEIGHT = 8;

    private final Deque<RecordChunk> inFlight = new ArrayDeque<>();
    private final Semaphore capacity;
    private final int capacityBytes;
    private final BadRowLog badRows;
    private final Consumer<String> notes;
    private Totals totals;
    private long begun;
    private boolean knowsAllKeys;

    /**
     * The counts for the finished prefix of the input.
     *
     * @param records all of its records, whatever their outcome
     * @param badRowsBytes how much has been written to the file of bad rows
     * @param replaced rows whose key a later row has
     * @param deletes rows that delete an item, and that no later row replaces
     */
    record Totals(
            long records,
            long bad,
            long writeUnits,
            long badRowsBytes,
            long replaced,
            long deletes) {
        static final Totals NONE = new Totals(0, 0, 0, 0, 0, 0);
    }

    /**
     * @param before what an earlier run has done
     */
    ImportTracker(int capacityBytes, BadRowLog badRows, Totals before, Consumer<String> notes) {
        this.notes = notes;
        knowsAllKeys = before.records == 0;
        totals = before;
        begun = before.records;
        this.capacityBytes = capacityBytes;
        this.badRows = badRows;
        capacity = new Semaphore(capacityBytes);
    }

    /**
     * Admits a chunk. Returns false after a short wait for capacity, so that the caller can check
     * for failures.
     */
    boolean tryOpen(RecordChunk chunk) throws InterruptedException {
        if (!capacity.tryAcquire(size(chunk), POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            return false;
        }
        synchronized (this) {
            inFlight.add(chunk);
            begun += chunk.count();
        }
        return true;
    }

    private int size(RecordChunk chunk) {
        long weight = chunk.sizeBytes() > PLAIN_CHUNK_BYTES ? LONG_CHUNK_WEIGHT : 1;
        return (int) Math.min(capacityBytes, weight * chunk.sizeBytes());
    }

    /** Counts the finished chunks at the head of the queue. Call it whenever a chunk finishes. */
    synchronized void advance() {
        while (!inFlight.isEmpty() && inFlight.element().isDone()) {
            RecordChunk chunk = inFlight.remove();
            chunk.bad().forEach(badRows::add);
            chunk.replacing().stream()
                    .limit(Math.max(0, REPLACING_NAMED_MAX - totals.replaced))
                    .forEach(this::noteReplacing);
            knowsAllKeys &= !chunk.hasUnknownKeys();
            totals = chunk.after(totals, badRows.sizeBytes());
            capacity.release(size(chunk));
        }
        if (inFlight.isEmpty()) {
            notifyAll();
        }
    }

    private void noteReplacing(ImportRow row) {
        String key =
                row.key().values().stream()
                        .map(ImportTracker::shown)
                        .collect(Collectors.joining(", "));
        notes.accept(row.source().position() + ": replaces an earlier row with the key " + key);
    }

    private static String shown(AttributeValue key) {
        return DisplayText.text(
                switch (key) {
                    case AttributeValue.S(String text) -> text;
                    case AttributeValue.N(var number) -> number.toString();
                    case AttributeValue.B(var bytes) ->
                            Base64.getEncoder().encodeToString(bytes.unsafeArray());
                    default -> key.toString();
                });
    }

    /** Counts a record that is too long to hold as a bad row. Nothing may be in flight. */
    synchronized void refuse(OversizeRecord record, byte[] header) throws IOException {
        badRows.add(
                new BadRow(record.position(), OversizeRecord.REASON, record.text(), header),
                record.content());
        begun++;
        totals =
                new Totals(
                        totals.records + 1,
                        totals.bad + 1,
                        totals.writeUnits,
                        badRows.sizeBytes(),
                        totals.replaced,
                        totals.deletes);
    }

    /** Whether every row that replaces another one has been noticed. */
    synchronized boolean knowsAllKeys() {
        return knowsAllKeys;
    }

    /** Waits briefly, like {@link #tryOpen}, and returns whether no chunk is in flight. */
    synchronized boolean awaitIdle() throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS);
        for (long left = 1; !inFlight.isEmpty() && left > 0; ) {
            wait(left);
            left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
        }
        return inFlight.isEmpty();
    }

    /**
     * Returns the finished share of the records read so far. Bytes read alone would overstate
     * progress, since small files are read at once.
     */
    synchronized double finishedShare() {
        return begun == 0 ? 0 : (double) totals.records / begun;
    }

    synchronized Totals totals() {
        return totals;
    }
}
