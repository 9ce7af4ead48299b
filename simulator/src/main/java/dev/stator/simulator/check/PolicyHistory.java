package dev.stator.simulator.check;

import dev.stator.protocol.admin.AdminRequest.DescribeAccess;
import dev.stator.simulator.cluster.SignedRequest.RouterIncarnation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The versions of one table's or stream's policy, numbered from 0 for none. Each is sent after the
 * one before it was confirmed, so only the last can be unconfirmed.
 */
final class PolicyHistory {
    private final DescribeAccess resource;
    private final List<ReferencePolicy> versions = new ArrayList<>(List.of(ReferencePolicy.NONE));

    /** The version that the owner knew to be stored, by the time from which it knew that. */
    private final NavigableMap<Long, Integer> confirmed = fromTheFirst();

    /** The oldest version that each router can have had, by time. The map is never iterated. */
    private final Map<RouterIncarnation, NavigableMap<Long, Integer>> known = new HashMap<>();

    PolicyHistory(DescribeAccess resource) {
        this.resource = resource;
    }

    private static NavigableMap<Long, Integer> fromTheFirst() {
        return new TreeMap<>(Map.of(Long.MIN_VALUE, 0));
    }

    DescribeAccess resource() {
        return resource;
    }

    void add(ReferencePolicy policy) {
        versions.add(policy);
    }

    void confirmLast(long nowNanos) {
        confirmed.put(nowNanos, versions.size() - 1);
    }

    ReferencePolicy version(int number) {
        return versions.get(number);
    }

    /** Returns this version and all later ones. */
    List<ReferencePolicy> from(int number) {
        return versions.subList(number, versions.size());
    }

    int confirmedAt(long nanos) {
        return confirmed.floorEntry(nanos).getValue();
    }

    /** Notes that the router has had this version or a later one. */
    void noteKnown(RouterIncarnation router, int number, long nowNanos) {
        if (number > knownAt(router, nowNanos)) {
            known.computeIfAbsent(router, _ -> fromTheFirst()).put(nowNanos, number);
        }
    }

    int knownAt(RouterIncarnation router, long nanos) {
        NavigableMap<Long, Integer> ofRouter = known.get(router);
        return ofRouter == null ? 0 : ofRouter.floorEntry(nanos).getValue();
    }
}
