package dev.stator.storageengine.store;

import static dev.stator.storageengine.store.Level0Trigger.FILES_WHILE_READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreWrite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class Level0TriggerTest {
    private static final int ROWS = 100;

    @TempDir private Path directory;
    private long lsn;

    private void writeAndFlush(RocksPartitionStore store) throws IOException {
        List<StoreWrite> rows =
                IntStream.range(0, ROWS)
                        .<StoreWrite>mapToObj(
                                i -> new StoreWrite.Put(new byte[] {(byte) i}, new byte[10]))
                        .toList();
        store.write(List.of(new StoreBatch(1, ++lsn, rows, List.of())));
        store.flush();
    }

    @Test
    void filesGatherWhileNobodyReadsAndAreCompactedForReaders() throws IOException {
        try (RocksPartitionStore store =
                RocksPartitionStore.create(directory, new RocksStoreOptions(8 << 20, 8 << 20))) {
            for (int i = 1; i < Level0Trigger.FILES_WHILE_UNREAD - 1; i++) {
                writeAndFlush(store);
                assertThat(store.level0Files()).isEqualTo(i);
            }
            for (int i = 0; i < 3 * ROWS; i++) {
                assertThat(store.get(new byte[] {1})).hasSize(10);
            }
            writeAndFlush(store);
            await().until(() -> store.level0Files() < FILES_WHILE_READ);
        }
    }

    @Test
    void aScanCountsAsSeveralGetsAndOldReadsAreForgotten() {
        Level0Trigger trigger = new Level0Trigger();
        trigger.onWrite(5);
        trigger.onGet();
        assertThat(trigger.files()).isEqualTo(Level0Trigger.FILES_WHILE_UNREAD);
        trigger.onScan();
        trigger.onFlush();
        assertThat(trigger.files()).isEqualTo(FILES_WHILE_READ);
        trigger.onWrite(1);
        trigger.onFlush();
        assertThat(trigger.files()).isEqualTo(Level0Trigger.FILES_WHILE_UNREAD);
    }
}
