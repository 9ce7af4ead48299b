package dev.stator.router.operations.capacity;

import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.model.Item;
import dev.stator.model.capacity.WriteKind;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSchema;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.capacity.IndexCosts;
import dev.stator.protocol.items.IndexUnits;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.router.metering.Meter;
import dev.stator.router.operations.context.OperationContext;
import java.util.List;
import java.util.Optional;

/** How a request finds what a write consumes in the indexes of its table. */
public enum WriteCost {
    /** The leader's answer has the units. */
    FROM_LEADER,

    /**
     * The write fetches both images of the item, and the router applies the leader's rule to them.
     * Below feature level 9 the leader cannot report the units. The images are also needed while
     * Contributor Insights counts the keys of a global index.
     */
    FROM_IMAGES;

    public static WriteCost of(
            OperationContext context, TableDescriptor table, ReturnConsumedCapacity requested) {
        TableSchema schema = table.schema();
        boolean routerCounts =
                requested != ReturnConsumedCapacity.NONE
                        && !context.leadersCountIndexes()
                        && !(schema.localIndexes().isEmpty() && schema.globalIndexes().isEmpty());
        return routerCounts || Meter.countsKeysOfIndexes(table) ? FROM_IMAGES : FROM_LEADER;
    }

    public boolean needsImages() {
        return this == FROM_IMAGES;
    }

    /**
     * @param change empty for the condition check of a transaction
     */
    public ConsumedUnits consumedUnits(
            TableDescriptor table, Optional<Change> change, Written written, WriteKind kind) {
        if (this == FROM_LEADER || change.isEmpty()) {
            return ConsumedUnits.ofWrite(written, kind);
        }
        Item after = written.imageAfter(change.get()).orElse(null);
        List<IndexUnits> indexes =
                IndexCosts.of(table.schema()).of(written.before().orElse(null), after);
        return ConsumedUnits.ofWrite(written.withIndexes(indexes), kind);
    }
}
