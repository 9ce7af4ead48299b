package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Doubt;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.sortedrun.Damage;
import dev.stator.archive.sortedrun.Layer;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Records in a draft what checks find of parts. A damaged part stays in the manifest, and puts the
 * moments that may need it in {@link Doubt}. Its layer is <i>quarantined</i> while a pin or a
 * window has such a moment: no merge reads it, so it is not deleted.
 */
final class DamagedParts {
    private DamagedParts() {}

    /** Gives a table of a part the doubts that follow from the part's new state. */
    static void note(DraftTable table, Layer.Id layer, Layer.Part before, Optional<Damage> damage) {
        List<Damage.Keys> lost = damage.map(Damage::lost).orElse(List.of());
        table.doubts()
                .narrow(
                        layer,
                        before.number(),
                        lost.stream().flatMap(keys -> keys.of(table.id()).stream()).toList());
        lost.stream()
                .filter(keys -> !before.hasLost(keys))
                .flatMap(keys -> keys.of(table.id()).stream())
                .forEach(keys -> {
                    table.doubts().add(layer, before, keys, table.toHistory());
                    // These chains could begin a span with another floor from versions that the
                    // part has.
                    breakChains(
                            table,
                            chain ->
                                    (!chain.hasSpan()
                                                    || chain.hasHole()
                                                    || !chain.toChain().bases().isEmpty())
                                            && chain.range().intersect(keys).isPresent());
                });
    }

    /**
     * Asks for the bases after which new moments need no damaged part, and returns the layers that
     * the table keeps quarantined.
     */
    static List<Layer.Id> review(DraftTable table, int level) {
        TableHistory before = table.toHistory();
        if (level < FeatureLevel.MANIFESTS_2) {
            // The manifest cannot tell readers which keys to pass over, so a base does not help.
            table.doubts().widen(before);
            return before.doubts().stream().map(Doubt::layer).toList();
        }
        if (!table.hasEnded()) {
            breakChains(
                    table,
                    chain ->
                            Optional.ofNullable(chain.span())
                                    .filter(before::isInDoubt)
                                    .isPresent());
        }
        TableHistory history = table.toHistory();
        table.doubts().prune(history);
        return history.doubts().stream()
                .filter(doubt -> isNeeded(doubt, history))
                .map(Doubt::layer)
                .toList();
    }

    /**
     * Returns whether a doubt covers a moment that the table keeps, or that a mark may still add.
     */
    static boolean isNeeded(Doubt doubt, TableHistory table) {
        long keptMicros = Math.max(doubt.fromMicros(), table.retention().horizonMicros());
        return table.chains().stream()
                        .anyMatch(chain -> chain.span() != null && doubt.covers(chain.span()))
                || table.allSpans().stream()
                        .filter(doubt::covers)
                        .anyMatch(span ->
                                span.toMicros() >= keptMicros
                                        || table.pins().stream()
                                                .anyMatch(pin ->
                                                        pin >= doubt.fromMicros()
                                                                && span.contains(pin)));
    }

    private static void breakChains(DraftTable table, Predicate<DraftChain> isAffected) {
        for (DraftChain chain : table.chains()) {
            if (isAffected.test(chain)) {
                table.end(chain.span());
                chain.breakAbove(0);
            }
        }
    }
}
