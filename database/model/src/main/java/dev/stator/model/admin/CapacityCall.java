package dev.stator.model.admin;

import dev.stator.generator.Default;
import dev.stator.generator.Inline;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/** The calls about consumed capacity and its limits. */
public sealed interface CapacityCall<A> extends OperatorCall<A> {
    /**
     * Asks for the tables' recently consumed and throttled capacity.
     *
     * @param seconds how far back
     * @param limit the most tables and indexes in the answer
     * @param keys the most keys in each ranking
     */
    record DescribeCapacity(
            Optional<String> account,
            Optional<String> table,
            Optional<Integer> seconds,
            Optional<Integer> limit,
            Optional<Integer> keys)
            implements CapacityCall<Capacity> {}

    /**
     * The sums over all routers that have answered.
     *
     * @param resources the most throttled first, then by consumption
     * @param more whether the call's limit has truncated the list
     */
    record Capacity(
            double seconds, List<Resource> resources, boolean more, List<CountedNode> nodes) {}

    /** A table or a global index. */
    record Resource(
            String account,
            String table,
            Optional<String> index,
            Usage reads,
            Usage writes,
            Optional<String> insights,
            List<HotKey> accessedKeys,
            List<HotKey> accessedItems,
            List<HotKey> throttledKeys,
            List<HotKey> throttledItems,
            boolean keysLeftOut) {}

    /**
     * @param throttles the number of refused calls, by limit
     */
    record Usage(
            double consumedUnits,
            double throttledUnits,
            Optional<Long> provisionedUnits,
            Optional<Long> burstUnits,
            SequencedMap<String, Long> throttles) {}

    record HotKey(String partitionKey, Optional<String> sortKey, double count, double error) {}

    record CountedNode(String name, boolean answered) {}

    /**
     * Asks for the setting of throttling, after a change that may be empty.
     *
     * @param numbers by their names in the answer
     */
    record ConfigureThrottling(
            Optional<String> mode,
            Optional<String> account,
            @Default("false") boolean reset,
            @Inline SequencedMap<String, Long> numbers)
            implements CapacityCall<Throttling> {
        public boolean onlyReads() {
            return mode.isEmpty() && !reset && numbers.isEmpty();
        }
    }

    /**
     * @param modeSetBy OPERATOR or CONFIGURATION
     * @param quotas of all accounts that have none of their own
     */
    record Throttling(
            List<AccountQuotas> accounts,
            String mode,
            String modeSetBy,
            long partitionReadUnits,
            long partitionWriteUnits,
            long burstSeconds,
            long doublingSeconds,
            @Inline UnitQuotas quotas) {}

    record AccountQuotas(String account, @Inline UnitQuotas quotas) {}

    record UnitQuotas(
            long tableReadUnits,
            long tableWriteUnits,
            long accountReadUnits,
            long accountWriteUnits) {}
}
