package dev.stator.storagenode.shard.split;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.SplitHistory;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MembershipMessage;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MetadataMessage.CommittedSplit;
import dev.stator.protocol.messages.MetadataMessage.OwnedPartition;
import dev.stator.protocol.messages.MetadataMessage.PushSplits;
import dev.stator.protocol.messages.MetadataMessage.ReplicasHeld;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.messages.SplitMessage;
import dev.stator.protocol.partitions.Members;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.partitions.SnapshotCursor;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.shard.ReplicaStatus;
import dev.stator.storagenode.shard.ShardFixture;
import dev.stator.storagenode.shard.context.ShardContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower, whose parent and child come to a split in every order. */
class SplitApplierTest extends ShardFixture {
    private static final Ballot LED = new Ballot(3, B);
    private static final Ballot PROMISED = new Ballot(5, C);
    private static final GroupId CHILD = new GroupId(23);
    private static final KeyRange UPPER = KeyRange.segment(1, 2);
    private static final ReplicaDescriptor PARENT = replica(B, A, C);
    private static final ReplicaDescriptor SPLIT_OFF =
            new ReplicaDescriptor(CHILD, 1, UPPER, PARENT.members());
    private static final long SPLIT_LSN = 2;
    private static final byte[] UPPER_KEY = StoreKey.of(1, UPPER.from());
    private static final byte[] LOWER_KEY = StoreKey.of(1, PlacementKey.FIRST);

    @BeforeEach
    void host() {
        shard.start(Map.of(), 0);
        shard.host(PARENT);
        sync();
    }

    private void sync() {
        shard.flush(0);
        shard.onLogSynced(effects.records, 0);
        shard.flush(0);
    }

    private void commitSplit() {
        acceptSplit(3);
    }

    private void acceptSplit(long committedLsn) {
        Command split =
                new Command.SplitOff(
                        CHILD,
                        UPPER,
                        PARENT.members(),
                        Optional.empty(),
                        new TreeMap<>(),
                        List.of());
        List<LogEntry> entries =
                List.of(
                        new LogEntry(1, LED, LogEntry.Kind.BALLOT_START, new byte[0]),
                        new LogEntry(
                                SPLIT_LSN, LED, LogEntry.Kind.COMMAND, CommandCodec.encode(split)),
                        new LogEntry(
                                3,
                                LED,
                                LogEntry.Kind.COMMAND,
                                CommandCodec.encode(new Command.Changes(List.of()))));
        deliver(
                B,
                new Message.Replication(
                        GROUP,
                        new GroupMessage.Accept(LED, 0, Ballot.NONE, entries, committedLsn, 0, 1)));
        shard.flush(0);
    }

    private ReplicaStatus child() {
        return shard.status(0).stream()
                .filter(status -> status.group().equals(CHILD))
                .findAny()
                .orElseThrow();
    }

    private boolean deleted(byte[] key) {
        return effects.batches.stream()
                .flatMap(batch -> batch.rangeDeletes().stream())
                .anyMatch(gone -> gone.range().contains(key));
    }

    private List<Message> takeSent() {
        List<Message> sent = effects.sent.stream().map(Envelope::message).toList();
        effects.sent.clear();
        return sent;
    }

    private void beginSnapshot(GroupId group, long id, SplitHistory splits) {
        byte[] state =
                new PartitionState(
                                LED, 0, PartitionState.ChangeRecords.NONE, Optional.empty(), splits)
                        .encode();
        deliver(B, new SnapshotMessage.SnapshotOffer(group, id, 9));
        deliver(
                B,
                new SnapshotMessage.SnapshotChunk(group, id, 0, 9, state, List.of(), false)
                        .spanning(SnapshotCursor.START, new byte[] {0}, List.of()));
    }

    @Test
    void theStoreGetsTheSplitOnlyOnceTheLogHasTheChildAndThenBothPositionsAtOnce() {
        commitSplit();
        assertThat(effects.batches).extracting(StoreBatch::appliedLsn).containsExactly(1L);
        sync();
        assertThat(effects.batches).extracting(StoreBatch::appliedLsn).containsExactly(1L, 2L, 3L);
        assertThat(effects.batches.get(1).child().map(StoreBatch::groupId)).contains(CHILD.value());
        assertThat(child().hasItems()).isFalse();
        shard.onStoreApplied(CHILD, SPLIT_LSN, 0);
        assertThat(child().hasItems()).isTrue();
        assertThat(deleted(UPPER_KEY)).isFalse();
    }

    @Test
    void aPromiseThatTheChildMadeBeforeTheSplitStands() {
        deliver(C, new SplitMessage.HostChild(SPLIT_OFF, SPLIT_LSN));
        deliver(C, new Message.Replication(CHILD, new GroupMessage.Prepare(PROMISED, SPLIT_LSN)));
        commitSplit();
        sync();
        shard.onStoreApplied(CHILD, SPLIT_LSN, 0);
        takeSent();
        deliver(B, new Message.Replication(CHILD, new GroupMessage.Prepare(LED, SPLIT_LSN)));
        assertThat(takeSentTo(B)).containsExactly(new GroupMessage.Refusal(LED, PROMISED, false));
    }

    /** Of a time in which the shard runs, and leads with the promise of B. */
    private List<CommittedSplit> announced(boolean slicesAreLost) {
        List<CommittedSplit> announced = new ArrayList<>();
        for (long now = 0; now < TimeUnit.SECONDS.toNanos(4); now += ShardContext.TICK_NANOS) {
            shard.onTick(now);
            shard.onLogSynced(effects.records, now);
            shard.flush(now);
            List<Envelope> sent = List.copyOf(effects.sent);
            effects.sent.clear();
            boolean isLost =
                    slicesAreLost
                            && sent.stream().anyMatch(e -> e.message() instanceof ReplicasHeld);
            for (Envelope envelope : sent) {
                if (envelope.message() instanceof PushSplits(var splits)
                        && !isLost
                        && envelope.to().equals(Address.memDs(C))) {
                    announced.addAll(splits);
                } else if (envelope.to().node().equals(B)
                        && envelope.message() instanceof Message.Replication(var group, var said)
                        && group.equals(GROUP)) {
                    follow(said, now);
                }
            }
        }
        return announced;
    }

    private void follow(GroupMessage said, long now) {
        if (said instanceof GroupMessage.PreVote) {
            answer(new GroupMessage.PreVoteAnswer(LED, false), now);
        } else if (said instanceof GroupMessage.Prepare prepare) {
            answer(new GroupMessage.Promise(prepare.ballot(), 3, LED, 0), now);
        } else if (said instanceof GroupMessage.Accept accept) {
            long lsn = accept.previousLsn() + accept.entries().size();
            answer(new GroupMessage.Accepted(accept.ballot(), lsn, 0, 0, 1), now);
        }
    }

    @Test
    void everyLeaderOfTheParentAnnouncesItsSplitAgainAndAgain() {
        commitSplit();
        sync();
        assertThat(takeSent()).noneMatch(PushSplits.class::isInstance);
        var members = PARENT.members().stream().map(Members::describe).toList();
        var child = new PartitionDescriptor(CHILD.value(), UPPER, CHILD.value(), members);

        assertThat(announced(false))
                .hasSizeGreaterThan(1)
                .containsOnly(new CommittedSplit(GROUP, new OwnedPartition(new TableId(1), child)));
    }

    @Test
    void aLeaderAnnouncesASplitAsSoonAsItHasAppliedIt() {
        acceptSplit(1);
        assertThat(announced(true)).hasSize(1);
    }

    @Test
    void olderMemDsNodesAreNotifiedOfNoSplit() {
        effects.featureLevel = FeatureLevel.SPLITS_ANNOUNCED - 1;
        commitSplit();
        assertThat(announced(false)).isEmpty();
    }

    @Test
    void theParentTellsWhereAKeyHasGone() {
        commitSplit();
        sync();
        takeSent();
        deliver(
                B,
                new Message.PartitionCall(
                        1, GROUP, new PartitionRequest.Get(UPPER.from(), false, Optional.empty())));
        assertThat(takeSent())
                .containsExactly(
                        new Message.PartitionAnswer(1, new PartitionResponse.Moved(CHILD, UPPER)));
    }

    @Test
    void aChildTakesNoSnapshotAndDeletesNothingWhileItsParentHasItsItems() {
        deliver(C, new SplitMessage.HostChild(SPLIT_OFF, SPLIT_LSN));
        takeSent();
        beginSnapshot(CHILD, 1, SplitHistory.NONE);
        assertThat(takeSent()).containsExactly(new SnapshotMessage.SnapshotRefused(CHILD, 1));
        deliver(B, new Message.DropReplica(1, CHILD));
        sync();
        assertThat(deleted(UPPER_KEY)).isFalse();

        commitSplit();
        assertThat(deleted(UPPER_KEY)).as("nobody here is to have it now").isTrue();
        assertThat(deleted(LOWER_KEY)).isFalse();
    }

    @Test
    void aChildTakesNoSnapshotWhileItsItemsAreOnTheirWayFromItsParent() {
        commitSplit();
        sync();

        beginSnapshot(CHILD, 1, SplitHistory.NONE);

        assertThat(takeSent()).contains(new SnapshotMessage.SnapshotRefused(CHILD, 1));
    }

    @Test
    void aChildWaitsForTheWriteOfItsSplit() {
        commitSplit();
        sync();

        shard.onStoreApplied(CHILD, 0, 0);
        assertThat(child().hasItems()).isFalse();

        shard.onStoreApplied(CHILD, SPLIT_LSN, 0);
        assertThat(child().hasItems()).isTrue();
    }

    @Test
    void aChildThatHasGivenItsItemsUpIsNotIntactByTheSplit() {
        commitSplit();
        sync();

        loseItems(CHILD);
        shard.onStoreApplied(CHILD, SPLIT_LSN, 0);

        assertThat(child().hasItems()).isFalse();
    }

    @Test
    void aSplitIsFlushedSoonAndOnce() {
        commitSplit();
        sync();
        assertThat(effects.flushes).isEmpty();

        shard.flush(1_000_000_000);
        shard.flush(2_000_000_000);

        assertThat(effects.flushes).hasSize(1);
    }

    /** The parent was down, and comes to the split long after the others. */
    @Test
    void aChildWhoseLogIsCutAboveTheSplitGetsNoItemsFromIt() {
        deliver(C, new SplitMessage.HostChild(SPLIT_OFF, SPLIT_LSN));
        long lsn = SPLIT_LSN + 1;
        var start = List.of(new LogEntry(lsn, LED, LogEntry.Kind.BALLOT_START, new byte[0]));
        var accept = new GroupMessage.Accept(LED, SPLIT_LSN, Ballot.NONE, start, lsn, lsn, 1);
        deliver(B, new Message.Replication(CHILD, accept));
        sync();

        commitSplit();

        assertThat(effects.batches).noneMatch(batch -> batch.child().isPresent());
        assertThat(deleted(UPPER_KEY)).isTrue();
    }

    @Test
    void aChildOfTheChildWaitsForBothSplits() {
        GroupId grandchild = new GroupId(39);
        KeyRange last = KeyRange.segment(3, 4);
        var descriptor = new ReplicaDescriptor(grandchild, 1, last, PARENT.members());
        deliver(C, new SplitMessage.HostChild(descriptor, 9));
        commitSplit();
        sync();

        beginSnapshot(grandchild, 1, SplitHistory.NONE);
        shard.onStoreApplied(CHILD, SPLIT_LSN, 0);
        beginSnapshot(grandchild, 2, SplitHistory.NONE);

        assertThat(takeSent())
                .contains(
                        new SnapshotMessage.SnapshotRefused(grandchild, 1),
                        new SnapshotMessage.SnapshotRefused(grandchild, 2));
        assertThat(deleted(StoreKey.of(1, last.from()))).isFalse();
    }

    @Test
    void aChildDoesNotJoinWhileItsParentHasItsItems() {
        deliver(C, new MembershipMessage.JoinGroup(SPLIT_OFF));

        assertThat(replicas().byGroup().containsKey(CHILD)).isFalse();
    }

    @Test
    void onlyAFirstMemberOfAChildBeginsAtTheSplit() {
        var ofOthers = SPLIT_OFF.withMembers(replica(B, C).members());

        deliver(C, new SplitMessage.HostChild(ofOthers, SPLIT_LSN));

        assertThat(replicas().byGroup().containsKey(CHILD)).isFalse();
    }

    @Test
    void aParentThatGoesLeavesItsChildAlone() {
        commitSplit();
        sync();
        deliver(B, new Message.DropReplica(1, GROUP));
        sync();
        assertThat(deleted(LOWER_KEY)).isTrue();
        assertThat(deleted(UPPER_KEY)).isFalse();
    }

    @Test
    void aParentTakesNoSnapshotFromBeforeTheSplitBesideItsChild() {
        deliver(C, new SplitMessage.HostChild(SPLIT_OFF, SPLIT_LSN));
        beginSnapshot(GROUP, 1, SplitHistory.NONE);
        assertThat(takeSent()).contains(new SnapshotMessage.SnapshotRefused(GROUP, 1));
        assertThat(deleted(LOWER_KEY)).isFalse();

        beginSnapshot(
                GROUP, 2, SplitHistory.after(new SplitHistory.Split(SPLIT_LSN, CHILD, UPPER)));
        assertThat(deleted(LOWER_KEY)).isTrue();
        assertThat(deleted(UPPER_KEY)).isFalse();
        beginSnapshot(CHILD, 3, SplitHistory.NONE);
        assertThat(deleted(UPPER_KEY)).as("the WAL lacks the child").isFalse();
        sync();
        shard.onTick(0);
        assertThat(deleted(UPPER_KEY)).isTrue();
    }
}
