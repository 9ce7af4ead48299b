package dev.stator.protocol.capacity;

import dev.stator.model.ItemSize;
import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.capacity.ReadKind;
import dev.stator.model.capacity.WriteKind;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.items.IndexUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionResponse;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The capacity that one call to a partition consumes. ConsumedCapacity, the buckets of routers and
 * partitions, and the metrics all take their units from here.
 *
 * @param units the units of the answering partition: for its table and the local indexes, or for
 *     its global index
 * @param indexes the write units of each index that changes; those of local ones are part of {@code
 *     units}
 */
public record ConsumedUnits(Access access, double units, List<IndexUnits> indexes) {
    public static final ConsumedUnits FREE = new ConsumedUnits(Access.READ, 0, List.of());

    /**
     * Shared instances for small items, indexed by half units, so that their calls allocate none.
     */
    private static final List<ConsumedUnits> SMALL_READS = small(Access.READ);

    private static final List<ConsumedUnits> SMALL_WRITES = small(Access.WRITE);

    private static List<ConsumedUnits> small(Access access) {
        return IntStream.range(0, 128)
                .mapToObj(halves -> new ConsumedUnits(access, halves / 2.0, List.of()))
                .toList();
    }

    private static ConsumedUnits plain(Access access, double units) {
        List<ConsumedUnits> small = access == Access.READ ? SMALL_READS : SMALL_WRITES;
        return 2 * units < small.size()
                ? small.get((int) (2 * units))
                : new ConsumedUnits(access, units, List.of());
    }

    /**
     * Returns the capacity consumed by an answer. Calls that clients do not pay for are {@link
     * #FREE}.
     */
    public static ConsumedUnits of(PartitionRequest<?> request, PartitionResponse response) {
        return switch (request) {
            case PartitionRequest.Get get when response instanceof PartitionResponse.Got got ->
                    ofRead(got.sizeBytes(), ReadKind.of(get.consistent()));
            // A replicated write costs nothing where it is outdated or refused.
            case PartitionRequest.Write write when write.change() instanceof Change.Replicated ->
                    response instanceof PartitionResponse.Written
                            ? ofWrite(response, WriteKind.STANDARD)
                            : FREE;
            case PartitionRequest.Write write when !isFree(write.change()) ->
                    ofWrite(response, WriteKind.STANDARD);
            case PartitionRequest.Range range
                    when response instanceof PartitionResponse.Page page ->
                    ofBlocks(
                            CapacityUnits.readBlocks(page.chargedBytes()) + page.fetched().units(),
                            ReadKind.of(range.consistent()));
            case PartitionRequest.Prepare _ -> ofWrite(response, WriteKind.TRANSACTIONAL);
            // A transaction reads each item twice, which makes the units of a transactional read.
            case PartitionRequest.ReadVersion _
                    when response instanceof PartitionResponse.GotVersion got ->
                    ofRead(got.sizeBytes(), ReadKind.STRONG);
            default -> FREE;
        };
    }

    /** Returns the minimum cost of a served request, judged from the request alone. */
    public static ConsumedUnits minimum(PartitionRequest<?> request) {
        return switch (request) {
            case PartitionRequest.Get get -> ofRead(0, ReadKind.of(get.consistent()));
            case PartitionRequest.Range range -> ofRead(0, ReadKind.of(range.consistent()));
            case PartitionRequest.ReadVersion _ -> ofRead(0, ReadKind.STRONG);
            case PartitionRequest.Write write ->
                    isFree(write.change())
                            ? FREE
                            : ofTable(0, sizeOf(write.change()), WriteKind.STANDARD);
            case PartitionRequest.Prepare prepare -> minimumOfPrepare(prepare.change());
            // Each write of a batch is charged by itself.
            case PartitionRequest.WriteBatch _ -> FREE;
            case PartitionRequest.Finish _,
                    PartitionRequest.Expire _,
                    PartitionRequest.ReadItems _,
                    PartitionRequest.ReadChanges _,
                    PartitionRequest.FindKeptChanges _ ->
                    FREE;
        };
    }

    /** Returns the least that one action of a write transaction costs. */
    public static ConsumedUnits minimumOfPrepare(Optional<Change> change) {
        return ofTable(0, change.map(ConsumedUnits::sizeOf).orElse(0), WriteKind.TRANSACTIONAL);
    }

    private static boolean isFree(Change change) {
        return change instanceof Change.Load || change instanceof Change.Purge;
    }

    private static int sizeOf(Change change) {
        if (change instanceof Change.Replicated replicated) {
            return replicated.write().item().map(ItemSize::of).orElse(0);
        }
        return change instanceof Change.Put(var item) ? ItemSize.of(item) : 0;
    }

    public static ConsumedUnits ofRead(long sizeBytes, ReadKind kind) {
        return read(CapacityUnits.read(sizeBytes, kind));
    }

    /** Returns the cost of reading this many blocks of 4 KiB. */
    public static ConsumedUnits ofBlocks(long blocks, ReadKind kind) {
        return read(blocks * kind.unitsPerBlock());
    }

    /** Returns the cost of one write in the retry of a completed transaction. */
    public static ConsumedUnits ofRetry(int beforeBytes, int afterBytes) {
        return ofRead(Math.max(beforeBytes, afterBytes), ReadKind.TRANSACTIONAL);
    }

    /** A write that fails on its item pays for that item; one that was not evaluated is free. */
    public static ConsumedUnits ofWrite(PartitionResponse response, WriteKind kind) {
        return switch (response) {
            case PartitionResponse.Written written -> {
                double units =
                        CapacityUnits.write(
                                written.beforeSizeBytes(), written.afterSizeBytes(), kind);
                List<IndexUnits> indexes = written.indexUnits();
                for (int i = 0; i < indexes.size(); i++) {
                    units += indexes.get(i).isLocal() ? indexes.get(i).units() : 0;
                }
                yield indexes.isEmpty()
                        ? plain(Access.WRITE, units)
                        : new ConsumedUnits(Access.WRITE, units, indexes);
            }
            case PartitionResponse.ConditionFailed failed -> ofTable(failed.sizeBytes(), 0, kind);
            case PartitionResponse.Refused(ApiError error, int sizeBytes)
                    when error instanceof ApiError.Validation
                            || error instanceof ApiError.ItemCollectionSizeLimitExceeded ->
                    ofTable(sizeBytes, 0, kind);
            default -> FREE;
        };
    }

    private static ConsumedUnits ofTable(int beforeBytes, int afterBytes, WriteKind kind) {
        return plain(Access.WRITE, CapacityUnits.write(beforeBytes, afterBytes, kind));
    }

    private static ConsumedUnits read(double units) {
        return plain(Access.READ, units);
    }

    public boolean isFree() {
        return units == 0;
    }

    /** Returns what the global indexes pay, each from its own capacity. */
    public List<IndexUnits> globalIndexes() {
        return indexes.isEmpty()
                ? indexes
                : indexes.stream().filter(index -> !index.isLocal()).toList();
    }
}
