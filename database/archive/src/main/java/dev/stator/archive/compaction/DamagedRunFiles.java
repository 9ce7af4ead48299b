package dev.stator.archive.compaction;

import dev.stator.archive.manifest.DamageGap;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.sortedrun.Damage;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.archive.sortedrun.SortedRunRange;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Records damaged run files in a draft. A damaged file stays in the manifest, and a {@link
 * DamageGap} hides the times that may need it. Its sorted run is <i>quarantined</i> while a pin or
 * a recovery window includes such a time: no merge reads the run, so it is not deleted.
 */
final class DamagedRunFiles {
    private DamagedRunFiles() {}

    /** Updates a table's damage gaps after a check of one of its run files. */
    static void note(
            DraftTable table,
            SortedRun.Id sortedRun,
            SortedRun.RunFile before,
            Optional<Damage> damage) {
        List<SortedRunRange> lost = damage.map(Damage::lost).orElse(List.of());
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
                    // These logs could begin a span with another floor from versions in the damaged
                    // file.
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
     * Requests full copies, so that later times need no damaged file. Returns the sorted runs that
     * stay quarantined for this table.
     */
    static List<SortedRun.Id> review(DraftTable table, int level) {
        TableHistory before = table.toHistory();
        if (level < FeatureLevel.MANIFESTS_2) {
            // The manifest cannot tell readers which keys to skip, so a full copy does not help.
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
     * Returns whether a gap covers a time that the table retains, or that a watermark may still
     * add.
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
