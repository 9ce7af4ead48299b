package dev.stator.archive.compaction;

import static dev.stator.protocol.format.TimeRecord.SHORT_JUMP_MICROS;

import dev.stator.archive.manifest.Clocks.Reading;
import dev.stator.archive.manifest.Manifest;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Handles wrong clocks in data that was archived below feature level 10, whose watermarks do not
 * carry their leader's clock. Such data shows that timestamps are ahead, but not where or since
 * when.
 */
final class LegacyClocks {
    private final DraftManifest draft;
    private final Manifest.Head opened;

    LegacyClocks(DraftManifest draft, Manifest.Head opened) {
        this.draft = draft;
        this.opened = opened;
    }

    /** Refuses the whole recovery window of a table whose timestamps are ahead. */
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

    /** Returns a time that no correct timestamp in the draft exceeds, without reading the clock. */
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
     * Corrects a lost cluster's writes whose timestamps are ahead, since no watermark will report
     * their real time. They become visible at the last time that all its tables have reached.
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
