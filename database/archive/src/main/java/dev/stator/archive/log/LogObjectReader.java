package dev.stator.archive.log;

import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.format.ArchiveRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of a log object in the order in which its node gave them. It holds the object
 * and one opened block. See {@link LogObjectWriter} for the format.
 */
public final class LogObjectReader {
    private final String name;
    private final BlockSeal seal;
    private final ByteBuffer object;
    private BinaryReader block = new BinaryReader(new byte[0]);
    private boolean hasEnded;

    /**
     * @throws DamagedObjectException if the bytes do not begin as a log object of a known version
     */
    public LogObjectReader(LogObjectName name, byte[] bytes, BlockSeal seal)
            throws DamagedObjectException {
        this.name = name.toString();
        this.seal = seal;
        this.object = ByteBuffer.wrap(bytes);
        if (nextInt() != LogObjectWriter.MAGIC) {
            throw new DamagedObjectException(this.name, "it is no log object");
        }
        int version = nextInt();
        if (version != LogObjectWriter.VERSION) {
            throw new DamagedObjectException(this.name, "it has the unknown version " + version);
        }
    }

    /**
     * Returns the next record, or null at the end. The records before any damage are intact.
     *
     * @throws DamagedObjectException if the object is altered, cut short, or of another name
     * @throws dev.stator.archive.objects.WrongKeyException if the seal lacks its key
     */
    public @Nullable ArchiveRecord next() throws IOException {
        if (block.remaining() == 0 && !hasEnded) {
            openBlock();
        }
        try {
            return hasEnded ? null : ArchiveRecordCodec.read(block);
        } catch (MalformedEncodingException e) {
            throw new DamagedObjectException(name, String.valueOf(e.getMessage()));
        }
    }

    private void openBlock() throws IOException {
        int position = object.position();
        int length = nextInt();
        if (length < 0 || length > object.remaining()) {
            throw new DamagedObjectException(name, "the block at " + position + " is cut short");
        }
        ByteBuffer sealed = object.slice(object.position(), length);
        object.position(object.position() + length);
        block =
                new BinaryReader(
                        seal.open(name, position, sealed, LogObjectWriter.BLOCK_BYTES_MAX));
        hasEnded = block.remaining() == 0;
        if (hasEnded && object.hasRemaining()) {
            throw new DamagedObjectException(name, "it has bytes behind its end");
        }
    }

    private int nextInt() throws DamagedObjectException {
        if (object.remaining() < Integer.BYTES) {
            throw new DamagedObjectException(name, "it is cut short");
        }
        return object.getInt();
    }
}
