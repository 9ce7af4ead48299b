package dev.stator.benchmarks.peers;

import dev.stator.tools.load.BenchException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Seeded vectors and queries. A vector's id is its index; a tenant owns a range of ids. */
record Vectors(int tenants, float[][] stored, float[][] queries) {
    static final int TOP_K = 10;
    private static final int QUERIES_MIN = 200;

    /** Covers the rounding of sums in 32 bits. */
    private static final double TOLERANCE = 1e-5;

    record Hit(int id, double distance) {}

    static Vectors of(int tenants, int perTenant, int dimensions, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        float[][] stored = draw(tenants * perTenant, dimensions, random);
        return new Vectors(
                tenants, stored, draw(Math.max(QUERIES_MIN, tenants), dimensions, random));
    }

    private static float[][] draw(int count, int dimensions, SplittableRandom random) {
        float[][] vectors = new float[count][dimensions];
        for (float[] vector : vectors) {
            for (int i = 0; i < dimensions; i++) {
                vector[i] = random.nextFloat(-1, 1);
            }
        }
        return vectors;
    }

    int dimensions() {
        return stored[0].length;
    }

    int perTenant() {
        return stored.length / tenants;
    }

    int tenantOfQuery(int query) {
        return query % tenants;
    }

    /** Throws unless the answer is that of brute force, but for ties and rounding. */
    void check(int query, List<Hit> answer) throws BenchException {
        int first = tenantOfQuery(query) * perTenant();
        List<Hit> all =
                IntStream.range(first, first + perTenant())
                        .mapToObj(id -> new Hit(id, distance(queries[query], stored[id])))
                        .toList();
        List<Hit> best =
                all.stream()
                        .sorted(Comparator.comparingDouble(Hit::distance))
                        .limit(TOP_K)
                        .toList();
        Set<Integer> seen = new HashSet<>();
        boolean isCorrect = answer.size() == best.size();
        for (int rank = 0; isCorrect && rank < best.size(); rank++) {
            Hit hit = answer.get(rank);
            isCorrect =
                    hit.id >= first
                            && hit.id < first + perTenant()
                            && seen.add(hit.id)
                            && Math.abs(hit.distance - all.get(hit.id - first).distance) < TOLERANCE
                            && Math.abs(hit.distance - best.get(rank).distance) < TOLERANCE;
        }
        if (!isCorrect) {
            throw new BenchException("wrong answer " + answer + "; brute force finds " + best);
        }
    }

    private static double distance(float[] a, float[] b) {
        return 1 - dot(a, b) / Math.sqrt(dot(a, a) * dot(b, b));
    }

    private static double dot(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) {
            sum += (double) a[i] * b[i];
        }
        return sum;
    }
}
