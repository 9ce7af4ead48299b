package dev.stator.archive.sortedrun;

import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.MalformedEncodingException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The format of a run file. Blocks and the index are sealed for the run file's name and their
 * offset. Numbers are varints unless a size is given.
 *
 * <pre>
 * file     "STLY"(4) version(4) block+ index
 * block    sealed version+
 * version  key(length, bytes) rank timestamp(8) item(length, bytes; 0: a delete)
 * index    sealed, for each block: its sealed length, its last key(length, bytes)
 * </pre>
 */
public final class RunFileFormat {
    static final int MAGIC = 0x53544C59;
    static final int VERSION = 1;
    static final int HEAD_BYTES = 2 * Integer.BYTES;

    /** The maximum size of the content of a block or an index. */
    static final int BLOCK_BYTES_MAX = 4 << 20;

    private RunFileFormat() {}

    /** A block as the index has it. */
    record Block(int offset, int length, Bytes lastKey) {
        int end() {
            return offset + length;
        }
    }

    static List<Block> index(BlockSeal seal, String name, SortedRun.RunFile file, ByteBuffer sealed)
            throws IOException {
        BinaryReader reader =
                new BinaryReader(seal.open(name, file.indexOffset(), sealed, BLOCK_BYTES_MAX));
        List<Block> blocks = new ArrayList<>();
        int offset = HEAD_BYTES;
        try {
            while (reader.remaining() > 0) {
                int length = reader.readVarint32();
                if (length <= 0 || length > file.indexOffset() - offset) {
                    throw new MalformedEncodingException("a block of " + length + " bytes");
                }
                blocks.add(new Block(offset, length, reader.readBytes()));
                offset += length;
            }
        } catch (MalformedEncodingException e) {
            throw new DamagedObjectException(name, "its index has " + e.getMessage());
        }
        if (offset != file.indexOffset()) {
            throw new DamagedObjectException(name, "its index leaves out blocks");
        }
        return blocks;
    }
}
