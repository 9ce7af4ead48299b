package dev.stator.storageengine.changelog;

import dev.stator.protocol.messages.StreamRepairMessage.TimedEntry;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.storageengine.changelog.BlockIndex.Block;
import dev.stator.storagenode.shard.port.StreamRepairPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * Finds the gaps of a change log, and keeps what fills them within the log's retention and budget.
 * Any thread uses the port; the log's owner calls the other methods.
 */
final class GapRepair implements StreamRepairPort {
    private final ChangeLog log;
    private final DeletedEntries deleted;

    /** The fetched pages that wait for the next flush; at most one for each shard. */
    private final Queue<Page> unwritten = new ConcurrentLinkedQueue<>();

    /** Entries before this time were deleted for the budget, in this incarnation. */
    private volatile long evictedMillis;

    private volatile boolean isEnabled;

    private record Page(long group, List<ChangeLogEntry> entries, long addedMillis) {}

    GapRepair(ChangeLog log, DeletedEntries deleted) {
        this.log = log;
        this.deleted = deleted;
    }

    DeletedEntries deleted() {
        return deleted;
    }

    /** Stores up to which LSN the hosted groups' entries were deleted. */
    void noteDeleted(LongPredicate hosted) {
        deleted.retain(hosted);
        if (isEnabled) {
            deleted.save(log.files());
        }
    }

    @Override
    public void enable() {
        isEnabled = true;
    }

    @Override
    public long durableLsn(GroupId group) {
        return log.buffer().flushedLsn(group.value());
    }

    @Override
    public void reportLostEnds(int groups) {
        log.report(
                "the change log is damaged or has lost a file: the newest changes of "
                        + groups
                        + " partitions are missing, and are copied from other nodes");
    }

    @Override
    public List<Gap> gaps(GroupId group, long nowMillis) {
        // The tail is read first, since a flush moves its entries into the files.
        EntryBuffer.Tail tail = log.buffer().tail(group.value());
        List<Gap> gaps = inFiles(group.value(), tail.flushedLsn());
        gaps.addAll(tail.gaps());
        long deletedLsn =
                gaps.isEmpty() ? 0 : deleted.upToLsn(group.value(), wantedSinceMillis(nowMillis));
        return gaps.stream()
                .filter(gap -> gap.toLsn() > deletedLsn)
                .map(gap -> new Gap(Math.max(gap.afterLsn(), deletedLsn), gap.toLsn()))
                .flatMap(gap -> log.repaired().remainingGaps(group.value(), gap).stream())
                .toList();
    }

    private List<Gap> inFiles(long group, long toLsn) {
        List<Gap> gaps = new ArrayList<>();
        long reachedLsn = 0;
        for (ChangeFile file : log.files().all()) {
            BlockIndex index = file.index();
            int first = index.firstBeyond(group, reachedLsn);
            for (int i = first; i >= 0 && i < index.size() && index.group(i) == group; i++) {
                Block block = index.block(i);
                boolean isGapMarker = block.afterLsn() == block.lastLsn();
                if (!isGapMarker
                        && block.afterLsn() < toLsn
                        && !log.damage().has(file.name(), block)) {
                    if (block.afterLsn() > reachedLsn) {
                        gaps.add(new Gap(reachedLsn, block.afterLsn()));
                    }
                    reachedLsn = block.lastLsn();
                }
            }
        }
        if (reachedLsn < toLsn) {
            gaps.add(new Gap(reachedLsn, toLsn));
        }
        return gaps;
    }

    @Override
    public int damageCount() {
        return log.damage().count();
    }

    /**
     * Returns the time from which missing entries are worth fetching. Without space for another
     * file, entries older than all others would be deleted at once.
     */
    @Override
    public long wantedSinceMillis(long nowMillis) {
        long sinceMillis = Math.max(evictedMillis, nowMillis - log.options().retentionMillis());
        return log.availableBytes() < log.options().fileBytes()
                ? Math.max(sinceMillis, Math.min(nowMillis, log.status().oldestMillis().orElse(0)))
                : sinceMillis;
    }

    @Override
    public long fileMillis() {
        return log.options().fileMillis();
    }

    @Override
    public void fill(GroupId group, long afterLsn, List<TimedEntry> entries, long nowMillis) {
        List<ChangeLogEntry> linked = new ArrayList<>();
        long before = afterLsn;
        for (TimedEntry dated : entries) {
            long lsn = dated.entry().lsn();
            Invariants.check(
                    lsn > before, "repaired entries are in the order of the log", before, lsn);
            linked.add(new ChangeLogEntry(before, lsn, dated.entry(), dated.writtenMillis()));
            before = lsn;
        }
        unwritten.add(new Page(group.value(), linked, nowMillis));
    }

    /**
     * Writes the waiting pages, and returns when the last one was added; empty if there was none.
     */
    OptionalLong write(LongSupplier fileNumbers) throws IOException {
        OptionalLong addedMillis = OptionalLong.empty();
        for (Page page = unwritten.poll(); page != null; page = unwritten.poll()) {
            log.repaired().write(fileNumbers.getAsLong(), page.group(), page.entries());
            addedMillis = OptionalLong.of(page.addedMillis());
        }
        return addedMillis;
    }

    /** Deletes the repaired files that have expired. */
    void expire(long nowMillis) throws IOException {
        for (ChangeFile file = log.repaired().oldest();
                file != null && nowMillis - file.newestMillis() >= log.options().retentionMillis();
                file = log.repaired().oldest()) {
            deleted.add(file);
            log.repaired().delete(file);
        }
    }

    /**
     * Deletes the oldest repaired files until the other files fit into the budget beside them.
     *
     * @param newestMillis files with later entries stay
     */
    void evict(long otherBytes, long newestMillis) throws IOException {
        long availableBytes = log.options().budgetBytes() - otherBytes;
        for (ChangeFile file = log.repaired().oldest();
                file != null
                        && file.newestMillis() <= newestMillis
                        && log.repaired().sizeBytes() > availableBytes;
                file = log.repaired().oldest()) {
            log.noteEvicted(file);
            deleted.add(file);
            log.repaired().delete(file);
        }
    }

    /** Keeps entries up to this time from being fetched again. */
    void noteEvicted(long newestMillis) {
        evictedMillis = Math.max(evictedMillis, newestMillis + 1);
    }
}
