package dev.stator.simulator.plant;

import dev.stator.core.format.ArchiveRecord;
import dev.stator.core.jobs.LoadPort;
import dev.stator.core.node.port.SpoolIntake;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import java.util.List;
import java.util.function.LongSupplier;

/** The mistakes that are planted at the ports of the spool and of the loader. */
public final class WrongArchives {
    private WrongArchives() {}

    /**
     * Returns the spool as a shard with this bug uses it.
     *
     * @param laggedMicros the node's clock less the settle lag
     */
    public static SpoolIntake plant(PlantedBug bug, SpoolIntake spool, LongSupplier laggedMicros) {
        return bug.needsArchive() ? new Intake(bug, spool, laggedMicros) : spool;
    }

    /** Returns the rows that a loader with this bug sends of a batch. */
    public static List<LoadPort.Row> plant(PlantedBug bug, List<LoadPort.Row> rows) {
        return bug == PlantedBug.LOAD_SKIPS_ITEM && rows.size() > 1 ? butLast(rows) : rows;
    }

    private static <T> List<T> butLast(List<T> all) {
        return all.subList(0, Math.max(0, all.size() - 1));
    }

    private record Intake(PlantedBug bug, SpoolIntake spool, LongSupplier laggedMicros)
            implements SpoolIntake {
        @Override
        public boolean spools(long tableId) {
            return spool.spools(tableId);
        }

        @Override
        public void give(GroupId group, long tableId, LogEntry entry) {
            spool.give(group, tableId, entry);
        }

        @Override
        public void giveAgain(GroupId group, TableId table, List<LogEntry> entries) {
            spool.giveAgain(group, table, entries);
        }

        @Override
        public void give(ArchiveRecord record) {
            spool.give(
                    switch (record) {
                        case ArchiveRecord.Mark mark when bug == PlantedBug.SETTLE_ABOVE_PREPARED ->
                                new ArchiveRecord.Mark(
                                        mark.group(),
                                        mark.table(),
                                        mark.lsn(),
                                        mark.range(),
                                        Math.max(mark.settledMicros(), laggedMicros.getAsLong()),
                                        mark.demand());
                        case ArchiveRecord.BasePage page when bug == PlantedBug.BASE_SKIPS_ITEM ->
                                new ArchiveRecord.BasePage(
                                        page.group(),
                                        page.table(),
                                        page.lsn(),
                                        page.baseId(),
                                        page.page(),
                                        butLast(page.versions()));
                        default -> record;
                    });
        }

        @Override
        public boolean hasRoomForBase() {
            return spool.hasRoomForBase();
        }

        @Override
        public long lostBytes() {
            return spool.lostBytes();
        }
    }
}
