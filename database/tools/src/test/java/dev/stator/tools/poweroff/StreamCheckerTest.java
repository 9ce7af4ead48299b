package dev.stator.tools.poweroff;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.Item;
import dev.stator.model.history.ItemKey;
import dev.stator.tools.cluster.ViolationException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StreamCheckerTest {
    private static final ItemKey KEY = PowerOffTable.key("a");

    private final StreamChecker checker = new StreamChecker();

    private static @Nullable Item image(long number) {
        return number == 0 ? null : Items.item(KEY, number);
    }

    /** A record between the images of two writes; zero stands for no item. */
    private void take(long before, long after) throws ViolationException {
        checker.take(Items.change(image(before), image(after), false));
    }

    @Test
    void eachChangeOnceAndInOrderPasses() throws ViolationException {
        checker.written(KEY, 1, CallOutcome.DONE);
        checker.written(KEY, 2, CallOutcome.UNKNOWN);
        checker.written(KEY, 3, CallOutcome.NOT_DONE);
        checker.written(KEY, 4, CallOutcome.UNKNOWN);
        take(0, 1);
        take(1, 0);
        take(0, 4);
        assertThat(checker.check(Items.table(Items.item(KEY, 4)))).isEmpty();
    }

    @Test
    void aRecordThatIsSkippedOrRepeatedIsFound() throws ViolationException {
        take(0, 1);
        assertThatThrownBy(() -> take(2, 3)).hasMessageContaining("skips or repeats");
        assertThatThrownBy(() -> take(0, 1)).hasMessageContaining("skips or repeats");
    }

    @Test
    void aWholeLifeOfAnItemThatIsRepeatedIsFound() throws ViolationException {
        take(0, 1);
        take(1, 0);
        assertThatThrownBy(() -> take(0, 1)).hasMessageContaining("twice");
    }

    @Test
    void aWholeLifeOfAnItemThatIsSkippedIsFound() throws ViolationException {
        checker.written(KEY, 1, CallOutcome.DONE);
        assertThat(checker.check(Items.table()))
                .contains("no record tells of write 1 of poweroff/a");
    }

    @Test
    void aLastDeleteThatIsNotReportedIsFound() throws ViolationException {
        take(0, 1);
        assertThat(checker.check(Items.table()).orElseThrow()).contains("absent at the leader");
    }

    @Test
    void aRecordOfARefusedWriteIsFound() throws ViolationException {
        take(0, 1);
        checker.written(KEY, 1, CallOutcome.CONDITION_FAILED);
        assertThatThrownBy(() -> checker.check(Items.table(Items.item(KEY, 1))))
                .hasMessageContaining("was refused");
    }
}
