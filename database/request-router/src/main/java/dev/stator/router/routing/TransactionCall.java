package dev.stator.router.routing;

import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.router.routing.RequestRun.Completion;
import dev.stator.router.transactions.ReadOutcome;
import dev.stator.router.transactions.ReadTransaction;
import dev.stator.router.transactions.TransactionCaller;
import dev.stator.router.transactions.TransactionPort;
import dev.stator.router.transactions.TransactionPort.Reply;
import dev.stator.router.transactions.Transactions;
import dev.stator.router.transactions.WriteOutcome;
import dev.stator.router.transactions.WriteTransaction;
import java.util.function.Consumer;

/**
 * Hands an authorized transaction of a request to the router's coordinator, once it has its
 * capacity, and waits for the outcome. The transaction continues if the request ends first, but the
 * calls that it makes on behalf of the client then fail unsent.
 */
final class TransactionCall {
    private final RouterCore core;
    private final RequestRun run;
    private final RequestCapacity capacity;
    private final Transactions transactions;
    private final RoutedTransactions calls;

    TransactionCall(
            RouterCore core,
            RequestRun run,
            RequestCapacity capacity,
            Transactions transactions,
            RoutedTransactions calls) {
        this.core = core;
        this.run = run;
        this.capacity = capacity;
        this.transactions = transactions;
        this.calls = calls;
    }

    void write(WriteTransaction transaction, Completion<WriteOutcome> answer) {
        DetachedWait<WriteOutcome> wait =
                new DetachedWait<>(
                        answer,
                        new WriteOutcome.Failed(RouterErrors.TRANSACTION_OUTCOME_UNKNOWN, false));
        if (answer.register(wait)) {
            run.notePossibleWrite();
            TransactionCapacity transactionCapacity =
                    TransactionCapacity.of(core, capacity, transaction);
            TransactionCaller caller = new RequestCaller(transactionCapacity);
            Consumer<WriteOutcome> done =
                    outcome -> wait.accept(transactionCapacity.ended(outcome));
            transactionCapacity.admit(
                    () -> transactions.write(transaction, caller, done),
                    errors -> wait.accept(TransactionCapacity.canceled(errors)));
        }
    }

    void read(ReadTransaction transaction, Completion<ReadOutcome> answer) {
        DetachedWait<ReadOutcome> wait =
                new DetachedWait<>(answer, new ReadOutcome.Failed(RouterErrors.NO_ANSWER_IN_TIME));
        if (answer.register(wait)) {
            TransactionCapacity transactionCapacity =
                    TransactionCapacity.of(core, capacity, transaction);
            TransactionCaller caller = new RequestCaller(transactionCapacity);
            Consumer<ReadOutcome> done = outcome -> wait.accept(transactionCapacity.ended(outcome));
            transactionCapacity.admit(
                    () -> transactions.read(transaction, caller, done),
                    errors -> wait.accept(new ReadOutcome.Throttled(errors)));
        }
    }

    /** This request as the client of a transaction. */
    private final class RequestCaller implements TransactionCaller {
        private final TransactionCapacity transactionCapacity;

        RequestCaller(TransactionCapacity transactionCapacity) {
            this.transactionCapacity = transactionCapacity;
        }

        @Override
        public TransactionPort timed(TransactionPort port) {
            return calls.timedFor(run.arrival().requester());
        }

        @Override
        public boolean waits() {
            return !run.hasEnded() && run.arrival().client().waits(core.nowNanos());
        }

        @Override
        public void call(
                TableId table,
                PlacementKey key,
                PartitionRequest<?> request,
                Consumer<Reply> then) {
            if (!waits()) {
                core.taskQueue()
                        .next(() -> then.accept(new Reply.Failed(RouterErrors.GIVEN_UP, true)));
                return;
            }
            calls.callForClient(
                    table,
                    key,
                    request,
                    run.arrival().client(),
                    new RoutedTransactions.ClientReceiver() {
                        @Override
                        public void accept(Reply reply) {
                            transactionCapacity.onReply(table, key, reply);
                            then.accept(reserved(reply));
                        }

                        @Override
                        public void overCap() {
                            transactionCapacity.overCap(table, key);
                        }

                        @Override
                        public void noSpareCapacity() {
                            transactionCapacity.withholdBurst();
                        }
                    });
        }

        private Reply reserved(Reply reply) {
            if (reply instanceof Reply.Served(PartitionResponse.GotVersion got)
                    && !run.reserve(got.sizeBytes())) {
                return new Reply.Failed(Overload.MEMORY.error(), true);
            }
            return reply;
        }
    }
}
