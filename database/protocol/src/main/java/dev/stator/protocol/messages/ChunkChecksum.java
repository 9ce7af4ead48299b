package dev.stator.protocol.messages;

import dev.stator.protocol.messages.SnapshotMessage.SnapshotChunk;
import dev.stator.protocol.messages.SnapshotMessage.Span;
import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The CRC32C of a snapshot's chunk, from the sender's shard to the receiver's. */
final class ChunkChecksum {
    private ChunkChecksum() {}

    /** The checksum that the span holds is no part of it. */
    static int of(SnapshotChunk chunk, Span span) {
        CRC32C crc = new CRC32C();
        ByteBuffer numbers = ByteBuffer.allocate(3 * Long.BYTES + 1);
        numbers.putLong(chunk.group().value()).putLong(span.from().lsn()).putLong(chunk.lsn());
        crc.update(numbers.put((byte) (chunk.last() ? 1 : 0)).flip());
        add(crc, span.from().key());
        add(crc, span.toKey());
        add(crc, chunk.state());
        for (RangeDelete delete : span.rangeDeletes()) {
            add(crc, delete.range().from());
            add(crc, delete.range().to());
        }
        for (StoreWrite write : chunk.writes()) {
            add(crc, write.key());
            if (write instanceof StoreWrite.Put(var _, StoreValue value)) {
                crc.update(value.length());
                crc.update(value.array(), value.from(), value.length());
            }
        }
        return (int) crc.getValue();
    }

    private static void add(CRC32C crc, byte[] bytes) {
        crc.update(bytes.length);
        crc.update(bytes);
    }
}
