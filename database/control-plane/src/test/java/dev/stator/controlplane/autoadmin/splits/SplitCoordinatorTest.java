package dev.stator.controlplane.autoadmin.splits;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.controlplane.autoadmin.records.PlannedSplit;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest.CreateTable;
import dev.stator.protocol.admin.AdminRequest.DeleteTable;
import dev.stator.protocol.admin.AdminRequest.UpdateTable;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.SplitMessage.FindingsReported;
import dev.stator.protocol.messages.SplitMessage.SplitDecided;
import dev.stator.protocol.messages.SplitMessage.SplitPartition;
import dev.stator.protocol.partitions.Members;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.protocol.partitions.SplitVerdict;
import dev.stator.protocol.tables.TableChange;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SplitCoordinatorTest {
    private final SmallWorld world = new SmallWorld(1);

    /** Has a split planned, and made by its parent; auto-admin has not heard of that. */
    private PlannedSplit splitUnreported() {
        world.lead(NODE_A);
        world.run(500);
        world.ask(new CreateTable(wanted("orders")));
        GroupId parent = new GroupId(record().table().partitions().getFirst().groupId());
        PlacementKey key = PlacementKey.atHash(1L << 60);
        SplitFinding large =
                new SplitFinding(parent, 0, 0, SplitVerdict.SPLIT_FOR_SIZE, Optional.of(key));
        tell(new FindingsReported(List.of(large)));
        world.run(1_000);

        PlannedSplit split = record().splits().getFirst();
        for (SmallWorld.Host host : world.hosts.values()) {
            ReplicaDescriptor whole = Objects.requireNonNull(host.held.get(parent));
            KeyRange upper = new KeyRange(key, whole.range().to());
            host.held.put(
                    split.child(),
                    new ReplicaDescriptor(split.child(), whole.tableId(), upper, whole.members()));
        }
        return split;
    }

    @Test
    void splitsForHotKeysEndAtABoundAndOthersGoOn() {
        world.lead(NODE_A);
        world.run(500);
        world.ask(new CreateTable(wanted("orders")));
        long hash = 1_000;
        while (hash > 800 && splitsFirstPartition(SplitVerdict.HOT_KEY, hash)) {
            hash--;
        }

        assertThat(record().table().partitions()).hasSize(SplitSelector.LONG_BOUNDS_MAX + 1);
        assertThat(splitsFirstPartition(SplitVerdict.SPLIT_FOR_HEAT, hash)).isTrue();
    }

    private boolean splitsFirstPartition(SplitVerdict verdict, long hash) {
        GroupId parent = new GroupId(record().table().partitions().getFirst().groupId());
        tell(
                new FindingsReported(
                        List.of(
                                new SplitFinding(
                                        parent,
                                        0,
                                        0,
                                        verdict,
                                        Optional.of(PlacementKey.atHash(hash))))));
        world.run(600);
        List<PlannedSplit> planned = record().splits();
        planned.forEach(split -> tell(new SplitDecided(parent, split.child(), 9, "")));
        world.run(100);
        return !planned.isEmpty();
    }

    private void tell(Message message) {
        world.transmit(new Envelope(Address.storage(NODE_A), Address.admin(NODE_A), message));
    }

    private TableRecord record() {
        return world.store.table(ACCOUNT, "orders").orElseThrow();
    }

    private void assertBothAreDropped(PlannedSplit split) {
        assertThat(world.store.tables()).isEmpty();
        for (SmallWorld.Host host : world.hosts.values()) {
            assertThat(host.held).isEmpty();
            assertThat(host.dropped).contains(split.parent(), split.child());
        }
    }

    @Test
    void aSplitThatIsHeardOfWhileItsTableIsDeletedHasItsChildDroppedBeforeTheAnswer() {
        PlannedSplit split = splitUnreported();
        long deletion = world.begin(new DeleteTable(ACCOUNT, "orders"));
        assertThat(record().status()).isEqualTo(TableStatus.DELETING);
        tell(new SplitDecided(split.parent(), split.child(), 9, ""));
        world.answer(deletion);

        assertBothAreDropped(split);
    }

    @Test
    void theChildOfASplitThatIsOnlyPlannedIsDroppedWithItsTable() {
        PlannedSplit split = splitUnreported();
        world.run(1_000);
        assertThat(world.ended.contains(split.child())).as("while it is planned").isFalse();
        world.ask(new DeleteTable(ACCOUNT, "orders"));

        assertBothAreDropped(split);
        world.run(2_000);
        assertThat(world.ended.contains(split.child())).isTrue();
    }

    /** It would end the stream while routers still write. */
    @Test
    void aRequestToSplitTellsTheParentNothingOfTheDeletion() {
        splitUnreported();
        assertThat(lastSentVersion()).isEqualTo(record().version());
        world.isLost = sent -> sent.message() instanceof Message.DropReplica;
        world.begin(new DeleteTable(ACCOUNT, "orders"));
        world.run(1_000);

        assertThat(lastSentVersion()).isZero();
    }

    private long lastSentVersion() {
        return world.transmitted.reversed().stream()
                .map(Envelope::message)
                .filter(SplitPartition.class::isInstance)
                .findFirst()
                .flatMap(asked -> ((SplitPartition) asked).table())
                .orElseThrow()
                .version();
    }

    /** The child would make no records, and have no shard. */
    @Test
    void aStreamIsNotEnabledWhileASplitMayHaveBeenCommittedUnreported() {
        splitUnreported();
        var setting = new TableChange.StreamSetting(Optional.of(StreamViewType.KEYS_ONLY));

        world.begin(new UpdateTable(ACCOUNT, "orders", setting));
        world.run(1_000);

        assertThat(record().streams()).hasSize(1);
        assertThat(record().isStreamConfirmed()).isFalse();
    }

    @Test
    void theHalvesOfAHotPartitionAreLedFromDifferentNodes() {
        world.lead(NODE_A);
        world.run(500);
        world.ask(new CreateTable(wanted("orders")));
        NodeId leader = Members.of(record().table().partitions().getFirst()).getFirst().node();

        for (long hash = 1_000; hash > 994; hash--) {
            assertThat(splitsFirstPartition(SplitVerdict.SPLIT_FOR_HEAT, hash)).isTrue();
            assertThat(Members.of(record().table().partitions().get(1)).getFirst().node())
                    .isNotEqualTo(leader);
        }
    }
}
