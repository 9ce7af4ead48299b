package dev.stator.protocol.format;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import java.util.Arrays;

/**
 * A command in the form of {@link CommandCodec}: the payload of a log entry, or a part of another
 * command. It stays where it came, so that the image of an item in it is copied by no replica.
 *
 * @param array may hold more; nobody changes it
 * @param from the index of the first byte
 * @param to the index behind the last one
 */
public record EncodedCommand(byte[] array, int from, int to) {
    /** A whole array. */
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

    /** The byte at an index of the command; zero where that is shorter. */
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
