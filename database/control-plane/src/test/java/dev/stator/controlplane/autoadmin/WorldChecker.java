package dev.stator.controlplane.autoadmin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.records.GroupReplica;
import dev.stator.controlplane.autoadmin.records.StreamRecord;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks the invariants of a {@link SmallWorld}, while it runs and when it has settled. */
final class WorldChecker {
    private final SmallWorld world;

    WorldChecker(SmallWorld world) {
        this.world = world;
    }

    void checkNoneHasEnded() {
        for (TableRecord record : world.store.tables()) {
            assertThat(record.replicas())
                    .noneMatch(replica -> world.ended.contains(replica.group()));
            assertThat(record.splits()).noneMatch(split -> world.ended.contains(split.child()));
        }
    }

    static boolean mayBeDropped(TableRecord table, GroupId group) {
        if (table.status() == TableStatus.DELETING) {
            return !table.table().settings().deletionProtection();
        }
        for (SecondaryIndex.Global index : table.table().schema().globalIndexes()) {
            for (PartitionDescriptor partition : index.placement().partitions()) {
                if (partition.groupId() == group.value()) {
                    return index.state().status() == IndexStatus.DELETING;
                }
            }
        }
        return false;
    }

    void checkHosted(TableRecord record) {
        TreeMap<GroupId, Integer> hosted = new TreeMap<>();
        for (GroupReplica replica : record.replicas()) {
            hosted.merge(
                    replica.group(),
                    world.host(replica.node()).held.containsKey(replica.group()) ? 1 : 0,
                    Integer::sum);
        }
        assertThat(hosted.values()).as("replicas of each group").allMatch(count -> count >= 2);
    }

    /**
     * Checks that all partitions have the table's definition, and the record their stream bounds.
     */
    private void checkDefined(TableRecord record) {
        assertThat(record.isDefined()).as("%s", record).isTrue();
        if (!record.definition().concernsPartitions()) {
            return;
        }
        List<StreamBounds> bounds = new ArrayList<>();
        for (PartitionDescriptor partition : record.table().partitions()) {
            DefinedPartitions.Known known =
                    world.partitions.find(new GroupId(partition.groupId())).orElseThrow();
            assertThat(known.definition().stream()).isEqualTo(record.table().settings().stream());
            assertThat(known.definition().timeToLive())
                    .isEqualTo(record.table().settings().timeToLive());
            known.stream().ifPresent(bounds::add);
        }
        StreamRecord latest = record.latestStream();
        if (latest != null) {
            assertThat(latest.bounds())
                    .extracting(line ->
                            new StreamBounds(
                                    latest.label(), line.last().sinceLsn(), line.untilLsn()))
                    .isEqualTo(bounds);
            assertThat(latest.isConfirmed()).isTrue();
        }
    }

    /** Checks that all tables are active and known to every MemDS, and that no orphan is left. */
    void checkSettled() {
        checkNoneHasEnded();
        TreeSet<GroupReplica> wanted = new TreeSet<>();
        for (TableRecord record : world.store.tables()) {
            assertThat(record.status()).as("%s", record).isEqualTo(TableStatus.ACTIVE);
            assertThat(record.unhosted()).isEmpty();
            checkDefined(record);
            wanted.addAll(record.replicas());
        }
        TreeSet<GroupReplica> held = new TreeSet<>();
        for (SmallWorld.Host host : world.hosts.values()) {
            host.held.keySet().forEach(group -> held.add(new GroupReplica(group, host.node)));
            if (world.initialNodes.stream()
                    .noneMatch(initialNode -> initialNode.node().equals(host.node))) {
                continue; // A node that has joined has no MemDS.
            }
            assertThat(host.memDs.isReady()).isTrue();
            assertThat(host.memDs.tableCount()).isEqualTo(world.store.tables().size());
            for (TableRecord record : world.store.tables()) {
                assertThat(host.memDs.find(record.table().accountId(), record.table().name()))
                        .contains(record.withPolicyRevisions());
            }
            assertThat(host.memDs.digest())
                    .isEqualTo(world.hosts.firstEntry().getValue().memDs.digest());
        }
        assertThat(held).as("the replicas that nodes hold").hasSameElementsAs(wanted);
    }
}
