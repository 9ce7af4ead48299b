package dev.stator.consumers.streams;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.streams.StreamShardName;
import dev.stator.router.operations.streams.StreamPositions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * How far a shard has been consumed.
 *
 * @param lsns one {@linkplain StreamPositions position} for each part into which the sink divides
 *     the shard's keys. All records of a part up to its position are done
 * @param endLsn the LSN that {@link #END} stands for in {@code lsns}, or END if it is unknown or
 *     unused. The follower sets it
 */
public record Cursor(String shardId, List<Long> lsns, long endLsn) {
    /** The position after the last record of a closed shard. */
    public static final long END = Long.MAX_VALUE;

    public Cursor {
        lsns = lsns.stream().distinct().count() == 1 ? List.of(lsns.getFirst()) : List.copyOf(lsns);
        endLsn = lsns.contains(END) ? endLsn : END;
    }

    public Cursor(String shardId, List<Long> lsns) {
        this(shardId, lsns, END);
    }

    public static Cursor at(String shardId, long lsn) {
        return new Cursor(shardId, List.of(lsn));
    }

    public long lowestLsn() {
        return Collections.min(lsns);
    }

    public boolean isAtEnd() {
        return lowestLsn() == END;
    }

    /** Takes about 15 bytes, so that the cursors of the largest table fit into one item. */
    public void write(BinaryWriter writer) {
        StreamShardName name = StreamPositions.shardName(shardId);
        writer.writeVarint(name.openedAtMillis());
        writer.writeVarint(name.groupId());
        long lowest = lowestLsn();
        writer.writeVarint(lowest == END ? 0 : lowest);
        writer.writeVarint(lsns.size());
        lsns.forEach(lsn -> writer.writeVarint(lsn == END ? 0 : lsn - lowest + 1));
        if (lsns.contains(END)) {
            writer.writeVarint(endLsn);
        }
    }

    public static Cursor read(BinaryReader reader) {
        StreamShardName name = new StreamShardName(reader.readVarint(), reader.readVarint());
        long lowest = reader.readVarint();
        List<Long> lsns = new ArrayList<>();
        for (int left = reader.readCount(1); left > 0; left--) {
            long above = reader.readVarint();
            lsns.add(above == 0 ? END : lowest + above - 1);
        }
        return new Cursor(
                StreamPositions.shardId(name),
                lsns,
                lsns.contains(END) ? reader.readVarint() : END);
    }
}
