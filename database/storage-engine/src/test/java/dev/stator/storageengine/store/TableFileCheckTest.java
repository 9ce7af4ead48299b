package dev.stator.storageengine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.storageengine.disk.DeviceReads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TableFileCheckTest {
    private static final StoreRange ALL = new StoreRange(new byte[0], new byte[] {9});

    @Test
    void flushedAndIngestedFilesAreIntactUntilABitFlips(@TempDir Path directory)
            throws IOException {
        try (RocksPartitionStore store =
                RocksPartitionStore.create(directory, new RocksStoreOptions(8L << 20, 8L << 20))) {
            store.write(
                    List.of(
                            new StoreBatch(
                                    1,
                                    1,
                                    List.of(new StoreWrite.Put(new byte[] {2}, new byte[100])),
                                    List.of(new RangeDelete(ALL)))));
            store.flush();
            StoreFile file = store.newFile();
            file.append(List.of(new StoreWrite.Put(new byte[] {2}, new byte[100])));
            file.finish();
            store.ingest(file);
            assertThatCode(() -> store.checkFiles(ALL)).doesNotThrowAnyException();
            assertThatCode(store::checkFilesOfPositions).doesNotThrowAnyException();

            try (Stream<Path> files = Files.list(directory)) {
                for (Path path : files.filter(each -> each.toString().endsWith(".sst")).toList()) {
                    byte[] bytes = Files.readAllBytes(path);
                    bytes[3] ^= 1;
                    Files.write(path, bytes, StandardOpenOption.WRITE);
                }
            }
            assertThatThrownBy(() -> store.checkFiles(ALL))
                    .isInstanceOf(CorruptStoreException.class);
            assertThatThrownBy(store::checkFilesOfPositions)
                    .isInstanceOf(CorruptStoreException.class);
        }
    }

    @Test
    void cachedFilesAreReadFromTheDevice(@TempDir Path directory) throws IOException {
        DeviceReads.assumeCountedIn(directory);
        byte[] value = new byte[2 << 20];
        new Random(1).nextBytes(value);
        try (RocksPartitionStore store =
                RocksPartitionStore.create(
                        directory.resolve("store"), new RocksStoreOptions(8L << 20, 8L << 20))) {
            store.write(
                    List.of(
                            new StoreBatch(
                                    1,
                                    1,
                                    List.of(new StoreWrite.Put(new byte[] {2}, value)),
                                    List.of())));
            store.flush();
            store.checkFiles(ALL);

            assertThat(DeviceReads.of(() -> store.checkFiles(ALL))).isGreaterThan(value.length);
        }
    }
}
