package dev.stator.archive.sortedrun;

import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the versions of one sorted run within a range of keys. It holds one run file's index, one
 * opened block, and the sealed blocks that it has read ahead. A call that has failed can be
 * retried.
 *
 * <p>After a bad answer it reads the whole run file again. It skips the keys that the manifest
 * knows to be lost, so the caller must not need them.
 */
public final class SortedRunCursor {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final Epoch epoch;
    private final SortedRun sortedRun;
    private final Bytes from;
    private final Bytes end;
    private final int readAheadBytes;

    private int nextFile;
    private String name = "";
    private List<RunFileFormat.Block> blocks = List.of();
    private int nextBlock;

    /** The sealed blocks from the next one on. */
    private ByteBuffer ahead = NOTHING;

    /** Holds the bytes of the current run file after a bad answer of the store. */
    private @Nullable RunFileCheck salvaged;

    private BinaryReader block = new BinaryReader(new byte[0]);
    private Bytes key = Bytes.EMPTY;
    private long rank;
    private long timestampMicros;
    private int itemAt;
    private int itemBytes;

    SortedRunCursor(Epoch epoch, SortedRun sortedRun, Bytes from, Bytes end, int readAheadBytes) {
        this.epoch = epoch;
        this.sortedRun = sortedRun;
        this.from = from;
        this.end = end;
        this.readAheadBytes = readAheadBytes;
    }

    public Bytes key() {
        return key;
    }

    public long rank() {
        return rank;
    }

    public long timestampMicros() {
        return timestampMicros;
    }

    public boolean isDelete() {
        return itemBytes == 0;
    }

    public int itemBytes() {
        return itemBytes;
    }

    /** Returns a copy of the stored item. */
    public Bytes item() {
        return Bytes.copyOf(block.unsafeArray(), itemAt, itemAt + itemBytes);
    }

    void writeItemTo(BinaryWriter writer) {
        writer.writeVarint(itemBytes);
        writer.writeRaw(block.unsafeArray(), itemAt, itemBytes);
    }

    /** Moves to the next version, and returns whether there is one. */
    boolean advance() throws IOException {
        do {
            while (block.remaining() == 0) {
                if (nextBlock < blocks.size()) {
                    openBlock();
                } else if (!openFile()) {
                    return false;
                }
            }
            readVersion();
        } while (key.compareTo(from) < 0);
        return key.compareTo(end) < 0;
    }

    private void readVersion() throws DamagedObjectException {
        try {
            key = block.readBytes();
            rank = block.readVarint();
            timestampMicros = block.readFixed64();
            itemBytes = block.readCount(1);
            itemAt = block.skip(itemBytes);
        } catch (MalformedEncodingException e) {
            throw new DamagedObjectException(name, "a block has " + e.getMessage());
        }
        if (key.size() < Long.BYTES || rank < 0) {
            throw new DamagedObjectException(name, "a block has a malformed version");
        }
    }

    private boolean openFile() throws IOException {
        while (nextFile < sortedRun.files().size()
                && !sortedRun.keysOf(nextFile).overlaps(from, end)) {
            nextFile++;
        }
        if (nextFile == sortedRun.files().size()) {
            return false;
        }
        SortedRun.RunFile file = sortedRun.files().get(nextFile);
        name = epoch.nameOf(sortedRun.id(), file.number());
        salvaged = null;
        if (!file.hasLost(sortedRun.keysOf(nextFile))) {
            try {
                readIndex(file);
            } catch (IOException e) {
                salvage(nextFile, 0, e);
            }
        }
        nextFile++;
        return true;
    }

    /** Continues with the intact blocks of a run file from an offset on. */
    private void salvage(int index, int offset, IOException failure) throws IOException {
        boolean isBad =
                failure instanceof MissingObjectException
                        || failure instanceof DamagedObjectException;
        if (!isBad && !sortedRun.files().get(index).hasCopy()) {
            throw failure;
        }
        RunFileCheck check = RunFileCheck.salvage(epoch, sortedRun, index);
        blocks =
                check.blocksFor(from, end).stream()
                        .filter(each ->
                                each.offset() >= offset && each.lastKey().compareTo(from) >= 0)
                        .toList();
        nextBlock = 0;
        salvaged = check;
    }

    private void readIndex(SortedRun.RunFile file) throws IOException {
        // One request reads a small run file with its index.
        int offset = file.sizeBytes() <= readAheadBytes ? 0 : file.indexOffset();
        ByteBuffer bytes =
                ByteBuffer.wrap(epoch.store().read(name, offset, file.sizeBytes() - offset));
        ByteBuffer index = bytes.duplicate().position(file.indexOffset() - offset);
        blocks = RunFileFormat.index(epoch.seal(), name, file, index);
        nextBlock = 0;
        while (nextBlock < blocks.size() && blocks.get(nextBlock).lastKey().compareTo(from) < 0) {
            nextBlock++;
        }
        boolean hasBlocks = offset == 0 && nextBlock < blocks.size();
        ahead = hasBlocks ? bytes.position(blocks.get(nextBlock).offset()) : NOTHING;
    }

    private void openBlock() throws IOException {
        RunFileFormat.Block next = blocks.get(nextBlock);
        try {
            ByteBuffer sealed =
                    salvaged == null ? readAhead(next) : salvaged.slice(next.offset(), next.end());
            block =
                    new BinaryReader(
                            epoch.seal()
                                    .open(
                                            name,
                                            next.offset(),
                                            sealed,
                                            RunFileFormat.BLOCK_BYTES_MAX));
            nextBlock++;
        } catch (IOException e) {
            ahead = NOTHING;
            salvage(nextFile - 1, next.offset(), e);
        }
    }

    private ByteBuffer readAhead(RunFileFormat.Block next) throws IOException {
        if (!ahead.hasRemaining()) {
            int last = nextBlock;
            while (last + 1 < blocks.size()
                    && blocks.get(last).lastKey().compareTo(end) < 0
                    && blocks.get(last + 1).end() - next.offset() <= readAheadBytes) {
                last++;
            }
            int length = blocks.get(last).end() - next.offset();
            ahead = ByteBuffer.wrap(epoch.store().read(name, next.offset(), length));
        }
        ByteBuffer sealed = ahead.slice(ahead.position(), next.length());
        ahead.position(ahead.position() + next.length());
        return sealed;
    }
}
