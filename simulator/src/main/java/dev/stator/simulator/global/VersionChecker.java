package dev.stator.simulator.global;

import dev.stator.model.history.WorkloadItems;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.check.Violations;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.WallClock;
import dev.stator.simulator.global.RegionLog.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Checks the logs of all regions against each other, and against what clients have sent.
 *
 * <ul>
 *   <li>A key's version never falls in a region. After a purge only a new write with a wrong clock
 *       may lie below.
 *   <li>A version first appears in its own region, for a client's write or as an item's expiry. The
 *       only other source is a region that rejects such an expiry, and keeps its item unchanged.
 *   <li>An acknowledged write has a version above all that its region had when it was sent.
 *   <li>No tombstone is purged while a member has an item that it deletes.
 *   <li>A write has arrived if the sending or the receiving region reports that.
 * </ul>
 *
 * The hashed collections are never iterated.
 */
final class VersionChecker {

    private final Simulation simulation;
    private final Violations violations;
    private final SortedMap<String, RegionReplica> replicas = new TreeMap<>();
    private final Set<Row> known = new HashSet<>();

    /**
     * The keys that a wrong clock has written below a purged tombstone. Either of the two may win.
     */
    private final Set<PlacementKey> undercut = new HashSet<>();

    private BooleanSupplier wasAnyClockWrong = () -> false;

    /** The tombstones that the expiry of a known item would leave. */
    private final Set<Row> expiries = new HashSet<>();

    /**
     * @param writeId zero for a delete
     */
    record ClientWrite(PlacementKey key, long writeId) {
        @Override
        public String toString() {
            return (writeId == 0 ? "the delete" : "write " + writeId) + " of key " + key;
        }
    }

    /**
     * @param seen the version that its key had when it was sent, if the region was a member
     * @param createdBefore how many versions the region had created by then
     */
    record SentWrite(
            ClientWrite write,
            RegionLog log,
            Optional<Version> seen,
            boolean isOfMember,
            int createdBefore) {}

    private record AcknowledgedWrite(SentWrite sent, long millis) {}

    VersionChecker(Simulation simulation, Violations violations) {
        this.simulation = simulation;
        this.violations = violations;
    }

    RegionReplica replicaIn(String region) {
        return replicas.computeIfAbsent(region, RegionReplica::new);
    }

    void setClockCheck(BooleanSupplier wasAnyWrong) {
        wasAnyClockWrong = wasAnyWrong;
    }

    boolean hasUndercutKeys() {
        return !undercut.isEmpty();
    }

    int versions() {
        return known.size();
    }

    boolean isExpiry(VersionedItem write) {
        return expiries.contains(new Row(write.key(), write.version(), write.item()));
    }

    /** A row is about to be planted in a region. */
    void allow(Row row) {
        known.add(row);
    }

    private List<RegionReplica> members() {
        return replicas.values().stream().filter(replica -> replica.isMember).toList();
    }

    /** Returns the first member that lacks the highest version of a key. */
    Optional<String> difference() {
        SortedMap<PlacementKey, Row> highest = new TreeMap<>();
        for (RegionReplica member : members()) {
            member.log.rows.forEach((key, row) -> {
                if (!(undercut.contains(key) && member.log.purged.contains(key))) {
                    highest.merge(
                            key,
                            row,
                            (one, other) -> other.version().isAbove(one.version()) ? other : one);
                }
            });
        }
        for (Row row : highest.values()) {
            for (RegionReplica member : members()) {
                Row there = member.log.rows.get(row.key());
                boolean hasNothing = there == null || member.log.purged.contains(row.key());
                if (!row.equals(there) && !(hasNothing && row.item().isEmpty())) {
                    return Optional.of(
                            "%s has %s in place of %s".formatted(member.region, there, row));
                }
            }
        }
        return Optional.empty();
    }

    /** The table in one region. */
    final class RegionReplica implements RegionLog.Listener {
        private final String region;
        private final List<Row> created = new ArrayList<>();
        private final List<AcknowledgedWrite> acknowledged = new ArrayList<>();

        /** How many versions each write may still get. */
        private final Map<ClientWrite, Integer> open = new HashMap<>();

        /** How many versions had been created when each key was last forgotten. */
        private final Map<PlacementKey, Integer> forgotten = new HashMap<>();

        /** The highest version that each key has had. */
        private final Map<PlacementKey, Version> reached = new HashMap<>();

        /** By the id of a remote replica, how many acknowledged writes are known to be there. */
        private final Map<String, Integer> arrived = new HashMap<>();

        private RegionLog log;
        private int logs;
        private boolean isMember;

        private RegionReplica(String region) {
            this.region = region;
            this.log = new RegionLog(region, 0);
        }

        RegionLog log() {
            return log;
        }

        /**
         * Returns whether the table is global and complete, and no operator has asked to end that.
         */
        boolean isMember() {
            return isMember;
        }

        void setMember(boolean is) {
            isMember = is;
        }

        /** The table has been deleted, or restored from a copy. */
        void replaceLog(RegionLog next) {
            log = next;
            logs++;
            isMember = false;
            acknowledged.clear();
            arrived.clear();
            reached.clear();
            next.rows.forEach((key, row) -> reached.put(key, row.version()));
        }

        /** Returns a name that changes when the table is replaced. */
        String logName() {
            return region + "#" + logs;
        }

        /**
         * Returns the first of the rows of which this region has neither the version nor a higher
         * one.
         */
        Optional<Row> firstLacking(List<Row> rows) {
            return rows.stream()
                    .filter(row -> {
                        Version there = reached.get(row.key());
                        Row present = log.rows.get(row.key());
                        boolean hasItem = present != null && present.item().isPresent();
                        return (there == null || row.version().isAbove(there))
                                && (row.item().isPresent() || hasItem)
                                && !undercut.contains(row.key());
                    })
                    .findFirst();
        }

        SentWrite sending(ClientWrite write) {
            open.merge(write, 1, Integer::sum);
            Optional<Version> seen =
                    Optional.ofNullable(log.rows.get(write.key()))
                            .filter(_ -> isMember)
                            .map(Row::version);
            return new SentWrite(write, log, seen, isMember, created.size());
        }

        void refused(SentWrite sent) {
            open.merge(sent.write(), -1, Integer::sum);
        }

        void acknowledged(SentWrite sent) {
            boolean getsVersion = sent.isOfMember() ? isMember : sent.write().writeId() != 0;
            if (getsVersion && log.equals(sent.log())) {
                acknowledged.add(new AcknowledgedWrite(sent, WallClock.trueMillis(simulation)));
            }
        }

        @Override
        public void written(Row row, boolean isGlobal) {
            Row before = log.rows.get(row.key());
            boolean falls = isGlobal && before != null && before.version().isAbove(row.version());
            boolean isPurged = log.purged.contains(row.key());
            if (falls && isPurged && !known.contains(row) && wasAnyClockWrong.getAsBoolean()) {
                undercut.add(row.key());
            }
            if (falls && !(isPurged && undercut.contains(row.key()))) {
                violations.add(
                        Property.VERSIONS,
                        "%s replaces %s%s by %s"
                                .formatted(
                                        region, before, isPurged ? ", which is purged," : "", row));
            }
            reached.merge(
                    row.key(), row.version(), (one, other) -> other.isAbove(one) ? other : one);
            if (!known.add(row) || expiries.contains(row)) {
                // A former replica of this region may have created the same version, and never sent
                // it.
                if (row.version().region().equals(region)
                        && before != null
                        && row.version().isAbove(before.version())
                        && !row.equals(expiryOf(before))) {
                    created.add(row);
                }
                return;
            }
            if (row.item().filter(item -> item.get(WorkloadItems.COUNT) != null).isPresent()) {
                expiries.add(expiryOf(row));
            }
            if (before != null && isKept(before, row)) {
                return;
            }
            created.add(row);
            int left =
                    isGlobal
                            ? open.merge(
                                    new ClientWrite(row.key(), row.writeId()), -1, Integer::sum)
                            : 0;
            if (left < 0
                    || row.version().timesKept() > 0
                    || !row.version().region().equals(region)) {
                violations.add(
                        Property.VERSIONS,
                        "%s has %s, which no client has written".formatted(region, row));
            }
        }

        private boolean isKept(Row before, Row row) {
            Version kept = row.version();
            Version cause = new Version(kept.micros(), kept.region(), true, kept.timesKept() - 1);
            Row expiry = new Row(row.key(), cause, Optional.empty());
            return known.contains(expiry)
                    && expiries.contains(expiry)
                    && cause.isExpiryOf(before.version())
                    && cause.isAbove(before.version())
                    && row.equals(new Row(before.key(), cause.kept(), before.item()));
        }

        private static Row expiryOf(Row item) {
            return new Row(item.key(), item.version().expired(), Optional.empty());
        }

        @Override
        public void purged(Row tombstone) {
            simulation.happened(RareEvent.TOMBSTONE_PURGED);
            for (RegionReplica member : members()) {
                Row there = member.log.rows.get(tombstone.key());
                if (isMember
                        && !undercut.contains(tombstone.key())
                        && there != null
                        && there.item().isPresent()
                        && tombstone.version().isAbove(there.version())) {
                    violations.add(
                            Property.VERSIONS,
                            "%s purges %s while %s has %s"
                                    .formatted(region, tombstone, member.region, there));
                }
            }
        }

        @Override
        public void forgotten(PlacementKey key) {
            forgotten.put(key, created.size());
        }

        @Override
        public void becameRegional() {
            if (isMember) {
                violations.add(
                        Property.REPLICAS_OF_REGIONS,
                        region + " leaves the global table, and nobody has asked for that");
            }
        }

        /** Returns the index of a write's version among those that this region has created. */
        private OptionalInt indexOf(SentWrite sent) {
            for (int index = sent.createdBefore(); index < created.size(); index++) {
                Row row = created.get(index);
                if (sent.write().equals(new ClientWrite(row.key(), row.writeId()))
                        && (undercut.contains(row.key())
                                || sent.seen().map(row.version()::isAbove).orElse(true))) {
                    return OptionalInt.of(index);
                }
            }
            return OptionalInt.empty();
        }

        /** Checks the acknowledged writes, once no transaction is in flight. */
        void checkAcknowledged() {
            for (AcknowledgedWrite each : acknowledged) {
                if (indexOf(each.sent()).isEmpty()) {
                    violations.add(
                            Property.VERSIONS,
                            "%s has acknowledged %s, and has given it no version above %s"
                                    .formatted(
                                            region,
                                            each.sent().write(),
                                            each.sent()
                                                    .seen()
                                                    .map(seen ->
                                                            "that of %d in %s"
                                                                    .formatted(
                                                                            seen.micros(),
                                                                            seen.region()))
                                                    .orElse("that of no item")));
                }
            }
        }

        /**
         * Checks that a remote region has the writes that were acknowledged here before a true
         * time.
         */
        void checkArrived(RegionReplica remote, String remoteId, long beforeMillis) {
            int done = arrived.getOrDefault(remoteId, 0);
            for (;
                    done < acknowledged.size() && acknowledged.get(done).millis() < beforeMillis;
                    done++) {
                AcknowledgedWrite each = acknowledged.get(done);
                if (!hasReached(remote, each.sent())) {
                    violations.add(
                            Property.ARRIVALS,
                            "%s lacks %s, which %s acknowledged at %d, before %d"
                                    .formatted(
                                            remote.region,
                                            each.sent().write(),
                                            region,
                                            each.millis(),
                                            beforeMillis));
                }
            }
            arrived.put(remoteId, done);
        }

        private boolean hasReached(RegionReplica remote, SentWrite sent) {
            OptionalInt index = indexOf(sent);
            if (index.isEmpty()) {
                return false;
            }
            Row row = created.get(index.getAsInt());
            Version there = remote.reached.get(row.key());
            return index.getAsInt() < forgotten.getOrDefault(row.key(), 0)
                    || (there != null && !row.version().isAbove(there))
                    || undercut.contains(row.key());
        }
    }
}
