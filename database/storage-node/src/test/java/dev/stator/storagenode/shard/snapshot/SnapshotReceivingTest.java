package dev.stator.storagenode.shard.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.key.KeyRange;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MembershipMessage;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MessageCodec;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.messages.SnapshotMessage.ChunkAcknowledged;
import dev.stator.protocol.messages.SnapshotMessage.SnapshotChunk;
import dev.stator.protocol.messages.SnapshotMessage.SnapshotOffer;
import dev.stator.protocol.messages.SnapshotMessage.SnapshotWanted;
import dev.stator.protocol.partitions.GroupRanges;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.partitions.SnapshotCursor;
import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.Invariants;
import dev.stator.replication.Limits;
import dev.stator.replication.LogEntry;
import dev.stator.replication.Timing;
import dev.stator.storagenode.shard.ReplicaStatus;
import dev.stator.storagenode.shard.ShardEffects;
import dev.stator.storagenode.shard.ShardFixture;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a shard does with the offers and chunks of a snapshot whose chunks have spans. */
class SnapshotReceivingTest extends ShardFixture {
    private static final long LSN = 10;
    private static final byte[] VALUE = new byte[Limits.DEFAULT.snapshotChunkBytes()];

    private static byte[] key(int row) {
        byte[] first = StoreKey.allOf(replica(A)).getFirst().from();
        byte[] key = Arrays.copyOf(first, first.length + 1);
        key[first.length] = (byte) row;
        return key;
    }

    /** Behind so many rows. */
    private static SnapshotCursor cursor(int rows) {
        return rows == 0
                ? SnapshotCursor.START
                : new SnapshotCursor(StoreRange.after(key(rows - 1)), LSN, STATE);
    }

    private static SnapshotChunk chunk(long id, int index, int row) {
        List<StoreWrite> rows = List.of(new StoreWrite.Put(key(row), VALUE));
        return new SnapshotChunk(GROUP, id, index, LSN, STATE, rows, false)
                .spanning(cursor(row), cursor(row + 1).key(), List.of());
    }

    private <T> List<T> sent(Class<T> kind) {
        return effects.sent.stream()
                .map(Envelope::message)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    private List<Integer> taken() {
        return sent(ChunkAcknowledged.class).stream().map(ChunkAcknowledged::index).toList();
    }

    /** What the shard says that it has. */
    private Optional<SnapshotCursor> offer(long id) {
        effects.sent.clear();
        deliver(B, new SnapshotOffer(GROUP, id, LSN));
        return sent(SnapshotWanted.class).stream().map(SnapshotWanted::cursor).findFirst();
    }

    private void receive(int rows) {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        assertThat(offer(1)).contains(SnapshotCursor.START);
        for (int row = 0; row < rows; row++) {
            deliver(B, chunk(1, row, row));
        }
    }

    /** A row that stays, such as that of a prepared item, would count as one of the snapshot. */
    @Test
    void theFirstChunkDeletesAllThatASnapshotBrings() {
        receive(1);

        assertThat(effects.batches.getFirst().rangeDeletes())
                .extracting(RangeDelete::range)
                .usingRecursiveFieldByFieldElementComparator()
                .containsExactlyElementsOf(StoreKey.allOf(replica(A)));
    }

    @Test
    void chunksThatOvertakeEachOtherAreWrittenInTheirOrder() {
        receive(0);
        deliver(B, chunk(1, 2, 2));
        deliver(B, chunk(1, 1, 1));
        assertThat(effects.batches).isEmpty();
        deliver(B, chunk(1, 0, 0));
        assertThat(taken()).containsExactly(0, 1, 2);
    }

    @Test
    void aChunkThatIsNotWhatWasReadIsLeftForItsRepetition() {
        receive(1);
        SnapshotChunk intact = chunk(1, 1, 1);
        byte[] value = VALUE.clone();
        value[7] ^= 1;
        List<StoreWrite> rows = List.of(new StoreWrite.Put(key(1), value));
        deliver(B, new SnapshotChunk(GROUP, 1, 1, LSN, STATE, rows, false, intact.span()));
        assertThat(taken()).containsExactly(0);
        deliver(B, intact);
        assertThat(taken()).containsExactly(0, 1);
    }

    @Test
    void aChunkWithARowOfAnotherGroupWritesNothing() {
        receive(1);
        effects.batches.clear();
        List<StoreWrite> rows =
                List.of(new StoreWrite.Put(StoreKey.metadata(GroupId.SYSTEM), VALUE));
        SnapshotChunk foreign =
                new SnapshotChunk(GROUP, 1, 1, LSN, STATE, rows, false)
                        .spanning(cursor(1), cursor(2).key(), List.of());

        assertThatThrownBy(() -> deliver(B, foreign)).isInstanceOf(Invariants.Violation.class);
        assertThat(effects.batches).isEmpty();
    }

    @Test
    void aBatchDoesNotKeepTheMessageOfItsRows() {
        receive(0);
        byte[] message =
                MessageCodec.encode(
                        new Envelope(Address.storage(B), Address.storage(A), chunk(1, 0, 0)));
        deliver(B, MessageCodec.decode(message).message());
        assertThat(effects.batches.getLast().writes())
                .singleElement()
                .isInstanceOfSatisfying(
                        StoreWrite.Put.class,
                        put -> assertThat(put.value().array().length).isEqualTo(VALUE.length));
    }

    @Test
    void aTransferGoesOnFromExactlyWhatIsThere() {
        receive(2);
        assertThat(offer(2)).contains(cursor(2));
        deliver(B, chunk(2, 0, 3));
        assertThat(taken()).isEmpty();
        assertThat(offer(3)).contains(cursor(2));
        assertThat(offer(2)).as("a late offer").isEmpty();
        deliver(B, chunk(3, 0, 2));
        assertThat(taken()).containsExactly(0);
    }

    @Test
    void noFileIsBegunBeforeTheVoidPositionIsOnDisk() {
        receive(SnapshotWriter.BATCHED_CHUNKS + 1);
        assertThat(effects.files).isEmpty();
        effects.flushes.removeLast().run();
        assertThat(effects.files).hasSize(1);
    }

    @Test
    void aFileThatCannotBeWrittenIsGivenUpAndItsRowsComeAgain() {
        receive(SnapshotWriter.BATCHED_CHUNKS + 1);
        effects.flushes.removeLast().run();
        effects.files.getFirst().failed.run();
        assertThat(effects.files.getFirst().discarded).isTrue();
        assertThat(offer(2)).contains(cursor(SnapshotWriter.BATCHED_CHUNKS));
    }

    @ParameterizedTest
    @CsvSource({"6, true", "5, false"})
    void aSenderThatUnderstandsItIsNotifiedOfAFileThatCannotBeWritten(
            int level, boolean isNotified) {
        effects.featureLevel = level;
        receive(SnapshotWriter.BATCHED_CHUNKS + 1);
        effects.flushes.removeLast().run();
        effects.sent.clear();
        effects.files.getFirst().failed.run();
        assertThat(sent(SnapshotMessage.SnapshotRefused.class))
                .isEqualTo(
                        isNotified
                                ? List.of(new SnapshotMessage.SnapshotRefused(GROUP, 1))
                                : List.of());
    }

    @Test
    void theFileOfATransferThatHasBecomeUnresponsiveIsGivenUp() {
        receive(SnapshotWriter.BATCHED_CHUNKS + 1);
        effects.flushes.removeLast().run();
        effects.files.getFirst().appended.run();
        shard.onTick(Timing.DEFAULT.stallNanos());
        assertThat(effects.files.getFirst().discarded).isFalse();
        shard.onTick(2 * Timing.DEFAULT.stallNanos());
        assertThat(effects.files.getFirst().discarded).isTrue();
    }

    @Test
    void aDroppedReplicaLeavesNoFile() {
        receive(SnapshotWriter.BATCHED_CHUNKS + 1);
        effects.flushes.removeLast().run();
        deliver(B, new Message.DropReplica(1, GROUP));
        assertThat(effects.files.getFirst().discarded).isTrue();
    }

    @Test
    void aFullDiskTakesOnlyTheChunkThatMakesSpace() {
        effects.diskIsFull = true;
        receive(2);
        assertThat(taken()).containsExactly(0);
        effects.diskIsFull = false;
        shard.onTick(0);
        assertThat(taken()).containsExactly(0, 1);
    }

    @Test
    void aBusyShardTakesRowsAtItsRate() {
        receive(0);
        for (int i = 0; i < SnapshotPacer.BUSY_EVENTS; i++) {
            deliver(B, new Message.PartitionCall(i, GROUP, new PartitionRequest.FindKeptChanges()));
        }
        deliver(B, chunk(1, 0, 0));
        deliver(B, chunk(1, 1, 1));
        long pauseNanos = VALUE.length * 1_000_000_000L / SnapshotPacer.BYTES_PER_SECOND;
        shard.onTick(pauseNanos / 2);
        assertThat(taken()).containsExactly(0);
        shard.onTick(pauseNanos * 2);
        assertThat(taken()).containsExactly(0, 1);
    }

    @Test
    void anIdleShardKeepsToItsRateWhileASenderIsBusy() {
        receive(0);
        deliver(C, new SnapshotMessage.SenderBusy(GROUP, 7));
        for (int row = 0; row < 4; row++) {
            deliver(B, chunk(1, row, row));
        }
        assertThat(taken()).containsExactly(0);
        shard.onTick(3_000_000_000L);
        assertThat(taken()).containsExactly(0, 1, 2, 3);
    }

    /** The node was stopped while it joined the group. */
    private void startWithAPart() {
        ReplicaRecord tombstone =
                new ReplicaRecord.Dropped(
                        replica(A, B, C), Optional.of(ReplicaRecord.Removal.NOTHING));
        shard.logged().recover(GROUP, ReplicaRecordCodec.encode(tombstone));
        shard.start(Map.of(GROUP.value(), cursor(2).asPosition()), 0);
    }

    private void letPartsExpire() {
        shard.onTick(SnapshotReceiver.STALLS_UNTIL_REMOVAL * Timing.DEFAULT.stallNanos());
    }

    @Test
    void aNewMemberGoesOnAfterARestartAndDeletesWhatLiesAboveItsCursor() {
        startWithAPart();
        deliver(B, new MembershipMessage.JoinGroup(replica(A, B, C)));
        letPartsExpire();
        assertThat(effects.batches).isEmpty();
        assertThat(offer(1)).contains(cursor(2));
        deliver(B, chunk(1, 0, 2));
        assertThat(effects.batches.getFirst().rangeDeletes().getFirst().range().from())
                .isEqualTo(cursor(2).key());
    }

    @Test
    void aPartThatNobodyAsksForIsRemoved() {
        startWithAPart();
        assertThat(effects.batches).isEmpty();
        letPartsExpire();
        assertThat(effects.batches).singleElement().matches(StoreBatch::removesPosition);
        deliver(B, new MembershipMessage.JoinGroup(replica(A, B, C)));
        assertThat(offer(1)).contains(SnapshotCursor.START);
    }

    @Test
    void theTombstoneOfAPartStaysWhileThePartDoes() {
        startWithAPart();
        GroupRanges ended = new GroupRanges(List.of(new GroupRanges.Range(5, 9)));

        deliver(B, new MetadataMessage.GroupsEnded(ended));
        List.copyOf(effects.flushes).forEach(Runnable::run);

        assertThat(shard.tombstones()).hasSize(1);
    }

    @Test
    void aStoreThatIsBehindIsGivenNoRows() {
        effects.storeKeepsUp = false;
        receive(1);
        assertThat(effects.batches).isEmpty();

        effects.storeKeepsUp = true;
        shard.onTick(0);
        assertThat(taken()).containsExactly(0);
    }

    @Test
    void chunksBeyondTheWindowAreNotKept() {
        receive(0);
        deliver(B, chunk(1, SnapshotTransfer.WINDOW, SnapshotTransfer.WINDOW));

        for (int row = 0; row < SnapshotTransfer.WINDOW; row++) {
            deliver(B, chunk(1, row, row));
        }

        assertThat(taken()).hasSize(SnapshotTransfer.WINDOW);
    }

    @Test
    void aFullFileIsIngestedAndOnlyThenTheCursorMoves() {
        ShardEffects.ScriptedFile file = beginFile();
        int rows = SnapshotWriter.BATCHED_CHUNKS + 1;
        for (file.appended.run(); file.finished == null; file.appended.run()) {
            assertThat(rows).isLessThan(SnapshotWriter.BATCHED_CHUNKS + SnapshotWriter.FILE_CHUNKS);
            deliver(B, chunk(1, rows, rows));
            rows++;
        }
        assertThat(effects.batches).isEmpty();

        Objects.requireNonNull(file.finished).run();

        assertThat(file.ingested).isTrue();
        assertThat(effects.batches.getLast().state()).isEqualTo(cursor(rows).asPosition().state());
    }

    @Test
    void aFlushThatOutlastsItsReplicaBeginsNoFile() {
        receive(SnapshotWriter.BATCHED_CHUNKS + 1);
        Runnable flushed = effects.flushes.removeLast();
        deliver(B, new Message.DropReplica(1, GROUP));

        flushed.run();

        assertThat(effects.files).isEmpty();
    }

    /** A file has taken the rows of one chunk, and has not said so yet. */
    private ShardEffects.ScriptedFile beginFile() {
        receive(SnapshotWriter.BATCHED_CHUNKS + 1);
        effects.flushes.removeLast().run();
        effects.batches.clear();
        return effects.files.getFirst();
    }

    @Test
    void theLastChunkWaitsForTheFileBeforeIt() {
        ShardEffects.ScriptedFile file = beginFile();
        int row = SnapshotWriter.BATCHED_CHUNKS + 1;
        List<StoreWrite> rows = chunk(1, row, row).writes();
        deliver(
                B,
                new SnapshotChunk(GROUP, 1, row, LSN, STATE, rows, true)
                        .spanning(cursor(row), cursor(row + 1).key(), List.of()));
        assertThat(file.finished).isNull();
        file.appended.run();
        assertThat(effects.batches).isEmpty();
        assertThat(offer(2)).as("while it is completed").isEmpty();

        Objects.requireNonNull(file.finished).run();

        assertThat(file.ingested).isTrue();
        assertThat(effects.batches.getLast().appliedLsn()).isEqualTo(LSN);
        assertThat(effects.batches.getLast().writes()).hasSize(1);
    }

    @Test
    void noFileOvertakesChangesThatAreNotOnDisk() {
        int row = SnapshotWriter.BATCHED_CHUNKS + 1;
        ShardEffects.ScriptedFile file = beginFile();
        file.appended.run();
        deliver(
                B,
                new SnapshotChunk(GROUP, 1, row, LSN, STATE, List.of(), false)
                        .spanning(cursor(row), cursor(row).key(), List.of()));
        Objects.requireNonNull(file.finished).run();

        deliver(B, chunk(1, row + 1, row));
        assertThat(effects.files).hasSize(1);

        effects.flushes.removeLast().run();
        assertThat(effects.files).hasSize(2);
    }

    @Test
    void afterAFileThatFailedTheNextTransferIsTaken() {
        beginFile().failed.run();
        offer(2);

        deliver(B, chunk(2, 0, SnapshotWriter.BATCHED_CHUNKS));

        assertThat(taken()).containsExactly(0);
    }

    @Test
    void aChunkOfAnEarlierTransferIsNotTaken() {
        receive(1);
        offer(2);

        deliver(B, chunk(1, 0, 1));
        deliver(B, chunk(1, 0, 0));

        assertThat(taken()).isEmpty();
    }

    @Test
    void aTransferThatIsHeardMayTakeLong() {
        receive(1);
        long lateNanos = 2 * Timing.DEFAULT.stallNanos();
        shard.onMessage(
                new Envelope(Address.storage(B), Address.storage(A), chunk(1, 1, 1)),
                lateNanos - 1);
        shard.onTick(lateNanos);

        deliver(B, chunk(1, 2, 2));

        assertThat(taken()).containsExactly(0, 1, 2);
    }

    @Test
    void aReplicaThatHasCaughtUpSinceTheOfferKeepsItsItems() {
        receive(0);
        Ballot led = new Ballot(1, B);
        List<LogEntry> log =
                LongStream.rangeClosed(1, LSN)
                        .mapToObj(lsn ->
                                new LogEntry(lsn, led, LogEntry.Kind.BALLOT_START, new byte[0]))
                        .toList();
        answer(new GroupMessage.Accept(led, 0, Ballot.NONE, log, LSN, 0, 1), 0);

        deliver(B, chunk(1, 0, 0));

        assertThat(shard.status(0)).singleElement().matches(ReplicaStatus::hasItems);
        assertThat(offer(2)).isEmpty();
    }

    @Test
    void aNewMemberGetsNoRowsBeforeItsLogSaysWhoseTheyAre() {
        shard.start(Map.of(), 0);
        deliver(B, new MembershipMessage.JoinGroup(replica(A, B, C)));
        offer(1);
        deliver(B, chunk(1, 0, 0));
        assertThat(effects.batches).isEmpty();

        shard.onLogSynced(effects.records, 0);
        shard.onTick(0);
        assertThat(taken()).containsExactly(0);
    }

    @Test
    void aPartWhoseKeysAnotherReplicaClearsIsNoneAnyMore() {
        startWithAPart();

        ownership().remove(new ReplicaDescriptor(OTHER_GROUP, 1, KeyRange.ALL, List.of()));
        deliver(B, new MembershipMessage.JoinGroup(replica(A, B, C)));

        assertThat(effects.batches.getFirst().state()).isEqualTo(StorePosition.NO_STORE.state());
        assertThat(offer(1)).contains(SnapshotCursor.START);
    }

    @Test
    void aPartOutlastsTheFirstTicks() {
        startWithAPart();

        shard.onTick(Timing.DEFAULT.stallNanos());

        assertThat(effects.batches).isEmpty();
    }

    @Test
    void aSnapshotThatMakesNoMemberLeavesAVoidPosition() {
        shard.logged().logsLostUpTo(GROUP);
        receive(0);
        shard.onLogSynced(effects.records, 0);

        deliver(B, new SnapshotChunk(GROUP, 1, 0, LSN, STATE, List.of(), true));
        effects.flushes.removeLast().run();

        assertThat(effects.batches.getLast().state()).isEqualTo(StorePosition.NO_STORE.state());
    }
}
