package dev.stator.server.triggers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CallMemoryTest {
    private final CallMemory memory = new CallMemory(8);

    private Thread waitingFor(String owner, long bytes) {
        Thread taker =
                Thread.startVirtualThread(() -> {
                    try {
                        memory.take(owner, bytes, Duration.ofMinutes(1));
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                    }
                });
        await().until(() -> taker.getState() == Thread.State.TIMED_WAITING);
        return taker;
    }

    @Test
    void aStalledOwnerLeavesHalfToOthers() throws InterruptedException {
        memory.take("stalled", 4, Duration.ofMinutes(1));
        Thread further = waitingFor("stalled", 1);
        memory.take("other", 4, Duration.ofMinutes(1));
        assertThat(memory.heldBytes()).isEqualTo(8);

        memory.giveBack("stalled", 4);
        further.join();
        assertThat(memory.heldBytes()).isEqualTo(5);
    }

    @Test
    void aCallBeyondAllMemoryDoesNotWaitForAStalledOne() throws InterruptedException {
        memory.take("stalled", 1, Duration.ofMinutes(1));
        memory.take("large", 9, Duration.ofMinutes(1));
        memory.giveBack("large", 9);

        assertThat(memory.heldBytes()).isEqualTo(1);
    }

    @Test
    void aCallThatGetsNoMemoryInTimeIsRefused() throws InterruptedException {
        memory.take("stalled", 4, Duration.ZERO);

        assertThat(memory.take("stalled", 1, Duration.ofMillis(1))).isFalse();
        assertThat(memory.heldBytes()).isEqualTo(4);
    }
}
