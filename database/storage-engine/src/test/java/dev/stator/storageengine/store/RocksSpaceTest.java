package dev.stator.storageengine.store;

import static dev.stator.storageengine.store.SmallDisk.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A store on a disk that is short of space. The first byte of a key is its group. */
@Timeout(120)
@Tag("slow")
class RocksSpaceTest {
    private static final RocksStoreOptions OPTIONS = new RocksStoreOptions(8 << 20, 8 << 20);
    private static final long SHORT_BYTES = 100 << 20;
    private static final int ROW_BYTES = 16 << 10;

    /** Two MiB. */
    private static final int ROWS = 128;

    private final SplittableRandom random = new SplittableRandom(1);
    @TempDir private Path directory;

    @SuppressWarnings("NullAway.Init") // Each test creates it.
    private RocksPartitionStore store;

    private final SmallDisk disk = new SmallDisk();
    private long lsn;

    @AfterEach
    void close() throws Exception {
        if (store != null) {
            store.closeWithoutFlush();
        }
        disk.unmount();
    }

    private void create() throws IOException {
        store = RocksPartitionStore.create(directory.resolve("store"), OPTIONS);
    }

    private void reopen() throws IOException {
        store.closeWithoutFlush();
        store = RocksPartitionStore.open(directory.resolve("store"), OPTIONS);
    }

    private List<StoreWrite> rows(int group, int count) {
        List<StoreWrite> rows = new ArrayList<>();
        for (int row = 0; row < count; row++) {
            byte[] value = new byte[ROW_BYTES];
            random.nextBytes(value);
            rows.add(new StoreWrite.Put(new byte[] {(byte) group, (byte) row}, value));
        }
        return rows;
    }

    private void write(int group, int count) throws IOException {
        store.write(List.of(new StoreBatch(group, ++lsn, rows(group, count), List.of())));
    }

    /** Gives the group a file of its own in the lowest level. */
    private void ingest(int group) throws IOException {
        StoreFile file = store.newFile();
        file.append(rows(group, ROWS));
        file.finish();
        store.ingest(file);
    }

    private static StoreRange range(int group) {
        return new StoreRange(new byte[] {(byte) group}, new byte[] {(byte) (group + 1)});
    }

    private void remove(int group) throws IOException {
        store.write(List.of(StoreBatch.removing(group, List.of(new RangeDelete(range(group))))));
    }

    private static int count(StoreReader reader, int group) throws IOException {
        List<byte[]> keys = new ArrayList<>();
        reader.scan(range(group), (key, _) -> keys.add(key));
        return keys.size();
    }

    private void awaitGroupsInFiles(int groups, long availableBytes) throws Exception {
        until(() -> store.fitInto(availableBytes).fileBytes() < (groups + 0.25) * ROWS * ROW_BYTES);
    }

    @Test
    void theFilesOfARemovedGroupGoWithoutAnySpaceForCompactions() throws Exception {
        create();
        ingest(1);
        ingest(2);
        ingest(3);
        remove(2);
        awaitGroupsInFiles(2, 0);
        reopen();
        assertThat(List.of(count(store, 1), count(store, 2), count(store, 3)))
                .containsExactly(ROWS, 0, ROWS);
    }

    @Test
    void aFileThatARemovedGroupSharesIsCompacted() throws Exception {
        create();
        write(1, ROWS);
        write(2, ROWS);
        store.flush();
        remove(1);
        awaitGroupsInFiles(1, SHORT_BYTES);
        assertThat(count(store, 2)).isEqualTo(ROWS);
    }

    @Test
    void whatWasRemovedBeforeAStartGoesAfterIt() throws Exception {
        create();
        ingest(1);
        store.fitInto(0);
        remove(1);
        store.flush();
        reopen();
        awaitGroupsInFiles(0, 0);
    }

    @Test
    void rowsThatAViewSeesOrThatCameBackStay() throws Exception {
        create();
        ingest(1);
        ingest(2);
        ingest(3);
        remove(1);
        remove(2);
        ingest(2);
        try (StoreView view = store.view()) {
            remove(3);
            until(() -> store.fitInto(SHORT_BYTES).fileBytes() < 3.25 * ROWS * ROW_BYTES);
            assertThat(count(view, 3)).isEqualTo(ROWS);
        }
        until(() -> store.fitInto(SHORT_BYTES).wantedBytes() == 0);
        assertThat(List.of(count(store, 1), count(store, 2), count(store, 3)))
                .containsExactly(0, ROWS, 0);
    }

    @Test
    void compactionsWaitForSpaceAndStallNoFlushMeanwhile() throws Exception {
        create();
        int flushes = 40;
        for (int i = 0; i < flushes; i++) {
            store.fitInto(0);
            write(1, 1);
            store.flush();
        }
        assertThat(store.level0Files()).isEqualTo(flushes);
        until(() -> {
            store.fitInto(SHORT_BYTES);
            return store.level0Files() == 0;
        });
    }

    private boolean flushes() throws IOException {
        try {
            store.flush();
            return true;
        } catch (StoreFullException e) {
            return false;
        }
    }

    private void createOnASmallDisk() throws Exception {
        disk.mount(directory);
        create();
    }

    @Test
    void aSnapshotThatFillsTheDiskFailsAloneAndGivesItsSpaceBack() throws Exception {
        createOnASmallDisk();
        disk.fillAllBut(1 << 20);
        StoreFile file = store.newFile();
        assertThatThrownBy(
                        () -> {
                            file.append(rows(1, ROWS));
                            file.finish();
                        })
                .isExactlyInstanceOf(StoreException.class)
                .hasMessageContaining("No space left");
        file.discard();

        write(2, 1);
        assertThat(flushes()).isTrue();
        assertThat(count(store, 1)).isZero();
        assertThat(count(store, 2)).isOne();
    }

    @Test
    void aStoreWhoseCompactionHasFilledTheDiskRecoversWithTheSpace() throws Exception {
        createOnASmallDisk();
        store.fitInto(0);
        for (int group = 1; group <= 5; group++) {
            write(0, 1); // The files overlap, so none is moved down as it is.
            write(group, ROWS);
            store.flush();
        }
        while (store.level0Files() < Level0Trigger.FILES_WHILE_UNREAD) {
            write(0, 1);
            store.flush();
        }
        disk.fillAllBut(1 << 20);
        store.fitInto(SHORT_BYTES);
        Path log = directory.resolve("store").resolve("LOG");
        until(() -> Files.readString(log).contains("No space left"));
        assertThatThrownBy(
                        () -> {
                            write(6, ROWS);
                            store.flush();
                        })
                .isInstanceOf(StoreFullException.class);
        assertThat(count(store, 5)).isEqualTo(ROWS);

        disk.freeSpace();
        until(this::flushes);
        write(7, ROWS);
        store.flush();
        reopen();
        assertThat(List.of(count(store, 1), count(store, 7))).containsOnly(ROWS);
    }
}
