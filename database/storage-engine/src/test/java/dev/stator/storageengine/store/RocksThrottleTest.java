package dev.stator.storageengine.store;

import static dev.stator.storageengine.store.BackgroundRate.BYTES_PER_SECOND_MAX;
import static dev.stator.storageengine.store.BackgroundRate.BYTES_PER_SECOND_MIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreWrite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.SstFileManager;

/** That RocksDB is given the {@link BackgroundRate}, and heeds it. */
@Timeout(60)
@Tag("slow")
class RocksThrottleTest {
    private static final RocksStoreOptions OPTIONS = new RocksStoreOptions(32 << 20, 32 << 20);
    private static final long SEED = 1;
    private static final byte[] KEY = {1};
    private static final int MIB = 1 << 20;

    @TempDir private Path directory;
    private RocksPartitionStore store;
    private long lsn;

    @BeforeEach
    void open() throws IOException {
        assumeTrue(directory.toFile().getUsableSpace() > 2L << 30, "a full disk is not throttled");
        store = RocksPartitionStore.create(directory, OPTIONS);
    }

    @AfterEach
    void close() throws IOException {
        if (store != null) {
            store.close();
        }
    }

    /** With a second row, so that files overlap: else compactions only move them. */
    private void write(int bytes) throws IOException {
        byte[] value = new byte[bytes];
        new Random(SEED).nextBytes(value);
        List<StoreWrite> rows =
                List.of(new StoreWrite.Put(KEY, value), new StoreWrite.Put(new byte[] {2}, KEY));
        store.write(List.of(new StoreBatch(1, ++lsn, rows, List.of())));
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(Thread.interrupted()).as("out of time").isFalse();
            Thread.onSpinWait();
        }
    }

    @Test
    void theRateFollowsTheWrites() throws IOException {
        write(100);
        assertThat(store.settings().limiter.getBytesPerSecond()).isEqualTo(BYTES_PER_SECOND_MIN);
        assertThat(store.settings().deleter.getDeleteRateBytesPerSecond())
                .isEqualTo(BYTES_PER_SECOND_MIN);

        write(16 * MIB);
        assertThat(store.settings().limiter.getBytesPerSecond())
                .isStrictlyBetween(BYTES_PER_SECOND_MIN, BYTES_PER_SECOND_MAX);
    }

    @Test
    void getsThatReadFilesLetTheRateFallAfterTheWrites() throws IOException {
        write(40 * MIB); // More than the block cache, so that each get reads it.
        store.flush();
        long afterWrites = store.settings().limiter.getBytesPerSecond();

        while (store.settings().limiter.getBytesPerSecond() >= afterWrites) {
            assertThat(Thread.interrupted()).as("out of time").isFalse();
            assertThat(store.get(KEY)).hasSize(40 * MIB);
        }
    }

    @Test
    void flushesAndWhatCompactionsReadAndWriteAreLimited() throws IOException {
        for (int i = 0; i < Level0Trigger.FILES_WHILE_UNREAD; i++) {
            write(MIB / 4);
            store.flush();
        }
        await(() ->
                store.level0Files()
                        == 0); // Ten are written, these are read, and one is written again.
        assertThat(store.settings().limiter.getTotalBytesThrough())
                .isGreaterThanOrEqualTo(21 * MIB / 4);
    }

    @Test
    void theDeleterKnowsTheFilesAndKeepsItsTrashBounded() throws IOException {
        write(MIB);
        store.flush();

        SstFileManager deleter = store.settings().deleter;
        assertThat(deleter.getTotalSize()).isGreaterThan(MIB);
        assertThat(deleter.getMaxTrashDBRatio() * deleter.getTotalSize())
                .isCloseTo(RocksThrottle.TRASH_BYTES_MAX, withinPercentage(1));
    }

    @Test
    void aStartDeletesTheTrashOfTheLastRun() throws IOException {
        write(100);
        store.close();
        Path trash = Files.write(directory.resolve("000003.sst.trash"), new byte[3 * MIB]);

        store = RocksPartitionStore.open(directory, OPTIONS);

        await(() -> Files.notExists(trash));
        assertThat(store.get(KEY)).hasSize(100);
    }
}
