package dev.stator.router.transactions;

import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.router.transactions.TransactionPort.Reply;
import java.util.function.Consumer;

/**
 * The request for which a transaction runs. Reads and prepares are calls of the client: they end at
 * its deadline, and may be refused under load. The calls that commit or cancel a transaction have
 * neither limit.
 */
@FunctionalInterface
public interface TransactionCaller {
    /** Like {@link TransactionPort#call}; fails with nothing done once the client has given up. */
    void call(TableId table, PlacementKey key, PartitionRequest<?> request, Consumer<Reply> then);

    /**
     * Returns the port for the other calls of the transaction, whose times count for the client.
     */
    default TransactionPort timed(TransactionPort port) {
        return port;
    }

    /** Whether the client still waits for the outcome. */
    default boolean waits() {
        return true;
    }
}
