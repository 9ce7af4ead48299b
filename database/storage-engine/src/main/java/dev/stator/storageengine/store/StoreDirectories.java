package dev.stator.storageengine.store;

import dev.stator.storageengine.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * The directory of a store, and those beside it that a salvage creates.
 *
 * <pre>
 * store                        in use
 * store.salvaging              a copy that is not complete; a start deletes it
 * store.salvaged               a complete copy; a start puts it in the place of the store
 * store.damaged, .damaged-1 …  damaged stores, kept until every replica is intact
 * store.gone                   one of those that is being deleted
 * </pre>
 */
record StoreDirectories(Path store) {
    private static final String ASIDE = ".damaged";

    private Path beside(String suffix) {
        return store.resolveSibling(store.getFileName() + suffix);
    }

    Path salvaging() {
        return beside(".salvaging");
    }

    private Path salvaged() {
        return beside(".salvaged");
    }

    private Path gone() {
        return beside(".gone");
    }

    /** Returns the directory that has the newest rows: a complete copy, or else the store. */
    Path present() {
        return Files.exists(salvaged()) ? salvaged() : store;
    }

    void deleteSalvaging() throws IOException {
        delete(salvaging());
    }

    /**
     * Renames the copy, which is durable and closed. From now on it is the store, even after a
     * crash.
     */
    void completeSalvage() throws IOException {
        move(salvaging(), salvaged());
    }

    /**
     * Puts a complete copy, if there is one, in the place of the store, which is closed. It may be
     * retried after a failure or a crash.
     */
    void finishExchange() throws IOException {
        if (Files.exists(salvaged())) {
            setAsideAs(nextAsideOfSalvage());
            move(salvaged(), store);
        }
        if (Files.exists(store)) {
            for (Path damaged : aside()) {
                RocksStoreFile.moveAll(damaged, store);
            }
        }
    }

    /**
     * Returns where the next exchange keeps the damaged store.
     *
     * <p>The name without a number stays free. A version that knows no {@link UnreadableRanges}
     * moves the copy there, and would delete it if the name were taken.
     */
    Path nextAsideOfSalvage() {
        return freeName(beside(ASIDE + "-1"));
    }

    Path setAside() throws IOException {
        Path aside = freeName(beside(ASIDE));
        setAsideAs(aside);
        return aside;
    }

    /**
     * Returns an unused name. No store that was set aside earlier is replaced, since it may hold
     * other rows.
     */
    private Path freeName(Path firstChoice) {
        Path aside = firstChoice;
        for (int number = 2; Files.exists(aside); number++) {
            aside = beside(ASIDE + "-" + number);
        }
        return aside;
    }

    private void setAsideAs(Path aside) throws IOException {
        if (Files.exists(store)) {
            move(store, aside);
        }
    }

    boolean keepsDamaged() throws IOException {
        return !aside().isEmpty() || Files.exists(gone()) || Files.exists(salvaged());
    }

    List<Path> aside() throws IOException {
        String prefix = store.getFileName() + ASIDE;
        try (Stream<Path> all = Files.list(store.toAbsolutePath().resolveSibling("."))) {
            return all.filter(path -> path.getFileName().toString().startsWith(prefix))
                    .filter(path ->
                            path.getFileName()
                                    .toString()
                                    .substring(prefix.length())
                                    .matches("(-[0-9]+)?"))
                    .toList();
        }
    }

    /**
     * Deletes stores that were set aside. Each is renamed first, so no partial store keeps its
     * name.
     */
    void deleteAside(List<Path> damaged) throws IOException {
        delete(gone());
        for (Path each : damaged) {
            move(each, gone());
            delete(gone());
        }
    }

    private void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        FileDisk.syncDirectory(store.resolveSibling("."));
    }

    private static void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        List<Path> entries;
        try (Stream<Path> all = Files.list(directory)) {
            entries = all.toList();
        }
        for (Path entry : entries) {
            Files.deleteIfExists(entry); // A store has no subdirectories.
        }
        Files.delete(directory);
    }
}
