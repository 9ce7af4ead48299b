package dev.stator.simulator.check;

import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.read.ArchiveReader;
import dev.stator.archive.read.ArchivedItem;
import dev.stator.archive.read.ArchivedItems;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.GroupId;
import dev.stator.simulator.cluster.SimulatedArchive;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Compares the archive with the cluster. Its reads bypass the object store's faults. */
public final class ArchiveChecker {

    /** This is so small that a read takes several requests for each sorted run. */
    private static final long READER_BYTES = 64 << 10;

    private final SimulatedCluster cluster;
    private final SimulatedArchive archive;
    private final Violations violations;

    public ArchiveChecker(
            SimulatedCluster cluster, SimulatedArchive archive, Violations violations) {
        this.cluster = cluster;
        this.archive = archive;
        this.violations = violations;
    }

    /** Returns the status of the archiver that has published last. */
    public Optional<ArchiveStatus> status() {
        return cluster.nodes().stream()
                .flatMap(node -> node.archiveStatus().stream())
                .filter(status -> status.state() == ArchiveStatus.State.OPEN)
                .max(Comparator.comparingLong(status -> status.manifest().publishedMillis()));
    }

    /** Returns whether no later manifest has replaced the one that a status describes. */
    public boolean isLatest(ArchiveStatus status) {
        try {
            return new Manifests(epochOf(status))
                    .numbersAbove(status.manifest().number())
                    .isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Epoch epochOf(ArchiveStatus status) {
        return new Epoch(
                archive.location().contents(),
                archive.seal(),
                archive.cluster().toString(),
                status.epoch());
    }

    private ArchiveReader reader(ArchiveStatus status) {
        return new ArchiveReader(epochOf(status), READER_BYTES);
    }

    /** Reads a table at a point in time, and gives it to the checker of restores. */
    public void read(ArchiveStatus status, TableId table, long micros, RestoreChecker checker)
            throws IOException {
        Map<PlacementKey, Integer> hashes = new HashMap<>();
        rows(reader(status).at(table, KeyRange.ALL, micros))
                .forEach((key, row) ->
                        hashes.put(key, StoredItem.parse(row.unsafeArray()).item().hashCode()));
        checker.read(table, micros, hashes);
    }

    private static SortedMap<PlacementKey, Bytes> rows(ArchivedItems items) throws IOException {
        SortedMap<PlacementKey, Bytes> rows = new TreeMap<>();
        for (ArchivedItem item = items.next(); item != null; item = items.next()) {
            if (!rows.isEmpty() && rows.lastKey().compareTo(item.key()) >= 0) {
                throw new IllegalStateException("the archive gives a key out of order");
            }
            rows.put(item.key(), item.item());
        }
        return rows;
    }

    /**
     * Rebuilds each group from the archive, at the LSN that its leader's store has, and compares
     * the two byte for byte. A difference is a violation.
     *
     * @param groups the compared groups are removed from this list. Partitions of global tables
     *     never rest, so the archive may not have all of them at one time
     * @return why some group cannot be rebuilt yet; empty once all were
     */
    public Optional<String> rebuild(List<GroupId> groups) {
        Optional<ArchiveStatus> status = status();
        if (status.isEmpty()) {
            return Optional.of("no archiver has its epoch open");
        }
        try {
            ArchiveReader reader = reader(status.get());
            Optional<String> first = Optional.empty();
            for (GroupId group : List.copyOf(groups)) {
                Optional<String> problem = rebuild(reader, group);
                if (problem.isEmpty()) {
                    groups.remove(group);
                } else if (first.isEmpty()) {
                    first =
                            problem.map(what ->
                                    "group %s %s; %s"
                                            .formatted(group, what, Descriptions.of(status.get())));
                }
            }
            return first;
        } catch (IOException e) {
            return Optional.of(e.toString());
        }
    }

    private Optional<String> rebuild(ArchiveReader reader, GroupId group) throws IOException {
        for (SimulatedNode node : cluster.nodes()) {
            Optional<ReplicaStatus> leader = node.replica(group).filter(ReplicaStatus::serves);
            Optional<StorePosition> position = node.position(group);
            if (leader.isEmpty() || position.isEmpty()) {
                continue;
            }
            long lsn = position.get().appliedLsn();
            reader.refresh(new TableId(leader.get().origin().tableId()));
            Optional<ArchiveReader.Lsns> lsns = reader.lsnsOf(group);
            if (lsns.filter(has -> has.lowest() <= lsn && lsn <= has.reached()).isEmpty()) {
                String archived =
                        lsns.map(has -> "LSN %d to %d".formatted(has.lowest(), has.reached()))
                                .orElse("nothing of it");
                return Optional.of("is at LSN %d, and the archive has %s".formatted(lsn, archived));
            }
            ReplicaDescriptor replica =
                    PartitionState.decode(position.get().state())
                            .splits()
                            .narrow(leader.get().origin());
            if (!rows(reader.atLsn(group, replica.range(), lsn)).equals(rows(node, replica))) {
                violations.add(
                        Property.ARCHIVE,
                        "group %s at LSN %d differs from its replica on %s"
                                .formatted(group, lsn, node.name()));
            }
            return Optional.empty();
        }
        return Optional.of("has no leader");
    }

    private static SortedMap<PlacementKey, Bytes> rows(
            SimulatedNode node, ReplicaDescriptor replica) throws IOException {
        SortedMap<PlacementKey, Bytes> rows = new TreeMap<>();
        node.store()
                .scan(
                        StoreKey.itemsOf(replica.tableId(), replica.range()),
                        (key, value) ->
                                rows.put(StoreKey.placementKey(key), Bytes.wrap(value)) == null);
        return rows;
    }
}
