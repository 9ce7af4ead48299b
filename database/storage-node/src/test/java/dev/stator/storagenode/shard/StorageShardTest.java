package dev.stator.storagenode.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.Command.Change;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.format.SplitHistory;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.Invariants;
import dev.stator.replication.Limits;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.replication.NodeMessage;
import dev.stator.replication.Timing;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import dev.stator.storagenode.shard.port.ShardSetup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What a shard does with its log at a start, with snapshots it gets, and with what it drops. */
class StorageShardTest extends ShardFixture {
    private static byte[] promised(long round) {
        return ReplicaRecordCodec.encode(
                new ReplicaRecord.Progress(new GroupRecord.Promised(new Ballot(round, B))));
    }

    private static byte[] hosted(long promisedRound) {
        return hosted(promisedRound, 0, Ballot.NONE);
    }

    private static byte[] hosted(long promisedRound, long baseLsn, Ballot baseBallot) {
        return ReplicaRecordCodec.encode(
                new ReplicaRecord.Hosted(
                        replica(A, B, C),
                        new GroupRecord.Checkpoint(
                                new Ballot(promisedRound, B), baseLsn, baseBallot, List.of())));
    }

    // ---- The log at a start

    @Test
    void recordsWhoseIntroductionWentWithAnOldSegmentAreIgnored() {
        shard.logged().recover(GROUP, promised(4));
        shard.logged().recover(GROUP, hosted(5));
        shard.start(Map.of(), 0);
        assertThat(shard.status(0)).singleElement().matches(status -> !status.stopped());
    }

    @Test
    void aLogThatNeverIntroducesAReplicaIsRefused() {
        shard.logged().recover(GROUP, promised(4));
        assertThatThrownBy(() -> shard.start(Map.of(), 0)).isInstanceOf(Invariants.Violation.class);
    }

    /** Other nodes may cut their logs once it does. */
    @Test
    void aReplicaTakesPartOnceTheChangeLogIsDurable() {
        shard.logged().recover(GROUP, hosted(1, 10, LED_BY_B));
        shard.start(Map.of(GROUP.value(), appliedUpTo(12)), 0);
        assertThat(effects.logBegins).containsExactly(12L);
        assertThat(effects.flushes).as("of the store, which wait for room").isEmpty();
        assertThat(shard.status(0)).isEmpty();
        effects.logFlushes.getFirst().run();
        assertThat(shard.status(0)).hasSize(1);
    }

    @Test
    void ofLostChangesThoseAreMissingThatTheLogHasNotAnyMore() {
        shard.logged().recover(GROUP, hosted(1, 10, LED_BY_B));
        shard.logged().markLostChanges(Map.of(GROUP.value(), appliedUpTo(12)));
        assertThat(effects.logBegins).containsExactly(10L);
    }

    private static StorePosition appliedUpTo(long lsn) {
        PartitionState.ChangeRecords records = PartitionState.ChangeRecords.NONE.withOwnRows();
        return new StorePosition(
                lsn,
                new PartitionState(LED_BY_B, 0, records, Optional.empty(), SplitHistory.NONE)
                        .encode());
    }

    @Test
    void whatArrivesBeforeTheStartDoesNotReplaceWhatTheLogHolds() {
        shard.logged().recover(GROUP, hosted(5));
        shard.onMessage(
                new Envelope(
                        Address.admin(B),
                        Address.storage(A),
                        new Message.HostReplica(1, replica(A, B, C))),
                0);
        shard.onTick(0);
        assertThat(effects.records).isZero();
        assertThat(effects.sent).isEmpty();
        shard.start(Map.of(), 0);
        assertThat(effects.records).isZero();
    }

    /** Neither what it promised is forgotten, nor that it may have granted a lease. */
    @Test
    void aReplicaThatWasThereBeforeTheStartIsBoundByWhatItSaidThen() {
        shard.logged().recover(GROUP, hosted(5));
        shard.logged().recover(GROUP, promised(7));
        shard.start(Map.of(), 0);
        Message inTheNextRound =
                new Message.Replication(GROUP, new GroupMessage.Prepare(new Ballot(8, C), 0));
        deliver(C, inTheNextRound);
        assertThat(takeSentTo(C))
                .containsExactly(
                        new GroupMessage.Refusal(new Ballot(8, C), new Ballot(7, B), true));
        long later = Timing.DEFAULT.leaseNanos();
        shard.onMessage(
                new Envelope(
                        Address.storage(C),
                        Address.storage(A),
                        new Message.Replication(
                                GROUP, new GroupMessage.Prepare(new Ballot(6, C), 0))),
                later);
        assertThat(takeSentTo(C))
                .containsExactly(
                        new GroupMessage.Refusal(new Ballot(6, C), new Ballot(7, B), false));
    }

    // ---- Other nodes

    private void heartbeat(NodeId node, long run, long sequence, long now) {
        shard.onMessage(
                new Envelope(
                        Address.storage(node),
                        Address.storage(A),
                        new Message.BetweenNodes(
                                new NodeMessage.Heartbeat(run, sequence, 0, List.of()))),
                now);
    }

    @Test
    void aReplicaThatSleepsIsWokenWhenItsLeadersNodeBeginsANewRun() {
        Ballot led = new Ballot(1, B);
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        heartbeat(B, 1, 1, 0);
        shard.onMessage(
                new Envelope(
                        Address.storage(B),
                        Address.storage(A),
                        new Message.Replication(
                                GROUP,
                                new GroupMessage.Accept(led, 0, Ballot.NONE, List.of(), 0, 0, 1))),
                0);
        shard.onLogSynced(effects.records, 0);
        shard.onTick(1);
        shard.onTick(2);
        effects.sent.clear();

        long second = 1_000_000_000L;
        for (long tick = 1; tick <= 20; tick++) {
            heartbeat(B, 2, tick, tick * second / 10);
            shard.onTick(tick * second / 10);
        }
        assertThat(effects.sent)
                .anyMatch(envelope ->
                        envelope.message()
                                instanceof
                                Message.Replication(GroupId group, GroupMessage.PreVote preVote));
    }

    // ---- Entries

    private static Message accept(GroupId group, byte[]... commands) {
        Ballot ballot = new Ballot(1, B);
        List<LogEntry> entries = new ArrayList<>();
        entries.add(new LogEntry(1, ballot, LogEntry.Kind.BALLOT_START, new byte[0]));
        for (byte[] command : commands) {
            entries.add(new LogEntry(entries.size() + 1, ballot, LogEntry.Kind.COMMAND, command));
        }
        return new Message.Replication(
                group,
                new GroupMessage.Accept(ballot, 0, Ballot.NONE, entries, entries.size(), 0, 1));
    }

    private static byte[] command() {
        return CommandCodec.encode(new Command.Changes(List.of()));
    }

    /** One of a later version, and one that violates an invariant. */
    static List<byte[]> badCommands() {
        Change ofAnotherPartition = new Change.Delete(KeyRange.segment(1, 2).from(), 1);
        return List.of(
                new byte[] {0x7F},
                CommandCodec.encode(new Command.Changes(List.of(ofAnotherPartition))));
    }

    @ParameterizedTest
    @MethodSource("badCommands")
    void anEntryThatCannotBeAppliedStopsItsReplicaAndNoOther(byte[] bad) {
        shard.start(Map.of(), 0);
        shard.host(
                new ReplicaDescriptor(
                        GROUP, 1, KeyRange.segment(0, 2), replica(A, B, C).members()));
        shard.host(new ReplicaDescriptor(OTHER_GROUP, 2, KeyRange.ALL, replica(A, B, C).members()));

        deliver(B, accept(GROUP, bad, command()));
        shard.flush(0);
        assertThat(effects.applyFailures).hasSize(1);
        assertThat(effects.stopped).containsExactly(GROUP);
        assertThat(effects.batches).extracting(StoreBatch::appliedLsn).containsExactly(1L);
        assertThat(shard.status(0)).extracting(ReplicaStatus::stopped).containsExactly(true, false);

        effects.sent.clear();
        deliver(C, new Message.Replication(GROUP, new GroupMessage.Prepare(new Ballot(2, C), 0)));
        shard.onLogSynced(effects.records, 0);
        assertThat(takeSentTo(C)).as("it votes no more").isEmpty();

        effects.batches.clear();
        deliver(B, accept(OTHER_GROUP, command()));
        assertThat(effects.batches).extracting(StoreBatch::appliedLsn).containsExactly(1L, 2L);
    }

    private static Message acceptUncommitted(long lsn, int bytes) {
        Ballot ballot = new Ballot(1, B);
        LogEntry entry = new LogEntry(lsn, ballot, LogEntry.Kind.COMMAND, new byte[bytes]);
        Ballot previous = lsn == 1 ? Ballot.NONE : ballot;
        return new Message.Replication(
                GROUP, new GroupMessage.Accept(ballot, lsn - 1, previous, List.of(entry), 0, 0, 1));
    }

    @Test
    void aReplicaWhoseStoreIsFarBehindTakesALimitedLogAndNoSnapshot() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        effects.storeKeepsUp = false;
        deliver(B, acceptUncommitted(1, (int) Limits.DEFAULT.uncommittedBytes()));
        deliver(B, acceptUncommitted(2, 1));
        deliver(B, chunk(0, 10, false));
        assertThat(effects.batches).isEmpty();
        assertThat(shard.status(0)).singleElement().matches(status -> status.lastLsn() == 1);

        effects.storeKeepsUp = true;
        deliver(B, acceptUncommitted(2, 1));
        assertThat(shard.status(0)).singleElement().matches(status -> status.lastLsn() == 2);
    }

    // ---- Snapshots

    private SnapshotMessage.SnapshotChunk chunk(int index, long lsn, boolean last) {
        return new SnapshotMessage.SnapshotChunk(
                GROUP,
                1L << 32,
                index,
                lsn,
                STATE,
                List.of(new StoreWrite.Put(StoreKey.change(GROUP, index), new byte[] {(byte) lsn})),
                last);
    }

    private boolean isVoid() {
        return effects.batches.getLast().appliedLsn() == 0;
    }

    @Test
    void aSnapshotOfAnotherSenderWithTheSameNumberBeginsAgain() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        deliver(B, chunk(0, 10, false));
        deliver(B, chunk(1, 10, false));
        effects.batches.clear();

        deliver(C, chunk(0, 20, false));
        assertThat(effects.batches)
                .as("what came from the first sender is cleared")
                .hasSize(2)
                .first()
                .matches(batch -> !batch.rangeDeletes().isEmpty());

        deliver(B, chunk(2, 10, true));
        assertThat(effects.batches).as("the old one goes on no more").hasSize(2);
        assertThat(isVoid()).isTrue();
    }

    @Test
    void aChunkThatComesAgainIsOnlyConfirmedAgain() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        deliver(B, chunk(0, 10, false));
        deliver(B, chunk(1, 10, false));
        effects.batches.clear();
        effects.sent.clear();

        deliver(B, chunk(0, 10, false));
        assertThat(effects.batches).isEmpty();
        assertThat(effects.sent)
                .extracting(Envelope::message)
                .containsExactly(new SnapshotMessage.ChunkAcknowledged(GROUP, 1L << 32, 0));
    }

    /** What the one before it holds would be missing. */
    @Test
    void aChunkThatOvertookTheOneBeforeItIsNotTaken() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        deliver(B, chunk(0, 10, false));
        effects.batches.clear();
        effects.sent.clear();
        deliver(B, chunk(2, 10, true));
        assertThat(effects.batches).isEmpty();
        assertThat(effects.sent).isEmpty();
    }

    @Test
    void halfASnapshotIsNotTakenForAWholeOneAfterARestart() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        deliver(B, chunk(0, 10, false));
        assertVoidAfterARestart(effects.batches.getLast());
    }

    @Test
    void theLastChunkIsConfirmedOnceItIsOnDisk() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        deliver(B, chunk(0, 10, false));
        effects.sent.clear();
        deliver(B, chunk(1, 10, true));
        deliver(B, chunk(1, 10, true));
        assertThat(effects.sent).isEmpty();
        effects.flushes.getFirst().run();
        assertThat(effects.sent)
                .extracting(Envelope::message)
                .contains(new SnapshotMessage.ChunkAcknowledged(GROUP, 1L << 32, 1));
    }

    @Test
    void noOtherSnapshotBeginsWhileAWholeOneIsFlushed() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        deliver(B, chunk(0, 10, true));
        deliver(C, chunk(0, 20, false));
        effects.sent.clear();

        effects.flushes.getFirst().run();
        assertThat(effects.sent)
                .extracting(Envelope::message)
                .contains(new SnapshotMessage.ChunkAcknowledged(GROUP, 1L << 32, 0));
        assertThat(shard.status(0)).singleElement().matches(status -> status.committedLsn() == 10);
    }

    @Test
    void aLeaderIgnoresALateSnapshot() {
        shard.start(Map.of(), 0);
        shard.host(replica(A));
        shard.onTick(0);
        shard.onLogSynced(effects.records, 0);
        assertThat(shard.status(0)).singleElement().matches(ReplicaStatus::leads);
        effects.batches.clear();

        deliver(B, chunk(0, 1_000, false));
        assertThat(effects.batches).isEmpty();
    }

    /** Else what the store lacks would fill the memory. */
    @Test
    void noWritesAreTakenWhereTheStoreDoesNotKeepUp() {
        shard.start(Map.of(), 0);
        shard.host(replica(A));
        shard.onTick(0);
        shard.onLogSynced(effects.records, 0); // It is elected,
        shard.flush(0);
        shard.onLogSynced(effects.records, 0); // and begins its ballot.
        assertThat(effects.urgencies).as("nobody is served before").containsExactly(Urgency.NOW);
        shard.onStoreApplied(GROUP, 1, 0);
        effects.storeKeepsUp = false;
        assertThat(write("a")).isInstanceOf(PartitionResponse.Unavailable.class);
        effects.storeKeepsUp = true;
        effects.diskIsFull = true;
        assertThat(write("a"))
                .as("to be told at once")
                .isInstanceOf(PartitionResponse.Refused.class);
        effects.diskIsFull = false;
        assertThat(write("b")).isInstanceOf(PartitionResponse.Written.class);

        long timeoutNanos = Timing.DEFAULT.stallNanos();
        effects.storeBehindNanos = timeoutNanos - 1;
        shard.onTick(timeoutNanos);
        assertThat(shard.status(0).getFirst().leads()).isTrue();
        effects.storeBehindNanos++;
        shard.onTick(timeoutNanos);
        assertThat(shard.status(0).getFirst().leads()).as("another node may do better").isFalse();

        shard.onTick(2 * timeoutNanos);
        shard.onLogSynced(effects.records, 2 * timeoutNanos);
        assertThat(shard.status(0).getFirst().leads()).as("it could serve nothing").isFalse();

        effects.storeBehindNanos = 0;
        long now = leadAgain(2 * timeoutNanos);
        effects.mayLead = false;
        shard.onTick(now);
        for (int i = 0; i < 100; i++) {
            assertThat(shard.status(0).getFirst().leads()).as("its clock is wrong").isFalse();
            now += Timing.DEFAULT.staggerNanos();
            shard.onTick(now);
            shard.onLogSynced(effects.records, now);
        }
    }

    @Test
    void aLeaderWhoseWalIsFullTakesNoWritesAndResignsAfterAWhile() {
        shard.start(Map.of(), 0);
        shard.host(replica(A));
        shard.onTick(0);
        shard.onLogSynced(effects.records, 0);
        shard.flush(0);
        shard.onLogSynced(effects.records, 0);
        shard.onStoreApplied(GROUP, 1, 0);
        shard.host(new ReplicaDescriptor(OTHER_GROUP, 2, KeyRange.ALL, replica(B, A, C).members()));
        fillWal(1);
        assertThat(write("a")).isInstanceOf(PartitionResponse.Unavailable.class);
        assertThat(write("b")).as("after the sync").isInstanceOf(PartitionResponse.Written.class);

        fillWal(2);
        shard.onTick(Timing.DEFAULT.stallNanos() - 1);
        assertThat(shard.status(0).getFirst().leads()).isTrue();
        shard.onTick(Timing.DEFAULT.stallNanos());
        assertThat(shard.status(0).getFirst().leads()).isFalse();
    }

    /** By an entry of another group. */
    private void fillWal(long lsn) {
        byte[] large = new byte[(int) Limits.DEFAULT.unsyncedBytes()];
        List<LogEntry> entries = List.of(new LogEntry(lsn, LED_BY_B, LogEntry.Kind.COMMAND, large));
        deliver(
                B,
                new Message.Replication(
                        OTHER_GROUP,
                        new GroupMessage.Accept(LED_BY_B, lsn - 1, LED_BY_B, entries, 0, 0, 1)));
    }

    private long leadAgain(long fromNanos) {
        long now = fromNanos;
        while (!shard.status(0).getFirst().leads()) {
            now += Timing.DEFAULT.staggerNanos();
            shard.onTick(now);
            shard.onLogSynced(effects.records, now);
        }
        return now;
    }

    private PartitionResponse write(String name) {
        AttributeValue key = new AttributeValue.S(name);
        PartitionRequest<?> write =
                new PartitionRequest.Write(
                        PlacementKey.of(key),
                        new PartitionRequest.Change.Put(Item.of(Map.of("pk", key))),
                        Optional.empty(),
                        false,
                        false,
                        false);
        deliver(B, new Message.PartitionCall(1, GROUP, write));
        effects.reads.removeLast().accept(null);
        shard.flush(0);
        shard.onLogSynced(effects.records, 0);
        return effects.sent.stream()
                .map(Envelope::message)
                .filter(Message.PartitionAnswer.class::isInstance)
                .map(answer -> ((Message.PartitionAnswer) answer).response())
                .toList()
                .getLast();
    }

    @Test
    void aFollowerIgnoresASnapshotThatItHasGotPast() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        deliver(B, accept(GROUP, command()));
        effects.batches.clear();

        deliver(B, chunk(0, 2, false));
        assertThat(effects.batches).isEmpty();
    }

    @Test
    void aSnapshotBelowWhatTheLogHasCutIsIgnored() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        deliver(B, chunk(0, 20, true));
        effects.flushes.getFirst().run();
        deliver(B, chunk(0, 30, false));
        assertThat(isVoid()).isTrue();
        effects.batches.clear();

        deliver(C, chunk(0, 10, false));
        assertThat(effects.batches).isEmpty();
    }

    /** It was said before, and the group may be idle from now on. */
    @Test
    void aReplicaIsFreshOnceASnapshotHasBroughtWhatItsLeaderSpeaksOf() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        heartbeat(B, 1, 1, 0);
        Ballot led = new Ballot(3, B);
        deliver(
                B,
                new Message.Replication(
                        GROUP, new GroupMessage.Accept(led, 10, led, List.of(), 10, 0, 1)));
        deliver(B, chunk(0, 10, true));
        deliver(B, call());
        assertThat(effects.readsDamaged).isEmpty();
        effects.flushes.getFirst().run();
        deliver(B, call());
        assertThat(effects.readsDamaged).as("it reads").hasSize(1);
    }

    /** What was in flight for long may come after a restart, when much more is committed. */
    @Test
    void aWordOfALeaderThatIsNotHeardMakesNoReplicaFresh() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        deliver(B, accept(GROUP, command()));
        shard.onStoreApplied(GROUP, 2, 0);
        deliver(B, call());
        assertThat(effects.readsDamaged).isEmpty();
        heartbeat(B, 1, 1, 0);
        deliver(B, accept(GROUP, command()));
        deliver(B, call());
        assertThat(effects.readsDamaged).as("it reads").hasSize(1);
    }

    // ---- Damage

    private static final Ballot LED_BY_B = new Ballot(1, B);

    private static Message call() {
        PlacementKey key = PlacementKey.of(new AttributeValue.S("a"));
        return new Message.PartitionCall(
                1, GROUP, new PartitionRequest.Get(key, false, Optional.empty()));
    }

    private static final GroupMessage NEEDS_SNAPSHOT = new GroupMessage.StoreEmpty(LED_BY_B);

    /** Its entries in between are gone; a store that started empty is such a one. */
    @Test
    void aReplicaWhoseStoreIsBehindItsLogNeedsASnapshot() {
        ShardSetup setup =
                new ShardSetup(A, List.of(A, B, C), 0, 2, Timing.DEFAULT, Limits.DEFAULT, 0, 0);
        StorageShard restarted = new StorageShard(setup, effects, 0);
        restarted.logged().recover(GROUP, hosted(1, 10, LED_BY_B));
        restarted.start(Map.of(), 0);
        assertThat(isVoid()).isTrue();
        restarted.onMessage(
                new Envelope(Address.storage(B), Address.storage(A), accept(GROUP, command())), 0);
        assertThat(takeSentTo(B)).contains(NEEDS_SNAPSHOT);
    }

    private void assertVoidAfterARestart(StoreBatch last) {
        takeSentTo(B);

        StorageShard restarted =
                new StorageShard(
                        new ShardSetup(
                                A, List.of(A, B, C), 0, 2, Timing.DEFAULT, Limits.DEFAULT, 0, 0),
                        effects,
                        0);
        restarted.logged().recover(GROUP, hosted(0));
        restarted.start(
                Map.of(GROUP.value(), new StorePosition(last.appliedLsn(), last.state())), 0);
        restarted.onMessage(
                new Envelope(Address.storage(B), Address.storage(A), accept(GROUP, command())), 0);
        assertThat(takeSentTo(B)).containsExactly(NEEDS_SNAPSHOT);
    }

    // ---- Dropping

    /** Also where the request comes again, and nothing is written for it. */
    @Test
    void aReplicaIsSaidToBeHostedOnceThatIsDurable() {
        shard.start(Map.of(), 0);
        for (int call = 1; call <= 2; call++) {
            shard.onMessage(
                    new Envelope(
                            Address.admin(B),
                            Address.storage(A),
                            new Message.HostReplica(call, replica(A, B, C))),
                    0);
        }
        assertThat(effects.sent)
                .noneMatch(answer -> answer.message() instanceof Message.ReplicaHosted);
        shard.onLogSynced(effects.records, 0);
        assertThat(effects.sent)
                .anyMatch(answer -> answer.message() instanceof Message.ReplicaHosted);
    }

    @Test
    void itemsAreRemovedOnceTheTombstoneIsDurable() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        shard.onLogSynced(effects.records, 0);

        deliver(B, new Message.DropReplica(1, GROUP));
        assertThat(effects.batches).isEmpty();

        effects.sent.clear();
        shard.onLogSynced(effects.records, 0);
        assertThat(effects.batches).singleElement().matches(StoreBatch::removesPosition);
        assertThat(effects.sent)
                .singleElement()
                .matches(answer -> answer.message() instanceof Message.ReplicaDropped);
    }

    /** Else the others wait for its lease to end, and then for each other. */
    @Test
    void aReplicaThatIsDroppedWhileItLeadsResigns() {
        sendSnapshot();
        Ballot led = shard.status(0).getFirst().leaderBallot();
        effects.sent.clear();
        deliver(B, new Message.DropReplica(1, GROUP));
        assertThat(takeSentTo(C)).contains(new GroupMessage.Resigned(led));
    }

    /** The node may have ended between the two. */
    @Test
    void theTombstoneIsWrittenAgainWhereTheLogWantsToLetItsSegmentGo() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        deliver(B, new Message.DropReplica(1, GROUP));
        long before = effects.records;
        shard.checkpoint(GROUP, 0);
        assertThat(effects.records).isEqualTo(before + 1);
    }

    /** See {@code Checkpoints}. */
    @Test
    void aLongLogIsWrittenAgainLaterThanItIsAskedFor() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        deliver(B, accept(GROUP, new byte[1 << 20]));
        long before = effects.records;
        shard.checkpoint(GROUP, 0);
        shard.onStoreFlushed(Map.of(), 0);
        shard.onTick(0);
        assertThat(effects.records).isEqualTo(before);
        shard.onStoreFlushed(Map.of(), 0);
        shard.onTick(0);
        assertThat(effects.records).isEqualTo(before + 1);
    }

    @Test
    void whatADroppedReplicaHasLeftInTheStoreIsRemovedAtTheNextStart() {
        shard.logged().recover(GROUP, hosted(5));
        shard.logged()
                .recover(
                        GROUP,
                        ReplicaRecordCodec.encode(
                                new ReplicaRecord.Dropped(replica(A, B, C), Optional.empty())));
        shard.start(Map.of(GROUP.value(), new StorePosition(3, STATE)), 0);
        assertThat(effects.batches).singleElement().matches(StoreBatch::removesPosition);
    }

    /** A replica that has forgotten what it promised must not come back under its name. */
    @Test
    void aGroupThatWasDroppedIsNotHostedAgain() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        deliver(B, new Message.DropReplica(1, GROUP));
        deliver(B, new Message.HostReplica(2, replica(A, B, C))); // It has come late.
        assertThat(shard.status(0)).isEmpty();
    }

    @Test
    void aGroupThatWasDroppedBeforeARestartIsNotHostedAgain() {
        shard.logged().recover(GROUP, hosted(5));
        shard.logged()
                .recover(
                        GROUP,
                        ReplicaRecordCodec.encode(
                                new ReplicaRecord.Dropped(replica(A, B, C), Optional.empty())));
        shard.start(Map.of(), 0);
        deliver(B, new Message.HostReplica(2, replica(A, B, C)));
        assertThat(shard.status(0)).isEmpty();
    }
}
