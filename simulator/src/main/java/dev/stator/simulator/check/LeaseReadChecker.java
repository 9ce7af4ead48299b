package dev.stator.simulator.check;

import dev.stator.model.history.ItemKey;
import dev.stator.model.history.ObservedItem;
import dev.stator.simulator.check.CommittedVersions.Version;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that a consistent read, which a leader serves from its own store under a lease, is never
 * stale. The read must return the newest version that any client knew when it was called, or a
 * later one. This check uses the versions in the log, so it is independent of the check of
 * linearizability.
 */
public final class LeaseReadChecker {

    private final Guarantees guarantees;
    private final Violations violations;
    private final CommittedVersions versions;

    /** For each item, the newest version that any client knows. */
    private final Map<ByteBuffer, KnownVersion> known = new HashMap<>();

    private long reads;

    /**
     * A version, and the time since which clients know it. It links to the previously known
     * version, or to null.
     */
    private record KnownVersion(
            int index, long sinceNanos, @org.jspecify.annotations.Nullable KnownVersion before) {}

    LeaseReadChecker(Guarantees guarantees, Violations violations, CommittedVersions versions) {
        this.guarantees = guarantees;
        this.violations = violations;
        this.versions = versions;
    }

    /** A client has learned that the write with this identifier was done. */
    public void acknowledged(ItemKey key, byte[] storeKey, long writeId, long nowNanos) {
        int index = CommittedVersions.lastIndexOf(versions.of(storeKey), writeId);
        if (index < 0) {
            violations.add(
                    Property.LEASE_READS,
                    "write %d of %s was acknowledged, and nobody has applied it"
                            .formatted(writeId, key));
        } else {
            learn(storeKey, index, nowNanos);
        }
    }

    private void learn(byte[] storeKey, int index, long nowNanos) {
        ByteBuffer item = ByteBuffer.wrap(storeKey);
        KnownVersion before = known.get(item);
        if (before == null || index > before.index()) {
            known.put(item, new KnownVersion(index, nowNanos, before));
        }
    }

    /** Checks a consistent read that has just ended. */
    public void read(ItemKey key, byte[] storeKey, ObservedItem seen, CallTimes times) {
        if (!guarantees.readsAreCurrent(times.calledNanos())) {
            return;
        }
        reads++;
        List<Version> all = versions.of(storeKey);
        int index = CommittedVersions.lastIndexOf(all, seen.writeId());
        if (index < 0) {
            violations.add(
                    Property.LEASE_READS,
                    "a read of " + key + " saw " + Descriptions.of(seen) + ", which is in no log");
            return;
        }
        KnownVersion newest = known.get(ByteBuffer.wrap(storeKey));
        while (newest != null && newest.sinceNanos() >= times.calledNanos()) {
            newest = newest.before();
        }
        if (newest != null && index < newest.index()) {
            violations.add(
                    Property.LEASE_READS,
                    "a read of %s saw %s, version %d, when version %d was known already"
                            .formatted(key, Descriptions.of(seen), index, newest.index()));
        }
        learn(storeKey, index, times.endedNanos());
    }

    /** When a read was called, and when it ended. */
    public record CallTimes(long calledNanos, long endedNanos) {}

    public long reads() {
        return reads;
    }
}
