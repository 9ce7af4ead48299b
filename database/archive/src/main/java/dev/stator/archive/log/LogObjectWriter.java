package dev.stator.archive.log;

import dev.stator.archive.objects.BlockSeal;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.format.ArchiveRecord;
import java.util.List;

/**
 * Builds one log object. Each block is sealed for the object's name and the offset of its length,
 * so a block that was moved, or an object under another name, does not open.
 *
 * <pre>
 * "STLG"(4) version(4) block* end
 * block   length(4) sealed records, one at least (see ArchiveRecordCodec)
 * end     a block without records
 * </pre>
 */
public final class LogObjectWriter {
    /**
     * The maximum size of a block's records. It allows an ordinary block followed by the largest
     * entry.
     */
    public static final int BLOCK_BYTES_MAX = 4 << 20;

    static final int MAGIC = 0x53544C47;
    static final int VERSION = 1;

    private final String name;
    private final BlockSeal seal;
    private final BinaryWriter object = new BinaryWriter();

    public LogObjectWriter(LogObjectName name, BlockSeal seal) {
        this.name = name.toString();
        this.seal = seal.quick(); // Compaction deletes the object soon.
        object.writeFixed32(MAGIC);
        object.writeFixed32(VERSION);
    }

    /** Adds a block with these records. */
    public LogObjectWriter add(List<? extends ArchiveRecord> records) {
        BinaryWriter block = new BinaryWriter();
        records.forEach(record -> ArchiveRecordCodec.write(block, record));
        return addEncoded(block.unsafeArray(), block.size());
    }

    /** Adds a block of records that {@link ArchiveRecordCodec} has written. */
    public LogObjectWriter addEncoded(byte[] records, int length) {
        if (length == 0 || length > BLOCK_BYTES_MAX) {
            throw new IllegalArgumentException("a block of " + length + " bytes");
        }
        append(records, length);
        return this;
    }

    private void append(byte[] content, int length) {
        byte[] sealed = seal.seal(name, object.size(), content, 0, length);
        object.writeFixed32(sealed.length);
        object.writeRaw(sealed);
    }

    /** Ends the object, and returns its bytes. */
    public byte[] finish() {
        append(new byte[0], 0);
        return object.toByteArray();
    }
}
