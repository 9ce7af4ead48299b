package dev.stator.controlplane.autoadmin;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.admin.NodeCall;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.StreamViewType;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MembershipMessage;
import dev.stator.protocol.messages.SplitMessage;
import dev.stator.protocol.messages.SplitMessage.SplitDecided;
import dev.stator.protocol.messages.SplitMessage.SplitPartition;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.protocol.partitions.SplitVerdict;
import dev.stator.protocol.tables.TableChange;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * Changes the settings of a {@link SmallWorld}'s tables, splits their partitions, and drains the
 * two nodes of one zone in turn. It answers for the parents of splits, and checks that the records
 * end up with exactly the splits that these have made.
 */
final class Reshaping {
    private static final NodeId NODE_D = new NodeId(0xD, 4);
    private static final ClusterNode DELTA = new ClusterNode(NODE_D, "a", "delta", "", false);

    /** These tables get streams, and the others are split. */
    private static final int STREAMED_TABLES = 3;

    private final SmallWorld world;
    private final Random random;

    /** What the parents' logs say, by the child. */
    private final Map<GroupId, SplitDecided> decisions = new TreeMap<>();

    Reshaping(SmallWorld world) {
        this.world = world;
        random = world.random;
        world.start(NODE_D);
        world.groupLeaders = this::receive;
    }

    void act() {
        int number = random.nextInt(2 * STREAMED_TABLES);
        String name = "table-" + number;
        switch (random.nextInt(12)) {
            case 0 -> ask(new AdminRequest.AddNode(DELTA));
            case 1 ->
                    ask(
                            new AdminRequest.ForwardedWrite(
                                    new NodeCall.DrainNode(
                                            random.nextBoolean() ? "delta" : NODE_A.toString(),
                                            random.nextInt(3) == 0)));
            case 2 -> update(name, new TableChange.DeletionProtection(random.nextInt(3) > 0));
            case 3 -> update(name, new TableChange.ExpirySetting(random.nextBoolean(), "until"));
            case 4, 5, 6, 7, 8, 9 -> {
                if (number < STREAMED_TABLES) {
                    update(
                            name,
                            new TableChange.StreamSetting(
                                    Optional.of(StreamViewType.KEYS_ONLY)
                                            .filter(_ -> random.nextBoolean())));
                } else {
                    world.store.table(ACCOUNT, name).ifPresent(this::reportAsLarge);
                }
            }
            default -> {}
        }
    }

    private void update(String name, TableChange change) {
        ask(new AdminRequest.UpdateTable(ACCOUNT, name, change));
    }

    private void ask(AdminRequest request) {
        world.systemLeader().ifPresent(leader -> world.ask(leader, request));
    }

    private void reportAsLarge(TableRecord table) {
        PlacementKey key = PlacementKey.atHash(random.nextLong());
        for (PartitionDescriptor partition : table.table().partitions()) {
            if (partition.range().contains(key)) {
                var finding =
                        new SplitFinding(
                                new GroupId(partition.groupId()),
                                0,
                                0,
                                SplitVerdict.SPLIT_FOR_SIZE,
                                Optional.of(key));
                world.hosts
                        .keySet()
                        .forEach(node ->
                                world.transmit(
                                        new Envelope(
                                                Address.storage(NODE_A),
                                                Address.admin(node),
                                                new SplitMessage.FindingsReported(
                                                        List.of(finding)))));
            }
        }
    }

    private void receive(Envelope envelope) {
        if (envelope.message() instanceof SplitPartition asked) {
            split(envelope, asked);
        } else if (envelope.message()
                instanceof MembershipMessage.NotifyRemoved(GroupId group, NodeId node)) {
            ReplicaDescriptor leader = world.host(envelope.to().node()).held.get(group);
            if (leader != null
                    && leader.members().stream().noneMatch(it -> it.node().equals(node))) {
                world.host(node).held.remove(group);
            }
        }
    }

    private void split(Envelope envelope, SplitPartition asked) {
        ReplicaDescriptor parent = world.host(envelope.to().node()).held.get(asked.group());
        if (parent == null) {
            return;
        }
        if (!decisions.containsKey(asked.child())) {
            world.store
                    .tableOf(asked.group())
                    .ifPresent(table ->
                            assertThat(table.splits())
                                    .as("the plans that are stored when a parent is asked")
                                    .anyMatch(plan -> plan.child().equals(asked.child())));
            boolean isMade = random.nextInt(3) > 0;
            decisions.put(
                    asked.child(),
                    new SplitDecided(
                            asked.group(),
                            asked.child(),
                            isMade ? 9 : 0,
                            isMade ? "" : "it is busy"));
            if (isMade) {
                world.partitions.split(asked.group(), asked.child());
                ReplicaDescriptor child =
                        new ReplicaDescriptor(
                                asked.child(),
                                parent.tableId(),
                                new KeyRange(asked.key(), parent.range().to()),
                                parent.members());
                parent.members()
                        .forEach(
                                member -> world.host(member.node()).held.put(asked.child(), child));
            }
        }
        world.transmit(
                new Envelope(
                        envelope.to(),
                        envelope.from(),
                        Objects.requireNonNull(decisions.get(asked.child()))));
    }

    void checkSettled() {
        for (SplitDecided split : decisions.values()) {
            world.store
                    .tableOf(split.group())
                    .ifPresent(table ->
                            assertThat(
                                            table.table().allPartitions().stream()
                                                    .anyMatch(each ->
                                                            each.groupId()
                                                                    == split.child().value()))
                                    .as("the table has the child of %s", split)
                                    .isEqualTo(split.lsn() != 0));
        }
        assertThat(world.store.tables()).allMatch(table -> table.splits().isEmpty());
    }
}
