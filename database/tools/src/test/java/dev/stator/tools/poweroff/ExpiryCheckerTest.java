package dev.stator.tools.poweroff;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.Item;
import dev.stator.model.history.ItemKey;
import dev.stator.tools.cluster.ViolationException;
import org.junit.jupiter.api.Test;

class ExpiryCheckerTest {
    private static final ItemKey KEY = ExpiryChecker.key(1);
    private static final Item ITEM = Items.with(Items.item(KEY, 1), PowerOffTable.EXPIRES, 100);

    private final ExpiryChecker checker = new ExpiryChecker();

    @Test
    void anItemThatGoesAtItsTimePasses() throws ViolationException {
        checker.written(KEY, 100);
        checker.check(Items.change(null, ITEM, false), 99);
        assertThat(checker.check(Items.table(ITEM), 99, 99)).isEmpty();
        checker.check(Items.change(ITEM, null, true), 100);
        assertThat(checker.check(Items.table(), 100, 100)).isEmpty();
        assertThat(checker.expired()).isOne();
    }

    @Test
    void anExpiredItemThatStaysIsFound() throws ViolationException {
        assertThat(checker.check(Items.table(ITEM), 105, 100))
                .contains("poweroff/expiring-1 is still there");
    }

    @Test
    void aRenewedItemThatIsGoneIsFound() {
        checker.written(KEY, 100);
        checker.written(KEY, 9_000);
        assertThatThrownBy(() -> checker.check(Items.table(), 105, 105))
                .hasMessageContaining("gone before its time");
    }

    @Test
    void anEarlyDeleteInTheStreamIsFound() {
        assertThatThrownBy(() -> checker.check(Items.change(ITEM, null, true), 99))
                .hasMessageContaining("deleted before its time");
    }

    @Test
    void aWrongAuthorOfADeleteIsFound() {
        Item lasting = Items.item(PowerOffTable.key("quiet-1"), 2);
        assertThatThrownBy(() -> checker.check(Items.change(ITEM, null, false), 100))
                .hasMessageContaining("wrong author");
        assertThatThrownBy(() -> checker.check(Items.change(lasting, null, true), 100))
                .hasMessageContaining("wrong author");
    }
}
