package dev.stator.router.metering;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class KeySketchTest {
    /** Routers count parts of a skewed load in sketches of their own, which are then merged. */
    @Test
    void mergedSketchesBoundTheCountOfEveryKey() {
        for (long seed = 0; seed < 10; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Map<Integer, Double> truth = new HashMap<>();
            KeySketch<Integer> merged = new KeySketch<>();
            for (int router = random.nextInt(1, 9); router > 0; router--) {
                KeySketch<Integer> own = new KeySketch<>();
                for (int i = random.nextInt(500, 3_000); i > 0; i--) {
                    int key = (int) StrictMath.pow(5_000, random.nextDouble());
                    double weight = random.nextInt(1, 7) / 2.0;
                    own.add(key, weight);
                    truth.merge(key, weight, Double::sum);
                }
                merged.add(own);
            }
            check(merged, truth, "seed " + seed);
        }
    }

    private static void check(KeySketch<Integer> sketch, Map<Integer, Double> truth, String seed) {
        double total = truth.values().stream().mapToDouble(Double::doubleValue).sum();
        assertThat(sketch.floor())
                .as(seed)
                .isPositive()
                .isLessThanOrEqualTo(total / (KeySketch.KEYS + 1));
        assertThat(sketch.entries()).as(seed).hasSizeLessThanOrEqualTo(2 * KeySketch.KEYS);
        assertThat(sketch.entries().getFirst().key()).as(seed).isEqualTo(1);
        for (KeySketch.Counter<Integer> entry : sketch.entries()) {
            assertThat(truth.remove(entry.key()))
                    .as(seed)
                    .isBetween(entry.count(), entry.count() + entry.error());
            assertThat(entry.error()).as(seed).isLessThanOrEqualTo(sketch.floor());
        }
        assertThat(Collections.max(truth.values())).as(seed).isLessThanOrEqualTo(sketch.floor());
    }
}
