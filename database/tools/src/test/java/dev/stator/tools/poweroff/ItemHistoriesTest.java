package dev.stator.tools.poweroff;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.ItemOperation;
import dev.stator.model.history.ItemOutcome;
import dev.stator.tools.cluster.ViolationException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** What is found when the whole table is read, and by which name. */
class ItemHistoriesTest {
    private static final ItemKey KEY = new ItemKey("t", "a", "");
    private static final ItemOutcome DONE =
            new ItemOutcome.Written(Optional.empty(), Optional.empty());

    private final ItemHistories histories = new ItemHistories();
    private long nanos;

    private static ItemImage value(long token) {
        return ItemImage.of(OptionalLong.of(token), OptionalLong.empty());
    }

    private void put(long token, ItemOutcome outcome) {
        call(new ItemCall.Put(value(token), Guard.NONE), outcome);
    }

    private void call(ItemCall call, ItemOutcome outcome) {
        long called = ++nanos;
        long ended = outcome instanceof ItemOutcome.Unknown ? ItemOperation.NEVER : ++nanos;
        histories.add(KEY, new ItemOperation(histories.nextNumber(), call, outcome, called, ended));
    }

    private void find(ItemImage image) throws ViolationException {
        long called = ++nanos;
        histories.check(image.present() ? Map.of(KEY, image) : Map.of(), called, ++nanos);
    }

    @Test
    void whatWasAcknowledgedIsThereAtEachReading() throws ViolationException {
        put(1, DONE);
        find(value(1));
        find(value(1));
        put(2, DONE);
        find(value(2));
        assertThatThrownBy(() -> find(value(1)))
                .hasMessageStartingWith("an acknowledged write is missing: t/a");
    }

    @Test
    void anAcknowledgedWriteThatIsGoneIsFound() throws ViolationException {
        put(1, DONE);
        find(value(1));
        assertThatThrownBy(() -> find(ItemImage.ABSENT))
                .hasMessageStartingWith("an acknowledged write is missing");
    }

    @Test
    void aWriteWithoutAnAnswerMayComeLater() throws ViolationException {
        put(1, DONE);
        put(2, new ItemOutcome.Unknown());
        find(value(1));
        find(value(2));
        find(value(2));
    }

    @Test
    void aValueThatNobodyWroteIsFound() {
        put(1, DONE);
        assertThatThrownBy(() -> find(value(9))).hasMessageStartingWith("a value from nowhere");
    }

    @Test
    void anItemThatNobodyWroteIsFound() {
        assertThatThrownBy(() -> find(value(1))).hasMessageStartingWith("a value from nowhere");
    }

    @Test
    void anOldValueThatWasReadIsFound() {
        put(1, DONE);
        put(2, DONE);
        call(new ItemCall.Read(), new ItemOutcome.Seen(value(1)));
        assertThatThrownBy(() -> find(value(2)))
                .hasMessageStartingWith("a history that is not linearizable");
    }
}
