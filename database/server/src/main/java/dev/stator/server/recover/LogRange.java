package dev.stator.server.recover;

import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import dev.stator.storageengine.wal.WalReader;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Consecutive entries of one replica's log. The entries stay in the WAL: a range keeps in memory
 * only 16 bytes for each record, the ballots, and the entries that split the partition or change
 * its members.
 */
final class LogRange {
    private final WalReader wal;
    private final long baseLsn;
    private final Optional<Ballot> baseBallot;
    private long lastLsn;

    /** The ballots, each by the first LSN that has it. */
    private final NavigableMap<Long, Ballot> ballots = new TreeMap<>();

    private final NavigableMap<Long, LogEntry> controlEntries = new TreeMap<>();

    /** The first LSN and the WAL position of each record, in the order of the LSNs. */
    private long[] firstLsns = new long[1];

    private long[] walPositions = new long[1];
    private int records;

    /**
     * Creates an empty range.
     *
     * @param baseBallot is present if a checkpoint has named the base, which is then committed
     */
    LogRange(WalReader wal, long baseLsn, Optional<Ballot> baseBallot) {
        this.wal = wal;
        this.baseLsn = baseLsn;
        this.baseBallot = baseBallot;
        this.lastLsn = baseLsn;
    }

    /** Adds the entries of a record. They replace those at and above their first LSN. */
    void append(List<LogEntry> entries, long walPosition) {
        if (entries.isEmpty()) {
            return;
        }
        long first = entries.getFirst().lsn();
        while (records > 0 && firstLsns[records - 1] >= first) {
            records--;
        }
        ballots.tailMap(first, true).clear();
        controlEntries.tailMap(first, true).clear();
        if (records == walPositions.length) {
            firstLsns = Arrays.copyOf(firstLsns, records + records / 2 + 1);
            walPositions = Arrays.copyOf(walPositions, firstLsns.length);
        }
        firstLsns[records] = first;
        walPositions[records++] = walPosition;
        for (LogEntry entry : entries) {
            if (ballots.isEmpty() || !ballots.lastEntry().getValue().equals(entry.ballot())) {
                ballots.put(entry.lsn(), entry.ballot());
            }
            if (entry.kind() == LogEntry.Kind.CONFIGURATION || isSplit(entry)) {
                controlEntries.put(entry.lsn(), entry);
            }
        }
        lastLsn = entries.getLast().lsn();
    }

    static boolean isSplit(LogEntry entry) {
        return entry.kind() == LogEntry.Kind.COMMAND && CommandCodec.isSplit(entry.payload());
    }

    long baseLsn() {
        return baseLsn;
    }

    Optional<Ballot> baseBallot() {
        return baseBallot;
    }

    long lastLsn() {
        return lastLsn;
    }

    boolean has(long lsn) {
        return baseLsn < lsn && lsn <= lastLsn;
    }

    /** Returns the ballot of an entry that the range {@linkplain #has has}. */
    Ballot ballotAt(long lsn) {
        return Objects.requireNonNull(ballots.floorEntry(lsn)).getValue();
    }

    /** Returns the splits and configurations up to an LSN. */
    Collection<LogEntry> controlEntriesUpTo(long lsn) {
        return controlEntries.headMap(lsn, true).values();
    }

    /** Reads the entries above one LSN and up to another from the WAL. */
    void read(long afterLsn, long toLsn, Consumer<LogEntry> each) throws IOException {
        int found = Arrays.binarySearch(firstLsns, 0, records, afterLsn + 1);
        int first = found >= 0 ? found : Math.max(0, -found - 2);
        for (int i = first; i < records && firstLsns[i] <= toLsn; i++) {
            long last = Math.min(toLsn, i + 1 < records ? firstLsns[i + 1] - 1 : lastLsn);
            for (LogEntry entry :
                    entriesOf(ReplicaRecordCodec.decode(wal.payloadAt(walPositions[i])))) {
                if (entry.lsn() > afterLsn && entry.lsn() <= last) {
                    each.accept(entry);
                }
            }
        }
    }

    private static List<LogEntry> entriesOf(ReplicaRecord record) {
        return switch (record) {
            case ReplicaRecord.Hosted hosted -> hosted.state().entries();
            case ReplicaRecord.Progress(GroupRecord.Checkpoint state) -> state.entries();
            case ReplicaRecord.Progress(GroupRecord.Appended(var entries)) -> entries;
            default -> List.of();
        };
    }
}
