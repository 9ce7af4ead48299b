package dev.stator.server.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads files when their content changes. It compares content, not modification times, so it also
 * notices files that are swapped by a symbolic link or restored with their old times. Invalid
 * content changes nothing: it is reported once, and read again after its next change.
 */
public final class FileMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FileMonitor.class);

    /** The time between two checks. */
    private static final long PERIOD_MILLIS = 1_000;

    /** A change must last this long, since a file that is still being written may look valid. */
    private static final long SETTLE_MILLIS = 250;

    /** Larger files are treated as unreadable. No valid watched file is that large. */
    private static final int FILE_BYTES_MAX = 8 << 20;

    /** Loads the watched files. */
    public interface Loader {
        /**
         * Loads the current content of the files, or changes nothing.
         *
         * @throws ConfigException if they cannot be used
         */
        void read();
    }

    private final Supplier<List<Path>> files;
    private final Loader loader;

    /**
     * The content at the last check. It starts empty, because the files may have changed before the
     * monitor started.
     */
    private List<byte[]> seen = List.of();

    private final Thread thread;

    /**
     * Creates a monitor that loads the files at its first check, and whenever one of them has
     * changed.
     */
    public FileMonitor(List<Path> files, Loader loader) {
        this(() -> files, loader);
    }

    /**
     * Creates a monitor that lists its files at each check, because files may refer to other files.
     */
    public FileMonitor(Supplier<List<Path>> files, Loader loader) {
        this.files = files;
        this.loader = loader;
        this.thread = Thread.ofVirtual().name("file-watch").unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    private void run() {
        try {
            while (!Thread.interrupted()) {
                Thread.sleep(PERIOD_MILLIS);
                List<byte[]> now = contents();
                if (isNew(now)) {
                    Thread.sleep(SETTLE_MILLIS);
                    loadIfStable(now);
                }
            }
        } catch (InterruptedException closed) {
            LOG.debug("stopped monitoring {}", files.get());
        }
    }

    /** Reloads the files if they have changed since the last check. */
    public void check() {
        loadIfStable(contents());
    }

    private synchronized boolean isNew(List<byte[]> now) {
        return !isSame(now, seen);
    }

    synchronized void loadIfStable(List<byte[]> now) {
        if (!isNew(now) || !isSame(now, contents())) {
            return;
        }
        seen = now;
        try {
            loader.read();
            LOG.info("reloaded: {}", files.get());
        } catch (ConfigException refused) {
            LOG.error("{}; what was read before stays in use", refused.line());
        }
    }

    private static boolean isSame(List<byte[]> now, List<byte[]> before) {
        boolean same = now.size() == before.size();
        for (int i = 0; same && i < now.size(); i++) {
            same = Arrays.equals(now.get(i), before.get(i));
        }
        return same;
    }

    /** Returns the content of each file. An unreadable file yields an empty array. */
    List<byte[]> contents() {
        return files.get().stream().map(FileMonitor::content).toList();
    }

    private static byte[] content(Path file) {
        try {
            return Files.size(file) <= FILE_BYTES_MAX ? Files.readAllBytes(file) : new byte[0];
        } catch (IOException unreadable) {
            return new byte[0];
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
