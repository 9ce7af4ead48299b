package dev.stator.replication;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a node: 128 bits stored in its data directory, never its address. A directory
 * that was lost comes back as another node, so that no replica can forget what it voted for and go
 * on voting.
 */
public record NodeId(long high, long low) implements Comparable<NodeId> {
    @Override
    public int compareTo(NodeId other) {
        int byHigh = Long.compareUnsigned(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }

    /**
     * Is hand-written, because every message calls it and a record's generated method is several
     * times slower.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeId that && high == that.high && low == that.low;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(high) * 31 + Long.hashCode(low);
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    }
}
