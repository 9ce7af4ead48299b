package dev.stator.protocol.format;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import java.util.Arrays;

/**
 * A command in the format of {@link CommandCodec}: the payload of a log entry, or a part of another
 * command. It refers to the array in which it arrived, so no replica copies its item.
 *
 * @param array may hold other bytes too, and must not be modified
 * @param from the index of the first byte
 * @param to the index after the last byte
 */
public record EncodedCommand(byte[] array, int from, int to) {
    /** Wraps a whole array. */
    public static EncodedCommand of(byte[] command) {
        return new EncodedCommand(command, 0, command.length);
    }

    static EncodedCommand read(BinaryReader reader) {
        int length = reader.readCount(1);
        int from = reader.skip(length);
        return new EncodedCommand(reader.unsafeArray(), from, from + length);
    }

    public int sizeBytes() {
        return to - from;
    }

    /** Returns the byte at an index of the command, or zero beyond its end. */
    int at(int index) {
        return index < sizeBytes() ? array[from + index] : 0;
    }

    BinaryReader reader() {
        return new BinaryReader(array, from, to);
    }

    /** Writes the command without its length. */
    void writeTo(BinaryWriter writer) {
        writer.writeRaw(array, from, sizeBytes());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EncodedCommand that
                && Arrays.equals(array, from, to, that.array, that.from, that.to);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(Arrays.copyOfRange(array, from, to));
    }
}
