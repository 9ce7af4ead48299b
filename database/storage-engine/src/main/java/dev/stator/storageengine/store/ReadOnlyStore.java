package dev.stator.storageengine.store;

import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** The store of a stopped node. It changes no file, and reads past damage. */
public final class ReadOnlyStore implements AutoCloseable {
    /** Every key that a store can have. */
    public static final StoreRange ALL_KEYS = new StoreRange(new byte[0], DamageSearch.END);

    /** Scans do not fill the cache; it holds the indexes of files. */
    private static final RocksStoreOptions OPTIONS =
            new RocksStoreOptions(8 << 20, 1 << 20, 64, 1, false);

    private final RocksPartitionStore store;

    private ReadOnlyStore(RocksPartitionStore store) {
        this.store = store;
    }

    /** Returns the directory that has the newest rows of a store. It may be missing. */
    public static Path present(Path store) {
        return new StoreDirectories(store).present();
    }

    /** Returns the directories of the earlier stores that damage has left beside the present. */
    public static List<Path> earlier(Path store) throws IOException {
        List<Path> all = new ArrayList<>(new StoreDirectories(store).aside());
        if (!present(store).equals(store) && Files.exists(store)) {
            all.add(store);
        }
        all.sort(null);
        return all;
    }

    /**
     * @throws StoreException if the list of its files or its positions cannot be read
     */
    public static ReadOnlyStore open(Path directory) throws IOException {
        return new ReadOnlyStore(RocksPartitionStore.openDamaged(directory, OPTIONS));
    }

    /** Returns the position of each group, by its id. */
    public SortedMap<Long, StorePosition> positions() {
        return store.appliedPositions();
    }

    /** Reads the first rows of a range that is not empty. An unreadable range counts as damage. */
    public IntactRows read(StoreRange range) throws IOException {
        List<StoreRange> unreadable = store.unreadable().keys().within(range);
        if (unreadable.isEmpty()) {
            return readStored(range);
        }
        StoreRange first = unreadable.getFirst();
        return Arrays.equals(first.from(), range.from())
                ? new IntactRows(List.of(), first.from(), Optional.of(first.to()))
                : readStored(new StoreRange(range.from(), first.from()));
    }

    /**
     * Reads like {@link #read}, but also returns the rows that were written into unreadable ranges.
     */
    public IntactRows readStored(StoreRange range) throws IOException {
        return IntactRows.read(store, range);
    }

    @Override
    public void close() throws IOException {
        store.closeWithoutFlush();
    }
}
