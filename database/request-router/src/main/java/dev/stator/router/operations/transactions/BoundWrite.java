package dev.stator.router.operations.transactions;

import dev.stator.model.Item;
import dev.stator.model.expression.Condition;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.router.operations.context.TableReference;
import java.util.Optional;

/**
 * One action of a write transaction, bound to its table: the table was found, and key, item and
 * expressions are valid for it.
 *
 * @param keyOrItem the key attributes, perhaps among others
 * @param change empty for an action that only checks its condition
 * @param itemOnFailure whether the item is wanted back when the condition does not hold
 */
public record BoundWrite(
        TableReference reference,
        TableDescriptor table,
        Item keyOrItem,
        Optional<Change> change,
        Optional<Condition> condition,
        boolean itemOnFailure) {
    public PlacementKey key() {
        return table.key().placementKey(keyOrItem);
    }
}
