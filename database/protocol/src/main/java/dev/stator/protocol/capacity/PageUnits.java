package dev.stator.protocol.capacity;

import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.capacity.ReadKind;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.items.PartitionResponse;

/**
 * What a page of a Query or Scan costs so far. A page may take several calls, one for each
 * partition. The response reports the sum, and the router's bucket pays the increase of each call.
 *
 * @param isByPartition whether each partition that was read is rounded up by itself
 * @param isFreeIfEmpty whether a page without items costs nothing, rather than one block
 * @param blocks of 4 KiB, partition by partition
 * @param fetchedBlocks of the table's items that were read for the entries of a local index
 */
public record PageUnits(
        ReadKind kind,
        boolean isByPartition,
        boolean isFreeIfEmpty,
        long evaluatedBytes,
        long blocks,
        long fetchedBlocks) {
    /**
     * Returns the state before the first call. DynamoDB rounds up each partition separately. But
     * its provisioned tables begin with one partition and Stator's with several, which must not
     * cost more.
     */
    public static PageUnits begin(TableDescriptor table, boolean consistent) {
        boolean isOnDemand = table.settings().billing().mode() == BillingMode.PAY_PER_REQUEST;
        return new PageUnits(ReadKind.of(consistent), isOnDemand, false, 0, 0, 0);
    }

    public PageUnits freeIfEmpty() {
        return new PageUnits(kind, isByPartition, true, evaluatedBytes, blocks, fetchedBlocks);
    }

    public PageUnits plus(PartitionResponse.Page page) {
        return new PageUnits(
                kind,
                isByPartition,
                isFreeIfEmpty,
                evaluatedBytes + page.chargedBytes(),
                blocks + CapacityUnits.readBlocks(page.chargedBytes()),
                fetchedBlocks + page.fetched().units());
    }

    /** Returns what one more call adds. */
    public ConsumedUnits increaseBy(PartitionResponse.Page page) {
        PageUnits after = plus(page);
        return ConsumedUnits.ofBlocks(
                after.chargedBlocks() - chargedBlocks() + page.fetched().units(), kind);
    }

    /** Returns the capacity consumed in the table or the index that is read. */
    public ConsumedUnits ofRange() {
        return ConsumedUnits.ofBlocks(chargedBlocks(), kind);
    }

    /** Returns the capacity consumed by the items that a local index has fetched from its table. */
    public ConsumedUnits ofFetches() {
        return ConsumedUnits.ofBlocks(fetchedBlocks, kind);
    }

    private long chargedBlocks() {
        if (blocks == 0 || (isFreeIfEmpty && evaluatedBytes == 0)) {
            return 0;
        }
        return isByPartition ? blocks : CapacityUnits.readBlocks(evaluatedBytes);
    }
}
