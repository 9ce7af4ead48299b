package dev.stator.router.routing;

import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableId;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.jobs.LoadPort.Deferred;
import dev.stator.protocol.jobs.LoadPort.Loaded;
import dev.stator.protocol.jobs.LoadPort.Outcome;
import dev.stator.protocol.jobs.LoadPort.Rejected;
import dev.stator.protocol.jobs.LoadPort.Row;
import dev.stator.router.transactions.TransactionPort.Reply;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One batch of a loader. Its writes carry a deadline as those of clients do, so an overloaded node
 * refuses them.
 */
final class LoadCall {
    private final Consumer<Outcome> then;
    private int pending;
    private Outcome outcome = new Loaded();

    private LoadCall(int rows, Consumer<Outcome> then) {
        this.pending = rows;
        this.then = then;
    }

    static void start(
            RoutedTransactions calls,
            TableId table,
            List<Row> rows,
            WaitingClient jobs,
            Consumer<Outcome> then) {
        LoadCall call = new LoadCall(rows.size(), then);
        if (rows.isEmpty()) {
            then.accept(call.outcome);
        }
        WriteBatches batches = calls.batchesOf(jobs);
        for (Row row : rows) {
            PartitionRequest.Write write =
                    new PartitionRequest.Write(
                            row.key(),
                            new PartitionRequest.Change.Load(row.item()),
                            Optional.empty(),
                            false,
                            false,
                            false);
            batches.add(calls.forClient(table, row.key(), write, jobs, call::answered));
        }
        batches.send();
    }

    private void answered(Reply reply) {
        Outcome ofRow = outcomeOf(reply);
        if (outcome instanceof Loaded || ofRow instanceof Rejected) {
            outcome = ofRow;
        }
        pending--;
        if (pending == 0) {
            then.accept(outcome);
        }
    }

    private static Outcome outcomeOf(Reply reply) {
        return switch (reply) {
            // A failed condition means that an earlier attempt has loaded the item.
            case Reply.Served(PartitionResponse.Written _),
                    Reply.Served(PartitionResponse.ConditionFailed _) ->
                    new Loaded();
            case Reply.Served(PartitionResponse.Refused(ApiError error, int _)) ->
                    error instanceof ApiError.Validation
                                    || error instanceof ApiError.ItemCollectionSizeLimitExceeded
                            ? new Rejected(error.message())
                            : new Deferred(error.message());
            case Reply.Served _ -> new Deferred("A transaction holds an item");
            case Reply.Failed(ApiError error, boolean _) -> new Deferred(error.message());
            case Reply.Gone _ -> new Deferred("MemDS does not know the table");
        };
    }
}
