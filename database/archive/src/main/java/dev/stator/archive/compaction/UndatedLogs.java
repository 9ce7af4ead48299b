package dev.stator.archive.compaction;

import static dev.stator.protocol.format.Dating.SHORT_JUMP_MICROS;

import dev.stator.archive.manifest.Clocks.Reading;
import dev.stator.archive.manifest.Manifest;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Reads what was archived below feature level 10, whose marks do not tell their leader's clock. It
 * shows that timestamps are ahead, but not where or since when.
 */
final class UndatedLogs {
    private final Draft draft;
    private final Manifest.Head opened;

    UndatedLogs(Draft draft, Manifest.Head opened) {
        this.draft = draft;
        this.opened = opened;
    }

    /** Refuses the whole window of a table whose timestamps are ahead. */
    void open() {
        long endMicros = opened.version() == 1 ? endMicros() : Long.MAX_VALUE;
        for (DraftTable table : draft.tables()) {
            if (table.highestMicros() > endMicros) {
                for (DraftChain chain : table.chains()) {
                    chain.clock().highest = new Reading(chain.reachedLsn(), table.highestMicros());
                    draft.clocks()
                            .refuse(
                                    table,
                                    chain,
                                    chain.reachedLsn(),
                                    new Gap(0, table.highestMicros()));
                }
            }
        }
    }

    /** Returns a time that no right timestamp in the draft exceeds, without a look at the clock. */
    private long endMicros() {
        return settledTimes()
                        .map(settled -> settled + SHORT_JUMP_MICROS)
                        .reduce(opened.publishedMicros(), Math::max)
                + SHORT_JUMP_MICROS;
    }

    private LongStream settledTimes() {
        return draft.tables().stream()
                .filter(table -> !table.hasEnded())
                .flatMapToLong(DraftTable::settledTimes);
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
            for (DraftChain chain : table.chains()) {
                GroupClock clock = chain.clock();
                if (clock.mark().micros() == 0
                        && clock.highest.micros() > endMicros
                        && chain.hasSpan()
                        && !table.hasEnded()) {
                    long own = chain.settledMicros(chain.reachedLsn());
                    long micros =
                            settledTimes()
                                    .filter(settled -> settled >= own - SHORT_JUMP_MICROS)
                                    .reduce(own, Math::min);
                    draft.clocks().refuse(table, chain, chain.reachedLsn(), new Gap(0, Gap.OPEN));
                    table.correct(chain, new Reading(chain.reachedLsn(), micros), micros);
                }
            }
        }
    }
}
