package dev.stator.storage.archive.layer;

import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.storage.archive.objects.DamagedObjectException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Reads the versions of one layer within a range of keys. It holds one part's index, one opened
 * block, and the sealed blocks that it has read ahead. A call that has failed can be repeated.
 */
public final class LayerCursor {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final Epoch epoch;
    private final Layer layer;
    private final Bytes from;
    private final Bytes end;
    private final int readAheadBytes;

    private int nextPart;
    private String name = "";
    private List<PartFormat.Block> blocks = List.of();
    private int nextBlock;

    /** The sealed blocks from the next one on. */
    private ByteBuffer ahead = NOTHING;

    private BinaryReader block = new BinaryReader(new byte[0]);
    private Bytes key = Bytes.EMPTY;
    private long rank;
    private long timestampMicros;
    private int itemAt;
    private int itemBytes;

    LayerCursor(Epoch epoch, Layer layer, Bytes from, Bytes end, int readAheadBytes) {
        this.epoch = epoch;
        this.layer = layer;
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
                } else if (!openPart()) {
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

    private boolean openPart() throws IOException {
        while (nextPart < layer.parts().size() && !layer.mayHold(nextPart, from, end)) {
            nextPart++;
        }
        if (nextPart == layer.parts().size()) {
            return false;
        }
        Layer.Part part = layer.parts().get(nextPart);
        String partName = epoch.nameOf(layer.id(), part.number());
        // One request reads a small part with its index.
        int offset = part.sizeBytes() <= readAheadBytes ? 0 : part.indexOffset();
        ByteBuffer bytes =
                ByteBuffer.wrap(epoch.store().read(partName, offset, part.sizeBytes() - offset));
        ByteBuffer index = bytes.duplicate().position(part.indexOffset() - offset);
        blocks = PartFormat.index(epoch.seal(), partName, part, index);
        name = partName;
        nextPart++;
        nextBlock = 0;
        while (nextBlock < blocks.size() && blocks.get(nextBlock).lastKey().compareTo(from) < 0) {
            nextBlock++;
        }
        boolean hasBlocks = offset == 0 && nextBlock < blocks.size();
        ahead = hasBlocks ? bytes.position(blocks.get(nextBlock).offset()) : NOTHING;
        return true;
    }

    private void openBlock() throws IOException {
        PartFormat.Block next = blocks.get(nextBlock);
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
        block =
                new BinaryReader(
                        epoch.seal().open(name, next.offset(), sealed, PartFormat.BLOCK_BYTES_MAX));
        ahead.position(ahead.position() + next.length());
        nextBlock++;
    }
}
