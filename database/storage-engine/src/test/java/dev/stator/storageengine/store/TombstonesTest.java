package dev.stator.storageengine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

/** That the tombstones at the head of a queue go, wherever they lie. */
@Timeout(60)
class TombstonesTest {
    private static final int ROWS = 30_000;
    private static final StoreRange QUEUE = new StoreRange(key(0), key(ROWS + 1));

    @TempDir private Path directory;
    private RocksPartitionStore store;
    private long lsn;

    @BeforeEach
    void open() throws IOException {
        store = RocksPartitionStore.create(directory, new RocksStoreOptions(8 << 20, 32 << 20));
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private void write(int from, int to, IntFunction<StoreWrite> row) throws IOException {
        List<StoreWrite> rows = IntStream.range(from, to).mapToObj(row).toList();
        store.write(List.of(new StoreBatch(1, ++lsn, rows, List.of())));
    }

    private void put(int from, int to) throws IOException {
        write(from, to, i -> new StoreWrite.Put(key(i), new byte[100]));
    }

    private void delete(int from, int to) throws IOException {
        write(from, to, i -> new StoreWrite.Delete(key(i)));
    }

    private void awaitNoTombstones() throws RocksDBException {
        while (store.tombstones() > 0) {
            assertThat(Thread.interrupted()).as("out of time").isFalse();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    private List<byte[]> first(boolean forward) throws IOException {
        List<byte[]> keys = new ArrayList<>();
        ItemVisitor one = (key, _) -> !keys.add(key);
        if (forward) {
            store.scan(QUEUE, one);
        } else {
            store.scanReverse(QUEUE, one);
        }
        return keys;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFlushIsEnough(boolean rowsWereFlushed) throws Exception {
        put(0, ROWS + 1);
        if (rowsWereFlushed) {
            store.flush();
        }
        delete(0, ROWS);
        assertThat(store.tombstones()).isEqualTo(ROWS);

        store.flush();

        awaitNoTombstones();
        assertThat(first(true)).containsExactly(key(ROWS));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aScanThatPassesThemIsEnough(boolean forward) throws Exception {
        assumeTrue(directory.toFile().getUsableSpace() > 2L << 30, "a full disk is spared");
        put(0, ROWS + 1);
        store.flush();
        delete(forward ? 0 : 1, forward ? ROWS : ROWS + 1);
        byte[] left = key(forward ? ROWS : 0);

        assertThat(first(forward)).containsExactly(left);

        awaitNoTombstones();
        assertThat(first(forward)).containsExactly(left);
    }

    @Test
    void theStoreClosesWhileTheyAreCompactedAndKeepsItemsAndPositionsTogether() throws Exception {
        put(0, ROWS + 1);
        store.flush();
        delete(0, ROWS);
        first(true);

        store.closeWithoutFlush();
        open();

        long applied = store.appliedPositions().firstEntry().getValue().appliedLsn();
        assertThat(first(true)).containsExactly(key(applied == lsn ? ROWS : 0));
    }

    @Test
    void fewOfThemOrManyRowsBesideThemAreLeftToTheUsualCompactions() {
        assertThat(TombstoneCompactor.areMany(1_000, 1)).isFalse();
        assertThat(TombstoneCompactor.areMany(8_000, 8_000)).isFalse();
        assertThat(TombstoneCompactor.areMany(8_000, 25)).isTrue();
    }
}
