package dev.stator.server.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class QuorumLossTest {
    @Test
    void aLossIsAConditionWhileItLastsAndItsEndIsReportedOnce() {
        QuorumLoss loss = new QuorumLoss("the control plane");
        assertThat(loss.onQuorum(0)).isEmpty();
        for (int second = 10; second < 100; second += 5) {
            loss.onLost(
                    "at " + second,
                    List.of(second < 50 ? "c" : "b"),
                    TimeUnit.SECONDS.toNanos(second));
        }
        assertThat(loss.condition().orElseThrow().message())
                .startsWith("no quorum: at 95.")
                .contains("'stator recover'");
        assertThat(loss.onQuorum(TimeUnit.SECONDS.toNanos(100)))
                .contains(
                        "has a quorum of the control plane again, after 90 s without; it could not reach b, c");
        assertThat(loss.condition()).isEmpty();
        assertThat(loss.onQuorum(TimeUnit.SECONDS.toNanos(101))).isEmpty();
    }

    @Test
    void nodesThatAreOnlySlowGetNoAdviceOnLostDisks() {
        QuorumLoss loss = new QuorumLoss("the control plane");
        loss.onLost("too slow", List.of(), 0);
        assertThat(loss.condition().orElseThrow().message()).isEqualTo("no quorum: too slow");
    }
}
