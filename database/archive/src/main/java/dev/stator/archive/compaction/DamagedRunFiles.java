package dev.stator.archive.compaction;

import dev.stator.archive.manifest.DamageGap;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.sortedrun.Damage;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Records in a draft what checks find of parts. A damaged part stays in the manifest, and puts the
 * moments that may need it in {@link DamageGap}. Its layer is <i>quarantined</i> while a pin or a
 * window has such a moment: no merge reads it, so it is not deleted.
 */
final class DamagedRunFiles {
    private DamagedRunFiles() {}

    /** Gives a table of a part the doubts that follow from the part's new state. */
    static void note(
            DraftTable table,
            SortedRun.Id sortedRun,
            SortedRun.RunFile before,
            Optional<Damage> damage) {
        List<Damage.Keys> lost = damage.map(Damage::lost).orElse(List.of());
        table.damageGaps()
                .narrow(
                        sortedRun,
                        before.number(),
                        lost.stream().flatMap(keys -> keys.of(table.id()).stream()).toList());
        lost.stream()
                .filter(keys -> !before.hasLost(keys))
                .flatMap(keys -> keys.of(table.id()).stream())
                .forEach(keys -> {
                    table.damageGaps().add(sortedRun, before, keys, table.toHistory());
                    // These chains could begin a span with another floor from versions that the
                    // part has.
                    breakLogs(
                            table,
                            log ->
                                    (!log.hasSpan()
                                                    || log.hasHole()
                                                    || !log.toArchivedLog().fullCopies().isEmpty())
                                            && log.range().intersect(keys).isPresent());
                });
    }

    /**
     * Asks for the bases after which new moments need no damaged part, and returns the layers that
     * the table keeps quarantined.
     */
    static List<SortedRun.Id> review(DraftTable table, int level) {
        TableHistory before = table.toHistory();
        if (level < FeatureLevel.MANIFESTS_2) {
            // The manifest cannot tell readers which keys to pass over, so a base does not help.
            table.damageGaps().widen(before);
            return before.damageGaps().stream().map(DamageGap::sortedRun).toList();
        }
        if (!table.hasEnded()) {
            breakLogs(
                    table,
                    log -> Optional.ofNullable(log.span()).filter(before::isDamaged).isPresent());
        }
        TableHistory history = table.toHistory();
        table.damageGaps().prune(history);
        return history.damageGaps().stream()
                .filter(gap -> isNeeded(gap, history))
                .map(DamageGap::sortedRun)
                .toList();
    }

    /**
     * Returns whether a doubt covers a moment that the table keeps, or that a mark may still add.
     */
    static boolean isNeeded(DamageGap gap, TableHistory table) {
        long keptMicros = Math.max(gap.fromMicros(), table.retention().horizonMicros());
        return table.logs().stream().anyMatch(log -> log.span() != null && gap.covers(log.span()))
                || table.allSpans().stream()
                        .filter(gap::covers)
                        .anyMatch(span ->
                                span.toMicros() >= keptMicros
                                        || table.pins().stream()
                                                .anyMatch(pin ->
                                                        pin >= gap.fromMicros()
                                                                && span.contains(pin)));
    }

    private static void breakLogs(DraftTable table, Predicate<DraftLog> isAffected) {
        for (DraftLog log : table.logs()) {
            if (isAffected.test(log)) {
                table.end(log.span());
                log.breakAbove(0);
            }
        }
    }
}
