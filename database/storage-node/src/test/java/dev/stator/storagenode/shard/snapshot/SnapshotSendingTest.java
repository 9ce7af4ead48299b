package dev.stator.storagenode.shard.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.partitions.SnapshotCursor;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.Limits;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.storagenode.shard.ShardEffects;
import dev.stator.storagenode.shard.ShardFixture;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a shard sends where a member of a group that it leads needs a snapshot. */
class SnapshotSendingTest extends ShardFixture {
    @Test
    void aSnapshotEndsWhereItMeetsDamage() {
        ShardEffects.ScriptedView view = sendSnapshot();
        Objects.requireNonNull(view.damaged).accept("a block");
        assertThat(view.open).isFalse();
        shard.flush(0);
        assertThat(shard.status(0))
                .singleElement()
                .matches(status -> status.hasItems() && status.damaged());
    }

    @Test
    void aSnapshotOfOneWhoLeadsNoMoreEndsWhenItsReadIsDone() {
        ShardEffects.ScriptedView view = sendSnapshot();
        shard.resignAll(0);
        shard.onTick(0);
        assertThat(view.open).as("it is read").isTrue();
        effects.sent.clear();
        Objects.requireNonNull(view.then).run();
        assertThat(view.open).isFalse();
        assertThat(effects.sent).isEmpty();
    }

    /** Its first chunk gets no answer: the follower has what it lacked from an earlier one. */
    @Test
    void aSnapshotThatIsWantedNoMoreMakesSpaceForOthers() {
        ShardEffects.ScriptedView view = sendSnapshot();
        while (effects.sent.stream()
                .noneMatch(each -> each.message() instanceof SnapshotMessage.SnapshotChunk)) {
            Objects.requireNonNull(view.then).run();
        }
        shard.onTick(0);
        assertThat(view.open).as("it is wanted").isTrue();

        Ballot led = shard.status(0).getFirst().leaderBallot();
        deliver(C, new Message.Replication(GROUP, new GroupMessage.Accepted(led, 1, 0, 0, 0)));
        shard.onTick(0);
        assertThat(view.open).isFalse();
    }

    private SnapshotMessage.SnapshotChunk lastChunk() {
        return effects.sent.stream()
                .map(Envelope::message)
                .filter(SnapshotMessage.SnapshotChunk.class::isInstance)
                .map(SnapshotMessage.SnapshotChunk.class::cast)
                .toList()
                .getLast();
    }

    @Test
    void aMemberThatNeedsAnotherSnapshotGetsOne() {
        ShardEffects.ScriptedView view = sendSnapshot();
        Ballot led = shard.status(0).getFirst().leaderBallot();
        while (view.reads > 0) {
            view.reads--;
            Objects.requireNonNull(view.then).run();
        }
        SnapshotMessage.SnapshotChunk last = lastChunk();
        assertThat(last.last()).isTrue();
        deliver(C, new SnapshotMessage.ChunkAcknowledged(GROUP, last.snapshotId(), last.index()));
        assertThat(view.open).isFalse();

        deliver(C, new Message.Replication(GROUP, new GroupMessage.Accepted(led, 1, 1, 1, 0)));
        deliver(
                C,
                new Message.Replication(
                        GROUP, new GroupMessage.Behind(led, GroupMessage.Behind.NO_LOG, 0)));
        acceptOffers();
        assertThat(effects.views).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"6, true, true", "6, false, false", "4, true, false"})
    void aBusySenderSaysSoWhereReceiversUnderstandIt(int level, boolean isBusy, boolean says) {
        ShardEffects.ScriptedView view = sendSnapshot();
        effects.featureLevel = level;
        for (int i = 0; isBusy && i < SnapshotPacer.BUSY_EVENTS; i++) {
            deliver(B, new Message.PartitionCall(i, GROUP, new PartitionRequest.FindKeptChanges()));
        }
        nextChunk(view);
        assertThat(effects.sent.getFirst().message() instanceof SnapshotMessage.SenderBusy)
                .isEqualTo(says);
    }

    @ParameterizedTest
    @CsvSource({"false, 8", "true, 2"})
    void aBusySenderSendsSmallerChunks(boolean isBusy, int rows) {
        for (int i = 0; i < 20; i++) {
            byte[] key = StoreKey.of(1, PlacementKey.of(new AttributeValue.S("k" + i)));
            effects.rows.put(key, new byte[Limits.DEFAULT.snapshotChunkBytes() / 8]);
        }
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        var behind = new GroupMessage.Behind(lead(), GroupMessage.Behind.NO_LOG, 0);
        deliver(C, new Message.Replication(GROUP, behind));
        SnapshotMessage offer =
                effects.sent.stream()
                        .map(Envelope::message)
                        .filter(SnapshotMessage.SnapshotOffer.class::isInstance)
                        .map(SnapshotMessage.class::cast)
                        .findFirst()
                        .orElseThrow();
        for (int i = 0; isBusy && i < SnapshotPacer.BUSY_EVENTS; i++) {
            deliver(B, new Message.PartitionCall(i, GROUP, new PartitionRequest.FindKeptChanges()));
        }
        deliver(
                C,
                new SnapshotMessage.SnapshotWanted(
                        GROUP, offer.snapshotId(), SnapshotCursor.START));
        assertThat(nextChunk(effects.views.getLast()).writes()).hasSize(rows);
    }

    /** Reads on until a chunk leaves. */
    private SnapshotMessage.SnapshotChunk nextChunk(ShardEffects.ScriptedView view) {
        effects.sent.clear();
        while (effects.sent.isEmpty()) {
            Objects.requireNonNull(view.then).run();
        }
        return lastChunk();
    }

    @Test
    void atTheFirstLevelASnapshotLeavesChunkByChunkUntilAllIsSent() {
        effects.featureLevel = FeatureLevel.FIRST;
        for (int i = 0; i < 20; i++) {
            byte[] key = StoreKey.of(1, PlacementKey.of(new AttributeValue.S("k" + i)));
            effects.rows.put(key, new byte[Limits.DEFAULT.snapshotChunkBytes() / 4]);
        }
        ShardEffects.ScriptedView view = sendSnapshot();
        List<byte[]> keys = new ArrayList<>();
        SnapshotMessage.SnapshotChunk chunk = nextChunk(view);
        while (!chunk.last()) {
            chunk.writes().forEach(write -> keys.add(write.key()));
            deliver(
                    C,
                    new SnapshotMessage.ChunkAcknowledged(
                            GROUP, chunk.snapshotId(), chunk.index()));
            chunk = nextChunk(view);
            int reads = view.reads;
            deliver(
                    C,
                    new SnapshotMessage.ChunkAcknowledged(
                            GROUP, chunk.snapshotId(), chunk.index() - 1));
            assertThat(view.reads).as("read for a piece that was taken before").isEqualTo(reads);
        }
        chunk.writes().forEach(write -> keys.add(write.key()));
        assertThat(keys).containsExactlyElementsOf(effects.rows.keySet());
    }

    @Test
    void aChunkThatIsNotAnsweredIsSentAgainForAWhile() {
        ShardEffects.ScriptedView view = sendSnapshot();
        Ballot led = shard.status(0).getFirst().leaderBallot();
        deliver(B, new Message.Replication(GROUP, new GroupMessage.Accepted(led, 1, 1, 1, 0)));
        shard.onStoreApplied(GROUP, 1, 0);
        SnapshotMessage.SnapshotChunk chunk = nextChunk(view);
        effects.sent.clear();
        shard.onTick(2 * Timing.DEFAULT.retransmitNanos());
        assertThat(lastChunk()).isEqualTo(chunk);
        shard.onTick(Timing.DEFAULT.stallNanos());
        assertThat(shard.status(0).getFirst().leads()).isTrue();
        assertThat(view.open).isFalse();
    }

    /**
     * A receiver that has a chunk of one snapshot would mistake another of the same number for it.
     */
    @Test
    void numbersOfSnapshotsAndCallsAreUsedInOneRunOnly() {
        ShardEffects.ScriptedView view = sendSnapshot();
        while (view.reads > 0) {
            view.reads--;
            Objects.requireNonNull(view.then).run();
        }
        assertThat(lastChunk().snapshotId()).isBetween(1L << 32, 2L << 32);
        assertThat(context().newCallId()).isBetween(1L << 40, 2L << 40);
    }

    @Test
    void aShardThatEndsLeavesNoViewOpen() {
        ShardEffects.ScriptedView view = sendSnapshot();
        shard.close();
        assertThat(view.open).isFalse();
    }

    private <T> List<T> sent(Class<T> kind) {
        return effects.sent.stream()
                .map(Envelope::message)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    /** Offers C a snapshot of twenty chunks, and returns its number. */
    private long offer() {
        return offer(true);
    }

    private long offer(boolean hasCommitted) {
        for (int i = 0; i < 20; i++) {
            byte[] key = StoreKey.of(1, PlacementKey.of(new AttributeValue.S("k" + i)));
            effects.rows.put(key, new byte[Limits.DEFAULT.snapshotChunkBytes()]);
        }
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        Ballot led = lead();
        if (hasCommitted) {
            answer(new GroupMessage.Accepted(led, 1, 1, 0, 0), 0);
            shard.onStoreApplied(GROUP, 1, 0);
        }
        deliver(
                C,
                new Message.Replication(
                        GROUP, new GroupMessage.Behind(led, GroupMessage.Behind.NO_LOG, 0)));
        return sent(SnapshotMessage.SnapshotOffer.class).getFirst().snapshotId();
    }

    /** The chunks that leave upon a message of C. */
    private List<SnapshotMessage.SnapshotChunk> chunksAfter(
            SnapshotMessage message, long nowNanos) {
        effects.sent.clear();
        shard.onMessage(new Envelope(Address.storage(C), Address.storage(A), message), nowNanos);
        for (ShardEffects.ScriptedView view : effects.views) {
            while (view.reads > 0) {
                view.reads--;
                Objects.requireNonNull(view.then).run();
            }
        }
        return sent(SnapshotMessage.SnapshotChunk.class);
    }

    private long begin() {
        long id = offer();
        assertThat(
                        chunksAfter(
                                new SnapshotMessage.SnapshotWanted(GROUP, id, SnapshotCursor.START),
                                0))
                .hasSize(SnapshotTransfer.WINDOW);
        return id;
    }

    @Test
    void onlyWhatIsTakenOfThisSnapshotLeavesTheWindow() {
        long id = begin();

        assertThat(chunksAfter(new SnapshotMessage.ChunkAcknowledged(GROUP, id - 1, 3), 0))
                .isEmpty();
        assertThat(chunksAfter(new SnapshotMessage.ChunkAcknowledged(GROUP, id, 0), 0)).hasSize(1);
    }

    @Test
    void aSnapshotThatGetsOnMayTakeLong() {
        long id = begin();
        long lateNanos = Timing.DEFAULT.stallNanos();

        chunksAfter(new SnapshotMessage.ChunkAcknowledged(GROUP, id, 0), lateNanos - 1);
        shard.onTick(lateNanos);

        assertThat(effects.views.getFirst().open).isTrue();
    }

    @Test
    void theLogIsKeptForASnapshotUntilItIsRefused() {
        long id = begin();
        HostedReplica leader = replicas().member(GROUP).orElseThrow();
        leader.forceTruncation(0);
        assertThat(leader.retainedLog().forSnapshotBytes()).isPositive();

        deliver(C, new SnapshotMessage.SnapshotRefused(GROUP, id));
        leader.forceTruncation(Timing.DEFAULT.stallNanos());

        assertThat(effects.views.getFirst().open).isFalse();
        assertThat(leader.retainedLog().forSnapshotBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void aSnapshotGoesOnFromACursorUnlessThatIsAheadOfTheStore(long lsn, boolean goesOn) {
        long id = offer();
        SnapshotCursor held = new SnapshotCursor(effects.rows.lastKey(), lsn, STATE);

        var chunks = chunksAfter(new SnapshotMessage.SnapshotWanted(GROUP, id, held), 0);

        assertThat(chunks).flatMap(SnapshotMessage.SnapshotChunk::writes).hasSize(goesOn ? 1 : 0);
        assertThat(effects.views.getFirst().open).isEqualTo(goesOn);
    }

    /** With the third member lost, nothing is committed before this receiver has its items. */
    @Test
    void aSnapshotStartsOverFromACursorThatThisLeaderHasYetToCommit() {
        long id = offer(false);
        SnapshotCursor held = new SnapshotCursor(effects.rows.lastKey(), 1, STATE);

        var chunks = chunksAfter(new SnapshotMessage.SnapshotWanted(GROUP, id, held), 0);

        assertThat(chunks).hasSize(SnapshotTransfer.WINDOW);
        assertThat(chunks.getFirst().span().orElseThrow().from().isStart()).isTrue();
    }

    @Test
    void anOfferThatIsLostIsRepeated() {
        long id = offer();
        effects.sent.clear();

        shard.onTick(2 * Timing.DEFAULT.retransmitNanos());

        assertThat(sent(SnapshotMessage.SnapshotOffer.class))
                .singleElement()
                .matches(again -> again.snapshotId() == id);
    }

    @Test
    void aShardSendsFewSnapshotsAtATimeAndOneToAMember() {
        sendSnapshot();
        HostedReplica leader = replicas().member(GROUP).orElseThrow();
        leader.snapshotNeeded(C);
        acceptOffers();
        assertThat(effects.views).hasSize(1);

        for (int node = 0; node < SnapshotSender.TRANSFERS_MAX; node++) {
            leader.snapshotNeeded(new NodeId(1, node));
        }
        acceptOffers();
        assertThat(effects.views).hasSize(SnapshotSender.TRANSFERS_MAX);
    }
}
