package dev.stator.core.operations.capacity;

import dev.stator.core.metering.Charge;
import dev.stator.core.metering.IndexCosts;
import dev.stator.core.metering.Meter;
import dev.stator.core.operations.api.ReturnConsumedCapacity;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.IndexUnits;
import dev.stator.core.wire.PartitionRequest.Change;
import dev.stator.core.wire.PartitionResponse.Written;
import dev.stator.model.Item;
import dev.stator.model.capacity.WriteKind;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSchema;
import java.util.List;
import java.util.Optional;

/**
 * Finds what the writes of one request to a table consume.
 *
 * <p>The leader tells the units of the indexes. Below feature level 9 it cannot, so the request
 * fetches both images of the item, and the router applies the leader's rule to them. The images are
 * also fetched while Contributor Insights counts the keys of a global index.
 *
 * @param needsImages whether the write must ask for the item as it was and as it is then
 */
public record WriteCost(TableDescriptor table, boolean needsImages) {
    public static WriteCost of(
            OperationContext context, TableDescriptor table, ReturnConsumedCapacity asked) {
        TableSchema schema = table.schema();
        boolean routerCounts =
                asked != ReturnConsumedCapacity.NONE
                        && !context.leadersCountIndexes()
                        && !(schema.localIndexes().isEmpty() && schema.globalIndexes().isEmpty());
        return new WriteCost(table, routerCounts || Meter.countsKeysOfIndexes(table));
    }

    /**
     * @param change empty for the condition check of a transaction
     */
    public Charge charge(Optional<Change> change, Written written, WriteKind kind) {
        if (!needsImages || change.isEmpty()) {
            return Charge.ofWrite(written, kind);
        }
        Item after = written.imageAfter(change.get()).orElse(null);
        List<IndexUnits> indexes =
                IndexCosts.of(table.schema()).of(written.before().orElse(null), after);
        return Charge.ofWrite(written.withIndexes(indexes), kind);
    }
}
