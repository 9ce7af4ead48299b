package dev.stator.protocol.admission;

import dev.stator.model.ItemSize;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionResponse;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the nanoseconds of a node's time that a call takes after the shard has begun it: for
 * readers, WAL, replication, store and the answer. That work is done in batches for all accounts
 * together, so it cannot be measured for one call. Only the proportions matter.
 */
public final class CallCost {
    private static final long READ_NANOS = 5_000;
    private static final long READ_NANOS_PER_BYTE = 2;
    private static final long WRITE_NANOS = 30_000;
    private static final long WRITE_NANOS_PER_BYTE = 8;
    private static final long PAGE_NANOS = 20_000;
    private static final long PAGE_NANOS_PER_ITEM = 500;
    private static final long STREAM_PAGE_NANOS = 100_000;

    /** A prepared item pays for its commit and for the ledger too, whose calls name no account. */
    private static final int WRITES_OF_A_PREPARE = 3;

    private CallCost() {}

    /**
     * Estimates the cost from the request.
     *
     * @param wireBytes the call's size; zero if it comes from this process
     */
    public static long of(PartitionRequest<?> request, int wireBytes) {
        return switch (request) {
            case PartitionRequest.Write write -> ofWrite(bytesOf(write.change(), wireBytes));
            case PartitionRequest.WriteBatch(var writes) -> {
                long nanos = WRITE_NANOS_PER_BYTE * wireBytes;
                for (PartitionRequest.Write write : writes) {
                    nanos += wireBytes == 0 ? of(write, 0) : WRITE_NANOS;
                }
                yield nanos;
            }
            case PartitionRequest.Prepare prepare ->
                    WRITES_OF_A_PREPARE
                            * ofWrite(bytesOf(prepare.change().orElse(null), wireBytes));
            case PartitionRequest.Finish _, PartitionRequest.Expire _ -> WRITE_NANOS;
            case PartitionRequest.Range _, PartitionRequest.ReadItems _ -> PAGE_NANOS;
            case PartitionRequest.ReadChanges _ -> STREAM_PAGE_NANOS;
            case PartitionRequest.Get _,
                    PartitionRequest.ReadVersion _,
                    PartitionRequest.FindKeptChanges _ ->
                    READ_NANOS;
        };
    }

    private static long bytesOf(@Nullable Change change, int wireBytes) {
        return wireBytes == 0 && change instanceof Change.Put put
                ? ItemSize.of(put.item())
                : wireBytes;
    }

    /** Estimates the whole cost from the answer; zero if the answer gives no basis. */
    public static long of(PartitionResponse response) {
        return switch (response) {
            case PartitionResponse.Written written ->
                    ofWrite(written.afterSizeBytes())
                            + READ_NANOS_PER_BYTE * written.beforeSizeBytes();
            case PartitionResponse.ConditionFailed failed -> ofRead(failed.sizeBytes());
            case PartitionResponse.Got got -> ofRead(got.sizeBytes());
            case PartitionResponse.GotVersion got -> ofRead(got.sizeBytes());
            case PartitionResponse.Page page ->
                    PAGE_NANOS
                            + PAGE_NANOS_PER_ITEM * page.evaluatedCount()
                            + READ_NANOS_PER_BYTE
                                    * (page.evaluatedBytes() + page.fetched().bytes());
            case PartitionResponse.ItemsRead page ->
                    PAGE_NANOS
                            + PAGE_NANOS_PER_ITEM * page.items().size()
                            + READ_NANOS_PER_BYTE * page.sizeBytes();
            case PartitionResponse.ChangesRead page ->
                    STREAM_PAGE_NANOS + READ_NANOS * page.changes().size();
            case PartitionResponse.OverCap over -> of(over.answer());
            case PartitionResponse.BatchAnswered(var answers) ->
                    answers.stream().mapToLong(CallCost::of).sum();
            default -> 0;
        };
    }

    /** Returns the cost of a call that was served. */
    public static long of(PartitionRequest<?> request, PartitionResponse response) {
        return (request instanceof PartitionRequest.Prepare ? WRITES_OF_A_PREPARE : 1)
                * of(response);
    }

    /** Returns the cost of writing an item of this size. */
    public static long ofWrite(long sizeBytes) {
        return WRITE_NANOS + WRITE_NANOS_PER_BYTE * sizeBytes;
    }

    private static long ofRead(long sizeBytes) {
        return READ_NANOS + READ_NANOS_PER_BYTE * sizeBytes;
    }
}
