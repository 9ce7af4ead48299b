package dev.stator.core.format;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import java.util.concurrent.TimeUnit;

/**
 * When a leader made an entry or a mark. An entry has one only where its timestamp does not say so.
 *
 * @param micros the time from which restores have the entry; of a mark, the leader's clock
 */
public record Dating(long micros, Doubt doubt) {
    public static final Dating NONE = new Dating(0, Doubt.NONE);

    /** Clocks and timestamps that differ by no more than this count as right. */
    public static final long TOLERANCE_MICROS = TimeUnit.MILLISECONDS.toMicros(500);

    /** A longer jump of a clock shows in the archive, since marks come more often. */
    public static final long SHORT_JUMP_MICROS = TimeUnit.MINUTES.toMicros(1);

    /**
     * A clock that goes back by more than this, and was not seen to jump ahead, may be the wrong
     * one.
     */
    public static final long CORRECTION_MICROS_MAX = TimeUnit.MINUTES.toMicros(15);

    /**
     * The moments at which a restore may be wrong, from the first up to below the last.
     *
     * @param isSkipped whether the clock has skipped them in a long jump. It may have been behind
     *     before, so the doubt does not hold for moments that the group has lived through
     */
    public record Doubt(long fromMicros, long toMicros, boolean isSkipped) {
        public static final Doubt NONE = new Doubt(0, 0, false);

        public boolean isEmpty() {
            return toMicros <= fromMicros;
        }

        /** Returns the moments of both, and those between. */
        public Doubt and(Doubt other) {
            if (isEmpty() || other.isEmpty()) {
                return isEmpty() ? other : this;
            }
            return new Doubt(
                    Math.min(fromMicros, other.fromMicros),
                    Math.max(toMicros, other.toMicros),
                    isSkipped && other.isSkipped);
        }

        public Doubt below(long micros) {
            return micros <= fromMicros
                    ? NONE
                    : new Doubt(fromMicros, Math.min(toMicros, micros), isSkipped);
        }
    }

    public boolean isPresent() {
        return micros != 0;
    }

    public void write(BinaryWriter writer) {
        writer.writeVarint(micros);
        writer.writeVarint(doubt.fromMicros());
        writer.writeVarint(doubt.toMicros());
        writer.writeBoolean(doubt.isSkipped());
    }

    public static Dating read(BinaryReader reader) {
        return new Dating(
                reader.readVarint(),
                new Doubt(reader.readVarint(), reader.readVarint(), reader.readBoolean()));
    }
}
