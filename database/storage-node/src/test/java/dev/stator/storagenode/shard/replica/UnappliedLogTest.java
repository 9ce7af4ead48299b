package dev.stator.storagenode.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeMessage;
import dev.stator.storagenode.indexes.FeedHost;
import dev.stator.storagenode.shard.FollowerFixture;
import dev.stator.storagenode.shard.context.ShardContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a follower keeps of its log for global indexes. */
class UnappliedLogTest extends FollowerFixture {
    private static final List<Command.Change> DELETE =
            List.of(new Command.Change.Delete(PlacementKey.FIRST, 1));
    private static final Command PLAIN = new Command.Changes(DELETE);
    private static final Command RECORD =
            new Command.RecordedChanges(DELETE, List.of(Optional.empty()));

    private final List<LogEntry> proposed = new ArrayList<>();

    @BeforeEach
    void hearAll() {
        hear(B, C);
    }

    private LogEntry commit(Command command) {
        return commit(CommandCodec.encode(command));
    }

    /** It is entry 3. */
    private LogEntry commitRecord() {
        commit(new Command.RecordsInLog());
        commit(PLAIN);
        return commit(RECORD);
    }

    private void pass(long nanos) {
        nowNanos += nanos;
        shard.onTick(nowNanos);
    }

    /** B confirms all that it is sent, and the store takes a batch. */
    private void leadForATick() {
        pass(ShardContext.TICK_NANOS);
        shard.flush(nowNanos);
        shard.onLogSynced(effects.records, nowNanos);
        if (!effects.batches.isEmpty()) {
            shard.onStoreApplied(GROUP, effects.batches.removeFirst().appliedLsn(), nowNanos);
        }
        List<Envelope> sent = List.copyOf(effects.sent);
        effects.sent.clear();
        sent.stream().filter(each -> each.to().node().equals(B)).forEach(this::confirm);
    }

    private void confirm(Envelope sent) {
        if (sent.message() instanceof Message.Replication(var _, GroupMessage.Accept accept)) {
            proposed.addAll(accept.entries());
            long heldLsn = accept.previousLsn() + accept.entries().size();
            answer(new GroupMessage.Accepted(accept.ballot(), heldLsn, 0, 0, 1), nowNanos);
        } else if (sent.message() instanceof Message.BetweenNodes(NodeMessage.Heartbeat beat)) {
            long sequence = beat.sequence();
            var renewal =
                    new NodeMessage.HeartbeatAnswer(1, 1, sequence, sequence, true, List.of());
            fromB(new Message.BetweenNodes(renewal));
        }
    }

    private void fromB(Message message) {
        shard.onMessage(new Envelope(Address.storage(B), Address.storage(A), message), nowNanos);
    }

    private List<List<LogEntry>> ask(long afterLsn) {
        effects.sent.clear();
        deliver(B, new IndexMessage.AskLog(1, GROUP, new TableId(2), afterLsn, 100));
        if (!effects.backlogReads.isEmpty()) {
            effects.backlogReads.removeFirst().run();
            effects.logReads.removeFirst().accept(0);
        }
        return effects.sent.stream()
                .map(Envelope::message)
                .filter(IndexMessage.LogEntries.class::isInstance)
                .map(answer -> ((IndexMessage.LogEntries) answer).entries())
                .toList();
    }

    @Test
    void aRecordThatIsARowHoldsNoCut() {
        commit(RECORD);

        assertThat(effects.batches.getLast().writes()).hasSize(2);
        assertThat(baseLsn()).isEqualTo(1);
    }

    @Test
    void aRecordThatIsTakenInTimeGoesNeitherIntoTheStoreNorIntoFiles() {
        LogEntry record = commitRecord();
        assertThat(effects.batches.getLast().writes()).hasSize(1);
        pass(UnappliedLog.HOLD_NANOS / 10);
        assertThat(baseLsn()).isEqualTo(2);

        commit(new Command.RecordsTruncated(3, record.payload().length));

        assertThat(effects.batches.getLast().writes()).isEmpty();
        assertThat(baseLsn()).isEqualTo(4);
        assertThat(effects.backlog).isEmpty();
    }

    @Test
    void oneThatWaitsIsCutOnlyOnceTheFilesHaveItOnDisk() {
        LogEntry record = commitRecord();

        pass(UnappliedLog.HOLD_NANOS);
        pass(UnappliedLog.HOLD_NANOS);
        assertThat(effects.backlog).containsOnlyOnce(record);
        assertThat(baseLsn()).isEqualTo(2);

        effects.logFlushes.removeFirst().run();
        pass(1);
        assertThat(baseLsn()).isEqualTo(3);
        assertThat(ask(2)).containsExactly(List.of(record));
    }

    @Test
    void itStaysInMemoryWhileFilesHaveNoSpaceOrAreGivenUp() {
        commitRecord();
        effects.backlogHasSpace = false;
        pass(UnappliedLog.HOLD_NANOS);
        effects.backlogHasSpace = true;
        pass(UnappliedLog.HOLD_NANOS);
        effects.backlog.clear();

        effects.logFlushes.removeFirst().run();
        pass(1);

        assertThat(baseLsn()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatFitsNeitherFilesNorMemoryIsCut(boolean filesAreGivenUp) {
        Item item = Item.of(Map.of("pk", new AttributeValue.S("x".repeat(300_000))));
        StoredItem stored = StoredItem.of(item, 1, ItemSize.of(item));
        var put = new Command.Change.Put(PlacementKey.FIRST, stored);
        effects.backlogHasSpace = filesAreGivenUp;
        commitRecord();

        for (long bytes = 0; bytes <= context().limits().retainedBytes(); ) {
            assertThat(baseLsn()).isEqualTo(2);
            bytes += commit(new Command.Changes(List.of(put))).sizeBytes();
        }
        effects.backlog.clear();
        effects.logFlushes.forEach(Runnable::run);
        pass(1);

        assertThat(baseLsn()).isGreaterThan(3);
    }

    @Test
    void readersOfFilesTakeTurnsUntilAllAreServed() {
        commitRecord();
        pass(UnappliedLog.HOLD_NANOS);
        effects.logFlushes.removeFirst().run();
        pass(1);
        int readers = 2 * Backlogs.READS_MAX + 1;
        for (int index = 1; index <= readers; index++) {
            deliver(B, new IndexMessage.AskLog(index, GROUP, new TableId(index), 2, 100));
        }

        while (!effects.backlogReads.isEmpty()) {
            assertThat(effects.backlogReads).hasSizeLessThanOrEqualTo(Backlogs.READS_MAX);
            effects.backlogReads.removeFirst().run();
            effects.logReads.removeFirst().accept(0);
        }

        assertThat(effects.sent)
                .filteredOn(sent -> sent.message() instanceof IndexMessage.LogEntries)
                .hasSize(readers);
    }

    /** A node of the level before cannot apply that entry. */
    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.RECORDS_IN_LOG - 1, FeatureLevel.RECORDS_IN_LOG})
    void aLeaderEndsTheRowsOnlyAtTheLevelThatKnowsIt(int level) {
        effects.featureLevel = level;
        TableDescriptor table = SampleTables.indexed(SampleTables.active("t", 1, 1), 2, 1);
        var define = new IndexMessage.DefineTable(1, GROUP, 1, TableDefinition.of(table.schema()));
        lead();
        nowNanos = TimeUnit.MINUTES.toNanos(1);

        for (int tick = 0; tick < 100; tick++) {
            fromB(define);
            leadForATick();
        }

        byte[] end = CommandCodec.encode(new Command.RecordsInLog());
        assertThat(proposed.stream().anyMatch(entry -> Arrays.equals(entry.payload(), end)))
                .isEqualTo(level >= FeatureLevel.RECORDS_IN_LOG);
    }

    @Test
    void aLeaderLearnsWhatIsHereAndWhatIsNotButNothingOfWhatMayStillCome() {
        LogEntry record = commitRecord();

        assertThat(ask(2)).containsExactly(List.of(record));
        assertThat(ask(1)).containsExactly(List.of());
        assertThat(ask(3)).isEmpty();
    }

    @Test
    void aFeedTakesFromMemoryWhatIsAboveTheCutAndRepairsNothingWithoutALease() {
        commitRecord();
        FeedHost host = replicas().member(GROUP).orElseThrow().indexes();

        assertThat(host.isInMemoryAfter(baseLsn())).isTrue();
        assertThat(host.isInMemoryAfter(baseLsn() - 1)).isFalse();
        assertThat(host.serves()).isFalse();
        assertThat(host.otherMembers()).containsExactlyInAnyOrder(B, C);
    }
}
