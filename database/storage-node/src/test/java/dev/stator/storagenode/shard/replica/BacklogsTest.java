package dev.stator.storagenode.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.EncodedCommand;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.BacklogRange;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.shard.FollowerFixture;
import dev.stator.storagenode.shard.port.ShardPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A follows B, and does not hear C. */
class BacklogsTest extends FollowerFixture {
    private static final byte[] PLAIN =
            CommandCodec.encode(
                    new Command.Changes(List.of(new Command.Change.Delete(PlacementKey.FIRST, 1))));

    /** One more entry is committed, flushed and cut. */
    private LogEntry cut(byte[] command) {
        LogEntry entry = commit(command);
        assertThat(baseLsn()).isEqualTo(entry.lsn());
        return entry;
    }

    private List<Long> kept() {
        return effects.backlog.stream()
                .filter(entry -> entry.kind() == LogEntry.Kind.COMMAND)
                .map(LogEntry::lsn)
                .toList();
    }

    private static byte[] tracked(Optional<Command.StreamRecord> record) {
        return CommandCodec.encode(
                new Command.TrackedChange(
                        EncodedCommand.of(PLAIN), record, Command.ExpiryMove.NONE));
    }

    @Test
    void nothingIsKeptWhileAllMembersAreHeard() {
        hear(B, C);

        cut(PLAIN);

        assertThat(effects.backlog).isEmpty();
    }

    @Test
    void whatAStreamTellsOfIsLeftOut() {
        cut(PLAIN);
        cut(tracked(Optional.of(new Command.StreamRecord(Optional.empty(), false))));
        cut(tracked(Optional.empty()));

        assertThat(kept()).containsExactly(1L, 3L);
    }

    @Test
    void aReplicaWithoutItemsKeepsNothing() {
        loseItems(GROUP);

        cut(PLAIN);

        assertThat(effects.backlog).isEmpty();
    }

    @Test
    void aBacklogWithAGapIsGivenUpUntilNobodyLacksAnything() {
        effects.backlogHasSpace = false;
        cut(PLAIN);
        effects.backlogHasSpace = true;
        cut(PLAIN);
        hear(B, C);
        cut(PLAIN);

        nowNanos += 2 * context().timing().leaseNanos();
        cut(PLAIN);

        assertThat(kept()).containsExactly(4L);
    }

    @Test
    void soIsOneWhoseBeginningIsDeleted() {
        cut(PLAIN);
        nowNanos += ShardPort.BACKLOG_RETENTION.toNanos() - 1;
        cut(PLAIN);
        nowNanos++;
        cut(PLAIN);

        assertThat(kept()).containsExactly(1L, 2L);
    }

    private void cAsksFrom(Ballot led, long lsn) {
        deliver(C, new Message.Replication(GROUP, new GroupMessage.Behind(led, lsn, 0)));
    }

    private void completeRead() {
        effects.sent.clear();
        effects.backlogReads.removeFirst().run();
        effects.logReads.removeFirst().accept(0);
    }

    @Test
    void asLeaderItSendsThemBehindTheBallotThatPrecedesThemAsOftenAsItIsAsked() {
        cut(PLAIN);
        effects.backlog.clear();
        LogEntry lacked = cut(PLAIN);
        Ballot led = lead();

        for (int i = 0; i <= Backlogs.READS_MAX; i++) {
            cAsksFrom(led, 2);
            completeRead();

            assertThat(takeSentTo(C))
                    .containsExactly(
                            new GroupMessage.Accept(led, 1, LED, List.of(lacked), 2, 2, 1));
        }
    }

    @Test
    void oneThatWasGivenUpIsNotRead() {
        cut(PLAIN);
        effects.backlogHasSpace = false;
        cut(PLAIN);

        cAsksFrom(lead(), 1);
        acceptOffers();

        assertThat(effects.backlogReads).isEmpty();
        assertThat(effects.views).hasSize(1);
    }

    @Test
    void aReadThatOutlastsTheLeadershipSendsNothing() {
        cut(PLAIN);
        cAsksFrom(lead(), 1);
        shard.resignAll(0);

        completeRead();

        assertThat(effects.sent).isEmpty();
    }

    private void read(GroupId group, long afterLsn, List<List<LogEntry>> runs) {
        backlogs()
                .read(
                        new Backlogs.ReaderId(group, C, TableId.NONE),
                        new BacklogRange(afterLsn, 3, 1 << 20),
                        runs::add);
    }

    @Test
    void fewReadsAreInFlightAndTheOthersTakeTheirTurn() {
        List<List<LogEntry>> runs = new ArrayList<>();
        for (int group = 0; group <= Backlogs.READS_MAX; group++) {
            read(new GroupId(group), 1, runs);
        }
        assertThat(effects.backlogReads).hasSize(Backlogs.READS_MAX);

        completeRead();

        assertThat(runs).hasSize(1);
        assertThat(effects.backlogReads).hasSize(Backlogs.READS_MAX);
    }

    @Test
    void filesThatBeginLaterThanAskedForGiveNothing() {
        cut(PLAIN);
        cut(PLAIN);
        effects.backlog.clear();
        LogEntry third = cut(PLAIN);
        List<List<LogEntry>> runs = new ArrayList<>();

        read(GROUP, 1, runs);
        completeRead();
        read(GROUP, 2, runs);
        completeRead();

        assertThat(runs).containsExactly(List.of(), List.of(third));
    }
}
