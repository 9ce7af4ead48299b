package dev.stator.router.operations.transactions;

import dev.stator.api.shapes.ConsumedCapacity;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.model.Item;
import dev.stator.model.capacity.ReadKind;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.CancellationReason;
import dev.stator.model.error.Messages;
import dev.stator.router.operations.capacity.CapacityByTable;
import dev.stator.router.operations.capacity.CapacityReport;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.transactions.ReadOutcome;
import dev.stator.router.transactions.ReadTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs the validated reads of a transaction, for TransactGetItems and ExecuteTransaction. */
public final class TransactedReads {
    /** The maximum total size of a transaction's items, before projection. */
    public static final long MAX_BYTES = 4L * 1_024 * 1_024;

    private final OperationContext context;
    private final List<BoundRead> reads;
    private final ReturnConsumedCapacity returnConsumedCapacity;
    private final Continuation then;

    private TransactedReads(
            OperationContext context,
            List<BoundRead> reads,
            ReturnConsumedCapacity returnConsumedCapacity,
            Continuation then) {
        this.context = context;
        this.reads = reads;
        this.returnConsumedCapacity = returnConsumedCapacity;
        this.then = then;
    }

    /**
     * The contents of the response.
     *
     * @param items in the order of the reads; empty where there is none
     */
    public record Result(List<Optional<Item>> items, List<ConsumedCapacity> consumedCapacity) {}

    /** Receives the result once all items are read. */
    public interface Continuation {
        void accept(Result done);
    }

    /**
     * Reads; errors, a cancellation among them, end the operation.
     *
     * @param reads of distinct items
     */
    public static void run(
            OperationContext context,
            List<BoundRead> reads,
            ReturnConsumedCapacity returnConsumedCapacity,
            Continuation then) {
        TransactedReads transaction =
                new TransactedReads(context, reads, returnConsumedCapacity, then);
        List<ReadTransaction.Read> requested = new ArrayList<>();
        for (BoundRead read : reads) {
            requested.add(
                    new ReadTransaction.Read(read.table(), read.placementKey(), read.projection()));
        }
        context.read(new ReadTransaction(requested), transaction::ended);
    }

    private void ended(ReadOutcome outcome) {
        switch (outcome) {
            case ReadOutcome.Succeeded(List<ReadOutcome.ItemResult> items) -> answer(items);
            case ReadOutcome.Canceled(List<Boolean> conflicts) ->
                    context.fail(
                            Cancellation.of(
                                    conflicts.stream()
                                            .map(conflict ->
                                                    conflict
                                                            ? Cancellation.CONFLICT
                                                            : CancellationReason.NONE)
                                            .toList()));
            case ReadOutcome.Throttled(List<Optional<ApiError>> errors) ->
                    context.fail(
                            Cancellation.of(errors.stream().map(TransactedReads::reason).toList()));
            case ReadOutcome.Failed(ApiError error) -> context.fail(error);
        }
    }

    private static CancellationReason reason(Optional<ApiError> throttled) {
        return throttled
                .map(error -> CancellationReason.of(Cancellation.codeOf(error), error.message()))
                .orElse(CancellationReason.NONE);
    }

    private void answer(List<ReadOutcome.ItemResult> results) {
        List<Optional<Item>> items = new ArrayList<>();
        CapacityByTable consumed = new CapacityByTable();
        long bytes = 0;
        for (int i = 0; i < results.size(); i++) {
            ReadOutcome.ItemResult read = results.get(i);
            items.add(read.item());
            bytes += read.sizeBytes();
            consumed.add(
                    CapacityReport.ofRead(
                            reads.get(i).reference(), read.sizeBytes(), ReadKind.TRANSACTIONAL));
        }
        if (bytes > MAX_BYTES) {
            context.fail(new ApiError.Validation(Messages.TRANSACTED_READS_TOO_LARGE));
        } else {
            then.accept(new Result(items, consumed.report(returnConsumedCapacity)));
        }
    }
}
