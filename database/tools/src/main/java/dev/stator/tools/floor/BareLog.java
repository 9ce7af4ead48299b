package dev.stator.tools.floor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.CRC32C;

/**
 * The baseline for replicated writes: a log in three copies, with only records, checksums and
 * syncs. It has no leader, election or state machine, and no recovery.
 *
 * <p>Each copy is a file with a thread that appends all queued writes and syncs once for them. A
 * write is durable when two copies have synced it. Each file is preallocated, wraps around when it
 * is full, and is deleted on close.
 */
public final class BareLog implements AutoCloseable {
    private static final int COPIES = 3;
    private static final int QUORUM = 2;

    private final List<Copy> copies = new ArrayList<>();

    /** Receives the outcome of a write, on the thread of a copy. */
    public interface WriteCallback {
        /** Two copies have it. */
        void durable();

        /** Two copies could not be written. */
        void failed(String reason);
    }

    private record PendingWrite(
            byte[] payload, WriteCallback callback, AtomicInteger durable, AtomicInteger failed) {}

    /**
     * Starts three new files and their threads.
     *
     * @param directory an existing directory on the disk to measure
     */
    public BareLog(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new IOException("there is no directory " + directory);
        }
        for (int i = 0; i < COPIES; i++) {
            copies.add(new Copy(directory.resolve("copy-" + i)));
        }
        copies.forEach(copy -> copy.thread.start());
    }

    /**
     * Starts a write. All copies have the same order.
     *
     * @param payload not copied, so not to be changed until the write is durable
     */
    public synchronized void append(byte[] payload, WriteCallback callback) {
        PendingWrite entry =
                new PendingWrite(payload, callback, new AtomicInteger(), new AtomicInteger());
        for (Copy copy : copies) {
            copy.append(entry);
        }
    }

    @Override
    public void close() throws IOException {
        for (Copy copy : copies) {
            copy.close();
        }
    }

    private static void durable(PendingWrite entry) {
        if (entry.durable().incrementAndGet() == QUORUM) {
            entry.callback().durable();
        }
    }

    private static void failed(PendingWrite entry, String reason) {
        if (entry.failed().incrementAndGet() == COPIES - QUORUM + 1) {
            entry.callback().failed(reason);
        }
    }

    private static final class Copy {
        private static final int HEADER_BYTES = Integer.BYTES + Integer.BYTES;
        private static final int BUFFER_BYTES = 1 << 20;

        /** The length is fixed, since otherwise each sync would also write the file's metadata. */
        private static final int FILE_BYTES = 32 << 20;

        private final FileChannel file;
        private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
        private final CRC32C checksum = new CRC32C();
        private final ConcurrentLinkedQueue<PendingWrite> entries = new ConcurrentLinkedQueue<>();
        private final AtomicBoolean parked = new AtomicBoolean();
        private final Thread thread;
        private volatile boolean closed;
        private long position;

        Copy(Path path) throws IOException {
            file =
                    FileChannel.open(
                            path,
                            StandardOpenOption.CREATE_NEW,
                            StandardOpenOption.WRITE,
                            StandardOpenOption.DELETE_ON_CLOSE);
            fill();
            thread = Thread.ofPlatform().daemon().name("bare-log").unstarted(this::run);
        }

        void append(PendingWrite entry) {
            entries.add(entry);
            if (parked.get() && parked.compareAndSet(true, false)) {
                LockSupport.unpark(thread);
            }
        }

        private void run() {
            List<PendingWrite> batch = new ArrayList<>();
            while (!closed) {
                for (PendingWrite next = entries.poll(); next != null; next = entries.poll()) {
                    batch.add(next);
                }
                if (batch.isEmpty()) {
                    park();
                } else {
                    write(batch);
                    batch.clear();
                }
            }
        }

        private void park() {
            parked.set(true);
            if (entries.isEmpty() && !closed) {
                LockSupport.park(this);
            }
            parked.set(false);
        }

        private void write(List<PendingWrite> batch) {
            try {
                writeAndSync(batch);
                batch.forEach(BareLog::durable);
            } catch (IOException e) {
                batch.forEach(entry -> failed(entry, e.toString()));
            }
        }

        private void writeAndSync(List<PendingWrite> batch) throws IOException {
            for (PendingWrite entry : batch) {
                byte[] payload = entry.payload();
                if (buffer.remaining() < HEADER_BYTES + payload.length) {
                    flush();
                }
                checksum.reset();
                checksum.update(payload, 0, payload.length);
                buffer.putInt(payload.length).putInt((int) checksum.getValue()).put(payload);
            }
            flush();
            file.force(false);
        }

        private void fill() throws IOException {
            for (int i = 0; i < FILE_BYTES / BUFFER_BYTES; i++) {
                buffer.position(BUFFER_BYTES);
                flush();
            }
            file.force(true);
        }

        private void flush() throws IOException {
            buffer.flip();
            if (position + buffer.remaining() > FILE_BYTES) {
                position = 0;
            }
            while (buffer.hasRemaining()) {
                position += file.write(buffer, position);
            }
            buffer.clear();
        }

        void close() throws IOException {
            closed = true;
            LockSupport.unpark(thread);
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            file.close();
        }
    }
}
