package dev.stator.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.store.StoreBatch;
import dev.stator.core.store.StorePosition;
import dev.stator.core.store.StoreRange;
import dev.stator.storage.store.CorruptStoreException;
import dev.stator.storage.store.ItemVisitor;
import dev.stator.storage.store.MemoryPartitionStore;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreFile;
import dev.stator.storage.store.StoreFullException;
import dev.stator.storage.store.StoreView;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A store whose flushes end when they are let. */
final class SlowDisk implements PartitionStore {
    private volatile MemoryPartitionStore memory = new MemoryPartitionStore();
    final AtomicInteger replacements = new AtomicInteger();
    volatile @Nullable CorruptStoreException damage;
    final Semaphore begun = new Semaphore(0);
    final Semaphore flushes = new Semaphore(0);
    final Semaphore stands = new Semaphore(1);
    final AtomicInteger writes = new AtomicInteger();
    volatile boolean broken;
    volatile boolean isFull;

    /** The first call of each kind finds no room. */
    volatile boolean findsNoRoomAtFirst;

    private final Set<String> refused = ConcurrentHashMap.newKeySet();
    volatile boolean damagedForWrites;
    volatile boolean isCold;
    volatile boolean replaced;
    volatile boolean flushing;
    volatile boolean closed;
    volatile boolean closedWhileFlushing;

    @Override
    public SortedMap<Long, StorePosition> flush() throws IOException {
        checkRoom("flush");
        flushing = true;
        SortedMap<Long, StorePosition> flushed = memory.flush();
        begun.release();
        flushes.acquireUninterruptibly();
        flushing = false;
        if (broken) {
            throw new IOException("the disk is full");
        }
        CorruptStoreException found = damage;
        if (found != null) {
            throw found;
        }
        return flushed;
    }

    @Override
    public void replace(IOException found) {
        assertThat(found).matches(given -> damagedForWrites || given.equals(damage));
        damage = null;
        memory = new MemoryPartitionStore();
        replaced = true;
        damagedForWrites = false;
        replacements.incrementAndGet();
    }

    @Override
    public boolean wasReplaced() {
        return replaced;
    }

    @Override
    public void whole() {
        replaced = false;
    }

    private void checkRoom(String call) throws StoreFullException {
        if (isFull || (findsNoRoomAtFirst && refused.add(call))) {
            throw new StoreFullException(call, new IOException("No space left on device"));
        }
    }

    private void checkSound() throws CorruptStoreException {
        if (damagedForWrites) {
            throw new CorruptStoreException("a block");
        }
    }

    @Override
    public void close() throws IOException {
        closedWhileFlushing = flushing;
        closed = true;
        memory.close();
    }

    @Override
    public void write(List<StoreBatch> written) throws IOException {
        checkSound();
        checkRoom("write");
        stands.acquireUninterruptibly();
        written.forEach(batch -> writes.addAndGet(batch.writes().size()));
        memory.write(written);
        stands.release();
    }

    @Override
    public MemoryRead getFromMemory(byte[] key) throws IOException {
        return isCold ? new MemoryRead.OnDisk() : memory.getFromMemory(key);
    }

    @Override
    public StoreView view() {
        return memory.view();
    }

    @Override
    public SortedMap<Long, StorePosition> appliedPositions() {
        return memory.appliedPositions();
    }

    @Override
    public StoreFile newFile() {
        return memory.newFile();
    }

    @Override
    public void ingest(StoreFile file) throws IOException {
        checkSound();
        checkRoom("ingest");
        memory.ingest(file);
    }

    @Override
    public byte @Nullable [] get(byte[] key) throws IOException {
        return memory.get(key);
    }

    @Override
    public void scan(StoreRange range, ItemVisitor visitor) throws IOException {
        memory.scan(range, visitor);
    }

    @Override
    public void scanReverse(StoreRange range, ItemVisitor visitor) throws IOException {
        memory.scanReverse(range, visitor);
    }
}
