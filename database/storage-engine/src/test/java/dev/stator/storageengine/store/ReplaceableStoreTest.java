package dev.stator.storageengine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreWrite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReplaceableStoreTest {
    private static final RocksStoreOptions OPTIONS = new RocksStoreOptions(32 << 20, 32 << 20);
    private static final long GROUP = 7;
    private static final byte[] KEY = {1};

    @TempDir private Path parent;
    private Path directory;

    enum Damage {
        FLIPPED_AT_THE_END,
        EMPTIED,
        MISSING
    }

    @BeforeEach
    void fill() throws IOException {
        directory = parent.resolve("store");
        try (ReplaceableStore store = ReplaceableStore.create(directory, OPTIONS)) {
            write(store, 1, KEY);
            byte[] value = new byte[1000];
            SplittableRandom random = new SplittableRandom(1);
            for (int i = 2; i < 100; i++) {
                random.nextBytes(value);
                store.write(List.of(batch(i, new byte[] {(byte) i}, value.clone())));
            }
        }
    }

    private static void write(PartitionStore store, long lsn, byte[] key) throws IOException {
        store.write(List.of(batch(lsn, key, new byte[] {(byte) lsn})));
    }

    private static StoreBatch batch(long lsn, byte[] key, byte[] value) {
        return new StoreBatch(GROUP, lsn, List.of(new StoreWrite.Put(key, value)), List.of());
    }

    private ReplaceableStore open() throws IOException {
        return ReplaceableStore.open(directory, OPTIONS);
    }

    /** Of what RocksDB wrote, the first by size whose name has this part. */
    private Path file(String part) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().contains(part))
                    .max((a, b) -> Long.compare(a.toFile().length(), b.toFile().length()))
                    .orElseThrow();
        }
    }

    private static void damage(Path file, Damage damage) throws IOException {
        byte[] content = Files.readAllBytes(file);
        switch (damage) {
            case FLIPPED_AT_THE_END -> flip(file, content.length - 1);
            case EMPTIED -> Files.write(file, new byte[0]);
            case MISSING -> Files.delete(file);
        }
    }

    private static void flip(Path file, int index) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[index] ^= 1;
        Files.write(file, content);
    }

    @ParameterizedTest
    @EnumSource(Damage.class)
    void aStoreThatCannotBeOpenedStartsEmpty(Damage damage) throws IOException {
        for (String part : List.of("CURRENT", "MANIFEST")) {
            damage(file(part), damage);
            try (ReplaceableStore store = open()) {
                assertThat(store.appliedPositions()).as(part).isEmpty();
                assertThat(store.get(KEY)).isNull();
                assertThat(store.wasReplaced()).isTrue();
                write(store, 1, KEY);
                store.flush();
                store.onAllReplicasIntact();
                assertThat(store.wasReplaced()).isFalse();
            }
            assertThat(parent).isDirectoryContaining(path -> path.equals(directory));
            assertThat(parent.resolve("store.damaged")).doesNotExist();
        }
    }

    @ParameterizedTest
    @EnumSource(Damage.class)
    void aStoreOfWhichNoRowCanBeReadStartsEmpty(Damage damage) throws IOException {
        damage(file(".sst"), damage);
        try (ReplaceableStore store = open()) {
            assertThat(store.appliedPositions()).isEmpty();
            assertThat(store.damage().isEmpty()).isTrue();
            assertThat(store.wasReplaced()).isTrue();
        }
    }

    @Test
    void anIntactStoreStays() throws IOException {
        damage(file("OPTIONS"), Damage.EMPTIED);
        try (ReplaceableStore store = open()) {
            assertThat(store.wasReplaced()).isFalse();
            assertThat(store.get(KEY)).containsExactly(1);
        }
    }

    @Test
    void allDamagedFilesAreKeptUntilAllIsThereAgain() throws IOException {
        byte[] first = Files.readAllBytes(file(".sst"));
        for (int i = 0; i < 2; i++) {
            damage(file("CURRENT"), Damage.MISSING);
            try (ReplaceableStore store = open()) {
                write(store, 1, KEY);
            }
        }
        assertThat(parent.resolve("store.damaged-2")).isNotEmptyDirectory();
        directory = parent.resolve("store.damaged");
        assertThat(file(".sst")).hasBinaryContent(first);
    }

    @Test
    void aStoreThatIsInUseIsNotTakenForADamagedOne() throws IOException {
        try (ReplaceableStore store = open()) {
            assertThatThrownBy(() -> open().close()).hasMessageContaining("lock");

            assertThat(parent.resolve("store.damaged")).doesNotExist();
            assertThat(store.get(KEY)).containsExactly(1);
        }
    }

    @Test
    void aDeletionOfDamagedFilesThatWasInterruptedIsFinished() throws IOException {
        Path gone = Files.createDirectory(parent.resolve("store.gone"));
        Files.createFile(gone.resolve("CURRENT"));

        try (ReplaceableStore store = open()) {
            assertThat(store.wasReplaced()).isTrue();
            store.onAllReplicasIntact();
        }

        assertThat(gone).doesNotExist();
    }
}
