package dev.stator.storagenode.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.EncodedCommand;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.format.SplitHistory;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.messages.MembershipMessage;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.Ballot;
import dev.stator.replication.Configuration;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import dev.stator.replication.Member;
import dev.stator.replication.NodeMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node remembers of replicas that were lost, dropped or replaced, and what it must not. */
class ReplicaLossTest extends ShardFixture {
    private static final Ballot LED = new Ballot(3, B);
    private static final AttributeValue NAME = new AttributeValue.S("a");
    private static final PlacementKey KEY = PlacementKey.of(NAME);

    private static Message said(GroupMessage message) {
        return new Message.Replication(GROUP, message);
    }

    /** Puts an item, and a stream tells of it. */
    private static byte[] put() {
        Item item = Item.of(Map.of("pk", NAME));
        var change = new Command.Change.Put(KEY, StoredItem.of(item, 1, ItemSize.of(item)));
        var record = Optional.of(new Command.StreamRecord(Optional.empty(), false));
        byte[] changes = CommandCodec.encode(new Command.Changes(List.of(change)));
        return CommandCodec.encode(
                new Command.TrackedChange(
                        EncodedCommand.of(changes), record, Command.ExpiryMove.NONE));
    }

    /** All committed: the beginning of a ballot, and changes of one item. */
    private static GroupMessage.Accept accept(long afterLsn, int changes, long truncateLsn) {
        List<LogEntry> entries = new ArrayList<>();
        entries.add(new LogEntry(afterLsn + 1, LED, LogEntry.Kind.BALLOT_START, new byte[0]));
        for (int i = 0; i < changes; i++) {
            entries.add(new LogEntry(afterLsn + 2 + i, LED, LogEntry.Kind.COMMAND, put()));
        }
        long last = entries.getLast().lsn();
        Ballot previous = afterLsn == 0 ? Ballot.NONE : LED;
        return new GroupMessage.Accept(LED, afterLsn, previous, entries, last, truncateLsn, 1);
    }

    private void host() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        deliver(B, new Message.BetweenNodes(new NodeMessage.Heartbeat(1, 1, 0, List.of())));
    }

    private static SnapshotMessage.SnapshotChunk chunk(long id, long lsn, boolean last) {
        List<StoreWrite> writes =
                List.of(new StoreWrite.Put(StoreKey.change(GROUP, id), new byte[] {(byte) lsn}));
        return new SnapshotMessage.SnapshotChunk(GROUP, id, 0, lsn, STATE, writes, last);
    }

    private void takeSnapshot(long id, long lsn) {
        deliver(B, chunk(id, lsn, true));
        effects.flushes.getLast().run();
    }

    private static byte[] hosted() {
        return ReplicaRecordCodec.encode(
                new ReplicaRecord.Hosted(
                        replica(A, B, C),
                        new GroupRecord.Checkpoint(LED, 0, Ballot.NONE, List.of())));
    }

    private static StorePosition applied(long lsn) {
        PartitionState.ChangeRecords records = PartitionState.ChangeRecords.NONE.withOwnRows();
        return new StorePosition(
                lsn,
                new PartitionState(LED, 0, records, Optional.empty(), SplitHistory.NONE).encode());
    }

    // ---- Logs

    /** It would forget what it promised, and be taken for one that knows. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaOfAGroupWhoseLogWasLostIsNoVoter(boolean joins) {
        shard.logged().logsLostUpTo(GROUP);
        shard.start(Map.of(), 0);
        if (joins) {
            deliver(B, new MembershipMessage.JoinGroup(replica(B, C)));
        } else {
            shard.host(replica(A, B, C));
        }
        assertThat(shard.status(0)).singleElement().matches(status -> !status.hasItems());
        effects.sent.clear();
        deliver(B, said(accept(0, 1, 0)));
        shard.onLogSynced(effects.records, 0);
        assertThat(takeSentTo(B)).containsExactly(new GroupMessage.LogLost(LED, 1));
    }

    /** A leader elected by it would lack what the others have committed. */
    @Test
    void aReplicaThatJoinsIsNoVoterEither() {
        shard.start(Map.of(), 0);
        deliver(B, new MembershipMessage.JoinGroup(replica(B, C)));
        assertThat(effects.logged)
                .as("so that a start knows of what is in the store")
                .singleElement()
                .isInstanceOf(ReplicaRecord.Dropped.class);
        effects.sent.clear();
        deliver(C, said(new GroupMessage.Prepare(new Ballot(1, C), 0)));
        shard.onLogSynced(effects.records, 0);
        assertThat(takeSentTo(C)).isEmpty();
        assertThat(shard.status(0)).singleElement().matches(status -> !status.hasItems());
    }

    /** The log lets old segments go: what it has last is what counts after a restart. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatIsWrittenAgainOfAReplicaThatHasJoinedIsTheReplica(boolean asLogReplica) {
        shard.start(Map.of(), 0);
        deliver(B, new MembershipMessage.JoinGroup(replica(B, C)));
        shard.onLogSynced(effects.records, 0);
        deliver(B, said(new GroupMessage.Accept(LED, 20, LED, List.of(), 20, 0, 1)));
        if (asLogReplica) {
            List<Member> members = List.of(new Member(A, Member.Role.LOG));
            var configuration = new Configuration(9, LED, members, List.of());
            deliver(B, said(new GroupMessage.LogStart(LED, 20, LED, configuration)));
        } else {
            takeSnapshot(1, 20);
        }
        effects.logged.clear();
        shard.checkpoint(GROUP, 0);
        shard.onTick(0);
        assertThat(effects.logged).hasSize(1).first().isInstanceOf(ReplicaRecord.Hosted.class);
    }

    /** After a restart it would be there again, and promise what others do not expect. */
    @Test
    void ofAReplicaThatWasDroppedNothingIsWrittenAgain() {
        host();
        shard.checkpoint(GROUP, 0);
        deliver(B, new Message.DropReplica(1, GROUP));
        shard.onTick(0);
        assertThat(effects.logged).last().isInstanceOf(ReplicaRecord.Dropped.class);
    }

    @Test
    void aReplicaThatWasRemovedMayComeAgain() {
        host();
        deliver(C, said(new GroupMessage.Removed(new Ballot(5, C), 9)));
        shard.flush(0);
        assertThat(shard.status(0)).isEmpty();
        shard.onLogSynced(effects.records, 0);
        deliver(B, new MembershipMessage.JoinGroup(replica(B, C)));
        shard.flush(0);
        assertThat(shard.status(0)).hasSize(1);
    }

    /** What it would promise the next one on its node would not know. */
    @Test
    void aReplicaThatWasRemovedPromisesNothingWhileItIsThere() {
        host();
        deliver(B, said(accept(0, 1, 0)));
        deliver(C, said(new GroupMessage.Removed(new Ballot(5, C), 9)));
        shard.flush(0);
        assertThat(shard.status(0)).as("its changes are not durable yet").hasSize(1);
        effects.sent.clear();
        deliver(C, said(new GroupMessage.Prepare(new Ballot(9, C), 0)));
        shard.onLogSynced(effects.records, 0);
        assertThat(takeSentTo(C)).isEmpty();
    }

    // ---- Stores

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatAStoreHeldCountsUnlessItsPositionIsVoid(boolean lost) {
        shard.logged().recover(GROUP, hosted());
        GroupRecord entries = new GroupRecord.Appended(accept(0, 3, 0).entries());
        shard.logged()
                .recover(GROUP, ReplicaRecordCodec.encode(new ReplicaRecord.Progress(entries)));
        shard.start(Map.of(GROUP.value(), lost ? StorePosition.NO_STORE : applied(1)), 0);
        ReplicaStatus status = shard.status(0).getFirst();
        assertThat(status.hasItems()).isEqualTo(!lost);
        assertThat(status.committedLsn()).isEqualTo(lost ? 0 : 1);
    }

    /** The group may be idle from then on. */
    @Test
    void afterARestartAReplicaThatHasAllIsRead() {
        shard.logged().recover(GROUP, hosted());
        GroupRecord entries = new GroupRecord.Appended(accept(0, 0, 0).entries());
        shard.logged()
                .recover(GROUP, ReplicaRecordCodec.encode(new ReplicaRecord.Progress(entries)));
        shard.start(Map.of(GROUP.value(), applied(1)), 0);
        deliver(B, new Message.BetweenNodes(new NodeMessage.Heartbeat(1, 1, 0, List.of())));
        deliver(B, said(new GroupMessage.Accept(LED, 1, LED, List.of(), 1, 0, 1)));
        deliver(B, new Message.PartitionCall(1, GROUP, getItem()));
        assertThat(effects.reads).hasSize(1);
    }

    /** Its items are those from before the snapshot. */
    @Test
    void nothingIsRememberedOfItemsThatASnapshotReplaces() {
        host();
        deliver(B, said(accept(0, 1, 0)));
        deliver(B, said(new GroupMessage.Accept(LED, 10, LED, List.of(), 10, 0, 1)));
        takeSnapshot(1, 10);
        deliver(B, new Message.PartitionCall(1, GROUP, getItem()));
        assertThat(effects.reads).as("it is in the store alone").hasSize(1);
    }

    /** It would say that an item is missing which the snapshot has not brought yet. */
    @Test
    void aReadThatASnapshotOvertakesIsRefused() {
        host();
        deliver(B, said(accept(0, 0, 0)));
        shard.onStoreApplied(GROUP, 1, 0);
        deliver(B, new Message.PartitionCall(1, GROUP, getItem()));
        deliver(B, chunk(1, 10, false));
        effects.sent.clear();

        effects.reads.getFirst().accept(null);

        var answer = (Message.PartitionAnswer) effects.sent.getLast().message();
        assertThat(answer.response()).isInstanceOf(PartitionResponse.Unavailable.class);
    }

    /** It may have been down for long. */
    @Test
    void nothingIsRememberedOfTheItemsOfAFormerReplica() {
        host();
        deliver(B, said(accept(0, 1, 0)));
        deliver(C, said(new GroupMessage.Removed(new Ballot(5, C), 9)));
        shard.flush(0);
        effects.flushes.getLast().run();
        shard.onLogSynced(effects.records, 0);
        deliver(B, new MembershipMessage.JoinGroup(replica(B, C)));
        deliver(B, said(new GroupMessage.Accept(LED, 20, LED, List.of(), 20, 0, 1)));
        takeSnapshot(1, 20);
        deliver(B, new Message.PartitionCall(1, GROUP, getItem()));
        assertThat(effects.reads).as("it is in the store alone").hasSize(1);
    }

    private static PartitionRequest<?> getItem() {
        return new PartitionRequest.Get(KEY, false, Optional.empty());
    }

    /** Its log was cut meanwhile by what others have. */
    @Test
    void aSnapshotThatCameTooLateMakesWayForAnother() {
        host();
        deliver(B, chunk(1, 5, true));
        deliver(B, said(accept(0, 8, 9)));
        assertThat(shard.status(0).getFirst().baseLsn()).isEqualTo(9);
        effects.flushes.getLast().run();
        assertThat(shard.status(0).getFirst().hasItems()).isFalse();
        takeSnapshot(2, 20);
        assertThat(shard.status(0).getFirst().hasItems()).isTrue();
    }

    // ---- Snapshots that are sent

    private SnapshotMessage.SnapshotChunk nextChunk(ShardEffects.ScriptedView view) {
        effects.sent.clear();
        while (effects.sent.isEmpty()) {
            Objects.requireNonNull(view.then).run();
        }
        return (SnapshotMessage.SnapshotChunk) effects.sent.getLast().message();
    }

    /** A receiver that has a chunk of one would else go on with the other. */
    @Test
    void everySnapshotHasItsOwnNumber() {
        SnapshotMessage.SnapshotChunk first = nextChunk(sendSnapshot());
        Ballot led = shard.status(0).getFirst().leaderBallot();
        deliver(C, new SnapshotMessage.ChunkAcknowledged(GROUP, first.snapshotId(), first.index()));
        deliver(C, said(new GroupMessage.Accepted(led, 1, 1, 1, 0)));
        deliver(C, said(new GroupMessage.Behind(led, GroupMessage.Behind.NO_LOG, 0)));
        acceptOffers();
        assertThat(nextChunk(effects.views.getLast()).snapshotId())
                .isNotEqualTo(first.snapshotId());
    }

    @Test
    void aChunkOfASnapshotIsNoLargerThanItMayBe() {
        int bytesMax = context().limits().snapshotChunkBytes();
        for (byte row = 0; row < 20; row++) {
            byte[] key = StoreKey.of(1, PlacementKey.of(new AttributeValue.S("k" + row)));
            effects.rows.put(key, new byte[bytesMax / 4]);
        }
        assertThat(nextChunk(sendSnapshot()).writes()).hasSize(4);
    }

    // ---- Changes that streams tell of

    @Test
    void whatASnapshotSkipsIsMissingForStreams() {
        host();
        takeSnapshot(1, 20);
        assertThat(effects.logBegins).containsExactly(20L);
    }

    /** The receiver's change log begins behind the snapshot: a crash here would leave a gap. */
    @Test
    void theLastChunkOfASnapshotLeavesOnceTheSendersChangesAreDurable() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        byte[] ownRow =
                CommandCodec.encode(
                        new Command.Prepared(
                                KEY,
                                new TransactionIntent(new TransactionId(1, 1), "id/1", 1),
                                Optional.empty()));
        List<LogEntry> entries = List.of(new LogEntry(1, LED, LogEntry.Kind.COMMAND, ownRow));
        deliver(B, said(new GroupMessage.Accept(LED, 0, Ballot.NONE, entries, 1, 0, 1)));
        deliver(B, said(new GroupMessage.Resigned(LED)));
        ShardEffects.ScriptedView view = leadAndSendSnapshot();
        effects.sent.clear();

        for (int read = 0; read < view.reads; read++) {
            Objects.requireNonNull(view.then).run();
        }

        assertThat(effects.sent).isEmpty();
        assertThat(effects.keptInLog).extracting(LogEntry::lsn).containsExactly(1L);
        effects.logFlushes.getLast().run();
        assertThat(effects.sent)
                .singleElement()
                .matches(sent ->
                        sent.message() instanceof SnapshotMessage.SnapshotChunk chunk
                                && chunk.last());
    }

    @Test
    void changesAreReadWhereTheirReplicaIsGone() {
        shard.start(Map.of(), 0);
        var read = new PartitionRequest.ReadChanges(3, 20, new PageBounds(10, 1_000), true);
        deliver(B, new Message.PartitionCall(1, GROUP, read));
        effects.logReads.getFirst().accept(7);
        var answer = (Message.PartitionAnswer) effects.sent.getLast().message();
        assertThat(answer.response())
                .as("up to there it lacks some")
                .isEqualTo(new PartitionResponse.ChangesRead(List.of(), 3, 7));
    }

    /** Nobody knows then what it had of a group whose replica is gone. */
    @Test
    void whereTheChangeLogWasLostThatOfFormerReplicasIsMissingToo() {
        var dropped = new ReplicaRecord.Dropped(replica(A, B, C), Optional.empty());
        shard.logged().recover(GROUP, ReplicaRecordCodec.encode(dropped));
        shard.logged().markLostChanges(Map.of(GROUP.value(), applied(12)));
        assertThat(effects.logBegins).containsExactly(12L);
    }

    /** A crash has taken them from the change log. */
    @Test
    void changesThatTheStoreHasAreGivenToTheChangeLogAgainForEveryGroup() {
        var empty = new GroupRecord.Checkpoint(LED, 0, Ballot.NONE, List.of());
        GroupRecord entries = new GroupRecord.Appended(accept(0, 3, 0).entries());
        for (GroupId group : List.of(GROUP, OTHER_GROUP)) {
            var replica =
                    new ReplicaDescriptor(
                            group, group.value(), KeyRange.ALL, replica(A, B, C).members());
            shard.logged()
                    .recover(
                            group,
                            ReplicaRecordCodec.encode(new ReplicaRecord.Hosted(replica, empty)));
            shard.logged()
                    .recover(group, ReplicaRecordCodec.encode(new ReplicaRecord.Progress(entries)));
        }
        shard.start(Map.of(GROUP.value(), applied(3), OTHER_GROUP.value(), applied(4)), 0);
        assertThat(effects.keptInLog).extracting(LogEntry::lsn).containsExactly(2L, 3L, 2L, 3L, 4L);
        assertThat(shard.status(0)).as("until the change log is flushed").isEmpty();
    }

    @Test
    void changesAreDurableBeforeTheirReplicaGoes() {
        host();
        deliver(B, said(accept(0, 1, 0)));
        deliver(B, new Message.DropReplica(1, GROUP));
        assertThat(shard.status(0)).as("until the flush is done").hasSize(1);
        effects.flushes.getFirst().run();
        assertThat(shard.status(0)).isEmpty();
    }

    /** That shows a reader there up to where they are complete. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theChangeLogLearnsWhereTheChangesEndThatAReplicaHad(boolean removed) {
        shard.logged().recover(GROUP, hosted());
        GroupRecord entries = new GroupRecord.Appended(accept(0, 0, 0).entries());
        shard.logged()
                .recover(GROUP, ReplicaRecordCodec.encode(new ReplicaRecord.Progress(entries)));
        shard.start(Map.of(GROUP.value(), applied(1)), 0);
        assertThat(effects.keptInLog).isEmpty();
        if (removed) {
            deliver(C, said(new GroupMessage.Removed(new Ballot(5, C), 9)));
            shard.flush(0);
        } else {
            loseItems(GROUP);
        }
        assertThat(effects.keptInLog).extracting(LogEntry::lsn).containsExactly(1L);
    }
}
