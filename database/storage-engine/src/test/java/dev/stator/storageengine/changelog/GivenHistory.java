package dev.stator.storageengine.changelog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.storageengine.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/** What was given to a change log, to hold against what it tells. */
final class GivenHistory {
    static final UUID NODE = new UUID(0x1234, 0x5678);
    static final long MILLIS = 1_700_000_000_000L;

    private static final String DIRECTORY = "changes";

    /** By group and LSN. */
    final NavigableMap<Long, NavigableMap<Long, LogEntry>> groups = new TreeMap<>();

    static ChangeLog open(SimulatedDisk disk, ChangeLogOptions options) throws IOException {
        return ChangeLog.open(disk.open().subdirectory(DIRECTORY), NODE, options, _ -> {});
    }

    static String path(String file) {
        return DIRECTORY + "/" + file;
    }

    static List<String> files(SimulatedDisk disk) throws IOException {
        return disk.list(DIRECTORY);
    }

    /** The one entry that a group can have at an LSN; sizes and ballots differ. */
    static LogEntry entry(long group, long lsn) {
        Ballot ballot = new Ballot(1 + lsn / 5, new NodeId(7, lsn / 5 % 3));
        if (lsn % 11 == 0) {
            return new LogEntry(lsn, ballot, LogEntry.Kind.BALLOT_START, new byte[0]);
        }
        ByteBuffer payload = ByteBuffer.allocate((int) (16 + lsn * 7 % 60));
        payload.putLong(group).putLong(lsn);
        return new LogEntry(lsn, ballot, LogEntry.Kind.COMMAND, payload.array());
    }

    LogEntry next(long group, long lsn) {
        LogEntry entry = entry(group, lsn);
        groups.computeIfAbsent(group, _ -> new TreeMap<>()).put(lsn, entry);
        return entry;
    }

    long lastLsn(long group) {
        NavigableMap<Long, LogEntry> entries = groups.getOrDefault(group, new TreeMap<>());
        return entries.isEmpty() ? 0 : entries.lastKey();
    }

    /** The LSNs that a log tells of a group, those behind gaps included. */
    static List<Long> lsns(ChangeLog log, long group) throws IOException {
        List<LogEntry> returned = new ArrayList<>();
        readAll(log, new GroupId(group), new GroupReader.Range(0, Long.MAX_VALUE - 1), returned);
        return returned.stream().map(LogEntry::lsn).toList();
    }

    /** Goes on where a reading ends before a gap; returns from which LSN on nothing is missing. */
    private static long readAll(
            ChangeLog log, GroupId group, GroupReader.Range range, List<LogEntry> returned)
            throws IOException {
        long complete = 0;
        Optional<Long> from = Optional.of(range.afterLsn());
        while (from.isPresent()) {
            RangeVisitor visitor = new RangeVisitor(returned);
            complete = Math.max(complete, log.read(group, from.get(), range.toLsn(), visitor));
            from = visitor.end;
        }
        return complete;
    }

    /**
     * Reads a range and checks it: nothing but what was given, in its order and once, and all of
     * that from the LSN on that the log names, which is returned.
     */
    long check(ChangeLog log, long group, long afterLsn, long toLsn) throws IOException {
        List<LogEntry> returned = new ArrayList<>();
        long completeFrom =
                readAll(log, new GroupId(group), new GroupReader.Range(afterLsn, toLsn), returned);
        NavigableMap<Long, LogEntry> given =
                groups.getOrDefault(group, new TreeMap<>()).subMap(afterLsn, false, toLsn, true);
        long before = afterLsn;
        for (LogEntry entry : returned) {
            assertThat(entry.lsn()).as("in order, and once").isGreaterThan(before);
            before = entry.lsn();
            LogEntry expected = given.get(entry.lsn());
            assertThat(expected).as("entry %s given to %s", entry, group).isNotNull();
            assertThat(entry.ballot()).isEqualTo(expected.ballot());
            assertThat(entry.kind()).isEqualTo(expected.kind());
            assertThat(entry.payload()).isEqualTo(expected.payload());
        }
        if (completeFrom < toLsn) {
            assertThat(returned.stream().map(LogEntry::lsn).filter(lsn -> lsn > completeFrom))
                    .as("of %s after %s, complete from %s on", group, afterLsn, completeFrom)
                    .containsExactlyElementsOf(
                            given.tailMap(Math.max(afterLsn, completeFrom), false).keySet());
        }
        return completeFrom;
    }

    /** What one reading tells, up to a gap. */
    private static final class RangeVisitor implements ChangeVisitor {
        private final List<LogEntry> returned;
        private Optional<Long> end = Optional.empty();

        RangeVisitor(List<LogEntry> returned) {
            this.returned = returned;
        }

        @Override
        public boolean visit(LogEntry entry, long writtenMillis) {
            return returned.add(entry);
        }

        @Override
        public void endsAt(long lsn) {
            end = Optional.of(lsn);
        }
    }
}
