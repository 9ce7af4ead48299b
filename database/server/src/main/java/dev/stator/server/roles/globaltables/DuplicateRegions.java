package dev.stator.server.roles.globaltables;

import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/** The regions that two clusters have recently claimed to be. Any thread may use it. */
final class DuplicateRegions {
    /** How long the alarm lasts. A refused cluster retries well within this time. */
    private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final String ownRegion;
    private final Map<String, Long> lastSeenNanos = new ConcurrentSkipListMap<>();

    DuplicateRegions(String ownRegion) {
        this.ownRegion = ownRegion;
    }

    void record(String region, long nowNanos) {
        lastSeenNanos.put(region, nowNanos);
    }

    List<Condition> conditions(long nowNanos) {
        return lastSeenNanos.entrySet().stream()
                .filter(each -> nowNanos - each.getValue() < EXPIRY_NANOS)
                .map(each -> conditionOf(each.getKey()))
                .toList();
    }

    private Condition conditionOf(String region) {
        return new Condition(
                AlarmKind.REGION_DUPLICATED,
                "region " + region,
                region.equals(ownRegion)
                        ? "the other regions know another cluster as %s, and refuse this one"
                                .formatted(region)
                        : "a second cluster calls as %s, and is refused".formatted(region));
    }
}
