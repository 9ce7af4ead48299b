package dev.stator.tools.poweroff;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.Item;
import dev.stator.model.history.WorkloadItems;
import dev.stator.tools.cluster.ViolationException;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransferCheckerTest {
    private static final Transfer TRANSFER = new Transfer(7, 0, 1, 5);
    private static final Item RECEIPT = Items.item(TRANSFER.receipt(), 7);

    private final TransferChecker checker = new TransferChecker();

    private static Item account(int account, long balance) {
        return Items.with(Items.item(Transfer.account(account), 7), WorkloadItems.COUNT, balance);
    }

    @Test
    void aTransferWithoutAnAnswerMayComeLaterAndThenStays() throws ViolationException {
        checker.add(TRANSFER, CallOutcome.UNKNOWN);
        assertThat(checker.check(Items.table())).isEmpty();
        assertThat(checker.check(Items.table(RECEIPT, account(0, -5), account(1, 5)))).isEmpty();
        assertThatThrownBy(() -> checker.check(Items.table())).hasMessageContaining("is missing");
    }

    @Test
    void anAcknowledgedTransferThatIsGoneIsFound() {
        checker.add(TRANSFER, CallOutcome.DONE);
        assertThatThrownBy(() -> checker.check(Items.table()))
                .hasMessage("an acknowledged transaction is missing: poweroff/receipt-7");
    }

    @Test
    void aTransferThatIsHalfDoneOrDoneTwiceIsFound() throws ViolationException {
        checker.add(TRANSFER, CallOutcome.UNKNOWN);
        assertThat(checker.check(Items.table(account(0, -5), account(1, 5)))).isPresent();
        assertThat(checker.check(Items.table(RECEIPT, account(0, -5))))
                .contains("poweroff/account-1 has 0, and 5 by the receipts");
        assertThat(checker.check(Items.table(RECEIPT, account(0, -10), account(1, 10))))
                .isPresent();
    }

    @Test
    void aRefusedTransferThatTookEffectIsFound() {
        checker.add(TRANSFER, CallOutcome.NOT_DONE);
        assertThatThrownBy(() -> checker.check(Items.table(RECEIPT, account(0, -5), account(1, 5))))
                .hasMessageContaining("was refused");
    }

    @Test
    void aReadOfHalfATransferIsFound() throws ViolationException {
        TransferChecker.checkAudit(List.of(-5L, 5L, 0L, 0L, 0L, 0L, 0L, 0L));
        assertThatThrownBy(
                        () -> TransferChecker.checkAudit(List.of(-5L, 0L, 0L, 0L, 0L, 0L, 0L, 0L)))
                .hasMessageContaining("half of a transfer");
    }
}
