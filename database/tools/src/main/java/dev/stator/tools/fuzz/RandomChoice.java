package dev.stator.tools.fuzz;

import java.util.List;
import java.util.random.RandomGenerator;

/** Seeded random choices. */
record RandomChoice(RandomGenerator random) {
    int below(int bound) {
        return random.nextInt(bound);
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    <T> T of(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
