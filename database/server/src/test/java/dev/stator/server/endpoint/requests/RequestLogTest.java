package dev.stator.server.endpoint.requests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.admin.TestCall;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RequestLogTest {
    private static final Optional<String> ADA = Optional.of("111111111111");
    private static final Optional<String> BOB = Optional.of("222222222222");

    private static void add(RequestLog log, Optional<String> account, int bodyBytes) {
        log.add(
                new LoggedRequest(
                        account.orElseThrow(),
                        "us-east-1",
                        "PutItem",
                        ByteBuffer.allocate(bodyBytes)));
    }

    @Test
    void onlyTheAccountWhoseRequestsAreDroppedHearsOfIt() {
        RequestLog log = new RequestLog(Long.MAX_VALUE);
        add(log, ADA, 1);
        for (int i = 0; i < RequestLog.REQUESTS_MAX; i++) {
            add(log, BOB, 1);
        }

        assertThat(log.page(ADA, 0).requests()).isEmpty();
        assertThat(log.page(ADA, 0).incomplete()).isTrue();
        assertThat(log.page(ADA, 1).incomplete()).isFalse();
        assertThat(log.page(BOB, 0).incomplete()).isFalse();
        assertThat(log.page(Optional.empty(), 0).incomplete()).isTrue();
    }

    @Test
    void largeBodiesAreCutAndComeInPages() {
        RequestLog log = new RequestLog(2 << 20);
        for (int i = 0; i < 100; i++) {
            add(log, ADA, 400_000);
        }

        List<TestCall.RecentRequest> all = new ArrayList<>();
        TestCall.RecentRequests page = log.page(ADA, 0);
        assertThat(page.more()).isTrue();
        for (; !page.requests().isEmpty(); page = log.page(ADA, page.last())) {
            all.addAll(page.requests());
        }

        assertThat(all)
                .extracting(TestCall.RecentRequest::number)
                .containsExactlyElementsOf(LongStream.rangeClosed(70, 100).boxed().toList());
        assertThat(all)
                .allMatch(each ->
                        each.truncated() && each.body().length() == LoggedRequest.BODY_BYTES_MAX);
    }

    @Test
    void aResetHidesRequestsOnlyFromTheirAccount() {
        RequestLog log = new RequestLog(1_000);
        for (int i = 0; i < 10; i++) {
            add(log, ADA, 1);
        }
        add(log, BOB, 1);

        log.forget(ADA.orElseThrow());
        add(log, ADA, 1);

        assertThat(log.page(ADA, 0).requests()).hasSize(1);
        assertThat(log.page(ADA, 0).incomplete()).isFalse();
        assertThat(log.page(BOB, 0).requests()).hasSize(1);
        assertThat(log.page(Optional.empty(), 0).requests()).hasSize(3);
    }
}
