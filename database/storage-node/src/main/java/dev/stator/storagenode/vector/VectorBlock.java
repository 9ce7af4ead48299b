package dev.stator.storagenode.vector;

import dev.stator.model.AttributeValue;
import dev.stator.model.ItemSize;
import dev.stator.protocol.store.StoreRange;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * All entries of a range of a vector index, rounded to one byte a dimension. It gives a lower bound
 * on each entry's distance, so that a search reads only a few entries. It also has the entries
 * themselves, until the cache needs their memory. Any thread may use it.
 *
 * <p>What is rounded is the difference from the block's mean: the embeddings of one model often
 * share a few large components, which would make the steps coarse.
 */
public final class VectorBlock {
    /** The memory of a block's objects and of its entries in the cache. */
    private static final int BLOCK_OVERHEAD_BYTES = 512;

    /** The memory of a row's four doubles and of its key's array. */
    private static final int ROW_OVERHEAD_BYTES = 56;

    private static final int VALUE_OVERHEAD_BYTES = 64;
    private static final int ARRAY_OVERHEAD_BYTES = 28;

    private final StoreRange range;
    private final byte[][] keys;
    private final float[] mean;
    private final int[] words;
    private final double[] steps;
    private final double[] roundedNorms;
    private final double[] errors;
    private final double[] norms;
    private final @Nullable Object[] filters;
    private final IntSummaryStatistics entrySizes;
    private final long memoryBytes;
    private final long storedBytes;
    private volatile byte @Nullable [][] stored;

    /**
     * @param rows at least one
     */
    VectorBlock(StoreRange range, List<VectorRow> rows) {
        this.range = range;
        keys = rows.stream().map(VectorRow::key).toArray(byte[][]::new);
        stored = rows.stream().map(VectorRow::stored).toArray(byte[][]::new);
        storedBytes =
                rows.stream().mapToLong(row -> ARRAY_OVERHEAD_BYTES + row.stored().length).sum();
        entrySizes = rows.stream().mapToInt(VectorRow::sizeBytes).summaryStatistics();
        mean = meanOf(rows);
        words = new int[keys.length * Math.ceilDiv(mean.length, 4)];
        steps = new double[keys.length];
        roundedNorms = new double[keys.length];
        errors = new double[keys.length];
        norms = new double[keys.length];
        filters = new Object[keys.length * rows.getFirst().filters().length];
        long bytes =
                BLOCK_OVERHEAD_BYTES + range.from().length + range.to().length + addFilters(rows);
        for (int i = 0; i < keys.length; i++) {
            float[] vector = rows.get(i).vector();
            Quantized rounded = Quantized.of(vector, mean, Byte.MAX_VALUE);
            SearchVector.pack(rounded.codes(), words, words.length / keys.length * i);
            steps[i] = rounded.step();
            roundedNorms[i] = rounded.norm();
            norms[i] = Math.sqrt(SearchVector.dot(vector, vector));
            errors[i] = rounded.error() + SearchVector.ROUNDING * (norms[i] + rounded.norm());
            bytes += ROW_OVERHEAD_BYTES + keys[i].length;
        }
        memoryBytes = bytes + 4L * (mean.length + words.length + filters.length);
    }

    private static float[] meanOf(List<VectorRow> rows) {
        float[] mean = new float[rows.getFirst().vector().length];
        float weight = 0.999f / rows.size(); // Any point will do, and this sum cannot overflow.
        for (VectorRow row : rows) {
            float[] vector = row.vector();
            for (int i = 0; i < mean.length; i++) {
                mean[i] += vector[i] * weight;
            }
        }
        return mean;
    }

    /** Keeps equal values once, and returns their memory. */
    private long addFilters(List<VectorRow> rows) {
        Map<Object, Object> distinct = new LinkedHashMap<>();
        int at = 0;
        for (VectorRow row : rows) {
            for (Object value : row.filters()) {
                filters[at++] =
                        value == null ? null : distinct.computeIfAbsent(value, same -> same);
            }
        }
        return distinct.keySet().stream()
                .mapToLong(each ->
                        each instanceof AttributeValue value
                                ? VALUE_OVERHEAD_BYTES + 2L * ItemSize.of(value)
                                : 3L * Double.BYTES)
                .sum();
    }

    /** Returns a lower bound of each entry's distance; infinity if it does not pass the filter. */
    double[] leastDistances(SearchVector searched, SearchFilter filter) {
        double[] least = new double[keys.length];
        double dotOfMean = searched.dot(mean);
        int wordsOfRow = words.length / keys.length;
        int filtersOfRow = filters.length / keys.length;
        for (int i = 0; i < least.length; i++) {
            if (filter.matches(filters, i * filtersOfRow)) {
                double dot = dotOfMean + steps[i] * searched.roundedDot(words, i * wordsOfRow);
                least[i] =
                        searched.leastDistance(
                                dot + searched.dotError(roundedNorms[i], errors[i]), norms[i]);
            } else {
                least[i] = Double.POSITIVE_INFINITY;
            }
        }
        return least;
    }

    public StoreRange range() {
        return range;
    }

    byte[] key(int row) {
        return keys[row];
    }

    public int entryCount() {
        return keys.length;
    }

    public long entryBytes() {
        return entrySizes.getSum();
    }

    int largestEntryBytes() {
        return entrySizes.getMax();
    }

    /** Returns an entry as the store has it, or null if the entries were dropped. */
    byte @Nullable [] stored(int row) {
        byte[][] all = stored;
        return all == null ? null : all[row];
    }

    /** Returns the memory that the entries take until they are dropped. */
    public long storedBytes() {
        return storedBytes;
    }

    public void dropStored() {
        stored = null;
    }

    /** Returns the memory without the entries. */
    public long memoryBytes() {
        return memoryBytes;
    }
}
