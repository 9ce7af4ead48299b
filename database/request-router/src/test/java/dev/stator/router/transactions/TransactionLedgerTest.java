package dev.stator.router.transactions;

import static dev.stator.router.transactions.TransactedItems.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Bytes;
import dev.stator.protocol.items.TransactionId;
import dev.stator.router.transactions.LedgerRecord.Participant;
import dev.stator.router.transactions.LedgerRecord.State;
import dev.stator.router.transactions.TransactionLedger.ChangeResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests which transitions of a record the ledger allows, whichever coordinator comes late. */
class TransactionLedgerTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final ChangeResult DONE = new ChangeResult.Done();

    private final TransactedCluster cluster = new TransactedCluster(new Random(1), 0);
    private final TransactionLedger ledger = new TransactionLedger(cluster.newCoordinator(0));

    private static LedgerRecord begun(long attempt) {
        return new LedgerRecord(
                "token/1/t",
                new TransactionId(1, attempt),
                State.BEGUN,
                NOW,
                Bytes.EMPTY,
                List.of(new Participant(TransactedCluster.TABLE.id(), key("a"))),
                List.of());
    }

    private ChangeResult begin(LedgerRecord record, long tokensUntilMillis) {
        return result(
                (asked, then) -> ledger.begin(asked, tokensUntilMillis, () -> true, then), record);
    }

    private ChangeResult decide(LedgerRecord record) {
        return result(ledger::decide, record);
    }

    private ChangeResult finish(LedgerRecord record) {
        return result(ledger::finish, record);
    }

    private ChangeResult remove(LedgerRecord record) {
        return result(ledger::remove, record);
    }

    private ChangeResult result(
            BiConsumer<LedgerRecord, Consumer<ChangeResult>> change, LedgerRecord record) {
        List<ChangeResult> results = new ArrayList<>();
        change.accept(record, results::add);
        cluster.pass(1_000);
        assertThat(results).hasSize(1);
        return results.getFirst();
    }

    private static ChangeResult otherwise(LedgerRecord present) {
        return new ChangeResult.ConditionFailed(Optional.of(present));
    }

    @Test
    void everyStepMayBeTakenTwice() {
        LedgerRecord committed = begun(1).committed(List.of(), NOW);
        for (int i = 0; i < 2; i++) {
            assertThat(begin(begun(1), 0)).isEqualTo(DONE);
        }
        for (int i = 0; i < 2; i++) {
            assertThat(decide(committed)).isEqualTo(DONE);
        }
        for (int i = 0; i < 2; i++) {
            assertThat(finish(committed.finished(NOW))).isEqualTo(DONE);
        }
        assertThat(remove(committed.finished(NOW))).isEqualTo(DONE);
        assertThat(remove(committed.finished(NOW)))
                .isEqualTo(new ChangeResult.ConditionFailed(Optional.empty()));
    }

    @Test
    void theDecisionIsTakenOnce() {
        LedgerRecord committed = begun(1).committed(List.of(), NOW);
        LedgerRecord canceled = begun(1).canceled(NOW);
        begin(begun(1), 0);
        assertThat(finish(committed.finished(NOW))).isEqualTo(otherwise(begun(1)));
        assertThat(decide(canceled)).isEqualTo(DONE);
        assertThat(decide(committed)).isEqualTo(otherwise(canceled));
        assertThat(finish(committed.finished(NOW))).isEqualTo(otherwise(canceled));
        assertThat(begin(begun(1), NOW + 1)).isEqualTo(otherwise(canceled));
        assertThat(remove(committed)).isEqualTo(otherwise(canceled));
    }

    @Test
    void anAttemptHasNoSayInTheRecordOfAnother() {
        LedgerRecord committed = begun(1).committed(List.of(), NOW);
        begin(begun(1), 0);
        assertThat(begin(begun(2), 0)).isEqualTo(otherwise(begun(1)));
        assertThat(decide(begun(2).committed(List.of(), NOW))).isEqualTo(otherwise(begun(1)));
        assertThat(decide(begun(2).canceled(NOW))).isEqualTo(otherwise(begun(1)));
        assertThat(remove(begun(2))).isEqualTo(otherwise(begun(1)));
        decide(committed);
        assertThat(finish(begun(2).finished(NOW))).isEqualTo(otherwise(committed));
        assertThat(begin(begun(2), NOW + 1)).isEqualTo(otherwise(committed));
    }

    @Test
    void onlyACanceledTransactionGivesWayToAnother() {
        LedgerRecord canceled = begun(1).canceled(NOW);
        begin(begun(1), 0);
        assertThat(beginAfter(canceled, begun(2))).isEqualTo(otherwise(begun(1)));
        decide(canceled);
        for (int i = 0; i < 2; i++) {
            assertThat(result(ledger::copyToOwnKey, canceled)).isEqualTo(DONE);
            assertThat(beginAfter(canceled, begun(2))).isEqualTo(DONE);
        }
        assertThat(beginAfter(canceled, begun(3))).isEqualTo(otherwise(begun(2)));
        assertThat(begin(begun(1), NOW + 1)).isEqualTo(otherwise(begun(2)));
        assertThat(decide(begun(1).committed(List.of(), NOW))).isEqualTo(otherwise(begun(2)));
        assertThat(remove(canceled.underOwnKey())).isEqualTo(DONE);
    }

    private ChangeResult beginAfter(LedgerRecord canceled, LedgerRecord record) {
        return result((asked, then) -> ledger.beginAfter(canceled, asked, then), record);
    }

    @Test
    void aTokenIsFreeSomeTimeAfterItsTransactionIsFinished() {
        LedgerRecord finished = begun(1).finished(NOW);
        begin(begun(1), 0);
        decide(begun(1).committed(List.of(), NOW));
        finish(finished);
        assertThat(begin(begun(2), NOW)).isEqualTo(otherwise(finished));
        assertThat(begin(begun(2), NOW + 1)).isEqualTo(DONE);
    }
}
