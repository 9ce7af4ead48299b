package dev.stator.server.roles.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StepThreadTest {
    @Test
    void aFailedRequestIsRetriedAWakeEndsAPauseAndABugIsReported() throws Exception {
        AtomicInteger steps = new AtomicInteger();
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        StepThread.BlockingStep step =
                () ->
                        switch (steps.incrementAndGet()) {
                            case 1 -> throw new IOException("down");
                            case 2 -> Long.MAX_VALUE;
                            default -> throw new IllegalStateException("bug");
                        };
        try (StepThread thread = new StepThread("test", step, failure::complete)) {
            thread.start();
            await().until(() -> steps.get() == 2);
            assertThat(failure).isNotDone();

            thread.wake();

            assertThat(failure.get(10, TimeUnit.SECONDS)).hasMessage("bug");
        }
    }
}
