package dev.stator.protocol.availability;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import java.util.List;

/**
 * A time in which a node gave no answers, or did not measure.
 *
 * @param millionths the share of the node's partitions that it concerns
 */
public record Outage(long fromMillis, long toMillis, Cause cause, int millionths) {
    public static final int ALL_PARTITIONS = 1_000_000;

    /** The numbers in files and messages. The list only grows at its end. */
    private static final List<Cause> CAUSES =
            List.of(
                    Cause.STOPPED,
                    Cause.DIED,
                    Cause.FROZEN,
                    Cause.UNHEARD,
                    Cause.UNMEASURED,
                    Cause.ABSENT,
                    Cause.NOT_READY,
                    Cause.LEADERLESS);

    public enum Cause {
        /** The process was stopped in good order. */
        STOPPED,
        /** The process was killed, or its machine failed. */
        DIED,
        /** The process existed, and a thread that serves clients did not run. */
        FROZEN,
        /** The node does not answer now, and has been unreachable since the outage began. */
        UNHEARD,
        /** A version that keeps no history may have served clients. */
        UNMEASURED,
        /** The node did not exist yet, or has lost its history. */
        ABSENT,
        /** The control plane did not answer the node, or none of its partitions had a leader. */
        NOT_READY,
        /** Some of the node's partitions had no leader. Only this cause has a share. */
        LEADERLESS;

        /** Returns whether it is known that the node existed and gave no answers. */
        public boolean isOutage() {
            return this != UNMEASURED && this != ABSENT && this != LEADERLESS;
        }
    }

    public Outage(long fromMillis, long toMillis, Cause cause) {
        this(fromMillis, toMillis, cause, ALL_PARTITIONS);
    }

    public Outage between(long otherFromMillis, long otherToMillis) {
        return new Outage(otherFromMillis, otherToMillis, cause, millionths);
    }

    /**
     * Returns the key that all records of one outage share. An outage is recorded repeatedly while
     * it lasts.
     */
    public Outage beginning() {
        return between(fromMillis, fromMillis);
    }

    public void write(BinaryWriter writer) {
        writer.writeVarint(fromMillis);
        writer.writeVarint(toMillis);
        writer.writeByte(CAUSES.indexOf(cause));
        if (cause == Cause.LEADERLESS) {
            writer.writeVarint(millionths);
        }
    }

    public static Outage read(BinaryReader reader) {
        long fromMillis = reader.readVarint();
        long toMillis = reader.readVarint();
        int cause = reader.readByte();
        if (cause < 0 || cause >= CAUSES.size()) {
            throw new MalformedEncodingException("unknown cause of an outage: " + cause);
        }
        int millionths =
                CAUSES.get(cause) == Cause.LEADERLESS ? reader.readVarint32() : ALL_PARTITIONS;
        return new Outage(fromMillis, toMillis, CAUSES.get(cause), millionths);
    }
}
