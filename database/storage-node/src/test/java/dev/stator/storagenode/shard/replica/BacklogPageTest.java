package dev.stator.storagenode.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.BacklogRange;
import dev.stator.replication.Ballot;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.port.ShardPort;
import java.util.List;
import org.junit.jupiter.api.Test;

class BacklogPageTest {
    private static final Ballot BALLOT = new Ballot(1, new NodeId(0, 1));
    private static final int ENTRY_BYTES = command(1).sizeBytes();

    private static LogEntry command(long lsn) {
        return new LogEntry(lsn, BALLOT, LogEntry.Kind.COMMAND, new byte[] {1});
    }

    private static LogEntry placeholder(long lsn) {
        return BacklogPage.placeholder(lsn, BALLOT);
    }

    private static List<LogEntry> run(
            long afterLsn, int entriesMax, List<LogEntry> backlog, List<LogEntry> streams) {
        BacklogPage reading =
                new BacklogPage(new BacklogRange(afterLsn, 100, entriesMax * ENTRY_BYTES));
        offer(backlog, reading.ofBacklog());
        offer(streams, reading.ofStreams());
        return reading.run();
    }

    private static void offer(List<LogEntry> entries, ShardPort.LogCollector collector) {
        for (LogEntry entry : entries) {
            if (!collector.collect(entry, 0)) {
                return;
            }
        }
    }

    @Test
    void entriesOfStreamsFillTheGapsAndThePlaceholders() {
        List<LogEntry> run =
                run(
                        4,
                        10,
                        List.of(placeholder(4), command(5), placeholder(7), command(8)),
                        List.of(command(6), command(7)));

        assertThat(run).extracting(LogEntry::lsn).containsExactly(4L, 5L, 6L, 7L, 8L);
        assertThat(run.get(3).kind()).isEqualTo(LogEntry.Kind.COMMAND);
    }

    @Test
    void aRunEndsBeforeAGapAndBeforeAPlaceholder() {
        assertThat(run(4, 10, List.of(command(4), command(5), command(7)), List.of())).hasSize(2);
        assertThat(run(4, 10, List.of(command(4), command(5), placeholder(6)), List.of()))
                .hasSize(2);
    }

    /** A replica that goes leaves such an entry, at the LSN of a command. */
    @Test
    void whatSaysHowFarAStreamReachesIsNoEntry() {
        LogEntry end = new LogEntry(5, BALLOT, LogEntry.Kind.BALLOT_START, new byte[0]);

        assertThat(run(4, 10, List.of(placeholder(4)), List.of(end))).isEmpty();
    }

    @Test
    void aRunBeginsLaterWhereTheFilesDo() {
        assertThat(run(4, 10, List.of(command(4), placeholder(9), command(10)), List.of()))
                .extracting(LogEntry::lsn)
                .containsExactly(9L, 10L);
    }

    @Test
    void nothingPrecedesTheFirstEntryOfALog() {
        assertThat(run(0, 10, List.of(command(1)), List.of()))
                .extracting(LogEntry::ballot)
                .containsExactly(Ballot.NONE, BALLOT);
    }

    @Test
    void aRunIsOneMessage() {
        List<LogEntry> backlog = List.of(command(4), command(6), command(8), command(10));
        List<LogEntry> streams = List.of(command(5), command(7), command(9));

        assertThat(run(4, 3, backlog, streams)).hasSize(1 + 3);
    }
}
