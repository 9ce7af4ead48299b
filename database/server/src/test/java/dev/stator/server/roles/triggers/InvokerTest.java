package dev.stator.server.roles.triggers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.stator.archive.objects.DirectoryCalls;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class InvokerTest {
    @Test
    void aDirectoryThatHangsIsLeftBehind() {
        CompletableFuture<String> mount = new CompletableFuture<>();
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            Throwable failure =
                    Invoker.abortingAfter(
                            Duration.ofMillis(10),
                            timer,
                            () ->
                                    catchThrowable(() ->
                                            new DirectoryCalls().execute("file", mount::join)));

            assertThat(failure).isInstanceOf(InterruptedIOException.class);
        } finally {
            mount.complete("");
        }
    }
}
