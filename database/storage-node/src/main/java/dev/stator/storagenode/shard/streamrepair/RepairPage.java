package dev.stator.storagenode.shard.streamrepair;

import dev.stator.protocol.messages.StreamRepairMessage.RecordsFound;
import dev.stator.protocol.messages.StreamRepairMessage.RecordsWanted;
import dev.stator.protocol.messages.StreamRepairMessage.TimedEntry;
import dev.stator.replication.Ballot;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.shard.port.ShardPort;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the answer to another node's request for stream records: the first consecutive entries of
 * the change log that have not expired. If no record follows up to the requested LSN, a final entry
 * without content shows that.
 */
final class RepairPage implements ShardPort.LogCollector {
    private final RecordsWanted wanted;
    private final int bytesMax;
    private final long spanMillisMax;
    private final List<TimedEntry> entries = new ArrayList<>();
    private long expiredLsn;
    private long bytes;
    private boolean hasEnded;

    RepairPage(RecordsWanted wanted, int bytesMax, long spanMillisMax) {
        this.wanted = wanted;
        this.bytesMax = bytesMax;
        this.spanMillisMax = spanMillisMax;
    }

    /** The reading must not stop at the wanted LSN: only a later entry shows what precedes it. */
    @Override
    public boolean collect(LogEntry found, long writtenMillis) {
        LogEntry entry = found.lsn() > wanted.toLsn() ? withoutContent(wanted.toLsn()) : found;
        boolean isExpired = writtenMillis < wanted.sinceMillis();
        if (!entries.isEmpty() && (isExpired || !isNearFirst(writtenMillis))) {
            hasEnded = true;
            return false;
        }
        if (isExpired) {
            expiredLsn = entry.lsn();
        } else {
            entries.add(new TimedEntry(entry, writtenMillis));
        }
        bytes += entry.sizeBytes();
        hasEnded = bytes >= bytesMax || entry.lsn() == wanted.toLsn();
        return !hasEnded;
    }

    private boolean isNearFirst(long writtenMillis) {
        return Math.abs(writtenMillis - entries.getFirst().writtenMillis()) <= spanMillisMax;
    }

    private static LogEntry withoutContent(long lsn) {
        return new LogEntry(lsn, Ballot.NONE, LogEntry.Kind.BALLOT_START, new byte[0]);
    }

    @Override
    public void endsAt(long lsn) {
        hasEnded = true;
    }

    /**
     * Returns the answer, after the reading.
     *
     * @param completeFromLsn the result of {@link ShardPort#readChangeLog}
     * @param appliedLsn the position of this node's replica before the reading; negative without a
     *     usable one
     */
    RecordsFound answer(long completeFromLsn, long appliedLsn, long nowMillis) {
        long missingLsn = completeFromLsn == ShardPort.NOT_IN_CHANGE_LOG ? 0 : completeFromLsn;
        long afterLsn = Math.max(wanted.afterLsn(), Math.max(missingLsn, expiredLsn));
        if (afterLsn >= wanted.toLsn()) {
            return nothingUpTo(wanted.toLsn());
        }
        long knownLsn = Math.min(appliedLsn, wanted.toLsn());
        if (!hasEnded && knownLsn > (entries.isEmpty() ? afterLsn : lastLsn())) {
            var _ = collect(withoutContent(knownLsn), Math.max(nowMillis, wanted.sinceMillis()));
        }
        if (!entries.isEmpty()) {
            return new RecordsFound(wanted.callId(), wanted.group(), afterLsn, entries, lastLsn());
        }
        boolean mayHaveMore = hasEnded || appliedLsn >= 0;
        return nothingUpTo(mayHaveMore ? afterLsn : wanted.toLsn());
    }

    RecordsFound nothingUpTo(long lsn) {
        return new RecordsFound(wanted.callId(), wanted.group(), lsn, List.of(), lsn);
    }

    private long lastLsn() {
        return entries.getLast().entry().lsn();
    }
}
