package dev.stator.server.triggers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CallMemoryTest {
    private final CallMemory memory = new CallMemory(8);

    private Thread waitingFor(String owner, long bytes) {
        Thread taker =
                Thread.startVirtualThread(() -> {
                    try {
                        memory.take(owner, bytes);
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                    }
                });
        await().until(() -> taker.getState() == Thread.State.WAITING);
        return taker;
    }

    @Test
    void aStalledOwnerLeavesHalfToOthers() throws InterruptedException {
        memory.take("stalled", 4);
        Thread further = waitingFor("stalled", 1);
        memory.take("other", 4);
        assertThat(memory.heldBytes()).isEqualTo(8);

        memory.giveBack("stalled", 4);
        further.join();
        assertThat(memory.heldBytes()).isEqualTo(5);
    }

    @Test
    void aCallBeyondAllMemoryDoesNotWaitForAStalledOne() throws InterruptedException {
        memory.take("stalled", 1);
        memory.take("large", 9);
        memory.giveBack("large", 9);

        assertThat(memory.heldBytes()).isEqualTo(1);
    }
}
