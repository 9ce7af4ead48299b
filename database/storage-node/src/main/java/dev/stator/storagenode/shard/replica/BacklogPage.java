package dev.stator.storagenode.shard.replica;

import dev.stator.replication.BacklogRange;
import dev.stator.replication.Ballot;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.shard.port.ShardPort;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Assembles a range of a log from the two series of files that hold it: the backlog and the stream
 * records. One thread at a time uses it.
 */
final class BacklogPage {
    private final int maxBytes;
    private final SortedMap<Long, LogEntry> found = new TreeMap<>();

    BacklogPage(BacklogRange range) {
        this.maxBytes = range.maxBytes();
        if (range.afterLsn() == 0) {
            found.put(0L, placeholder(0, Ballot.NONE));
        }
    }

    /**
     * Returns an entry that has only an LSN and a ballot, which a leader needs to send the next
     * entry. No real entry has this form.
     */
    static LogEntry placeholder(long lsn, Ballot ballot) {
        return new LogEntry(lsn, ballot, LogEntry.Kind.CONFIGURATION, new byte[0]);
    }

    private static boolean isPlaceholder(LogEntry entry) {
        return entry.kind() == LogEntry.Kind.CONFIGURATION && entry.payload().length == 0;
    }

    /** Returns the collector for the backlog's files. */
    ShardPort.LogCollector ofBacklog() {
        return new Series(false);
    }

    /**
     * Returns the collector for the streams' files. There only commands are real entries; the
     * others mark how far the files reach.
     */
    ShardPort.LogCollector ofStreams() {
        return new Series(true);
    }

    private final class Series implements ShardPort.LogCollector {
        private final boolean commandsOnly;
        private boolean isFirst = true;
        private long bytes;

        Series(boolean commandsOnly) {
            this.commandsOnly = commandsOnly;
        }

        @Override
        public boolean collect(LogEntry entry, long writtenMillis) {
            if (!commandsOnly || entry.kind() == LogEntry.Kind.COMMAND) {
                found.merge(entry.lsn(), entry, (had, _) -> isPlaceholder(had) ? entry : had);
            }
            bytes += isFirst ? 0 : entry.sizeBytes(); // The first entry may be a mere predecessor.
            isFirst = false;
            return bytes < maxBytes;
        }
    }

    /**
     * Returns the first run of consecutive entries, preceded by its predecessor, or an empty list.
     */
    List<LogEntry> run() {
        List<LogEntry> run = new ArrayList<>();
        long bytes = 0;
        for (LogEntry entry : found.values()) {
            boolean follows =
                    !run.isEmpty()
                            && entry.lsn() == run.getLast().lsn() + 1
                            && !isPlaceholder(entry);
            if (run.size() > 1 && (!follows || bytes >= maxBytes)) {
                break;
            }
            if (follows) {
                bytes += entry.sizeBytes();
            } else {
                run.clear();
            }
            run.add(entry);
        }
        return run.size() > 1 ? run : List.of();
    }
}
