package dev.stator.core.availability;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import java.util.List;

/** A time in which a node gave no answers, or did not measure. */
public record Silence(long fromMillis, long toMillis, Cause cause) {
    /** The numbers in files and messages. The list only grows at its end. */
    private static final List<Cause> CAUSES =
            List.of(
                    Cause.STOPPED,
                    Cause.DIED,
                    Cause.FROZEN,
                    Cause.UNHEARD,
                    Cause.UNMEASURED,
                    Cause.ABSENT);

    public enum Cause {
        /** The process was stopped in good order. */
        STOPPED,
        /** The process was killed, or its machine failed. */
        DIED,
        /** The process existed, and a thread that serves clients did not run. */
        FROZEN,
        /** The node does not answer now, and the others have not heard it since the beginning. */
        UNHEARD,
        /** A version that keeps no history may have served clients. */
        UNMEASURED,
        /** The node did not exist yet, or has lost its history. */
        ABSENT;

        /** Returns whether it is known that the node existed and gave no answers. */
        public boolean isOutage() {
            return this != UNMEASURED && this != ABSENT;
        }
    }

    public void write(BinaryWriter writer) {
        writer.writeVarint(fromMillis);
        writer.writeVarint(toMillis);
        writer.writeByte(CAUSES.indexOf(cause));
    }

    public static Silence read(BinaryReader reader) {
        long fromMillis = reader.readVarint();
        long toMillis = reader.readVarint();
        int cause = reader.readByte();
        if (cause < 0 || cause >= CAUSES.size()) {
            throw new MalformedEncodingException("unknown cause of a silence: " + cause);
        }
        return new Silence(fromMillis, toMillis, CAUSES.get(cause));
    }
}
