package dev.stator.server.roles.runtime;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.storageengine.store.ItemVisitor;
import dev.stator.storageengine.store.MemoryPartitionStore;
import dev.stator.storageengine.store.PartitionStore;
import dev.stator.storageengine.store.StoreFile;
import dev.stator.storageengine.store.StoreFullException;
import dev.stator.storageengine.store.StoreView;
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
    final MemoryPartitionStore memory = new MemoryPartitionStore();
    final Semaphore begun = new Semaphore(0);
    final Semaphore flushes = new Semaphore(0);
    final Semaphore stands = new Semaphore(1);
    final AtomicInteger writes = new AtomicInteger();
    volatile boolean broken;
    volatile boolean isFull;

    /** The first call of each kind finds no free space. */
    volatile boolean findsNoSpaceAtFirst;

    private final Set<String> refused = ConcurrentHashMap.newKeySet();
    volatile boolean isCold;
    volatile boolean replaced;
    volatile boolean flushing;
    volatile boolean closed;
    volatile boolean closedWhileFlushing;

    @Override
    public SortedMap<Long, StorePosition> flush() throws IOException {
        checkSpace("flush");
        flushing = true;
        SortedMap<Long, StorePosition> flushed = memory.flush();
        begun.release();
        flushes.acquireUninterruptibly();
        flushing = false;
        if (broken) {
            throw new IOException("the disk is full");
        }
        return flushed;
    }

    @Override
    public StoreRanges damage() {
        return memory.damage();
    }

    @Override
    public void forget(StoreRanges damage) {
        memory.forget(damage);
    }

    @Override
    public boolean wasReplaced() {
        return replaced;
    }

    @Override
    public void onAllReplicasIntact() {
        replaced = false;
    }

    private void checkSpace(String call) throws StoreFullException {
        if (isFull || (findsNoSpaceAtFirst && refused.add(call))) {
            throw new StoreFullException(call, new IOException("No space left on device"));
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
        checkSpace("write");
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
        checkSpace("ingest");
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
