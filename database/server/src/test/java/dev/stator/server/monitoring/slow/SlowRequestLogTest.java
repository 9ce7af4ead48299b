package dev.stator.server.monitoring.slow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.admin.MonitorCall.ListSlowRequests;
import dev.stator.model.admin.MonitorCall.SlowRequest;
import dev.stator.model.admin.MonitorCall.StageTime;
import dev.stator.protocol.admin.AdminResponse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SlowRequestLogTest {
    private static final Instant START = Instant.ofEpochSecond(1_000_000);

    private final SlowRequestLog log = new SlowRequestLog("one", 50_000_000);

    private void add(int second, String table, double millis) {
        log.add(
                new SlowRequest(
                        START.plusSeconds(second),
                        "one",
                        "id" + millis,
                        "account",
                        List.of(table),
                        "GetItem",
                        "SUCCESS",
                        millis,
                        Optional.empty(),
                        List.of(new StageTime("DISK", millis))));
    }

    private AdminResponse.SlowRequests list(String table, String id, int seconds) {
        return (AdminResponse.SlowRequests)
                log.list(new ListSlowRequests(table, id, seconds, 10_000), START.plusSeconds(100));
    }

    @Test
    void ofOneSecondTheSlowestAreKeptAndTheOthersCounted() {
        for (int millis = 100; millis < 400; millis++) {
            add(0, "orders", millis);
        }

        assertThat(list("", "", 100).requests())
                .hasSize(100)
                .allMatch(each -> each.millis() >= 300);
        assertThat(list("", "", 100).dropped()).isEqualTo(200);
        assertThat(log.total(Stage.DISK)).isEqualTo(300);
    }

    @Test
    void theOldestSecondsMakeRoom() {
        for (int i = 0; i < 5_000; i++) {
            add(i / 100, "orders", i);
        }

        assertThat(list("", "", 100).requests())
                .hasSize(SlowRequestLog.REQUESTS_MAX)
                .allMatch(each -> each.millis() >= 1_000);
        assertThat(list("", "", 100).dropped()).isEqualTo(1_000);
        assertThat(list("", "", 60).dropped()).isZero();
    }

    @Test
    void requestsAreFoundByTableIdAndAge() {
        add(0, "orders", 60);
        add(90, "users", 70);

        assertThat(list("orders", "", 100).requests())
                .extracting(SlowRequest::millis)
                .containsExactly(60.0);
        assertThat(list("", "id70.0", 100).requests())
                .extracting(SlowRequest::millis)
                .containsExactly(70.0);
        assertThat(list("", "", 10).requests())
                .extracting(SlowRequest::millis)
                .containsExactly(70.0);
    }
}
