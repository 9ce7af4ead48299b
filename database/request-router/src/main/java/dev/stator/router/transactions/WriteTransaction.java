package dev.stator.router.transactions;

import dev.stator.model.expression.Condition;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.items.PartitionRequest.Change;
import java.util.List;
import java.util.Optional;

/**
 * Writes of several items, all of which are done or none.
 *
 * @param writes of distinct items
 * @param token the client's idempotency token, if any
 */
public record WriteTransaction(List<Write> writes, Optional<Token> token) {
    public WriteTransaction {
        writes = List.copyOf(writes);
    }

    /**
     * One of the writes.
     *
     * @param change empty for a condition check
     * @param images whether to return the old and the new image
     * @param itemOnFailure whether to return the item if the condition fails
     */
    public record Write(
            TableDescriptor table,
            PlacementKey key,
            Optional<Change> change,
            Optional<Condition> condition,
            boolean images,
            boolean itemOnFailure) {}

    /** An idempotency token, which is scoped to its account. */
    public record Token(String accountId, String text) {}
}
