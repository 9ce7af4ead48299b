package dev.stator.tools.poweroff;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Item;
import dev.stator.model.history.WorkloadItems;
import java.util.List;
import org.junit.jupiter.api.Test;

class CopyCheckerTest {
    private static final Item A = Items.item(PowerOffTable.key("a"), 1);
    private static final Item LATER_A = Items.item(PowerOffTable.key("a"), 2);
    private static final Item UNINDEXED = WorkloadItems.keyItem(PowerOffTable.key("b"));

    @Test
    void anEqualCopyPassesInAnyOrder() {
        assertThat(CopyChecker.difference(Items.table(A, UNINDEXED), List.of(UNINDEXED, A)))
                .isEmpty();
        assertThat(CopyChecker.differenceOfIndex(Items.table(A, UNINDEXED), List.of(A))).isEmpty();
    }

    @Test
    void anItemThatIsMissingStaleOrLeftOverIsFound() {
        assertThat(CopyChecker.difference(Items.table(A), List.of()).orElseThrow())
                .endsWith("absent here");
        assertThat(CopyChecker.difference(Items.table(LATER_A), List.of(A)).orElseThrow())
                .endsWith("of write 1 here");
        assertThat(CopyChecker.difference(Items.table(), List.of(A)).orElseThrow())
                .contains("absent at the leader");
    }

    @Test
    void anEntryOfTheIndexThatWasNotMovedOrHasNoKeyIsFound() {
        assertThat(CopyChecker.differenceOfIndex(Items.table(LATER_A), List.of(LATER_A, A)))
                .contains("poweroff/a is here twice");
        assertThat(CopyChecker.differenceOfIndex(Items.table(UNINDEXED), List.of(UNINDEXED)))
                .isPresent();
        assertThat(CopyChecker.differenceOfIndex(Items.table(A), List.of())).isPresent();
    }
}
