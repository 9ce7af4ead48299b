package dev.stator.model.table;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/** Converts vectors: from numbers of the API, and to and from little-endian 32-bit floats. */
public final class Vectors {
    /** Those that a double holds exactly. */
    private static final double[] POWERS_OF_TEN =
            DoubleStream.iterate(1, power -> power * 10).limit(23).toArray();

    private Vectors() {}

    /**
     * Returns the nearest float, or one that is not finite for any other type or a number out of
     * range.
     */
    public static float toFloat(AttributeValue value) {
        if (!(value instanceof AttributeValue.N(DecimalNumber number))) {
            return Float.NaN;
        }
        // BigDecimal divides big integers, which only a number midway between two floats needs.
        int scale = number.value().scale();
        if (number.fitsLong() && scale > 0 && scale < POWERS_OF_TEN.length) {
            double near = (double) number.unscaledLong() / POWERS_OF_TEN[scale];
            if ((float) (near * (1 - 1e-15)) == (float) (near * (1 + 1e-15))) {
                return (float) near;
            }
        }
        return number.value().floatValue() + 0f; // The sum is never a negative zero.
    }

    /** Returns null unless each element is a number in the range of floats. */
    public static @Nullable Bytes pack(List<AttributeValue> elements) {
        ByteBuffer packed =
                ByteBuffer.allocate(Float.BYTES * elements.size()).order(ByteOrder.LITTLE_ENDIAN);
        for (AttributeValue element : elements) {
            float value = toFloat(element);
            if (!Float.isFinite(value)) {
                return null;
            }
            packed.putFloat(value);
        }
        return Bytes.wrap(packed.array());
    }

    public static float[] unpack(Bytes packed) {
        float[] vector = new float[packed.size() / Float.BYTES];
        ByteBuffer.wrap(packed.unsafeArray())
                .order(ByteOrder.LITTLE_ENDIAN)
                .asFloatBuffer()
                .get(vector);
        return vector;
    }
}
