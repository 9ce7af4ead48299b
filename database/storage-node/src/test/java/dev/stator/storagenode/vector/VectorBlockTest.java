package dev.stator.storagenode.vector;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.VectorSchema;
import dev.stator.protocol.store.StoreRange;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntToDoubleFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A search is exact only if no bound is above its distance, and fast only if the bounds are close.
 */
class VectorBlockTest {
    private static float[] vector(int dimensions, IntToDoubleFunction element) {
        float[] vector = new float[dimensions];
        for (int i = 0; i < dimensions; i++) {
            vector[i] = (float) element.applyAsDouble(i);
        }
        return vector;
    }

    private static IntToDoubleFunction anyDistribution(SplittableRandom random) {
        double scale = Math.pow(10, random.nextInt(-44, 37));
        return switch (random.nextInt(7)) {
            case 0 -> _ -> 0;
            case 1 -> _ -> random.nextBoolean() ? Float.MAX_VALUE : -Float.MAX_VALUE;
            case 2 -> _ -> Float.MAX_VALUE;
            case 3 -> _ -> 1e6 + random.nextInt(3);
            case 4 -> _ -> random.nextGaussian() * Math.pow(10, random.nextInt(-44, 37));
            case 5 -> _ -> random.nextInt(-127, 128);
            default -> _ -> random.nextGaussian() * scale;
        };
    }

    private static double[] boundsOf(List<float[]> vectors, SearchVector searched) {
        List<VectorRow> rows =
                vectors.stream()
                        .map(each ->
                                new VectorRow(new byte[1], new byte[1], each, new Object[0], 1))
                        .toList();
        return new VectorBlock(StoreRange.of(new byte[1]), rows)
                .leastDistances(searched, SearchFilter.ALL);
    }

    @ParameterizedTest
    @EnumSource
    void noBoundExceedsItsDistance(DistanceFunction function) {
        for (int seed = 0; seed < 1_500; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int dimensions = seed % 30 == 0 ? VectorSchema.DIMENSIONS_MAX : random.nextInt(1, 10);
            IntToDoubleFunction usual = anyDistribution(random);
            Supplier<float[]> next =
                    () ->
                            vector(
                                    dimensions,
                                    random.nextInt(10) == 0 ? anyDistribution(random) : usual);
            List<float[]> vectors = Stream.generate(next).limit(random.nextInt(1, 12)).toList();
            SearchVector searched =
                    new SearchVector(
                            function, random.nextBoolean() ? vectors.getFirst() : next.get());
            double[] bounds = boundsOf(vectors, searched);
            for (int i = 0; i < bounds.length; i++) {
                double distance = searched.distanceTo(vectors.get(i));
                assertThat(Double.isFinite(distance) && bounds[i] <= distance)
                        .as("seed %d: %s bounds %s", seed, bounds[i], distance)
                        .isTrue();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void fewVectorsCanBeatTheNearestEvenIfAllShareALargeComponent(DistanceFunction function) {
        SplittableRandom random = new SplittableRandom(1);
        Supplier<float[]> next = () -> vector(768, i -> random.nextGaussian() + (i == 5 ? 30 : 0));
        List<float[]> vectors = Stream.generate(next).limit(200).toList();
        SearchVector searched = new SearchVector(function, next.get());
        double nearest = vectors.stream().mapToDouble(searched::distanceTo).min().orElseThrow();

        assertThat(Arrays.stream(boundsOf(vectors, searched)).filter(bound -> bound <= nearest))
                .hasSizeBetween(1, 10);
    }
}
