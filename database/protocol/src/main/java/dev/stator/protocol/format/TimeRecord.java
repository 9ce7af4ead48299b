package dev.stator.protocol.format;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import java.util.concurrent.TimeUnit;

/**
 * The time at which a leader created an entry or a watermark. An entry has this record only if its
 * timestamp does not give that time reliably.
 *
 * @param micros the time from which restores include the entry; for a watermark, the leader's clock
 */
public record TimeRecord(long micros, UncertainInterval uncertainty) {
    public static final TimeRecord NONE = new TimeRecord(0, UncertainInterval.NONE);

    /** Clocks and timestamps that differ by no more than this count as right. */
    public static final long TOLERANCE_MICROS = TimeUnit.MILLISECONDS.toMicros(500);

    /** Watermarks come more often, so a longer jump skips times for which a log has nothing. */
    public static final long SHORT_JUMP_MICROS = TimeUnit.MINUTES.toMicros(1);

    /** A clock that goes back may have been ahead. This much of the time before is uncertain. */
    public static final long AHEAD_BEFORE_MICROS = TimeUnit.HOURS.toMicros(1);

    /** If a clock goes back by more, all the time before is uncertain. */
    public static final long SET_BACK_MICROS_MAX = TimeUnit.MINUTES.toMicros(15);

    /**
     * The times to which a restore may be wrong. The end is exclusive.
     *
     * @param isSkipped whether a clock has skipped them. It may have been behind before, so times
     *     up to the group's closed timestamp stay certain
     */
    public record UncertainInterval(long fromMicros, long toMicros, boolean isSkipped) {
        public static final UncertainInterval NONE = new UncertainInterval(0, 0, false);

        /** Returns the interval between two clocks, of which either may be right. */
        public static UncertainInterval between(long aMicros, long bMicros) {
            return new UncertainInterval(
                    Math.min(aMicros, bMicros),
                    Math.max(aMicros, bMicros),
                    Math.abs(aMicros - bMicros) > SHORT_JUMP_MICROS);
        }

        public boolean isEmpty() {
            return toMicros <= fromMicros;
        }

        /** Returns the smallest interval that contains both. */
        public UncertainInterval and(UncertainInterval other) {
            if (isEmpty() || other.isEmpty()) {
                return isEmpty() ? other : this;
            }
            return new UncertainInterval(
                    Math.min(fromMicros, other.fromMicros),
                    Math.max(toMicros, other.toMicros),
                    fromMicros < other.fromMicros ? isSkipped : other.isSkipped);
        }

        public UncertainInterval below(long micros) {
            return micros <= fromMicros
                    ? NONE
                    : new UncertainInterval(fromMicros, Math.min(toMicros, micros), isSkipped);
        }
    }

    public boolean isPresent() {
        return micros != 0;
    }

    public void write(BinaryWriter writer) {
        writer.writeVarint(micros);
        writer.writeVarint(uncertainty.fromMicros());
        writer.writeVarint(uncertainty.toMicros());
        writer.writeBoolean(uncertainty.isSkipped());
    }

    public static TimeRecord read(BinaryReader reader) {
        return new TimeRecord(
                reader.readVarint(),
                new UncertainInterval(
                        reader.readVarint(), reader.readVarint(), reader.readBoolean()));
    }
}
