package dev.stator.core.format;

import dev.stator.core.format.Dating.Doubt;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;

/**
 * What a node knew of its wall clock at one reading.
 *
 * @param lastMicros that reading
 * @param offsetMicros how far it was above the monotonic clock, or {@link #NO_OFFSET}
 * @param watchedMicros for how long the two clocks had been compared
 * @param aheadMicros the sum of the remembered jumps
 * @param jumpMicros the length of the last jump
 * @param landedMicros the wall clock after the last jump
 * @param corrected the moments that the last jump puts in doubt, while leaders are to tell of them
 */
public record ClockState(
        long lastMicros,
        long offsetMicros,
        long watchedMicros,
        long aheadMicros,
        long jumpMicros,
        long landedMicros,
        Doubt corrected) {
    public static final long NO_OFFSET = Long.MIN_VALUE;
    public static final ClockState NONE = new ClockState(0, NO_OFFSET, 0, 0, 0, 0, Doubt.NONE);

    /** Returns the state for a reader that has another monotonic clock. */
    public ClockState withoutOffset() {
        return new ClockState(
                lastMicros,
                NO_OFFSET,
                watchedMicros,
                aheadMicros,
                jumpMicros,
                landedMicros,
                corrected);
    }

    /** Returns what still holds after the machine has started again. */
    public ClockState afterReboot() {
        return new ClockState(0, NO_OFFSET, 0, 0, 0, 0, corrected);
    }

    public void write(BinaryWriter writer) {
        writer.writeZigzag(lastMicros);
        writer.writeZigzag(offsetMicros);
        writer.writeZigzag(watchedMicros);
        writer.writeZigzag(aheadMicros);
        writer.writeZigzag(jumpMicros);
        writer.writeZigzag(landedMicros);
        writer.writeZigzag(corrected.fromMicros());
        writer.writeZigzag(corrected.toMicros());
    }

    public static ClockState read(BinaryReader reader) {
        return new ClockState(
                reader.readZigzag(),
                reader.readZigzag(),
                reader.readZigzag(),
                reader.readZigzag(),
                reader.readZigzag(),
                reader.readZigzag(),
                new Doubt(reader.readZigzag(), reader.readZigzag(), false));
    }
}
