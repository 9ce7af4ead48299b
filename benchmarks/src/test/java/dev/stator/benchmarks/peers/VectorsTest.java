package dev.stator.benchmarks.peers;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.benchmarks.peers.Vectors.Hit;
import dev.stator.tools.load.BenchException;
import java.util.List;
import org.junit.jupiter.api.Test;

class VectorsTest {
    private final float[][] stored = {{2, 0}, {0, 1}, {0, -3}, {1, 0}, {1, 1}, {1, 2}};
    private final Vectors data = new Vectors(2, stored, new float[][] {{1, 0}});

    @Test
    void acceptsRoundingAndTiesInAnyOrder() throws BenchException {
        data.check(0, List.of(new Hit(0, 0), new Hit(1, 1), new Hit(2, 1)));
        data.check(0, List.of(new Hit(0, 1e-7), new Hit(2, 1), new Hit(1, 1)));
    }

    @Test
    void refusesOtherAnswers() {
        refuses("short", new Hit(0, 0), new Hit(1, 1));
        refuses("repeated", new Hit(0, 0), new Hit(1, 1), new Hit(1, 1));
        refuses("out of order", new Hit(1, 1), new Hit(0, 0), new Hit(2, 1));
        refuses("another's score", new Hit(1, 0), new Hit(0, 1), new Hit(2, 1));
        refuses("another tenant", new Hit(3, 0), new Hit(1, 1), new Hit(2, 1));
        refuses("no number", new Hit(0, Double.NaN), new Hit(1, 1), new Hit(2, 1));
    }

    private void refuses(String why, Hit... hits) {
        assertThatThrownBy(() -> data.check(0, List.of(hits)), why)
                .isInstanceOf(BenchException.class);
    }
}
