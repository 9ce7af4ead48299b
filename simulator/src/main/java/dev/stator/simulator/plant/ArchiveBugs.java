package dev.stator.simulator.plant;

import dev.stator.archive.objects.MissingObjectException;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.parts.ArchivePart;
import dev.stator.archive.parts.PartCodec;
import dev.stator.archive.parts.PartResult;
import dev.stator.archive.sortedrun.SortedRunRange;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.jobs.JobScope;
import dev.stator.protocol.jobs.LoadPort;
import dev.stator.protocol.workers.PartState;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.simulator.feature.Feature;
import dev.stator.storagenode.shard.port.SpoolSink;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** The bugs that are planted at the ports of the spool, the archiver and the loader. */
public final class ArchiveBugs {
    private ArchiveBugs() {}

    /**
     * Returns the spool as a shard with this bug uses it.
     *
     * @param laggedMicros the node's clock less the lag of the closed timestamp
     */
    public static SpoolSink plant(PlantedBug bug, SpoolSink spool, LongSupplier laggedMicros) {
        return bug.needs().contains(Feature.ARCHIVE)
                ? new FaultySpool(bug, spool, laggedMicros)
                : spool;
    }

    /** Returns the rows that a loader with this bug sends of a batch. */
    public static List<LoadPort.Row> plant(PlantedBug bug, List<LoadPort.Row> rows) {
        return bug == PlantedBug.LOAD_SKIPS_ITEM && rows.size() > 1 ? butLast(rows) : rows;
    }

    /** Returns how much of a job a worker with this bug does. */
    public static JobScope plant(PlantedBug bug, JobScope scope) {
        return bug == PlantedBug.SKIP_PART_OF_JOB
                        && scope instanceof JobScope.Keys(int part, int parts, KeyRange range)
                        && part == parts - 1
                ? new JobScope.Keys(part, parts, new KeyRange(range.from(), range.from()))
                : scope;
    }

    /** Returns the end of a part as an archiver with this bug takes it. */
    public static PartState plant(PlantedBug bug, ArchivePart part, PartState end) {
        if (bug == PlantedBug.SKIP_PART_OF_MERGE
                && part instanceof ArchivePart.MergeOrder merge
                && merge.keys().end().equals(SortedRunRange.ALL.end())
                && !merge.keys().equals(SortedRunRange.ALL)) {
            return new PartState.Done(
                    PartCodec.encode(
                            new PartResult.Merged(
                                    Optional.empty(), new TreeMap<>(), new TreeMap<>())));
        }
        if (bug == PlantedBug.FORGET_OWED_RUN
                && part instanceof ArchivePart.SortOrder sort
                && sort.edits().isPresent()) {
            return new PartState.Done(
                    PartCodec.encode(new PartResult.Sorted(List.of(), Optional.empty())));
        }
        return end;
    }

    /** Returns the store as an archiver with this bug uses it. */
    public static ObjectStore plant(PlantedBug bug, ObjectStore store) {
        return bug == PlantedBug.DELETE_DOUBTED_OBJECT ? new DeletesMissing(store) : store;
    }

    /** Returns the status that an archiver with this bug reports. */
    public static ArchiveStatus plant(PlantedBug bug, ArchiveStatus status) {
        boolean hidesBackups = bug == PlantedBug.HIDE_LOST_BACKUPS;
        if (!hidesBackups && bug != PlantedBug.HIDE_LOST_WINDOWS) {
            return status;
        }
        RestorableSpans right = status.spans();
        Set<ArchiveAssignment.Pin> all = new HashSet<>(right.intactPins());
        all.addAll(right.lostPins().keySet());
        RestorableSpans wrong =
                new RestorableSpans(
                        hidesBackups ? all : right.intactPins(),
                        right.progress(),
                        right.oversized(),
                        right.isFull(),
                        hidesBackups ? right.losses() : List.of(),
                        hidesBackups ? Map.of() : right.lostPins(),
                        right.retentionMicros(),
                        right.clockGaps(),
                        right.compactedLsns(),
                        right.writesDigest(),
                        right.backupsChecked());
        return new ArchiveStatus(
                status.epoch(),
                status.token(),
                status.state(),
                status.lastError(),
                status.manifest(),
                status.windows(),
                status.findings(),
                status.wantedFullCopies(),
                status.check(),
                wrong);
    }

    private record DeletesMissing(ObjectStore store) implements ObjectStore {
        @Override
        public byte[] read(String name) throws IOException {
            try {
                return store.read(name);
            } catch (MissingObjectException e) {
                store.delete(name);
                throw e;
            }
        }

        @Override
        public byte[] read(String name, long offset, int length) throws IOException {
            try {
                return store.read(name, offset, length);
            } catch (MissingObjectException e) {
                store.delete(name);
                throw e;
            }
        }

        @Override
        public boolean create(String name, byte[] bytes) throws IOException {
            return store.create(name, bytes);
        }

        @Override
        public List<Listed> list(String prefix, String after, int limit) throws IOException {
            return store.list(prefix, after, limit);
        }

        @Override
        public void delete(String name) throws IOException {
            store.delete(name);
        }
    }

    private static <T> List<T> butLast(List<T> all) {
        return all.subList(0, Math.max(0, all.size() - 1));
    }

    private record FaultySpool(PlantedBug bug, SpoolSink spool, LongSupplier laggedMicros)
            implements SpoolSink {
        @Override
        public boolean isArchived(long tableId) {
            return spool.isArchived(tableId);
        }

        @Override
        public void submit(GroupId group, long tableId, LogEntry entry, boolean leads) {
            spool.submit(group, tableId, entry, leads);
        }

        @Override
        public void resubmit(GroupId group, TableId table, List<LogEntry> entries) {
            spool.resubmit(group, table, entries);
        }

        @Override
        public void submit(ArchiveRecord record) {
            spool.submit(
                    switch (record) {
                        case ArchiveRecord.Watermark watermark
                                when bug == PlantedBug.SETTLE_ABOVE_PREPARED ->
                                new ArchiveRecord.Watermark(
                                        watermark.group(),
                                        watermark.table(),
                                        watermark.lsn(),
                                        watermark.range(),
                                        Math.max(
                                                watermark.closedMicros(), laggedMicros.getAsLong()),
                                        watermark.uploadRequest(),
                                        watermark.timeRecord());
                        case ArchiveRecord.FullCopyPage page
                                when bug == PlantedBug.BASE_SKIPS_ITEM ->
                                new ArchiveRecord.FullCopyPage(
                                        page.group(),
                                        page.table(),
                                        page.lsn(),
                                        page.copyId(),
                                        page.page(),
                                        butLast(page.versions()));
                        default -> record;
                    });
        }

        @Override
        public boolean hasSpaceForFullCopy() {
            return spool.hasSpaceForFullCopy();
        }

        @Override
        public long lostBytes() {
            return spool.lostBytes();
        }
    }
}
