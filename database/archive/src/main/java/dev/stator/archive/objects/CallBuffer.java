package dev.stator.archive.objects;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;

/**
 * The bytes that one of the {@link DirectoryCalls} reads or writes. The call copies them in chunks,
 * and its caller closes the buffer. So an abandoned call holds one chunk, and fails if it ever
 * continues.
 */
public final class CallBuffer implements AutoCloseable {
    /** The JDK keeps another buffer of this size for the thread, in native memory. */
    private static final int CHUNK_BYTES = 64 << 10;

    private byte[] bytes;
    private boolean isClosed;

    /** Creates a buffer to read into. */
    public CallBuffer() {
        this(new byte[0]);
    }

    public CallBuffer(byte[] content) {
        bytes = content;
    }

    /** Returns false if the channel ends before this many bytes. */
    public boolean readFrom(ReadableByteChannel channel, int length) throws IOException {
        allocate(length);
        ByteBuffer chunk = ByteBuffer.allocate(Math.min(CHUNK_BYTES, length));
        for (int at = 0; at < length; at += chunk.limit()) {
            if (channel.read(chunk.clear().limit(Math.min(CHUNK_BYTES, length - at))) < 0) {
                return false;
            }
            chunk.flip().get(bytes(), at, chunk.limit());
        }
        return true;
    }

    public void writeTo(WritableByteChannel channel) throws IOException {
        int length = bytes().length;
        ByteBuffer chunk = ByteBuffer.allocate(Math.min(CHUNK_BYTES, length));
        for (int at = 0; at < length; ) {
            chunk.clear().put(bytes(), at, Math.min(CHUNK_BYTES, length - at));
            at += channel.write(chunk.flip());
        }
    }

    /** Returns whether the channel begins with these bytes. */
    public boolean matches(ReadableByteChannel channel) throws IOException {
        int length = bytes().length;
        ByteBuffer chunk = ByteBuffer.allocate(Math.min(CHUNK_BYTES, length));
        for (int at = 0; at < length; at += chunk.limit()) {
            if (channel.read(chunk.clear().limit(Math.min(CHUNK_BYTES, length - at))) < 0
                    || !chunk.flip().equals(ByteBuffer.wrap(bytes(), at, chunk.limit()))) {
                return false;
            }
        }
        return true;
    }

    /** Returns the bytes. Only the calling thread may keep them, after the call has returned. */
    public synchronized byte[] bytes() throws InterruptedIOException {
        checkOpen();
        return bytes;
    }

    private synchronized void allocate(int length) throws InterruptedIOException {
        checkOpen();
        bytes = new byte[length];
    }

    private void checkOpen() throws InterruptedIOException {
        if (isClosed) {
            throw new InterruptedIOException("nobody waits for this call any more");
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        bytes = new byte[0];
    }
}
