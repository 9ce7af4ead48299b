package dev.stator.archive.objects;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/**
 * Zstandard's contexts and an array for its output, which one thread borrows for one block. No
 * result depends on an earlier use. The idle ones belong to the process, since their memory is
 * native and a seal is never closed.
 */
final class Compressor implements AutoCloseable {
    /**
     * The most idle compressors: one for an uploader and one for an archiver. Each takes up to
     * about 1.5 MiB.
     */
    private static final int IDLE_MAX = 2;

    /** A compressor whose array has grown beyond this size is not reused. */
    private static final int KEPT_BYTES_MAX = 512 << 10;

    private static final Queue<Compressor> IDLE = new ArrayBlockingQueue<>(IDLE_MAX);

    static {
        ZstdLibrary.load();
    }

    private final ZstdCompressCtx compression = new ZstdCompressCtx();
    private final ZstdDecompressCtx decompression = new ZstdDecompressCtx();
    private byte[] output = new byte[0];

    private Compressor() {}

    static Compressor borrow() {
        Compressor idle = IDLE.poll();
        return idle != null ? idle : new Compressor();
    }

    /** Returns the compressed bytes, which are valid until the next call. */
    ByteBuffer compress(byte[] plain, int offset, int length, int level) {
        int bound = (int) Zstd.compressBound(length);
        if (output.length < bound) {
            output = new byte[bound];
        }
        compression.setLevel(level);
        return ByteBuffer.wrap(
                output, 0, compression.compressByteArray(output, 0, bound, plain, offset, length));
    }

    /** Returns the length of the content, or throws a {@code ZstdException}. */
    int decompress(ByteBuffer from, byte[] to) {
        return decompression.decompressByteArray(
                to,
                0,
                to.length,
                from.array(),
                from.arrayOffset() + from.position(),
                from.remaining());
    }

    /** Returns the compressor to the pool, or frees it. */
    @Override
    public void close() {
        if (output.length > KEPT_BYTES_MAX || !IDLE.offer(this)) {
            compression.close();
            decompression.close();
        }
    }
}
