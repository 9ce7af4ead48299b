package dev.stator.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class IdleMemoryTest {
    private static final long START_BYTES = 100;

    private long collections = 3;
    private long heapBytes = START_BYTES;
    private int given;

    private final IdleMemory memory =
            new IdleMemory(() -> collections, () -> heapBytes, this::give);

    private void give() {
        given++;
        collections++;
        heapBytes = START_BYTES / 2;
    }

    @Test
    void aHeapThatHasGrownIsGivenBackOnceTheWorkIsDone() {
        collections++;
        heapBytes = 2 * START_BYTES;
        memory.look();
        assertThat(given).as("while there is work").isZero();
        memory.look();
        assertThat(given).isEqualTo(1);
    }

    @Test
    void whatDoesNotGrowIsLeftAlone() {
        memory.look();
        collections++; // As an idle server has now and then.
        memory.look();
        memory.look();
        assertThat(given).isZero();

        heapBytes++;
        memory.look();
        memory.look();
        memory.look();
        assertThat(given).as("once").isEqualTo(1);
    }
}
