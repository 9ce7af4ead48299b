package dev.stator.router.operations.streams;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;

/**
 * Reads records of a shard.
 *
 * @param limit the maximum number of records
 * @param waitMillis how long the read may wait for a record where there is none; no client sets it.
 *     An empty page can come sooner, so a reader must pause after one that came at once
 * @param bytesMax the page ends before a record that would exceed this size; no client sets it
 * @param ofWrites whether the page has the writes for other regions in place of records; no client
 *     sets it
 */
public record GetRecordsRequest(
        String shardIterator, int limit, int waitMillis, int bytesMax, boolean ofWrites)
        implements ApiRequest {
    /** The default limit, and also the highest. */
    public static final int MAX_LIMIT = 1_000;

    /** 1 MB. */
    public static final int MAX_BYTES = 1 << 20;

    private static final int NO_BYTES_MAX = Integer.MAX_VALUE;

    public GetRecordsRequest(String shardIterator, int limit) {
        this(shardIterator, limit, 0, NO_BYTES_MAX, false);
    }

    boolean isStrict() {
        return bytesMax != NO_BYTES_MAX;
    }

    @Override
    public Operation operation() {
        return Operation.GET_RECORDS;
    }

    /**
     * Returns the table of the stream. It throws an {@code ApiException} for an invalid iterator.
     */
    public String tableName() {
        return StreamShardIterator.decode(shardIterator).stream().tableName();
    }

    @Override
    public void start(OperationContext context) {
        GetRecordsOperation.start(this, context);
    }
}
