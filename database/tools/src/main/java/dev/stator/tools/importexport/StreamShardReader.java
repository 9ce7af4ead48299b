package dev.stator.tools.importexport;

import dev.stator.interchange.json.Json;
import dev.stator.tools.client.StreamCalls;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads one stream shard page by page. An iterator expires if the program, or the consumer of its
 * output, pauses for long; the reader then finds its position again.
 */
final class StreamShardReader {
    private final StreamCalls<RefusedException, ImportExportException> stream;
    private final String shardId;
    private final Consumer<String> notes;

    /** When the reader began at the end of the shard; empty if it began with the oldest record. */
    private final Optional<Instant> since;

    /** Whether the shard follows one that was read, so that each of its records is wanted. */
    private final boolean isSuccessor;

    /** The iterator of the next page; empty once the shard has ended. */
    private String iterator;

    /** The sequence number of the last record that was read; empty before the first. */
    private String lastNumber = "";

    /** Whether the reader may still get records that are older than the wanted ones. */
    private boolean isCatchingUp;

    private boolean isSkipping;

    StreamShardReader(
            StreamCalls<RefusedException, ImportExportException> stream,
            String shardId,
            Optional<Instant> since,
            boolean isSuccessor,
            Consumer<String> notes)
            throws InterruptedException, ImportExportException, RefusedException {
        this.stream = stream;
        this.shardId = shardId;
        this.since = since;
        this.isSuccessor = isSuccessor;
        this.notes = notes;
        iterator = stream.iterator(shardId, since.isPresent() ? "LATEST" : "TRIM_HORIZON", "");
    }

    boolean hasEnded() {
        return iterator.isEmpty();
    }

    /** Returns whether the last page had records, all of which were too old. */
    boolean isSkipping() {
        return isSkipping;
    }

    /**
     * Returns the next records, which may be none.
     *
     * @throws ImportExportException also if records were trimmed before they were read
     */
    List<Json> next() throws InterruptedException, ImportExportException, RefusedException {
        isSkipping = false;
        try {
            return hasEnded() ? List.of() : read();
        } catch (RefusedException e) {
            if (!e.errorType().equals("TrimmedDataAccessException")) {
                throw e;
            }
            if (isCatchingUp || (since.isEmpty() && lastNumber.isEmpty() && !isSuccessor)) {
                // The oldest records were trimmed after the iterator was created, and none of them
                // was asked for.
                lastNumber = "";
                renewIterator();
                return List.of();
            }
            throw new ImportExportException(
                    "records of "
                            + shardId
                            + " were trimmed before they were read ("
                            + e.errorType()
                            + "); --from-start begins with the oldest that are left",
                    e);
        }
    }

    private List<Json> read() throws InterruptedException, ImportExportException, RefusedException {
        StreamCalls.RecordPage page;
        try {
            page = stream.records(iterator);
        } catch (RefusedException e) {
            if (!e.errorType().equals("ExpiredIteratorException")) {
                throw e;
            }
            renewIterator();
            return List.of();
        }
        iterator = page.nextIterator();
        List<Json> records = page.records();
        if (records.isEmpty()) {
            return records;
        }
        lastNumber = StreamCalls.sequenceNumber(records.getLast());
        if (isCatchingUp) {
            long seconds = since.orElseThrow().getEpochSecond();
            records = records.stream().dropWhile(record -> isBefore(record, seconds)).toList();
            isCatchingUp = records.isEmpty();
            isSkipping = records.isEmpty();
        }
        return records;
    }

    /** Returns whether a record was created before a time, in seconds since 1970. */
    private static boolean isBefore(Json record, long seconds) {
        Json time = record.at("/dynamodb/ApproximateCreationDateTime");
        return time instanceof Json.Raw
                && time.hasValues()
                && Double.parseDouble(time.text()) < seconds;
    }

    /**
     * Gets an iterator after the last record that was read. Without such a record it starts at the
     * shard's beginning, since LATEST would skip what was written during the pause.
     */
    private void renewIterator()
            throws InterruptedException, ImportExportException, RefusedException {
        if (lastNumber.isEmpty() && since.isPresent() && !isCatchingUp) {
            isCatchingUp = true;
            notes.accept(
                    "the iterator of "
                            + shardId
                            + " has expired; continuing with its records since "
                            + Instant.ofEpochSecond(since.get().getEpochSecond()));
        }
        iterator =
                stream.iterator(
                        shardId,
                        lastNumber.isEmpty() ? "TRIM_HORIZON" : "AFTER_SEQUENCE_NUMBER",
                        lastNumber);
    }
}
