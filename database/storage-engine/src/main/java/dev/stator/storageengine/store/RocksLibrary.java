package dev.stator.storageengine.store;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Objects;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Loads the native library of RocksDB, from {@code java.library.path} or else from its jar. RocksDB
 * by itself deletes the 15 MB that it unpacks only at a normal exit, so each kill would leave them
 * behind. Here they are deleted as soon as they are loaded.
 */
final class RocksLibrary {
    private RocksLibrary() {}

    /** Any thread may call it, any number of times. */
    static synchronized void load() {
        boolean isLoaded = RocksDB.rocksdbVersion() != null;
        if (!isLoaded && !isInstalled() && System.getenv("ROCKSDB_SHAREDLIB_DIR") == null) {
            loadFromJar();
        }
        RocksDB.loadLibrary();
    }

    @SuppressWarnings("restricted")
    private static boolean isInstalled() {
        try {
            System.loadLibrary(Environment.getJniLibraryName("rocksdb"));
            return true;
        } catch (UnsatisfiedLinkError notThere) {
            return false;
        }
    }

    private static void loadFromJar() {
        try {
            File directory = Files.createTempDirectory("stator-rocksdb").toFile();
            try {
                NativeLibraryLoader.getInstance().loadLibrary(directory.getPath());
            } finally {
                for (File file : Objects.requireNonNullElse(directory.listFiles(), new File[0])) {
                    var _ = file.delete();
                }
                var _ = directory.delete();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the library of RocksDB cannot be unpacked", e);
        }
    }
}
