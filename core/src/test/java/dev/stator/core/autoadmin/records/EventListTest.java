package dev.stator.core.autoadmin.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.wire.AdminMessage.ClusterEvent;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventListTest {
    @Test
    void anEventWhoseWriteIsRepeatedIsListedOnce() {
        ClusterEvent away = new ClusterEvent(1, "node 'a' is away");
        ClusterEvent ofSuccessor = new ClusterEvent(2, "node 'a' is back");
        ClusterEvent awayAgain = new ClusterEvent(3, away.text());
        EventList stored = EventList.NONE.adding(List.of(away), 1).adding(List.of(ofSuccessor), 2);

        assertThat(stored.adding(List.of(away, awayAgain), 3).events())
                .containsExactly(away, ofSuccessor, awayAgain);
    }
}
