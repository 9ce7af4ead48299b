package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Finding;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The most recent findings of an epoch. Closed ones are evicted first, and the latest finding of
 * damage never.
 */
final class DraftFindings {
    private final List<Finding> all;

    DraftFindings(List<Finding> published) {
        all = new ArrayList<>(published);
    }

    List<Finding> all() {
        return all;
    }

    /** Returns whether the finding is new: a group has one open finding of a kind at most. */
    boolean add(Finding finding) {
        boolean isKnown =
                finding.group().isPresent()
                        && all.stream()
                                .anyMatch(other ->
                                        other.isOpen()
                                                && other.kind() == finding.kind()
                                                && other.group().equals(finding.group()));
        if (isKnown) {
            return false;
        }
        if (all.size() >= ArchiveStatus.FINDINGS_MAX) {
            List<Finding> others = new ArrayList<>(all);
            lastDamage().ifPresent(others::remove);
            all.remove(Collections.min(others, Comparator.comparing(Finding::isOpen)));
        }
        return all.add(finding);
    }

    void closeIf(Predicate<Finding> isResolved) {
        all.replaceAll(finding ->
                finding.isOpen() && isResolved.test(finding) ? finding.closed() : finding);
    }

    Optional<Finding> lastDamage() {
        List<Kind> harmless = List.of(Kind.COPY, Kind.LATE_WRITE, Kind.TOO_LARGE);
        return all.stream()
                .filter(each -> !harmless.contains(each.kind()))
                .max(Comparator.comparingLong(Finding::foundMicros));
    }
}
