package dev.stator.storageengine.changelog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.replication.Limits;
import dev.stator.replication.LogEntry;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storageengine.disk.ForwardingDisk;
import dev.stator.storageengine.disk.MemoryDisk;
import dev.stator.storagenode.shard.port.ShardPort;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BacklogTest {
    private static final GroupId GROUP = new GroupId(7);
    private static final int BUDGET_BYTES = 80_000;

    private final List<String> losses = new ArrayList<>();
    private boolean fails;
    private final Disk disk =
            new ForwardingDisk(new MemoryDisk()) {
                @Override
                protected DiskFile opened(DiskFile file) {
                    return file;
                }

                @Override
                public DiskFile create(String name) throws IOException {
                    if (fails) {
                        throw new IOException("No space left on device");
                    }
                    return super.create(name);
                }
            };
    private final ChangeLog streams =
            ChangeLog.open(
                    new MemoryDisk(),
                    new UUID(1, 2),
                    ChangeLogOptions.keeping(ChangeLogOptions.RETENTION_MILLIS, BUDGET_BYTES),
                    losses::add);
    private Backlog backlog = Backlog.open(disk, streams, losses::add);

    BacklogTest() throws IOException {}

    /** Of a thousand bytes each. */
    private static List<LogEntry> entries(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(lsn ->
                        new LogEntry(lsn, Ballot.NONE, LogEntry.Kind.COMMAND, new byte[1000]))
                .toList();
    }

    private void keep(long first, long last) throws IOException {
        assertThat(backlog.keep(GROUP, entries(first, last), 0)).isTrue();
        backlog.cleanUp(0, Long.MAX_VALUE);
    }

    private List<Long> kept() {
        List<Long> lsns = new ArrayList<>();
        backlog.read(GROUP, 0, Long.MAX_VALUE - 1, (entry, _) -> lsns.add(entry.lsn()));
        return lsns;
    }

    @Test
    void theFilesOfStreamsAreNeverDiscarded() {
        assertThatThrownBy(streams::discard).isInstanceOf(Invariants.Violation.class);
    }

    @Test
    void aDirectoryWithTheFilesOfStreamsIsNotEmptied() throws IOException {
        try (ChangeLog same =
                ChangeLog.open(disk, streams.node(), streams.options(), losses::add)) {
            same.add(GROUP, entries(1, 1).getFirst(), 0);
        }
        disk.create("foreign").close();

        assertThatThrownBy(() -> Backlog.open(disk, streams, losses::add))
                .isInstanceOf(Invariants.Violation.class);
        assertThat(disk.list()).hasSize(2);
    }

    @Test
    void entriesOutlastARestartAndGoAfterTheirTime() throws IOException {
        backlog.keep(GROUP, entries(1, 3), 0);
        backlog.close();
        backlog = Backlog.open(disk, streams, losses::add);
        assertThat(kept()).containsExactly(1L, 2L, 3L);

        backlog.cleanUp(ShardPort.BACKLOG_RETENTION.toMillis(), Long.MAX_VALUE);

        assertThat(backlog.has(GROUP)).isFalse();
        assertThat(disk.list()).isEmpty();
    }

    @Test
    void nothingIsTakenBeyondTheBudget() throws IOException {
        keep(1, 60);

        assertThat(backlog.keep(GROUP, entries(61, 80), 0)).isFalse();
        assertThat(kept()).hasSize(60);
    }

    @Test
    void theOldestFilesMakeSpaceForStreams() throws IOException {
        keep(1, 30);
        keep(31, 60);

        entries(1, 40).forEach(entry -> streams.add(new GroupId(8), entry, 0));
        streams.flush();
        streams.cleanUp(0, _ -> true);
        backlog.cleanUp(0, Long.MAX_VALUE);

        assertThat(kept()).hasSize(30).startsWith(31L);
        assertThat(backlog.sizeBytes() + streams.status().bytes()).isLessThan(BUDGET_BYTES);
        assertThat(losses).isEmpty();
    }

    @Test
    void aFullDiskGetsAllItsSpaceBack() throws IOException {
        keep(1, 30);

        backlog.cleanUp(0, -1);

        assertThat(disk.list()).isEmpty();
        assertThat(backlog.keep(GROUP, entries(31, 31), 0)).isFalse();
    }

    @Test
    void nothingIsWrittenIntoTheSpaceThatLogAndStoreNeed() throws IOException {
        backlog.keep(GROUP, entries(1, 30), 0);

        backlog.cleanUp(0, 40_000);

        assertThat(disk.list()).isEmpty();
        assertThat(backlog.has(GROUP)).isFalse();
    }

    @Test
    void whatWasWrittenCountsOnce() throws IOException {
        keep(1, 30);
        keep(31, 60);

        assertThat(backlog.keep(GROUP, entries(61, 70), 0)).isTrue();
    }

    /** A file that is not the newest would have to be sealed. */
    @Test
    void aStartAfterACrashNeedsNoSpace() throws IOException {
        keep(1, 3);
        disk.create(new ChangeFile.Name(2, false).toString()).close();
        fails = true;

        backlog = Backlog.open(disk, streams, losses::add);

        assertThat(losses).singleElement().asString().contains("No space left");
        assertThat(disk.list()).isEmpty();
    }

    /** Logs that are written evenly reach their bounds between the same two flushes. */
    @Test
    void allLogsOfANodeMayBeCutAtOnce() throws IOException {
        var options = ChangeLogOptions.keeping(ChangeLogOptions.RETENTION_MILLIS, 1L << 30);
        var roomy = ChangeLog.open(new MemoryDisk(), new UUID(1, 2), options, losses::add);
        backlog = Backlog.open(disk, roomy, losses::add);
        List<LogEntry> log =
                List.of(new LogEntry(1, Ballot.NONE, LogEntry.Kind.COMMAND, new byte[1 << 20]));

        long takenBytes = 0;
        for (long group = 2; backlog.keep(new GroupId(group), log, 0); group++) {
            takenBytes += LogEntry.sizeBytes(log);
        }

        assertThat(takenBytes)
                .isBetween(Limits.DEFAULT.allLogsBytes(), Backlog.UNFLUSHED_BYTES_MAX);
    }

    @Test
    void afterAFailedWriteItStartsOver() throws IOException {
        keep(1, 30);
        fails = true;
        keep(31, 32);
        assertThat(losses).singleElement().asString().contains("No space left");
        assertThat(disk.list()).isEmpty();

        fails = false;
        keep(33, 34);

        assertThat(kept()).containsExactly(33L, 34L);
    }

    @Test
    void whatWasFlushedOutlastsACrashAndCountsAgainstTheBudget() throws IOException {
        backlog.keep(GROUP, entries(1, 60), 0);
        backlog.flush(Long.MAX_VALUE);

        backlog = Backlog.open(disk, streams, losses::add);

        assertThat(kept()).hasSize(60);
        assertThat(backlog.keep(GROUP, entries(61, 80), 0)).isFalse();
    }

    @Test
    void filesOfWhichNobodyKnowsWhatTheyLackAreGivenUp() throws IOException {
        keep(1, 30);
        try (DiskFile file = disk.create(new ChangeFile.Name(2, true).toString())) {
            file.write(ByteBuffer.allocate(200), 0);
        }

        backlog = Backlog.open(disk, streams, losses::add);

        assertThat(disk.list()).isEmpty();
    }

    @Test
    void onceTheDiskHasSpaceAgainItStartsOver() throws IOException {
        backlog.keep(GROUP, entries(1, 1), 0);
        backlog.flush(Long.MAX_VALUE);
        backlog.keep(GROUP, entries(2, 2), 0);
        backlog.cleanUp(0, -1);
        backlog.cleanUp(0, Long.MAX_VALUE);

        keep(5, 5);

        assertThat(kept()).containsExactly(5L);
        assertThat(losses).isEmpty();
    }
}
