package dev.stator.model.table;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.NumberList;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/** Converts vectors: from numbers of the API, and to and from little-endian 32-bit floats. */
public final class Vectors {
    /** The powers of ten that a double holds exactly. */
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
        return number.fitsLong()
                ? toFloat(number.unscaledLong(), number.value().scale())
                : toFloat(number.value());
    }

    private static float toFloat(List<AttributeValue> elements, int index) {
        return elements instanceof NumberList numbers
                ? toFloat(numbers.unscaled(index), numbers.scale(index))
                : toFloat(elements.get(index));
    }

    private static float toFloat(long unscaled, int scale) {
        // BigDecimal divides big integers, which only a number midway between two floats needs.
        if (scale >= 0 && scale < POWERS_OF_TEN.length) {
            double near = (double) unscaled / POWERS_OF_TEN[scale];
            if ((float) (near * (1 - 1e-15)) == (float) (near * (1 + 1e-15))) {
                return (float) near;
            }
        }
        return toFloat(BigDecimal.valueOf(unscaled, scale));
    }

    private static float toFloat(BigDecimal value) {
        return value.floatValue() + 0f; // The sum is never a negative zero.
    }

    /** Returns null unless each element is a number in the range of floats. */
    public static @Nullable Bytes encode(List<AttributeValue> elements) {
        float[] vector = new float[elements.size()];
        for (int i = 0; i < vector.length; i++) {
            vector[i] = toFloat(elements, i);
            if (!Float.isFinite(vector[i])) {
                return null;
            }
        }
        ByteBuffer encoded =
                ByteBuffer.allocate(Float.BYTES * vector.length).order(ByteOrder.LITTLE_ENDIAN);
        encoded.asFloatBuffer().put(vector);
        return Bytes.wrap(encoded.array());
    }

    public static float[] decode(Bytes encoded) {
        float[] vector = new float[encoded.size() / Float.BYTES];
        ByteBuffer.wrap(encoded.unsafeArray())
                .order(ByteOrder.LITTLE_ENDIAN)
                .asFloatBuffer()
                .get(vector);
        return vector;
    }
}
