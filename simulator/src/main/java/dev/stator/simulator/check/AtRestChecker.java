package dev.stator.simulator.check;

import dev.stator.controlplane.memds.MemDs;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import dev.stator.protocol.messages.MetadataMessage.PartitionSelector;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that a cluster without requests becomes idle, has correct metadata, and keeps no
 * leftovers. A violation here causes no wrong answer. It would slow a long-running cluster down,
 * and finally fill its disks.
 */
public final class AtRestChecker {
    private final SimulatedCluster cluster;
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final SortedMap<GroupId, ReplicaDescriptor> groups = new TreeMap<>();

    private AtRestChecker(SimulatedCluster cluster) {
        this.cluster = cluster;
        for (SimulatedNode node : cluster.nodes()) {
            if (!node.lost()) {
                nodes.add(node);
            }
        }
        ReplicaDescriptor system = cluster.withCurrentMembers(cluster.systemReplica());
        groups.put(system.group(), system);
    }

    /** Describes the first thing that is not yet in its final state; empty if there is none. */
    public static Optional<String> firstProblem(SimulatedCluster cluster) {
        return new AtRestChecker(cluster).firstProblem();
    }

    private Optional<String> firstProblem() {
        return metadata().or(this::hosted).or(this::leftovers).or(this::logs).or(this::routers);
    }

    /**
     * Checks that no router has work in flight, and that each has scanned the ledger since the last
     * fault. Otherwise the other routers would hide one that has stopped scanning.
     */
    private Optional<String> routers() {
        for (SimulatedNode node : nodes) {
            Optional<String> busy = node.busyRouter();
            if (busy.isPresent()) {
                return busy.map(what -> "the router of " + node.name() + " has " + what);
            }
        }
        return Optional.empty();
    }

    /**
     * Checks that all MemDS nodes agree and know each group's leader, and that other nodes know no
     * table.
     */
    private Optional<String> metadata() {
        Optional<MemDs> first = Optional.empty();
        for (SimulatedNode node : nodes) {
            Optional<MemDs> memDs = node.memDs();
            if (!node.descriptor().has(NodeRole.MEMDS)) {
                if (memDs.isPresent() && memDs.get().tableCount() > 0) {
                    return Optional.of(node.name() + " knows tables, and is no MemDS node");
                }
                continue;
            }
            if (memDs.isEmpty() || !memDs.get().isReady()) {
                return Optional.of("the MemDS of " + node.name() + " does not know everything");
            }
            if (first.isPresent() && !first.get().digest().equals(memDs.get().digest())) {
                return Optional.of("the MemDS of " + node.name() + " knows something else");
            }
            if (memDs.get().firstHeaders(memDs.get().tableCount()).stream()
                    .anyMatch(TableDescriptor::isClosed)) {
                return Optional.of(
                        "the MemDS of " + node.name() + " knows a table that is being restored");
            }
            first = memDs;
        }
        for (TableDescriptor table : first.map(AtRestChecker::tablesOf).orElse(List.of())) {
            for (ReplicaDescriptor group : SimulatedCluster.groupsOf(table)) {
                ReplicaDescriptor present = cluster.withCurrentMembers(group);
                groups.put(group.group(), cluster.keepsLogReplica(present) ? present : group);
                Optional<NodeId> leader =
                        first.get()
                                .find(
                                        new TableId(group.tableId()),
                                        new PartitionSelector.At(group.range().from()))
                                .flatMap(PartitionRoute::leader);
                if (leader.isEmpty() || !leads(cluster.node(leader.get()), group.group())) {
                    return Optional.of(
                            "MemDS says that group %s is led by %s"
                                    .formatted(
                                            group.group(),
                                            leader.map(id -> cluster.node(id).name())
                                                    .orElse("nobody")));
                }
            }
        }
        return Optional.empty();
    }

    private static List<TableDescriptor> tablesOf(MemDs memDs) {
        return memDs.firstHeaders(memDs.tableCount()).stream()
                .map(table -> memDs.find(table.accountId(), table.name()).orElseThrow())
                .toList();
    }

    private static boolean leads(SimulatedNode node, GroupId group) {
        return node.replica(group).filter(ReplicaStatus::leads).isPresent();
    }

    /** Checks that each node has its assigned replicas, and no others. */
    private Optional<String> hosted() {
        for (SimulatedNode node : nodes) {
            Set<GroupId> missing = new TreeSet<>();
            groups.values().stream()
                    .filter(group -> isMember(node, group))
                    .forEach(group -> missing.add(group.group()));
            List<ReplicaStatus> strays = new ArrayList<>();
            for (ReplicaStatus replica : node.replicas()) {
                if (!missing.remove(replica.group())) {
                    strays.add(replica);
                }
            }
            if (!missing.isEmpty() || !strays.isEmpty()) {
                return Optional.of(
                        "%s lacks these groups: %s. It has these in excess: %s"
                                .formatted(
                                        node.name(),
                                        Descriptions.list(missing, GroupId::toString),
                                        Descriptions.list(
                                                strays,
                                                stray ->
                                                        stray.group()
                                                                + ", where it "
                                                                + Descriptions.of(stray))));
            }
        }
        return Optional.empty();
    }

    private static boolean isMember(SimulatedNode node, ReplicaDescriptor group) {
        return group.members().stream().map(Member::node).anyMatch(node.id()::equals);
    }

    /**
     * Checks that no store has rows of groups that it does not host, change records that all
     * indexes have applied, or open views.
     */
    private Optional<String> leftovers() {
        for (SimulatedNode node : nodes) {
            if (node.openViews() > 0) {
                return Optional.of(node.name() + " has open views of its store");
            }
            boolean repairs = cluster.setup().usual().shardLevel() >= FeatureLevel.REPAIRS;
            if (repairs && !node.store().damage().isEmpty()) {
                return Optional.of(node.name() + " has damage: " + node.store().damage());
            }
            if (node.damaged()) {
                continue;
            }
            if (node.tombstones().stream().anyMatch(left -> !groups.containsKey(left.group()))) {
                return Optional.of(node.name() + " remembers a group that is no more");
            }
            boolean keepsCopy = false;
            for (Map.Entry<Long, StorePosition> position :
                    node.store().appliedPositions().entrySet()) {
                GroupId group = new GroupId(position.getKey());
                if (mayKeepCopy(node, group)) {
                    keepsCopy = true;
                    continue;
                }
                if (!groups.containsKey(group)) {
                    return Optional.of(
                            "the store of %s has a position of group %s, which is no more"
                                    .formatted(node.name(), group));
                }
                if (node.lacksItems(group) && cluster.keepsLogReplica(groups.get(group))) {
                    continue;
                }
                if (position.getValue().isNoStore()) {
                    return Optional.of(
                            "the store of %s has a part of a snapshot of group %s"
                                    .formatted(node.name(), group));
                }
                PartitionState state = PartitionState.decode(position.getValue().state());
                if (state.records().bytes() > 0) {
                    return Optional.of(
                            "%s keeps %d bytes of change records of group %s"
                                    .formatted(node.name(), state.records().bytes(), group));
                }
            }
            Optional<String> stray = keepsCopy ? Optional.empty() : strayRow(node);
            if (stray.isPresent()) {
                return stray;
            }
        }
        return Optional.empty();
    }

    /**
     * The upgrade guide allows a leftover copy on a new disk that was rebuilt before the upgrade's
     * end.
     */
    private boolean mayKeepCopy(SimulatedNode node, GroupId group) {
        ReplicaDescriptor present = groups.get(group);
        return cluster.versions().gotNewDiskBelow(FeatureLevel.REJOINING_MEMBERS, node)
                && (present == null || !isMember(node, present));
    }

    private Optional<String> strayRow(SimulatedNode node) {
        TreeMap<byte[], StoreRange> parts = new TreeMap<>(Arrays::compareUnsigned);
        for (ReplicaDescriptor group : groups.values()) {
            if (isMember(node, group)) {
                StoreKey.allOf(group).forEach(part -> parts.put(part.from(), part));
            }
        }
        List<String> stray = new ArrayList<>();
        try {
            node.store()
                    .scan(
                            SimulatedNode.WHOLE_STORE,
                            (key, _) -> {
                                Map.Entry<byte[], StoreRange> part = parts.floorEntry(key);
                                if (part == null
                                        || Arrays.compareUnsigned(key, part.getValue().to()) >= 0) {
                                    stray.add(Arrays.toString(key));
                                }
                                return stray.isEmpty();
                            });
        } catch (IOException e) {
            throw new IllegalStateException("the store of " + node.name() + " is not damaged", e);
        }
        return stray.stream()
                .findFirst()
                .map(key ->
                        "the store of %s has a row of no group, %s".formatted(node.name(), key));
    }

    /**
     * Checks that leaders have truncated all entries that every member has stored, unless a node is
     * lost or damaged.
     */
    private Optional<String> logs() {
        for (SimulatedNode node : cluster.nodes()) {
            if (node.lost() || node.damaged()) {
                return Optional.empty();
            }
        }
        for (SimulatedNode node : nodes) {
            for (ReplicaStatus replica : node.replicas()) {
                if (replica.leads() && replica.baseLsn() < replica.lastLsn()) {
                    return Optional.of(
                            "%s keeps the log of group %s after LSN %d; it %s"
                                    .formatted(
                                            node.name(),
                                            replica.group(),
                                            replica.baseLsn(),
                                            Descriptions.of(replica)));
                }
            }
        }
        return Optional.empty();
    }
}
