package dev.stator.storageengine.changelog;

import dev.stator.replication.LogEntry;
import dev.stator.storageengine.changelog.BlockIndex.Block;
import dev.stator.storageengine.changelog.ChangeFiles.FileHandle;
import dev.stator.storageengine.changelog.ChangeFiles.LocatedBlock;
import dev.stator.storageengine.changelog.EntryBuffer.Next;
import dev.stator.storageengine.disk.DiskFile;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a range of a group's entries, from files and from the unflushed entries. */
final class GroupReader implements AutoCloseable {
    private final ChangeLog log;
    private final long group;
    private final long toLsn;
    private final ChangeVisitor visitor;
    private final long afterLsn;
    private long position;
    private long completeFromLsn;
    private boolean stopped;
    private @Nullable FileHandle open;

    GroupReader(ChangeLog log, long group, Range range, ChangeVisitor visitor) {
        this.log = log;
        this.group = group;
        this.afterLsn = range.afterLsn();
        this.position = afterLsn;
        this.toLsn = range.toLsn();
        this.visitor = visitor;
    }

    /** A range of LSNs, which excludes the first and includes the second. */
    record Range(long afterLsn, long toLsn) {}

    long run() throws IOException {
        while (position < toLsn && !stopped) {
            if (readRepaired()) {
                continue;
            }
            switch (log.buffer().next(group, position)) {
                case Next.Unknown _ -> {
                    long repairedLsn = log.repaired().nextBegin(group, position);
                    if (repairedLsn == Long.MAX_VALUE) {
                        return position == afterLsn ? ChangeLog.NOT_HERE : completeFromLsn;
                    }
                    onGap(repairedLsn);
                }
                case Next.InFiles(long flushedLsn) -> readBlock(flushedLsn);
                case Next.InMemory(List<ChangeLogEntry> entries) -> {
                    if (entries.isEmpty()) {
                        return completeFromLsn;
                    }
                    visit(entries);
                }
            }
        }
        return completeFromLsn;
    }

    /** Returns false if no repaired file continues at the position. */
    private boolean readRepaired() throws IOException {
        LocatedBlock located = log.repaired().locate(group, position);
        if (located == null) {
            return false;
        }
        ChangeFile.Name name = located.file().name();
        try (DiskFile file = located.file().file()) {
            List<ChangeLogEntry> entries =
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
        LocatedBlock located = log.files().locate(group, position, open);
        if (located == null) {
            onGap(flushedLsn); // The file was deleted meanwhile.
            return;
        }
        open = located.file();
        Block block = located.block();
        List<ChangeLogEntry> entries =
                BlockReader.read(open.file(), open.name().format(log.node()), block);
        if (entries == null) {
            log.damage().found(open.name(), block);
            onGap(block.lastLsn());
        } else {
            visit(entries);
        }
    }

    /** Skips a gap at the start of the read. A later gap ends the read. */
    private void onGap(long gapEndLsn) {
        long upToLsn = Math.min(gapEndLsn, log.repaired().nextBegin(group, position));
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

    private void visit(List<ChangeLogEntry> entries) {
        for (ChangeLogEntry kept : entries) {
            if (stopped || position >= toLsn) {
                return; // A gap after the end of the read does not matter.
            }
            if (kept.afterLsn() > position) {
                onGap(kept.afterLsn());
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
