package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.blindDelete;
import static dev.stator.storagenode.partition.Requests.blindPut;
import static dev.stator.storagenode.partition.Requests.delete;
import static dev.stator.storagenode.partition.Requests.item;
import static dev.stator.storagenode.partition.Requests.key;
import static dev.stator.storagenode.partition.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableSchema;
import dev.stator.protocol.clock.ClockJumps;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.format.StreamEntry;
import dev.stator.protocol.items.ItemChange;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionRequest.Finish;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.PartitionResponse.TimestampRejected;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.replication.LogEntry;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The times that a leader gives and promises. Each has a case for each thing that can decide it,
 * and the expected value is written out. The clock shows 100,000,000 µs unless a case sets it.
 */
class WriteTimesTest {
    private static final TransactionId ID = new TransactionId(1, 1);

    private final LeaderFixture leader = new LeaderFixture();
    private final ScriptedHost host = leader.host;

    /** The shortcuts that a write of the key "a" can take. */
    enum Way {
        PUT(put("a", 1), false),
        BLIND_PUT(blindPut("a", 1), false),
        BLIND_DELETE(blindDelete("a"), false),
        PUT_OF_BATCH(put("a", 1), true),
        BLIND_PUT_OF_BATCH(blindPut("a", 1), true),
        BLIND_DELETE_OF_BATCH(blindDelete("a"), true);

        @SuppressWarnings("ImmutableEnumChecker") // Nothing changes a request.
        private final Write write;

        private final boolean isOfBatch;

        Way(Write write, boolean isOfBatch) {
            this.write = write;
            this.isOfBatch = isOfBatch;
        }
    }

    /** Stores "a" and "b" at 50 s. */
    @BeforeEach
    void storeItems() {
        clock(50_000);
        leader.call(put("a", 0));
        leader.call(put("b", 0));
        clock(100_000);
    }

    private void clock(long millis) {
        host.wallClockMillis = millis;
    }

    private void at(long millis, Runnable step) {
        clock(millis);
        step.run();
        clock(100_000);
    }

    private void evaluate() {
        leader.flush();
        host.completeReads();
        leader.flush();
    }

    private void propose(PartitionRequest<?> request) {
        leader.send(request);
        evaluate();
    }

    private PartitionState state() {
        return PartitionState.decode(host.state);
    }

    /** Makes the leader look through its items at 50 s, and log their bound. */
    private void boundTimestamps() {
        at(
                50_000,
                () -> {
                    leader.call(blindPut("first", 0));
                    leader.call(blindPut("second", 0));
                });
        assertThat(state().timestampBoundMicros()).isEqualTo(50_000_000);
    }

    private long timestampBy(Way way) {
        if (way.isOfBatch) {
            leader.sendBatch(way.write);
        } else {
            leader.send(way.write);
        }
        evaluate();
        var changes = (Command.Changes) CommandCodec.decode(leader.log.getLast().payload());
        assertThat(changes.changes().getLast().key()).isEqualTo(key("a"));
        return changes.changes().getLast().timestampMicros();
    }

    private static Prepare prepare(String pk, long micros, @Nullable Change change) {
        return new Prepare(
                key(pk),
                new TransactionIntent(ID, "id", micros),
                Optional.ofNullable(change),
                Optional.empty(),
                false,
                false);
    }

    private void transact(String pk, long micros, @Nullable Change change) {
        assertThat(leader.call(prepare(pk, micros, change))).isInstanceOf(Written.class);
        leader.call(new Finish(key(pk), ID, true));
    }

    private void putByAnotherLeader(String pk, long micros) {
        leader.partition.stopLeading();
        var put = new Command.Change.Put(key(pk), StoredItem.of(item(pk, 1), micros, 6));
        leader.append(
                LogEntry.Kind.COMMAND, CommandCodec.encode(new Command.Changes(List.of(put))));
        leader.lead();
    }

    private void restart() {
        leader.partition.close();
        leader.partition = leader.over(new ItemCache(0));
        leader.lead();
        host.completeScans();
    }

    // ---- The timestamp of a write

    @ParameterizedTest
    @EnumSource
    void aTimestampIsTheClock(Way way) {
        boundTimestamps();
        assertThat(timestampBy(way)).isEqualTo(100_000_000);
    }

    @ParameterizedTest
    @EnumSource
    void aTimestampIsAboveAStoredItemOfTheSameMillisecond(Way way) {
        boundTimestamps();
        leader.call(put("a", 2));

        assertThat(timestampBy(way)).isEqualTo(100_000_001);
    }

    @ParameterizedTest
    @EnumSource
    void aTimestampIsAboveAStoredItemThatIsAhead(Way way) {
        boundTimestamps();
        at(103_000, () -> leader.call(put("a", 2)));

        assertThat(timestampBy(way)).isEqualTo(103_000_001);
    }

    @ParameterizedTest
    @EnumSource
    void aTimestampIsAboveTheLatestItemOfASharedEntryAfterARestart(Way way) {
        boundTimestamps();
        at(103_000, () -> leader.call(put("a", 2)));
        leader.sendBatch(put("x", 1), put("a", 3), put("y", 1));
        evaluate();
        leader.applyAll();
        restart();

        assertThat(timestampBy(way)).isEqualTo(103_000_002);
    }

    @ParameterizedTest
    @EnumSource
    void aTimestampIsAboveAnItemThatIsOnlyCommitted(Way way) {
        boundTimestamps();
        at(103_000, () -> propose(put("a", 2)));
        leader.partition.apply(leader.log.getLast());

        assertThat(timestampBy(way)).isEqualTo(103_000_001);
    }

    @ParameterizedTest
    @EnumSource
    void aTimestampIsAboveAnItemThatIsOnlyProposed(Way way) {
        boundTimestamps();
        at(103_000, () -> propose(put("a", 2)));

        assertThat(timestampBy(way)).isEqualTo(103_000_001);
    }

    @ParameterizedTest
    @EnumSource
    void aTimestampIsAboveATransactionThatHasCheckedTheItem(Way way) {
        boundTimestamps();
        transact("a", 104_000_500, null);

        assertThat(timestampBy(way)).isEqualTo(104_000_501);
    }

    @ParameterizedTest
    @EnumSource
    void aTimestampIsAboveAnotherKeysDeleteAfterARestart(Way way) {
        boundTimestamps();
        at(105_000, () -> leader.call(delete("b")));
        restart();

        assertThat(timestampBy(way)).isEqualTo(105_000_001);
    }

    @ParameterizedTest
    @EnumSource
    void aTimestampIsAboveADeleteThatIsOnlyProposedInASharedEntry(Way way) {
        boundTimestamps();
        leader.sendBatch(delete("b"), put("x", 1));
        at(105_000, this::evaluate);

        assertThat(timestampBy(way)).isEqualTo(105_000_001);
    }

    @ParameterizedTest
    @EnumSource
    void aTimestampIsAboveTheLatestDeleteOfASharedEntryAfterARestart(Way way) {
        boundTimestamps();
        at(105_000, () -> leader.call(put("b", 1)));
        leader.sendBatch(delete("first"), delete("b"), delete("second"));
        evaluate();
        leader.applyAll();
        restart();

        assertThat(timestampBy(way)).isEqualTo(105_000_002);
    }

    @ParameterizedTest
    @EnumSource
    void aTimestampIsAboveATransactionThatHasFoundNoItem(Way way) {
        boundTimestamps();
        transact("missing", 106_000_500, null);

        assertThat(timestampBy(way)).isEqualTo(106_000_501);
    }

    @ParameterizedTest
    @EnumSource
    void aTimestampIsAboveTheClosedTimestamp(Way way) {
        boundTimestamps();
        at(107_000, () -> leader.partition.closeTimestamp(106_500_000));

        assertThat(timestampBy(way)).isEqualTo(106_500_001);
    }

    @ParameterizedTest
    @EnumSource
    void aTimestampIsAboveWhatAnEarlierLeaderMayHaveClosed(Way way) {
        boundTimestamps();
        host.maxClosedMicros = 108_000_000;
        restart();

        assertThat(timestampBy(way)).isEqualTo(108_000_001);
    }

    @ParameterizedTest
    @EnumSource
    void aTimestampIgnoresAnotherKeysPut(Way way) {
        boundTimestamps();
        at(103_000, () -> leader.call(put("b", 2)));

        assertThat(timestampBy(way)).isEqualTo(100_000_000);
    }

    @ParameterizedTest
    @EnumSource
    void aTimestampIsAboveAnotherLeadersItem(Way way) {
        boundTimestamps();
        putByAnotherLeader("a", 103_000_000);

        assertThat(timestampBy(way)).isEqualTo(103_000_001);
    }

    @ParameterizedTest
    @EnumSource
    void aTimestampIsAboveAnOldItemWhileTheBoundIsOnlyCommitted(Way way) {
        at(103_000, () -> leader.call(put("a", 2)));
        lookThroughItems();
        proposedBound();
        leader.partition.apply(leader.log.getLast());

        assertThat(timestampBy(way)).isEqualTo(103_000_001);
    }

    // ---- The bound of timestamps

    private long proposedBound() {
        leader.send(blindPut("last", 0));
        var bounded = CommandCodec.decode(leader.log.getLast().payload());
        return ((Command.TimestampsBounded) bounded).micros();
    }

    private void lookThroughItems() {
        restart();
        at(1, () -> leader.call(blindDelete("missing")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void theBoundIsThatOfAnItemWhichOnlyTheStoreKnows(String pk) {
        at(70_000, () -> leader.call(put(pk, 1)));
        lookThroughItems();

        assertThat(proposedBound()).isEqualTo(70_000_000);
    }

    @Test
    void theBoundIsThatOfAnotherLeadersWriteAfterTheLook() {
        lookThroughItems();
        putByAnotherLeader("c", 80_000_000);

        assertThat(proposedBound()).isEqualTo(80_000_000);
    }

    @Test
    void theBoundIsThatOfASharedEntryWhichIsOnlyProposed() {
        lookThroughItems();
        leader.sendBatch(put("c", 1), put("d", 1));
        at(90_000, this::evaluate);

        assertThat(proposedBound()).isEqualTo(90_000_000);
    }

    @Test
    void theBoundIsNotProposedWhileAPageCannotBeRead() {
        restart();
        leader.send(blindDelete("missing"));
        host.scans.getFirst().fail();

        leader.call(blindDelete("absent"));

        assertThat(state().timestampBoundMicros()).isEqualTo(PartitionState.UNBOUNDED);
    }

    @Test
    void theBoundIsNotTakenFromAPageThatBeganBeforeARepair() {
        restart();
        leader.send(blindDelete("missing"));
        leader.partition.invalidateCache();
        host.completeScans();

        leader.call(blindDelete("absent"));

        assertThat(state().timestampBoundMicros()).isEqualTo(PartitionState.UNBOUNDED);
    }

    @Test
    void theBoundRisesToTheEndOfAStepInTheState() {
        boundTimestamps();

        leader.call(put("a", 1));

        assertThat(state().timestampBoundMicros()).isEqualTo(100_663_295);
    }

    @Test
    void theBoundFollowsTheLatestItemOfASharedEntry() {
        boundTimestamps();
        transact("a", 103_809_023, null);
        assertThat(state().timestampBoundMicros()).isEqualTo(103_809_023);

        leader.sendBatch(put("x", 1), put("a", 1), put("y", 1));
        evaluate();
        leader.applyAll();

        assertThat(state().timestampBoundMicros()).isEqualTo(104_857_599);
    }

    // ---- The closed timestamp

    private long closeTimestamp() {
        return leader.partition.closeTimestamp(100_000_000).orElseThrow();
    }

    @Test
    void theClosedTimestampIsBelowTheEarliestOfSeveralUncommittedWrites() {
        at(99_000, () -> propose(put("x", 1)));
        at(97_000, () -> propose(delete("b")));
        at(98_000, () -> propose(put("y", 1)));

        assertThat(closeTimestamp()).isEqualTo(96_999_999);
    }

    @Test
    void theClosedTimestampIsBelowTheEarliestWriteOfASharedEntry() {
        at(99_000, () -> leader.call(put("a", 1)));
        leader.sendBatch(put("a", 2), put("x", 1));
        at(97_000, this::evaluate);

        assertThat(closeTimestamp()).isEqualTo(96_999_999);
    }

    @Test
    void theClosedTimestampIsBelowTheEarliestOfSeveralTransactions() {
        leader.call(prepare("x", 99_000_000, null));
        leader.call(prepare("y", 96_000_000, null));
        leader.call(prepare("z", 98_000_000, null));
        at(97_000, () -> propose(put("a", 1)));

        assertThat(closeTimestamp()).isEqualTo(95_999_999);
    }

    @ParameterizedTest
    @CsvSource({"109999999, 110000000", "110000000, 100000000"})
    void theClosedTimestampHoldsUntilTheClockIsTenSecondsBelow(
            long closedMicros, long expectedMicros) {
        at(120_000, () -> leader.partition.closeTimestamp(closedMicros));

        assertThat(timestampBy(Way.PUT)).isEqualTo(expectedMicros);
    }

    @Test
    void theClosedTimestampNeverFalls() {
        at(107_000, () -> leader.partition.closeTimestamp(106_000_000));
        closeTimestamp();

        assertThat(timestampBy(Way.PUT)).isEqualTo(106_000_001);
    }

    // ---- The timestamp of a transaction

    private void assertFirstAccepted(String pk, long micros, long notAboveMicros) {
        assertThat(leader.call(prepare(pk, micros - 1, null)))
                .isEqualTo(new TimestampRejected(notAboveMicros));
        assertThat(leader.call(prepare(pk, micros, null))).isInstanceOf(Written.class);
    }

    @Test
    void aTransactionIsAboveItsItemWhateverWasDeleted() {
        at(95_000, () -> leader.call(put("a", 1)));
        leader.call(delete("b"));

        assertFirstAccepted("a", 95_000_001, 95_000_000);
    }

    @Test
    void aTransactionIsAboveABlindDeleteOfItsMissingItem() {
        boundTimestamps();
        at(96_000, () -> leader.call(blindDelete("missing")));

        assertFirstAccepted("missing", 96_000_001, 96_000_000);
    }

    @Test
    void aTransactionIsAtMostTenSecondsBelowTheClock() {
        assertFirstAccepted("a", 90_000_000, 0);
    }

    @Test
    void aTransactionIsAtMostTenSecondsAboveTheClock() {
        assertThat(leader.call(prepare("a", 110_000_001, null)))
                .isEqualTo(new TimestampRejected(0));
        assertThat(leader.call(prepare("a", 110_000_000, null))).isInstanceOf(Written.class);
    }

    // ---- The archive's time of a write

    private void dateEntries() {
        LongSupplier clockMicros = () -> host.wallClockMillis * 1_000;
        host.clockJumps = new ClockJumps(clockMicros, clockMicros, () -> 0);
    }

    /** Returns zero for an entry that counts from its timestamp. */
    private long datedMicros() {
        leader.sendBatch(put("a", 2));
        evaluate();
        BinaryReader reader = new BinaryReader(leader.log.getLast().payload());
        var _ = CommandCodec.read(reader);
        return CommandCodec.readTimeRecord(reader).micros();
    }

    @ParameterizedTest
    @CsvSource({"100499999, 0", "100500000, 100500001"})
    void aTimeRecordIsItsTimestampUpToHalfASecondAhead(long itemMicros, long expectedMicros) {
        dateEntries();
        transact("a", itemMicros, null);

        assertThat(datedMicros()).isEqualTo(expectedMicros);
    }

    @Test
    void aTimeRecordIsTheClock() {
        dateEntries();
        at(103_000, () -> leader.call(put("a", 1)));

        assertThat(datedMicros()).isEqualTo(100_000_000);
    }

    @Test
    void aTimeRecordIsAboveTheClosedTimestamp() {
        dateEntries();
        at(103_000, () -> leader.call(put("a", 1)));
        at(103_000, () -> leader.partition.closeTimestamp(101_000_000));

        assertThat(datedMicros()).isEqualTo(101_000_001);
    }

    @Test
    void aTimeRecordIsAboveTheLatestTransaction() {
        dateEntries();
        at(103_000, () -> leader.call(put("a", 1)));
        transact("x", 100_300_000, new Change.Put(item("x", 1)));
        transact("y", 100_200_000, new Change.Put(item("y", 1)));

        assertThat(datedMicros()).isEqualTo(100_300_001);
    }

    // ---- The version of a write

    private void becomeGlobal() {
        enterRound(0);
    }

    private void enterRound(long round) {
        var schema = TableSchema.of(KeySchema.of(new KeyAttribute("pk", ScalarType.S)));
        var global = new GlobalTable.Definition("here", round, List.of(GlobalPartition.PEER));
        leader.partition
                .metadata()
                .defineTable(round + 1, new TableDefinition(schema, null, null, global), () -> {});
        leader.applyAll();
    }

    private void replicate(long micros, boolean isDelete) {
        var write =
                new VersionedItem(
                        key("a"),
                        new Version(micros, "west", isDelete),
                        isDelete ? Optional.empty() : Optional.of(item("a", 2)),
                        0);
        leader.send(GlobalPartition.replicated(write, GlobalPartition.PEER, 0, false));
        evaluate();
        leader.applyAll();
    }

    /** A global table lets a write take no shortcut, even if it is blind and of a batch. */
    private long versionMicros() {
        leader.sendBatch(blindPut("a", 3));
        evaluate();
        ItemChange sent = StreamEntry.writeIn(leader.log.getLast()).orElseThrow();
        return sent.write().orElseThrow().version().micros();
    }

    @ParameterizedTest
    @CsvSource({"100000998, 100000999", "100000999, 100000000"})
    void aVersionIsItsTimestampOnlyWithinTheClocksMillisecond(
            long deleteMicros, long expectedMicros) {
        boundTimestamps();
        becomeGlobal();
        transact("b", deleteMicros, new Change.Delete());

        assertThat(versionMicros()).isEqualTo(expectedMicros);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVersionIsAboveThatOfItsItemOrTombstone(boolean isDelete) {
        boundTimestamps();
        becomeGlobal();
        at(60_000, () -> replicate(900_000_000, isDelete));

        assertThat(versionMicros()).isEqualTo(900_000_001);
    }

    @Test
    void aTimestampIsAboveATombstoneWhosePurgeIsOnlyProposed() {
        becomeGlobal();
        at(60_000, () -> replicate(103_000_000, true));
        enterRound(7);
        var purge = new Change.Purge(new Version(103_000_000, "west", true));
        at(104_000, () -> propose(Requests.write("a", purge, Optional.empty())));

        propose(put("a", 1));

        assertThat(StreamEntry.writeIn(leader.log.getLast()).orElseThrow().timestampMicros())
                .isEqualTo(103_000_001);
    }

    @Test
    void aVersionIsAboveTheTimestampOfAnItemFromBeforeTheTableWasGlobal() {
        boundTimestamps();
        at(103_000, () -> leader.call(put("a", 1)));
        becomeGlobal();

        assertThat(versionMicros()).isEqualTo(103_000_001);
    }

    @ParameterizedTest
    @CsvSource({"109999999, 110000001", "110000000, 100000001"})
    void aVersionIgnoresATimestampThatASharedEntryGaveOverTenSecondsAhead(
            long deleteMicros, long expectedMicros) {
        boundTimestamps();
        transact("b", deleteMicros, new Change.Delete());
        timestampBy(Way.BLIND_PUT_OF_BATCH);
        leader.applyAll();
        becomeGlobal();

        assertThat(versionMicros()).isEqualTo(expectedMicros);
    }
}
