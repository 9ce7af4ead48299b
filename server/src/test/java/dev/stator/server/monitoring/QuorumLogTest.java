package dev.stator.server.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class QuorumLogTest {
    @Test
    void aLossIsToldOnceAMinuteAndItsEndOnce() {
        List<String> warnings = new ArrayList<>();
        QuorumLog log = new QuorumLog("the control plane", warnings::add);
        assertThat(log.held(0)).isEmpty();
        for (int second = 10; second < 100; second += 5) {
            log.lost(
                    "at " + second,
                    List.of(second < 50 ? "c" : "b"),
                    TimeUnit.SECONDS.toNanos(second));
        }
        assertThat(warnings)
                .allMatch(warning -> warning.contains("'stator recover'"))
                .map(warning -> warning.substring(0, warning.indexOf('.')))
                .containsExactly("no quorum: at 10", "no quorum: at 70");
        assertThat(log.held(TimeUnit.SECONDS.toNanos(100)))
                .contains(
                        "has a quorum of the control plane again, after 90 s without; it did not hear b, c");
        assertThat(log.held(TimeUnit.SECONDS.toNanos(101))).isEmpty();
    }
}
