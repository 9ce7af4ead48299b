package dev.stator.archive.old;

import dev.stator.archive.jobs.ItemSource;
import dev.stator.archive.objects.DirectoryObjectStore;
import dev.stator.archive.objects.MemoryObjectStore;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.objects.ObjectStore.Listed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Wraps an old archive's object store, and keeps new objects out of it: on the heap up to a bound,
 * and then in a temporary directory. Its own manifests hide the archive's.
 */
final class OverlayStore implements ObjectStore, AutoCloseable {
    private final ObjectStore archive;
    private final String manifestsPrefix;
    private final long heapBytesMax;
    private final MemoryObjectStore heap = new MemoryObjectStore();

    /** Where each created object lies. */
    private final Map<String, ObjectStore> created = new ConcurrentHashMap<>();

    private final AtomicLong reads = new AtomicLong();
    private long heapBytes;
    private @Nullable Spill spill;
    private volatile boolean isClosed;

    private record Spill(Path directory, ObjectStore store) {}

    OverlayStore(ObjectStore archive, String manifestsPrefix, long heapBytesMax) {
        this.archive = archive;
        this.manifestsPrefix = manifestsPrefix;
        this.heapBytesMax = heapBytesMax;
    }

    @Override
    public synchronized boolean create(String name, byte[] bytes) throws IOException {
        checkOpen();
        ObjectStore store = created.get(name);
        if (store == null
                && (name.startsWith(manifestsPrefix) || heapBytes + bytes.length <= heapBytesMax)) {
            heapBytes += bytes.length;
            store = heap;
        } else if (store == null) {
            store = spill().store();
        }
        created.put(name, store);
        return store.create(name, bytes);
    }

    private Spill spill() throws IOException {
        if (spill == null) {
            Path directory = Files.createTempDirectory("stator-fold-");
            spill = new Spill(directory, new DirectoryObjectStore(directory));
        }
        return spill;
    }

    @Override
    public byte[] read(String name) throws IOException {
        return storeOf(name).read(name);
    }

    @Override
    public byte[] read(String name, long offset, int length) throws IOException {
        return storeOf(name).read(name, offset, length);
    }

    private ObjectStore storeOf(String name) throws IOException {
        checkOpen();
        reads.incrementAndGet();
        return created.getOrDefault(name, name.startsWith(manifestsPrefix) ? heap : archive);
    }

    @Override
    public List<Listed> list(String prefix, String after, int limit) throws IOException {
        checkOpen();
        return (prefix.equals(manifestsPrefix) ? heap : archive).list(prefix, after, limit);
    }

    /** Deletes an object only if it was created here. */
    @Override
    public synchronized void delete(String name) throws IOException {
        ObjectStore store = created.remove(name);
        if (heap.equals(store)) {
            heapBytes -= heap.list(name, "", 1).getFirst().sizeBytes();
        }
        if (store != null) {
            store.delete(name);
        }
    }

    List<String> createdNames() {
        return List.copyOf(created.keySet());
    }

    /** Returns a number that rises with every read. */
    long reads() {
        return reads.get();
    }

    private void checkOpen() throws IOException {
        if (isClosed) {
            throw new ItemSource.ClosedException();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        if (spill != null) {
            try (Stream<Path> files = Files.walk(spill.directory())) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            }
            spill = null;
        }
    }
}
