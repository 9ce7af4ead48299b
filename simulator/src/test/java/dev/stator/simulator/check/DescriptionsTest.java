package dev.stator.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemOperation;
import dev.stator.model.history.ItemOutcome;
import dev.stator.model.history.LinearizabilityChecker;
import dev.stator.model.history.LinearizabilityChecker.Result.NotLinearizable;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DescriptionsTest {
    @Test
    void callsThatNoOrderExplainsAreDescribedInWords() {
        ItemImage unwritten = ItemImage.of(OptionalLong.of(7), OptionalLong.empty());
        List<ItemOperation> calls =
                List.of(
                        new ItemOperation(
                                1,
                                new ItemCall.Delete(new Guard.TokenIs(3)),
                                new ItemOutcome.Unknown(),
                                1_000,
                                ItemOperation.NEVER),
                        new ItemOperation(
                                2,
                                new ItemCall.Read(),
                                new ItemOutcome.Seen(unwritten),
                                2_000,
                                3_000));

        var found = (NotLinearizable) LinearizabilityChecker.check(calls);

        assertThat(Checkers.readable(found.explanation(), calls))
                .contains(
                        "call 2 from 0.000002 s to 0.000003 s, a read, which found the item (v7, no n)")
                .contains(
                        "call 1 from 0.000001 s on, a delete if the item has v3, whose outcome is unknown")
                .doesNotContain("[");
    }

    @Test
    void aLongListCountsWhatItLeavesOut() {
        assertThat(Descriptions.list(IntStream.range(0, 15).boxed().toList(), String::valueOf))
                .endsWith("10; 11; and 3 more");
    }
}
