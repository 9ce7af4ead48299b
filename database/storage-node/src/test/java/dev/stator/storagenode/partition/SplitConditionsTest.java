package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.key;
import static dev.stator.storagenode.partition.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StreamEntry;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.messages.SplitMessage;
import dev.stator.protocol.messages.SplitMessage.SplitDecided;
import dev.stator.protocol.messages.SplitMessage.SplitPartition;
import dev.stator.protocol.messages.SplitMessage.TableView;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.partition.ScriptedHost.TestCaller;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When a leader makes or declines a split, and what becomes of a stream. */
class SplitConditionsTest {
    private static final GroupId CHILD = new GroupId(23);
    private static final NodeId FIRST = new NodeId(0, 2);
    private static final TableDefinition STREAMED =
            new TableDefinition(
                    TableSchema.of(KeySchema.of(new KeyAttribute("pk", ScalarType.S))),
                    new TableSettings.Stream(true, StreamViewType.KEYS_ONLY, "label"),
                    null);
    private static final List<Member> MEMBERS =
            List.of(
                    new Member(LeaderFixture.SELF, Member.Role.STORAGE),
                    new Member(FIRST, Member.Role.STORAGE));

    private LeaderFixture parent = new LeaderFixture();
    private PlacementKey key = key("a");
    private Optional<TableView> view = Optional.empty();
    private Optional<String> inFlight = Optional.empty();

    private Optional<SplitDecided> advance(GroupId child) {
        GroupId group = parent.partition.descriptor().group();
        var order = new SplitPartition(group, child, key, FIRST, view);
        return parent.partition
                .splitProposer()
                .advance(order, new SplittingGroup(parent.log, MEMBERS, inFlight), 0);
    }

    private SplitDecided decide(GroupId child) {
        advance(child);
        parent.applyAll();
        return advance(child).orElseThrow();
    }

    private void assertDeclined(GroupId child, String reason) {
        SplitDecided decided = decide(child);
        assertThat(decided.lsn()).isZero();
        assertThat(decided.obstacle()).contains(reason);
    }

    private static StreamBounds shardOf(LeaderFixture leader) {
        return leader.partition.tableMetadata().flatMap(TableMetadata::stream).orElseThrow();
    }

    private StreamBounds beginStream() {
        parent.partition.metadata().defineTable(1, STREAMED, () -> {});
        parent.applyAll();
        view = Optional.of(new TableView(1, STREAMED, Optional.of(shardOf(parent))));
        return shardOf(parent);
    }

    @Test
    void bothPartsBeginAShardWithTheSplit() {
        beginStream();
        advance(CHILD);
        StoreBatch batch = parent.partition.apply(parent.log.getLast());
        parent.host.store(batch);
        parent.partition.applied(batch.appliedLsn());
        advance(CHILD);
        var upper = new KeyRange(key, KeyRange.ALL.to());
        LeaderFixture child =
                new LeaderFixture(
                        new ReplicaDescriptor(CHILD, LeaderFixture.TABLE_ID, upper, List.of()),
                        parent,
                        batch.child().orElseThrow());
        child.host.completeScans();

        var next = new StreamBounds("label", batch.appliedLsn(), StreamBounds.OPEN);
        assertThat(shardOf(parent)).isEqualTo(next);
        assertThat(shardOf(child)).isEqualTo(next);
        child.call(put("a", 1));
        assertThat(StreamEntry.isStreamed(child.log.getLast())).isTrue();

        parent.partition.stopLeading();
        parent.lead();
        parent.host.completeScans();
        assertThat(shardOf(parent)).as("for the next leader").isEqualTo(next);
    }

    /** The table's record would lack the shard in between. */
    @Test
    void aShardThatAutoAdminDoesNotKnowIsNotSplit() {
        StreamBounds known = beginStream();
        parent.partition.metadata().endStreamShard(known, parent.log.size() + 1, () -> {});
        parent.applyAll();

        assertDeclined(CHILD, "its stream has changed");
    }

    /** Nobody would tell the child. */
    @Test
    void aPartitionLearnsOfItsTableBeforeItIsSplit() {
        view = Optional.of(new TableView(1, STREAMED, Optional.empty()));

        advance(CHILD);
        advance(CHILD);

        assertThat(parent.log).hasSize(2);
        assertThat(CommandCodec.decode(parent.log.getLast().payload()))
                .isInstanceOf(Command.TableDefined.class);
    }

    @Test
    void theKeyMustLeaveSomethingToBothParts() {
        key = PlacementKey.FIRST;
        assertDeclined(CHILD, "does not divide");

        parent = new LeaderFixture(KeyRange.segment(0, 2));
        key = KeyRange.segment(1, 2).from();
        assertDeclined(CHILD, "does not divide");
    }

    @Test
    void theKeyMustFitIntoTheStateOfAPartition() {
        key = key("a".repeat(SplitMessage.KEY_BYTES_MAX));

        assertDeclined(CHILD, "does not divide");
    }

    @Test
    void anItemCollectionWithLocalIndexesStaysTogether() {
        parent = new LeaderFixture(LocalIndexTable.descriptor());
        key = LocalIndexTable.key(LocalIndexTable.keyItem("a", "b"));

        assertDeclined(CHILD, "item collection");
    }

    @Test
    void aLateOrderDoesNothing() {
        GroupId later = new GroupId(39);
        long lsn = decide(later).lsn();
        key = PlacementKey.atHash(1);

        assertThat(decide(CHILD).lsn()).isZero();
        assertThat(decide(later).lsn()).isEqualTo(lsn).isEqualTo(parent.log.size());
    }

    @Test
    void theMemberThatIsToLeadTheChildIsItsFirst() {
        advance(CHILD);

        var split = (Command.SplitOff) CommandCodec.decode(parent.log.getLast().payload());
        assertThat(split.members())
                .extracting(Member::node)
                .containsExactly(FIRST, LeaderFixture.SELF);
    }

    /** Its next leader would look for the end of a transaction that it cannot finish. */
    @Test
    void theParentKeepsNothingThatWasPreparedOfTheChildsKeys() {
        var intent = new TransactionIntent(new TransactionId(1, 1), "id/1", 1_000_999);
        parent.call(new Prepare(key, intent, Optional.empty(), Optional.empty(), false, false));
        byte[] row = StoreKey.prepared(parent.partition.descriptor().group(), key);
        assertThat(parent.host.store.get(row)).isNotNull();

        decide(CHILD);

        assertThat(parent.host.store.get(row)).isNull();
    }

    @Test
    void writesWaitForASplitOnlyWhileTheLeaseLasts() {
        inFlight = Optional.of("a member lags");
        advance(CHILD);
        TestCaller waiting = parent.send(put("a", 1));

        parent.host.serves = false;
        assertThat(parent.answer(parent.send(put("b", 1)))).isEqualTo(Refusals.NO_LEASE);
        advance(CHILD);

        assertThat(parent.answer(waiting)).isEqualTo(Refusals.NO_LEASE);
    }
}
