package dev.stator.protocol.availability;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The share of the partitions that cannot be served, from 0 to 1, over time. */
public final class OutageShares {
    /** Merging samples the shares at most once in this time. */
    private static final long GRID_MILLIS = 100;

    private final NavigableMap<Long, Double> fromMillis =
            new TreeMap<>(Map.of(Long.MIN_VALUE, 0.0));

    /**
     * Merges the shares of the storage nodes. A zone has a replica of each partition, and its share
     * is the mean of its nodes that are ready. Of the zones that lack the fewest nodes, the lowest
     * share counts, since a replica may not know its leader.
     */
    static OutageShares ofZones(Collection<List<OutageShares>> zones) {
        OutageShares merged = new OutageShares();
        zones.stream()
                .flatMap(List::stream)
                .flatMap(node -> node.fromMillis.tailMap(0L).keySet().stream())
                .map(millis -> Math.ceilDiv(millis, GRID_MILLIS) * GRID_MILLIS)
                .forEach(millis ->
                        merged.fromMillis.computeIfAbsent(millis, _ -> at(zones, millis)));
        return merged;
    }

    private static double at(Collection<List<OutageShares>> zones, long millis) {
        NavigableMap<Long, Double> byLacking = new TreeMap<>();
        for (List<OutageShares> zone : zones) {
            var ready =
                    zone.stream()
                            .mapToDouble(node -> node.at(millis))
                            .filter(share -> share < 1)
                            .summaryStatistics();
            if (ready.getCount() > 0) {
                byLacking.merge(zone.size() - ready.getCount(), ready.getAverage(), Math::min);
            }
        }
        return byLacking.isEmpty() ? 0 : byLacking.firstEntry().getValue();
    }

    private double at(long millis) {
        return fromMillis.floorEntry(millis).getValue();
    }

    void set(long from, long to, double share) {
        fromMillis.put(to, at(to));
        fromMillis.subMap(from, to).clear();
        fromMillis.put(from, share);
    }

    /** Returns the length of an interval, weighted by the share. */
    public long millisWithin(long from, long to) {
        double sum = 0;
        long since = from;
        for (long next : fromMillis.subMap(from, to).keySet()) {
            sum += at(since) * (double) (next - since);
            since = next;
        }
        return (long) Math.ceil(sum + at(since) * (double) (to - since));
    }
}
