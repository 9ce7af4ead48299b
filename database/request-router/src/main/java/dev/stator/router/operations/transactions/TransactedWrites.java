package dev.stator.router.operations.transactions;

import dev.stator.api.shapes.ConsumedCapacity;
import dev.stator.api.shapes.ItemCollectionMetrics;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.model.AttributeValue;
import dev.stator.model.capacity.WriteKind;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.CancellationReason;
import dev.stator.model.error.CancellationReason.Code;
import dev.stator.model.error.Messages;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.router.operations.capacity.CapacityByTable;
import dev.stator.router.operations.capacity.CapacityReport;
import dev.stator.router.operations.capacity.CollectionMetrics;
import dev.stator.router.operations.capacity.WriteCost;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.transactions.WriteOutcome;
import dev.stator.router.transactions.WriteOutcome.Vote;
import dev.stator.router.transactions.WriteTransaction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Runs the validated actions of a write transaction, for TransactWriteItems and ExecuteTransaction.
 */
public final class TransactedWrites {
    private final OperationContext context;
    private final Input input;
    private final Continuation then;

    /** One for each write. */
    private final List<WriteCost> costs = new ArrayList<>();

    private TransactedWrites(OperationContext context, Input input, Continuation then) {
        this.context = context;
        this.input = input;
        this.then = then;
    }

    /**
     * The actions, and what the response should report.
     *
     * @param writes of distinct items
     * @param token the idempotency token
     */
    public record Input(
            List<BoundWrite> writes,
            Optional<String> token,
            ReturnConsumedCapacity returnConsumedCapacity,
            ReturnItemCollectionMetrics returnItemCollectionMetrics) {}

    /** The contents of the response. Tables are named as in the request. */
    public record Result(
            List<ConsumedCapacity> consumedCapacity,
            SequencedMap<String, List<ItemCollectionMetrics>> itemCollectionMetrics) {}

    /** Receives the result of a committed transaction. */
    public interface Continuation {
        void accept(Result done);
    }

    /** Writes; errors, a cancellation among them, end the operation. */
    public static void run(OperationContext context, Input input, Continuation then) {
        TransactedWrites transaction = new TransactedWrites(context, input, then);
        context.write(transaction.request(), transaction::ended);
    }

    private WriteTransaction request() {
        List<WriteTransaction.Write> writes = new ArrayList<>();
        for (BoundWrite write : input.writes()) {
            WriteCost cost = WriteCost.of(context, write.table(), input.returnConsumedCapacity());
            costs.add(cost);
            writes.add(
                    new WriteTransaction.Write(
                            write.table(),
                            write.key(),
                            write.change(),
                            write.condition(),
                            cost.needsImages() && write.change().isPresent(),
                            write.itemOnFailure()));
        }
        return new WriteTransaction(
                writes,
                input.token().map(text -> new WriteTransaction.Token(context.accountId(), text)));
    }

    private void ended(WriteOutcome outcome) {
        switch (outcome) {
            case WriteOutcome.Committed(List<PartitionResponse.Written> written) ->
                    then.accept(new Result(consumed(written), collectionMetrics(written)));
            case WriteOutcome.AlreadyCommitted(List<WriteOutcome.ItemSizes> sizes) ->
                    then.accept(new Result(consumedByRetry(sizes), new LinkedHashMap<>()));
            case WriteOutcome.Canceled(List<Vote> answers) ->
                    context.fail(
                            Cancellation.of(
                                    answers.stream().map(TransactedWrites::reason).toList()));
            case WriteOutcome.TokenMismatch() ->
                    context.fail(
                            new ApiError.IdempotentParameterMismatch(
                                    "Specified idempotent token was used with different request"
                                            + " parameters within the idempotency window"));
            case WriteOutcome.InProgress() ->
                    context.fail(
                            new ApiError.TransactionInProgress(
                                    "The transaction with the given request token is already in"
                                            + " progress."));
            case WriteOutcome.Failed(ApiError error, boolean ignored) -> context.fail(error);
        }
    }

    private static CancellationReason reason(Vote vote) {
        return switch (vote) {
            case Vote.Accepted() -> CancellationReason.NONE;
            case Vote.ConditionFailed(var item) ->
                    new CancellationReason(
                            Code.CONDITIONAL_CHECK_FAILED,
                            Optional.of(Messages.CONDITION_FAILED),
                            item);
            case Vote.Conflict() -> Cancellation.CONFLICT;
            case Vote.Refused(ApiError error) ->
                    CancellationReason.of(Cancellation.codeOf(error), error.message());
        };
    }

    private List<ConsumedCapacity> consumed(List<PartitionResponse.Written> written) {
        CapacityByTable consumed = new CapacityByTable();
        for (int i = 0; i < written.size(); i++) {
            BoundWrite write = input.writes().get(i);
            ConsumedUnits consumedUnits =
                    costs.get(i)
                            .consumedUnits(
                                    write.table(),
                                    write.change(),
                                    written.get(i),
                                    WriteKind.TRANSACTIONAL);
            consumed.add(CapacityReport.of(write.reference(), consumedUnits));
        }
        return consumed.report(input.returnConsumedCapacity());
    }

    /** Returns the cost of retrying a committed transaction, which consumes read units. */
    private List<ConsumedCapacity> consumedByRetry(List<WriteOutcome.ItemSizes> sizes) {
        CapacityByTable consumed = new CapacityByTable();
        for (int i = 0; i < sizes.size(); i++) {
            ConsumedUnits consumedUnits =
                    ConsumedUnits.ofRetry(sizes.get(i).beforeBytes(), sizes.get(i).afterBytes());
            consumed.add(CapacityReport.of(input.writes().get(i).reference(), consumedUnits));
        }
        return consumed.report(input.returnConsumedCapacity());
    }

    /** Reports each written item collection once, with its size after the last write. */
    private SequencedMap<String, List<ItemCollectionMetrics>> collectionMetrics(
            List<PartitionResponse.Written> written) {
        SequencedMap<List<Object>, ItemCollectionMetrics> collections = new LinkedHashMap<>();
        for (int i = 0; i < written.size(); i++) {
            BoundWrite write = input.writes().get(i);
            if (write.change().isPresent() && !write.table().schema().localIndexes().isEmpty()) {
                String name = write.table().key().partitionKey().name();
                AttributeValue value = Objects.requireNonNull(write.keyOrItem().get(name), name);
                collections.put(
                        List.of(write.reference().given(), value),
                        CollectionMetrics.of(
                                write.table(),
                                write.keyOrItem(),
                                written.get(i).collectionBytes()));
            }
        }
        SequencedMap<String, List<ItemCollectionMetrics>> collectionMetrics = new LinkedHashMap<>();
        if (input.returnItemCollectionMetrics() == ReturnItemCollectionMetrics.SIZE) {
            collections.forEach((collection, metrics) ->
                    collectionMetrics
                            .computeIfAbsent(
                                    (String) collection.getFirst(), given -> new ArrayList<>())
                            .add(metrics));
        }
        return collectionMetrics;
    }
}
