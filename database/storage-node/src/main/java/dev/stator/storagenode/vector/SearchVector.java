package dev.stator.storagenode.vector;

import dev.stator.model.table.DistanceFunction;
import java.util.Arrays;

/**
 * The vector that is searched for, and its distances to others. Sums are doubles, in which no
 * product of floats overflows or vanishes.
 */
final class SearchVector {
    /** An upper bound on the relative error of any sum over 4,096 dimensions. */
    static final double ROUNDING = 1e-11;

    /**
     * The largest code of the search vector. Its dot product with 4,096 one-byte codes then fits an
     * int.
     */
    private static final int CODE_MAX = 4_095;

    /** The offset that makes a one-byte code non-negative. */
    private static final int CODE_BIAS = 128;

    private final DistanceFunction function;
    private final float[] vector;
    private final double squares;
    private final double norm;
    private final Quantized rounded;

    /** The codes that meet the first, second, third and fourth byte of each packed word. */
    private final int[][] quarters = new int[4][];

    private final int bias;

    SearchVector(DistanceFunction function, float[] vector) {
        this.function = function;
        this.vector = vector;
        squares = dot(vector, vector);
        norm = Math.sqrt(squares);
        rounded = Quantized.of(vector, new float[vector.length], CODE_MAX);
        int words = rounded.codes().length / 4;
        Arrays.setAll(
                quarters, i -> Arrays.copyOfRange(rounded.codes(), i * words, (i + 1) * words));
        bias = CODE_BIAS * Arrays.stream(rounded.codes()).sum();
    }

    /** A vector of zeros has no direction, and counts as orthogonal to all. */
    double distanceTo(float[] other) {
        return switch (function) {
            case COSINE -> cosineDistance(dot(other), Math.sqrt(squares * dot(other, other)));
            case DOT_PRODUCT -> -dot(other);
            case EUCLIDEAN -> {
                double sum = 0;
                for (int i = 0; i < vector.length; i++) {
                    double difference = (double) vector[i] - other[i];
                    sum += difference * difference;
                }
                yield Math.sqrt(sum);
            }
        };
    }

    /** Returns the least distance of a vector with this length, and at most this dot product. */
    double leastDistance(double dotMax, double otherNorm) {
        return switch (function) {
            case COSINE -> cosineDistance(dotMax, norm * otherNorm);
            case DOT_PRODUCT -> -dotMax;
            case EUCLIDEAN ->
                    Math.sqrt(
                            Math.max(
                                    0,
                                    (squares + otherNorm * otherNorm) * (1 - ROUNDING)
                                            - 2 * dotMax));
        };
    }

    private static double cosineDistance(double dot, double norms) {
        return norms == 0 ? 1 : Math.clamp(1 - dot / norms, 0, 2);
    }

    /** Packs codes of one byte, four to a word. */
    static void pack(int[] codes, int[] words, int at) {
        int count = codes.length / 4;
        for (int quarter = 0; quarter < 4; quarter++) {
            for (int i = 0; i < count; i++) {
                words[at + i] |= (codes[quarter * count + i] + CODE_BIAS) << (8 * quarter);
            }
        }
    }

    /**
     * Returns the dot product of the rounded search vector with {@linkplain #pack packed} codes.
     * The loop has only ints, so the compiler uses vector instructions. The sum may wrap; without
     * the bias it is right.
     */
    double roundedDot(int[] words, int at) {
        int[] first = quarters[0];
        int[] second = quarters[1];
        int[] third = quarters[2];
        int[] fourth = quarters[3];
        int sum = 0;
        for (int i = 0; i < first.length; i++) {
            int word = words[at + i];
            sum +=
                    (word & 0xFF) * first[i]
                            + ((word >>> 8) & 0xFF) * second[i]
                            + ((word >>> 16) & 0xFF) * third[i]
                            + (word >>> 24) * fourth[i];
        }
        return (sum - bias) * rounded.step();
    }

    /** Returns the most that rounding both vectors changes their dot product, by Cauchy-Schwarz. */
    double dotError(double otherRoundedNorm, double otherError) {
        return norm * otherError + rounded.error() * otherRoundedNorm;
    }

    double dot(float[] other) {
        return dot(vector, other);
    }

    /** Keeps four sums, so that no addition waits for the one before. */
    static double dot(float[] left, float[] right) {
        double first = 0;
        double second = 0;
        double third = 0;
        double fourth = 0;
        int i = 0;
        for (; i < left.length - 3; i += 4) {
            first += (double) left[i] * right[i];
            second += (double) left[i + 1] * right[i + 1];
            third += (double) left[i + 2] * right[i + 2];
            fourth += (double) left[i + 3] * right[i + 3];
        }
        for (; i < left.length; i++) {
            first += (double) left[i] * right[i];
        }
        return first + second + third + fourth;
    }
}
