package dev.stator.archive.compaction;

import static dev.stator.protocol.format.TimeRecord.SHORT_JUMP_MICROS;

import dev.stator.archive.manifest.Clocks.Reading;
import dev.stator.archive.manifest.Manifest;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Reads what was archived below feature level 10, whose marks do not tell their leader's clock. It
 * shows that timestamps are ahead, but not where or since when.
 */
final class LegacyClocks {
    private final DraftManifest draft;
    private final Manifest.Head opened;

    LegacyClocks(DraftManifest draft, Manifest.Head opened) {
        this.draft = draft;
        this.opened = opened;
    }

    /** Refuses the whole window of a table whose timestamps are ahead. */
    void open() {
        long endMicros = opened.version() == 1 ? endMicros() : Long.MAX_VALUE;
        for (DraftTable table : draft.tables()) {
            if (table.highestMicros() > endMicros) {
                for (DraftLog log : table.logs()) {
                    log.clock().highest = new Reading(log.reachedLsn(), table.highestMicros());
                    draft.clocks()
                            .refuse(
                                    table,
                                    log,
                                    log.reachedLsn(),
                                    new Gap(0, table.highestMicros()));
                }
            }
        }
    }

    /** Returns a time that no right timestamp in the draft exceeds, without a look at the clock. */
    private long endMicros() {
        return closedTimestamps()
                        .map(closedMicros -> closedMicros + SHORT_JUMP_MICROS)
                        .reduce(opened.publishedMicros(), Math::max)
                + SHORT_JUMP_MICROS;
    }

    private LongStream closedTimestamps() {
        return draft.tables().stream()
                .filter(table -> !table.hasEnded())
                .flatMapToLong(DraftTable::closedTimestamps);
    }

    /**
     * No mark will tell when the writes of a lost cluster were made that are stamped ahead. They
     * count from the last moment that its tables have in common.
     */
    void finish(List<DraftTable> tables) {
        if (!draft.isLast()) {
            return;
        }
        long endMicros = endMicros();
        for (DraftTable table : tables) {
            for (DraftLog log : table.logs()) {
                GroupClock clock = log.clock();
                if (clock.watermark().micros() == 0
                        && clock.highest.micros() > endMicros
                        && log.hasSpan()
                        && !table.hasEnded()) {
                    long own = log.closedMicros(log.reachedLsn());
                    long micros =
                            closedTimestamps()
                                    .filter(closedMicros -> closedMicros >= own - SHORT_JUMP_MICROS)
                                    .reduce(own, Math::min);
                    draft.clocks().refuse(table, log, log.reachedLsn(), new Gap(0, Gap.OPEN));
                    table.correct(log, new Reading(log.reachedLsn(), micros), micros);
                }
            }
        }
    }
}
