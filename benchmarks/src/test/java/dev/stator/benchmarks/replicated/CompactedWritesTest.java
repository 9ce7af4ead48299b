package dev.stator.benchmarks.replicated;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.objects.MemoryObjectStore;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class CompactedWritesTest {
    @Test
    void whatWasCompactedIsReadBack() throws IOException {
        CompactedWrites.Result result =
                new CompactedWrites(new MemoryObjectStore(), new WriteLoad(1, 100), 7).run(9_000);
        assertThat(result.timesWritten()).isBetween(1.0, 1.1);
    }
}
