package dev.stator.router.routing;

import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.router.routing.RequestRun.Answer;
import dev.stator.router.transactions.Client;
import dev.stator.router.transactions.ReadOutcome;
import dev.stator.router.transactions.ReadTransaction;
import dev.stator.router.transactions.TransactionPort.Reply;
import dev.stator.router.transactions.Transactions;
import dev.stator.router.transactions.WriteOutcome;
import dev.stator.router.transactions.WriteTransaction;
import java.util.function.Consumer;

/**
 * Hands an authorized transaction of a request to the router's coordinator, once it has its
 * capacity, and waits for the outcome. The transaction goes on if the request ends first, but the
 * calls that it makes on behalf of the client then fail unsent.
 */
final class TransactionCall {
    private final RouterCore core;
    private final RequestRun run;
    private final RequestTolls tolls;
    private final Transactions transactions;
    private final RoutedTransactions calls;

    TransactionCall(
            RouterCore core,
            RequestRun run,
            RequestTolls tolls,
            Transactions transactions,
            RoutedTransactions calls) {
        this.core = core;
        this.run = run;
        this.tolls = tolls;
        this.transactions = transactions;
        this.calls = calls;
    }

    void write(WriteTransaction transaction, Answer<WriteOutcome> answer) {
        DetachedWait<WriteOutcome> wait =
                new DetachedWait<>(
                        answer,
                        new WriteOutcome.Failed(Failures.TRANSACTION_OUTCOME_UNKNOWN, false));
        if (answer.awaits(wait)) {
            run.notePossibleWrite();
            TransactionToll toll = TransactionToll.of(core, tolls, transaction);
            Client client = new TransactionClient(toll);
            Consumer<WriteOutcome> done = outcome -> wait.accept(toll.ended(outcome));
            toll.admit(
                    () -> transactions.write(transaction, client, done),
                    errors -> wait.accept(TransactionToll.canceled(errors)));
        }
    }

    void read(ReadTransaction transaction, Answer<ReadOutcome> answer) {
        DetachedWait<ReadOutcome> wait =
                new DetachedWait<>(answer, new ReadOutcome.Failed(Failures.NO_ANSWER_IN_TIME));
        if (answer.awaits(wait)) {
            TransactionToll toll = TransactionToll.of(core, tolls, transaction);
            Client client = new TransactionClient(toll);
            Consumer<ReadOutcome> done = outcome -> wait.accept(toll.ended(outcome));
            toll.admit(
                    () -> transactions.read(transaction, client, done),
                    errors -> wait.accept(new ReadOutcome.Throttled(errors)));
        }
    }

    /** This request as the client of a transaction. */
    private final class TransactionClient implements Client {
        private final TransactionToll toll;

        TransactionClient(TransactionToll toll) {
            this.toll = toll;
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
                core.agenda().next(() -> then.accept(new Reply.Failed(Failures.GIVEN_UP, true)));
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
                            toll.note(table, key, reply);
                            then.accept(reserved(reply));
                        }

                        @Override
                        public void overCap() {
                            toll.overCap(table, key);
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
