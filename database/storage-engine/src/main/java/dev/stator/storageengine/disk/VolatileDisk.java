package dev.stator.storageengine.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A directory that loses what was not synced when its process ends, as a machine does when its
 * power fails: written pages and changed names stay in the memory of the process until they are
 * synced. So SIGKILL stands for a power failure in tests with real processes.
 *
 * <p>On the device a new file has a temporary name until the directory is synced.
 */
public final class VolatileDisk implements Disk {
    private static final String NAMELESS = "unsynced-";

    /** Which syncs take effect. */
    public enum Syncs {
        ALL,
        /**
         * All but those of files that are written page by page, which is how the log makes entries
         * durable: a fault for tests to find. No page of them is written early, since the log would
         * notice the gap before it.
         */
        ALL_BUT_PAGES
    }

    /** A change of names that was not synced. */
    private sealed interface Change {
        record Rename(UnsyncedPages file, String name) implements Change {}

        record Remove(UnsyncedPages file) implements Change {}
    }

    private final Disk disk;
    private final Syncs syncs;
    private final RandomGenerator random;
    private final TreeMap<String, UnsyncedPages> entries = new TreeMap<>();
    private final TreeMap<String, VolatileDisk> subdirectories = new TreeMap<>();
    private final List<Change> unsynced = new ArrayList<>();
    private long created;

    /**
     * Takes over a directory.
     *
     * @param random chooses what reaches the device without a sync
     */
    public VolatileDisk(Disk disk, Syncs syncs, RandomGenerator random) throws IOException {
        this.disk = disk;
        this.syncs = syncs;
        this.random = random;
        for (String name : disk.list()) {
            if (name.startsWith(NAMELESS)) {
                disk.delete(name);
            } else {
                entries.put(name, new UnsyncedPages(name, random));
            }
        }
    }

    @Override
    public synchronized List<String> list() {
        return List.copyOf(entries.keySet());
    }

    @Override
    public synchronized DiskFile create(String name) throws IOException {
        if (entries.containsKey(name)) {
            throw new FileAlreadyExistsException(name);
        }
        UnsyncedPages file = new UnsyncedPages(NAMELESS + created++, random);
        DiskFile device = disk.create(file.deviceName());
        entries.put(name, file);
        unsynced.add(new Change.Rename(file, name));
        return new OpenFile(name, device, file, Syncs.ALL);
    }

    @Override
    public synchronized DiskFile open(String name) throws IOException {
        return open(name, Syncs.ALL);
    }

    @Override
    public synchronized DiskFile openForPages(String name) throws IOException {
        return open(name, syncs);
    }

    private DiskFile open(String name, Syncs syncs) throws IOException {
        UnsyncedPages file = existing(name);
        return new OpenFile(name, disk.open(file.deviceName()), file, syncs);
    }

    private UnsyncedPages existing(String name) throws NoSuchFileException {
        UnsyncedPages file = entries.get(name);
        if (file == null) {
            throw new NoSuchFileException(name);
        }
        return file;
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        unsynced.add(new Change.Remove(existing(name)));
        entries.remove(name);
    }

    @Override
    public synchronized void rename(String from, String to) throws IOException {
        UnsyncedPages file = existing(from);
        unsynced.add(new Change.Rename(file, to));
        entries.remove(from);
        entries.put(to, file);
    }

    @Override
    public synchronized void syncDirectory() throws IOException {
        for (Change change : unsynced) {
            switch (change) {
                case Change.Rename(UnsyncedPages file, String name) -> {
                    disk.rename(file.deviceName(), name);
                    file.renamed(name);
                }
                case Change.Remove(UnsyncedPages file) -> disk.delete(file.deviceName());
            }
        }
        unsynced.clear();
        disk.syncDirectory();
    }

    @Override
    public synchronized Disk subdirectory(String name) throws IOException {
        VolatileDisk known = subdirectories.get(name);
        if (known == null) {
            known = new VolatileDisk(disk.subdirectory(name), syncs, random);
            subdirectories.put(name, known);
            entries.putIfAbsent(name, new UnsyncedPages(name, random));
        }
        return known;
    }

    /** Closes the directory. Unsynced data is lost. */
    @Override
    public void close() throws IOException {
        disk.close();
    }

    @Override
    public String toString() {
        return disk.toString();
    }

    private static final class OpenFile implements DiskFile {
        private final String name;
        private final DiskFile device;
        private final UnsyncedPages file;
        private final Syncs syncs;
        private boolean wasTruncated;

        OpenFile(String name, DiskFile device, UnsyncedPages file, Syncs syncs) throws IOException {
            this.name = name;
            this.device = device;
            this.file = file;
            this.syncs = syncs;
            file.open(device);
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public long size() {
            return file.size();
        }

        @Override
        public void read(ByteBuffer target, long position) throws IOException {
            file.read(device, target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            long end = position + source.remaining();
            file.write(device, source, position);
            if (syncs == Syncs.ALL) {
                file.writeEarly(device, position, end);
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(device, size);
            wasTruncated = true;
        }

        @Override
        public void sync() throws IOException {
            if (syncs == Syncs.ALL || wasTruncated) {
                file.sync(device);
                wasTruncated = false;
            }
        }

        @Override
        public void close() throws IOException {
            device.close();
        }
    }
}
