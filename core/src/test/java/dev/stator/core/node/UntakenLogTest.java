package dev.stator.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.format.Command;
import dev.stator.core.format.CommandCodec;
import dev.stator.core.wire.Envelope;
import dev.stator.core.wire.IndexMessage;
import dev.stator.core.wire.Message;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.replication.NodeMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follows B, which has the whole log cut as soon as it is committed. */
class UntakenLogTest extends ShardFixture {
    private static final Ballot LED = new Ballot(3, B);
    private static final List<Command.Change> DELETE =
            List.of(new Command.Change.Delete(PlacementKey.FIRST, 1));
    private static final Command PLAIN = new Command.Changes(DELETE);
    private static final Command RECORD =
            new Command.RecordedChanges(DELETE, List.of(Optional.empty()));

    private long lastLsn;
    private long nowNanos;

    @BeforeEach
    void follow() {
        effects.backlogHasRoom = true;
        shard.start(Map.of(), 0);
        shard.host(replica(B, A, C));
        hearAll();
    }

    private void hearAll() {
        for (NodeId node : List.of(B, C)) {
            var heartbeat = new NodeMessage.Heartbeat(1, 1, 0, List.of());
            deliver(node, new Message.BetweenNodes(heartbeat));
        }
    }

    private LogEntry commit(Command command) {
        LogEntry entry =
                new LogEntry(++lastLsn, LED, LogEntry.Kind.COMMAND, CommandCodec.encode(command));
        Ballot previous = lastLsn == 1 ? Ballot.NONE : LED;
        answer(
                new GroupMessage.Accept(
                        LED, lastLsn - 1, previous, List.of(entry), lastLsn, lastLsn, 1),
                nowNanos);
        shard.onLogSynced(effects.records, nowNanos);
        shard.onStoreApplied(GROUP, lastLsn, nowNanos);
        shard.onStoreFlushed(Map.of(GROUP.value(), lastLsn), nowNanos);
        return entry;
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

    private long baseLsn() {
        return shard.status(nowNanos).getFirst().baseLsn();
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
                .filter(IndexMessage.LogTold.class::isInstance)
                .map(told -> ((IndexMessage.LogTold) told).entries())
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
        pass(UntakenLog.HOLD_NANOS / 10);
        assertThat(baseLsn()).isEqualTo(2);

        commit(new Command.RecordsTrimmed(3, record.payload().length));

        assertThat(effects.batches.getLast().writes()).isEmpty();
        assertThat(baseLsn()).isEqualTo(4);
        assertThat(effects.backlog).isEmpty();
    }

    @Test
    void oneThatWaitsIsCutOnlyOnceTheFilesHaveItOnDisk() {
        LogEntry record = commitRecord();

        pass(UntakenLog.HOLD_NANOS);
        pass(UntakenLog.HOLD_NANOS);
        assertThat(effects.backlog).containsOnlyOnce(record);
        assertThat(baseLsn()).isEqualTo(2);

        effects.logFlushes.removeFirst().run();
        pass(1);
        assertThat(baseLsn()).isEqualTo(3);
        assertThat(ask(2)).containsExactly(List.of(record));
    }

    @Test
    void itStaysInMemoryWhileFilesHaveNoRoomOrAreGivenUp() {
        commitRecord();
        effects.backlogHasRoom = false;
        pass(UntakenLog.HOLD_NANOS);
        effects.backlogHasRoom = true;
        pass(UntakenLog.HOLD_NANOS);
        effects.backlog.clear();

        effects.logFlushes.removeFirst().run();
        pass(1);

        assertThat(baseLsn()).isEqualTo(2);
    }

    @Test
    void aLeaderIsToldWhatIsHereAndWhatIsNotButNothingOfWhatMayStillCome() {
        LogEntry record = commitRecord();

        assertThat(ask(2)).containsExactly(List.of(record));
        assertThat(ask(1)).containsExactly(List.of());
        assertThat(ask(3)).isEmpty();
    }
}
