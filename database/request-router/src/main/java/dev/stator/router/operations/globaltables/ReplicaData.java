package dev.stator.router.operations.globaltables;

import dev.stator.api.rules.Refusal;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.ItemsRead;
import dev.stator.protocol.items.PartitionResponse.ToWrite;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.operations.context.TableReference;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/** Reads and writes a global table's items with their versions. Any error fails the request. */
final class ReplicaData {
    /** The maximum number of writes in flight. A partition can queue that many for one key. */
    private static final int WRITES_MAX = 256;

    /** The delay before retrying a write whose item a transaction has prepared. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final OperationContext context;
    private final TableDescriptor table;
    private final Queue<Write> unsent;
    private final IntConsumer then;
    private int unanswered;
    private int changed;
    private boolean hasConflict;

    private ReplicaData(
            OperationContext context, TableDescriptor table, List<Write> writes, IntConsumer then) {
        this.context = context;
        this.table = table;
        this.unsent = new ArrayDeque<>(writes);
        this.then = then;
    }

    /**
     * Finds a global table, whatever its status. One that is not the wanted one counts as missing.
     */
    static void find(
            OperationContext context,
            String tableName,
            Predicate<GlobalTable> isWanted,
            Consumer<TableDescriptor> then) {
        context.authorize(TableReference.named(tableName));
        context.findTable(
                tableName,
                found ->
                        then.accept(
                                found.filter(table ->
                                                table.settings().global() != null
                                                        && isWanted.test(table.settings().global()))
                                        .orElseThrow(Refusal::noSuchTable)));
    }

    static void read(
            OperationContext context,
            TableDescriptor table,
            KeyRange range,
            Consumer<ItemsRead> then) {
        if (!RemoteWrites.fits(range.from())
                || (range.to() != null && !RemoteWrites.fits(range.to()))) {
            throw Refusal.invalid("A bound of the range is too long");
        }
        context.call(
                table,
                range.from(),
                new PartitionRequest.ReadItems(range),
                outcome -> {
                    switch (outcome) {
                        case Outcome.Served(ItemsRead page) -> then.accept(page);
                        case Outcome.Served(PartitionResponse.Refused refused) ->
                                context.fail(refused.error());
                        case Outcome.Failed(ApiError error, boolean _) -> context.fail(error);
                    }
                });
    }

    static Write writeOf(PlacementKey key, PartitionRequest.Change change) {
        return new Write(key, change, Optional.empty(), false, false, false);
    }

    /**
     * @param then takes the number of writes that have changed something, once all are answered
     */
    static void write(
            OperationContext context, TableDescriptor table, List<Write> writes, IntConsumer then) {
        new ReplicaData(context, table, writes, then).sendNext();
    }

    private void sendNext() {
        if (unsent.isEmpty()) {
            then.accept(changed);
            return;
        }
        hasConflict = false;
        unanswered = Math.min(unsent.size(), WRITES_MAX);
        context.batchCalls(() -> {
            for (int left = unanswered; left > 0; left--) {
                Write write = unsent.remove();
                context.call(table, write.key(), write, outcome -> answered(write, outcome));
            }
        });
    }

    private void answered(Write write, Outcome<ToWrite> outcome) {
        switch (outcome) {
            case Outcome.Served(PartitionResponse.Written _) -> changed++;
            case Outcome.Served(PartitionResponse.ConditionFailed _) -> {}
            case Outcome.Served(PartitionResponse.Conflict _) -> {
                hasConflict = true;
                unsent.add(write);
            }
            case Outcome.Served(PartitionResponse.Refused refused) -> {
                context.fail(refused.error());
                return;
            }
            case Outcome.Failed(ApiError error, boolean _) -> {
                context.fail(error);
                return;
            }
        }
        if (--unanswered > 0) {
            return;
        }
        if (hasConflict) {
            context.after(RETRY_NANOS, this::sendNext);
        } else {
            sendNext();
        }
    }
}
