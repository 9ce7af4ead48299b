package dev.stator.tools.gameday;

import dev.stator.tools.gameday.ScenarioResult.WriteCounts;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalInt;

/**
 * The clients' writes in all scenarios of a game day. Each writes an item of its own, which has its
 * number. A write is lost once a consistent read that began after its acknowledgement has not found
 * it. Thread-safe.
 */
final class AcknowledgedWrites {
    private static final int EXAMPLES_MAX = 10;

    private final BitSet acknowledged = new BitSet();
    private final BitSet lost = new BitSet();
    private int begun;

    synchronized int next() {
        return begun++;
    }

    synchronized void acknowledge(int number) {
        acknowledged.set(number);
    }

    /** Returns the highest number that was acknowledged. */
    synchronized OptionalInt newest() {
        return acknowledged.isEmpty()
                ? OptionalInt.empty()
                : OptionalInt.of(acknowledged.length() - 1);
    }

    synchronized void markLost(int number) {
        lost.set(number);
    }

    /** Names some lost writes, and says whether the table has them now. */
    synchronized List<String> examples(BitSet stored) {
        return lost.stream()
                .limit(EXAMPLES_MAX)
                .mapToObj(number ->
                        "write %d %s"
                                .formatted(
                                        number,
                                        stored.get(number)
                                                ? "was missing in a read"
                                                : "is not in the table"))
                .toList();
    }

    /**
     * Marks the acknowledged writes that the table lacks as lost. No client may write while the
     * table is read.
     */
    synchronized WriteCounts compare(BitSet stored) {
        acknowledged.stream().filter(number -> !stored.get(number)).forEach(lost::set);
        return new WriteCounts(acknowledged.cardinality(), lost.cardinality());
    }
}
