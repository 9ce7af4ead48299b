package dev.stator.router.metering;

import dev.stator.protocol.throttling.Consumption;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The sum of some readings, for a bounded number of resources. */
public final class MeterReadings {
    /** Further resources count as {@link MeteredResource#OTHERS}. */
    public static final int RESOURCES_MAX = 1_000;

    /** Resources beyond this number keep no keys, only the floors of their rankings. */
    static final int RESOURCES_WITH_KEYS_MAX = 100;

    private final Map<MeteredResource, MeterReading> sums = new LinkedHashMap<>();

    /** Never iterated. */
    private final Set<MeteredResource> withKeys = new HashSet<>();

    /** Adds a later reading, which stays as it is. */
    public void add(MeterReading later) {
        MeteredResource resource = later.resource();
        if (sums.size() >= RESOURCES_MAX && !sums.containsKey(resource)) {
            sums.computeIfAbsent(MeteredResource.OTHERS, MeterReading::new).addCounts(later);
            return;
        }
        if (later.hasKeys() && withKeys.size() < RESOURCES_WITH_KEYS_MAX) {
            withKeys.add(resource);
        }
        MeterReading sum = sums.computeIfAbsent(resource, MeterReading::new);
        sum.addCounts(later);
        sum.addKeys(later, withKeys.contains(resource) ? KeySketch.KEYS : 0);
    }

    public Collection<MeterReading> all() {
        return Collections.unmodifiableCollection(sums.values());
    }

    /** Returns the most throttled resources first, then those that have consumed most. */
    public List<Consumption> ranked(int keysMax) {
        Comparator<Consumption> byLoad =
                Comparator.<Consumption>comparingDouble(
                                each -> each.reads().throttled() + each.writes().throttled())
                        .thenComparingDouble(
                                each -> each.reads().consumed() + each.writes().consumed());
        return sums.values().stream()
                .map(sum -> sum.toReport(keysMax))
                .sorted(byLoad.reversed())
                .toList();
    }
}
