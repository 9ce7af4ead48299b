package dev.stator.model.codec;

import dev.stator.model.DecimalNumber;
import dev.stator.model.NumberList;
import java.math.BigDecimal;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a number as a tag and a variable number of bytes. An integer below 64 takes two in all.
 */
final class NumberCodec {
    static final int MIN_BYTES = 2;

    /** Scales outside of this cannot belong to a number of the API, whatever its digits. */
    private static final int SCALE_BOUND = 1_000;

    /** 38 digits and a sign take at most 127 bits. */
    private static final int MAX_UNSCALED_BYTES = 16;

    private NumberCodec() {}

    static void write(BinaryWriter writer, DecimalNumber number) {
        BigDecimal value = number.value();
        int scale = value.scale();
        if (number.fitsLong()) {
            write(writer, scale == 0 ? value.longValue() : number.unscaledLong(), scale);
            return;
        }
        writer.writeByte(ValueTag.BIG_DECIMAL);
        writer.writeZigzag(scale);
        writer.writeBytes(value.unscaledValue().toByteArray());
    }

    static void write(BinaryWriter writer, long unscaled, int scale) {
        if (scale == 0) {
            writer.writeByte(ValueTag.INTEGER);
        } else {
            writer.writeByte(ValueTag.DECIMAL);
            writer.writeZigzag(scale);
        }
        writer.writeZigzag(unscaled);
    }

    /** Reads the elements of a list. Returns null, and reads nothing, unless all fit. */
    static @Nullable NumberList readList(BinaryReader reader, int count) {
        BinaryReader ahead =
                new BinaryReader(
                        reader.unsafeArray(),
                        reader.position(),
                        reader.position() + reader.remaining());
        NumberList.Builder numbers = null;
        for (int i = 0; i < count; i++) {
            int tag = ahead.readByte();
            if (tag != ValueTag.INTEGER && tag != ValueTag.DECIMAL) {
                return null;
            }
            numbers = numbers == null ? new NumberList.Builder(count) : numbers;
            int scale = tag == ValueTag.INTEGER ? 0 : ahead.readZigzag32();
            if (!numbers.tryAdd(ahead.readZigzag(), scale)) {
                return null;
            }
        }
        reader.skip(ahead.position() - reader.position());
        return numbers == null ? null : numbers.build();
    }

    static DecimalNumber read(BinaryReader reader) {
        return readAfterTag(reader, reader.readByte());
    }

    static DecimalNumber readAfterTag(BinaryReader reader, int tag) {
        return switch (tag) {
            case ValueTag.INTEGER -> DecimalNumber.of(reader.readZigzag());
            case ValueTag.DECIMAL -> {
                int scale = readScale(reader);
                yield number(BigDecimal.valueOf(reader.readZigzag(), scale));
            }
            case ValueTag.BIG_DECIMAL -> {
                int scale = readScale(reader);
                yield number(new BigDecimal(readUnscaled(reader), scale));
            }
            default -> throw new MalformedEncodingException("unknown tag of a number: " + tag);
        };
    }

    /** Skips a number whose tag has been read. Throws if the tag is not that of a number. */
    static void skipAfterTag(BinaryReader reader, int tag) {
        switch (tag) {
            case ValueTag.INTEGER -> reader.readVarint();
            case ValueTag.DECIMAL -> {
                reader.readVarint();
                reader.readVarint();
            }
            case ValueTag.BIG_DECIMAL -> {
                reader.readVarint();
                reader.skip(reader.readCount(1));
            }
            default -> throw new MalformedEncodingException("unknown tag of a value: " + tag);
        }
    }

    private static int readScale(BinaryReader reader) {
        int scale = reader.readZigzag32();
        if (scale < -SCALE_BOUND || scale > SCALE_BOUND) {
            throw new MalformedEncodingException("the scale of no number: " + scale);
        }
        return scale;
    }

    private static BigInteger readUnscaled(BinaryReader reader) {
        byte[] bytes = reader.readByteArray();
        if (bytes.length == 0 || bytes.length > MAX_UNSCALED_BYTES) {
            throw new MalformedEncodingException("the digits of no number");
        }
        return new BigInteger(bytes);
    }

    private static DecimalNumber number(BigDecimal value) {
        if (!DecimalNumber.isInRange(value)) {
            throw new MalformedEncodingException("not a number of the API");
        }
        return new DecimalNumber(value);
    }
}
