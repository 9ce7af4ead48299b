package dev.stator.storageengine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SyncedLengthsTest {
    private static final RocksStoreOptions OPTIONS =
            new RocksStoreOptions(1 << 20, 1 << 20).losingUnsynced();
    private static final byte[] KEY = "key".getBytes(StandardCharsets.UTF_8);

    @TempDir Path directory;

    @Test
    void whatWasNotSyncedIsCutOff() throws IOException {
        Files.writeString(directory.resolve("a"), "0123456789");
        Files.writeString(directory.resolve("b"), "0123456789");
        Files.writeString(directory.resolve("c"), "0123456789");
        Files.writeString(directory.resolve(SyncedLengths.NOTES), "a 0\na 4\nb 0\n");
        SyncedLengths.loseUnsynced(directory);
        assertThat(directory.resolve("a")).hasContent("0123");
        assertThat(directory.resolve("b")).doesNotExist();
        assertThat(directory.resolve("c")).hasContent("0123456789");
    }

    /** What follows the synced part of a file stands for writes that were in flight. */
    @Test
    void aStoreKeepsWhatWasFlushed() throws IOException {
        Path store = directory.resolve("store");
        byte[] value = "value".getBytes(StandardCharsets.UTF_8);
        try (RocksPartitionStore first = RocksPartitionStore.create(store, OPTIONS)) {
            StoreWrite put = new StoreWrite.Put(KEY, StoreValue.of(value));
            first.write(List.of(new StoreBatch(1, 1, List.of(put), List.of())));
            first.flush();
        }
        List<Path> appended;
        try (Stream<Path> files = Files.list(store)) {
            appended =
                    files.filter(file -> file.toString().matches(".*(\\.sst|/MANIFEST-\\d+)"))
                            .toList();
        }
        assertThat(appended).hasSizeGreaterThan(2);
        Map<Path, Long> sizes = new HashMap<>();
        for (Path file : appended) {
            sizes.put(file, Files.size(file));
            Files.writeString(file, "under way", StandardOpenOption.APPEND);
        }
        SyncedLengths.loseUnsynced(store);
        sizes.forEach((file, size) -> assertThat(file).hasSize(size));
        assertThat(store.resolve(SyncedLengths.NOTES)).as("names may come again").doesNotExist();
        try (RocksPartitionStore second = RocksPartitionStore.open(store, OPTIONS)) {
            assertThat(second.get(KEY)).isEqualTo(value);
        }
    }
}
