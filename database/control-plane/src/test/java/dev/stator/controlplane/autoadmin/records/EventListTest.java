package dev.stator.controlplane.autoadmin.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.admin.ControlCall.ListedEvent;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventListTest {
    @Test
    void anEventWhoseWriteIsRepeatedIsListedOnce() {
        ListedEvent down = new ListedEvent(1, "node 'a' is away");
        ListedEvent ofSuccessor = new ListedEvent(2, "node 'a' is back");
        ListedEvent downAgain = new ListedEvent(3, down.event());
        EventList stored = EventList.NONE.adding(List.of(down), 1).adding(List.of(ofSuccessor), 2);

        assertThat(stored.adding(List.of(down, downAgain), 3).events())
                .containsExactly(down, ofSuccessor, downAgain);
    }
}
