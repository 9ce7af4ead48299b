package dev.stator.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapShrinkerTest {
    private static final long START_BYTES = 100;

    private long collections = 3;
    private long heapBytes = START_BYTES;
    private int given;

    private final HeapShrinker memory =
            new HeapShrinker(() -> collections, () -> heapBytes, this::give);

    private void give() {
        given++;
        collections++;
        heapBytes = START_BYTES / 2;
    }

    @Test
    void aHeapThatHasGrownIsGivenBackOnceTheWorkIsDone() {
        collections++;
        heapBytes = 2 * START_BYTES;
        memory.poll();
        assertThat(given).as("while there is work").isZero();
        memory.poll();
        assertThat(given).isEqualTo(1);
    }

    @Test
    void whatDoesNotGrowIsLeftAlone() {
        memory.poll();
        collections++; // As an idle server has now and then.
        memory.poll();
        memory.poll();
        assertThat(given).isZero();

        heapBytes++;
        memory.poll();
        memory.poll();
        memory.poll();
        assertThat(given).as("once").isEqualTo(1);
    }
}
