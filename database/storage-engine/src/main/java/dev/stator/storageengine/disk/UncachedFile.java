package dev.stator.storageengine.disk;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Reads any range of a file that is open with O_DIRECT, which allows only whole pages and aligned
 * buffers. It reads no page beyond the range, so a bad sector fails only the reads that touch it.
 */
final class UncachedFile extends ForwardingFile {
    private static final int BUFFER_BYTES = 64 << 10;

    private final FileChannel channel;
    private final ByteBuffer pages =
            ByteBuffer.allocateDirect(BUFFER_BYTES + PAGE_BYTES).alignedSlice(PAGE_BYTES);

    UncachedFile(String name, FileChannel channel) {
        super(new FileDisk.ChannelFile(name, channel, false));
        this.channel = channel;
    }

    @Override
    public void read(ByteBuffer target, long position) throws IOException {
        for (long at = position; target.hasRemaining(); ) {
            int skipped = (int) (at % PAGE_BYTES);
            int wanted = Math.min(target.remaining(), BUFFER_BYTES - skipped);
            pages.clear().limit(Math.ceilDiv(skipped + wanted, PAGE_BYTES) * PAGE_BYTES);
            int count = Math.min(wanted, channel.read(pages, at - skipped) - skipped);
            if (count <= 0) {
                throw new EOFException(name() + " ends before byte " + (at + target.remaining()));
            }
            target.put(pages.slice(skipped, count));
            at += count;
        }
    }
}
