package dev.stator.storageengine.changelog;

import dev.stator.replication.LogEntry;
import dev.stator.storageengine.changelog.BlockIndex.Block;
import dev.stator.storageengine.changelog.ChangeFiles.Located;
import dev.stator.storageengine.changelog.ChangeFiles.OpenFile;
import dev.stator.storageengine.changelog.GivenEntries.Next;
import dev.stator.storageengine.disk.DiskFile;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a stretch of a group's history, from files and from what is not flushed yet. */
final class GroupReading implements AutoCloseable {
    private final ChangeLog log;
    private final long group;
    private final long toLsn;
    private final ChangeVisitor visitor;
    private final long afterLsn;
    private long position;
    private long completeFromLsn;
    private boolean stopped;
    private @Nullable OpenFile open;

    GroupReading(ChangeLog log, long group, Range range, ChangeVisitor visitor) {
        this.log = log;
        this.group = group;
        this.afterLsn = range.afterLsn();
        this.position = afterLsn;
        this.toLsn = range.toLsn();
        this.visitor = visitor;
    }

    /** From the first LSN, excluded, to the second, included. */
    record Range(long afterLsn, long toLsn) {}

    long run() throws IOException {
        while (position < toLsn && !stopped) {
            if (readHealed()) {
                continue;
            }
            switch (log.given().next(group, position)) {
                case Next.Unknown _ -> {
                    long healedLsn = log.healed().nextBegin(group, position);
                    if (healedLsn == Long.MAX_VALUE) {
                        return position == afterLsn ? ChangeLog.NOT_HERE : completeFromLsn;
                    }
                    lacks(healedLsn);
                }
                case Next.InFiles(long flushedLsn) -> readBlock(flushedLsn);
                case Next.InMemory(List<KeptEntry> entries) -> {
                    if (entries.isEmpty()) {
                        return completeFromLsn;
                    }
                    visit(entries);
                }
            }
        }
        return completeFromLsn;
    }

    /** Returns false if no healed file continues at the position. */
    private boolean readHealed() throws IOException {
        Located located = log.healed().locate(group, position);
        if (located == null) {
            return false;
        }
        ChangeFile.Name name = located.file().name();
        try (DiskFile file = located.file().file()) {
            List<KeptEntry> entries =
                    BlockReader.read(file, name.format(log.node()), located.block());
            if (entries == null) {
                log.damage().found(name, located.block());
            } else {
                visit(entries);
            }
        }
        return true;
    }

    private void readBlock(long flushedLsn) throws IOException {
        Located located = log.files().locate(group, position, open);
        if (located == null) {
            lacks(flushedLsn); // Deleted meanwhile.
            return;
        }
        open = located.file();
        Block block = located.block();
        List<KeptEntry> entries =
                BlockReader.read(open.file(), open.name().format(log.node()), block);
        if (entries == null) {
            log.damage().found(open.name(), block);
            lacks(block.lastLsn());
        } else {
            visit(entries);
        }
    }

    /** What is missing at the beginning is passed over; further on the reading ends before it. */
    private void lacks(long gapEndLsn) {
        long upToLsn = Math.min(gapEndLsn, log.healed().nextBegin(group, position));
        if (upToLsn <= position) {
            return;
        }
        if (position > afterLsn && position > completeFromLsn) {
            visitor.endsAt(position);
            stopped = true;
            return;
        }
        completeFromLsn = upToLsn;
        position = upToLsn;
    }

    private void visit(List<KeptEntry> entries) {
        for (KeptEntry kept : entries) {
            if (stopped || position >= toLsn) {
                return; // A gap behind that is of no interest.
            }
            if (kept.afterLsn() > position) {
                lacks(kept.afterLsn());
            }
            if (stopped || kept.afterLsn() > position) {
                return;
            }
            if (kept.lsn() > position) {
                LogEntry entry = kept.entry();
                if (kept.lsn() > toLsn) {
                    stopped = true;
                } else if (entry != null) {
                    stopped = !visitor.visit(entry, kept.writtenMillis());
                }
                position = kept.lsn();
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (open != null) {
            open.file().close();
        }
    }
}
