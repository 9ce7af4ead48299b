package dev.stator.router.transactions;

import dev.stator.model.error.ApiError;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The services that a router gives to its transactions. Every call is answered exactly once, later,
 * on the router's thread, and within a bounded time.
 */
public interface TransactionPort {

    /** Sends a request to the partition of a table that holds the key. */
    void call(TableId table, PlacementKey key, PartitionRequest<?> request, Consumer<Reply> then);

    /** Sends a range read to the partition of a table where it begins. */
    void callRange(TableId table, PartitionRequest.Range request, RangeCallback then);

    /** Receives the result of a range read. */
    interface RangeCallback {
        /**
         * @param continueAt where the next partition of the range begins, if there is one
         */
        void accept(Reply reply, Optional<PlacementKey> continueAt);
    }

    /**
     * Looks a table up. The result is empty if it is missing, or the metadata cannot be reached.
     */
    void findTable(String accountId, String tableName, Consumer<Optional<TableDescriptor>> then);

    /** Sends a request to the control plane. */
    void callAdmin(AdminRequest request, Consumer<AdminResponse> then);

    void after(long nanos, Runnable task);

    long nowNanos();

    /** The wall clock, in milliseconds since 1970. */
    long wallMillis();

    /** The result of a call. */
    sealed interface Reply {
        record Served(PartitionResponse.Served response) implements Reply {}

        /**
         * @param nothingDone false if a change may still have been applied
         */
        record Failed(ApiError error, boolean nothingDone) implements Reply {}

        /** The table has been deleted. */
        record Gone() implements Reply {}
    }
}
