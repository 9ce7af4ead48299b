package dev.stator.protocol.throttling;

import dev.stator.generator.Signed;
import dev.stator.generator.Tag;
import dev.stator.model.error.ThrottlingReason.Limit;
import dev.stator.model.table.Insights;
import java.util.List;
import java.util.Optional;

/**
 * What a table or a global index has consumed and was refused in some time, and by which keys.
 *
 * @param index empty for a table
 * @param insights empty where no keys are counted
 */
public record Consumption(
        String accountId,
        String table,
        String index,
        Units reads,
        Units writes,
        Optional<Insights.Mode> insights,
        List<KeyRanking> rankings) {
    public Consumption {
        rankings = List.copyOf(rankings);
    }

    /**
     * The units of reads, or of writes.
     *
     * @param provisioned the units a second; zero on demand
     * @param burst what is left for bursts; negative if admission control has not reported it
     */
    public record Units(
            double consumed,
            @Signed long provisioned,
            @Signed double burst,
            List<Throttles> throttles) {
        public Units {
            throttles = List.copyOf(throttles);
        }

        public double throttled() {
            return throttles.stream().mapToDouble(Throttles::units).sum();
        }
    }

    /** The calls that one limit has refused, and the least that they would have cost. */
    public record Throttles(Limit limit, @Signed long calls, double units) {}

    /** What keys are ranked by. Keys are partition keys; items have a sort key too. */
    public enum Measure {
        /** Three times the write units, plus the read units. */
        @Tag(0)
        ACCESSED_KEYS,
        @Tag(1)
        ACCESSED_ITEMS,
        /** Throttled calls. */
        @Tag(2)
        THROTTLED_KEYS,
        @Tag(3)
        THROTTLED_ITEMS
    }

    /**
     * The highest keys first.
     *
     * @param floor no other key has a higher count
     */
    public record KeyRanking(Measure measure, double floor, List<HotKey> keys) {
        public KeyRanking {
            keys = List.copyOf(keys);
        }
    }

    /** A key whose true count is between {@code count} and {@code count + error}. */
    public record HotKey(KeyText key, double count, double error) {}

    /** A key as people read it. Long values are shortened. */
    public record KeyText(String partitionKey, Optional<String> sortKey) {}
}
