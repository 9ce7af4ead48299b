package dev.stator.router.transactions;

import static dev.stator.router.transactions.TransactedItems.MISSING;
import static dev.stator.router.transactions.TransactedItems.checkOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** How many transactions a router carries through at a time. */
class OpenTransactionsTest {
    private static final int OPEN_MAX = 8_192;

    private final Partitions partitions = new Partitions();
    private final Transactions transactions = new Transactions(partitions, 1);

    /** Do all that they are asked, at once, or never answer. */
    private static final class Partitions extends ScriptedPort {
        private boolean unresponsive;

        @Override
        public void call(
                TableId table,
                PlacementKey key,
                PartitionRequest<?> request,
                Consumer<Reply> then) {
            if (!unresponsive) {
                then.accept(
                        new Reply.Served(
                                request instanceof PartitionRequest.Finish
                                        ? new PartitionResponse.Finished()
                                        : new PartitionResponse.Written(
                                                Optional.empty(), Optional.empty(), 0, 0)));
            }
        }

        @Override
        public void callRange(TableId table, PartitionRequest.Range request, RangeCallback then) {
            throw new AssertionError("nobody looks through the ledger");
        }

        @Override
        public void after(long nanos, Runnable task) {
            throw new AssertionError("nothing fails");
        }

        @Override
        public long nowNanos() {
            return 0;
        }
    }

    private List<WriteOutcome> ask(int times) {
        var transaction = new WriteTransaction(List.of(checkOf("a", MISSING)), Optional.empty());
        List<WriteOutcome> outcomes = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            transactions.write(transaction, partitions::call, outcomes::add);
        }
        return outcomes;
    }

    @Test
    void whatHasEndedDoesNotCount() {
        assertThat(ask(2 * OPEN_MAX))
                .hasSize(2 * OPEN_MAX)
                .allMatch(outcome -> outcome instanceof WriteOutcome.Committed);
    }

    @Test
    void beyondTheBoundNothingIsBegun() {
        partitions.unresponsive = true;
        assertThat(ask(OPEN_MAX)).isEmpty();
        assertThat(ask(1).getFirst())
                .isInstanceOfSatisfying(
                        WriteOutcome.Failed.class,
                        failed -> assertThat(failed.nothingDone()).isTrue());
    }
}
