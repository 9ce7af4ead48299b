package dev.stator.consumers.triggers;

import dev.stator.api.shapes.StreamRecord;
import dev.stator.model.Bytes;
import dev.stator.router.consumertable.Mapping;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * The functions, buckets and queues that the operator has named. Nothing blocks; each outcome comes
 * exactly once, later and on the caller's owner thread.
 */
public interface FunctionPort {
    /** The buffers of a connection and of its answer's parser, and the thread's stack. */
    int CALL_BYTES = 32 << 10;

    /**
     * Returns how many calls a function takes at once; empty if the account has no such function.
     */
    OptionalInt concurrency(String accountId, String functionName);

    /** Returns the encoder for this revision of a mapping. */
    Encoder encoder(Mapping mapping);

    /** Returns the memory of a call without its event. */
    int callBytes(Mapping mapping);

    /**
     * Posts one event, made of records from the mapping's encoder.
     *
     * @param sent is run if the call has released the records before its outcome
     * @return a task that aborts the call, unless its event is already sent. An aborted call counts
     *     as not started
     */
    Runnable invoke(Mapping mapping, List<Bytes> records, Runnable sent, Consumer<Invocation> then);

    /**
     * Writes a batch to the mapping's failure destination. The callback gets the cause of a
     * failure, if any.
     */
    void store(Mapping mapping, FailedBatch batch, Consumer<Optional<String>> then);

    interface Encoder {
        /** Returns a record as it appears in an event; empty if it does not pass the filter. */
        Optional<Bytes> encode(StreamRecord record);
    }

    /** An encoder whose filter may take long. */
    interface MeteredEncoder extends Encoder {
        /** Returns how many steps, of some 20 ns each, the filter took for the last record. */
        int lastSteps();
    }

    /** The outcome of a call of a function. A cause is one short line. */
    sealed interface Invocation {
        record Succeeded() implements Invocation {}

        /**
         * Some records have failed. This occurs only if the mapping reports item failures. The
         * identifiers are not checked.
         */
        record ItemsFailed(List<String> identifiers) implements Invocation {}

        /** The function has failed, or its answer is not valid. */
        record Failed(String cause) implements Invocation {}

        /**
         * The function may have started, so this uses up a retry. But the network may be at fault.
         */
        record Unanswered(String cause) implements Invocation {}

        /** The function has not started, so this uses up no retry. */
        record NotStarted(String cause) implements Invocation {}
    }

    /** Records that are given up. */
    record FailedBatch(
            String shardId,
            Reason reason,
            int invocations,
            StreamPosition first,
            StreamPosition last,
            List<Bytes> records) {
        public enum Reason {
            RETRIES_EXHAUSTED,
            RECORD_AGE_EXCEEDED
        }
    }

    record StreamPosition(String sequenceNumber, long createdAtSeconds) {}
}
