package dev.stator.tools.report;

import dev.stator.model.admin.ArchiveCall.Archive;
import dev.stator.model.admin.ArchiveCall.ArchiveState;
import dev.stator.model.admin.ArchiveCall.Loss;
import dev.stator.model.admin.ArchiveCall.LossKind;
import dev.stator.model.admin.ArchiveCall.Losses;
import dev.stator.tools.report.Problem.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The losses in an answer of DescribeArchive. */
public record LossTable(Losses losses, boolean isArchiveOpen) {
    /** A server of an earlier release does not look for losses, and so has none to show. */
    static final LossTable NONE = new LossTable(new Losses(0, 0, 0, List.of()), false);

    public static LossTable of(Archive archive) {
        return archive.losses()
                .map(losses -> new LossTable(losses, archive.state() == ArchiveState.OPEN))
                .orElse(NONE);
    }

    /** Counts the lost backups and recovery windows, also those that are not listed. */
    public long count() {
        return losses.lostBackups() + losses.lostWindows();
    }

    /** Returns the details of the listed losses that can be accepted, by their identifiers. */
    public SequencedMap<String, String> acceptable() {
        SequencedMap<String, String> details = new LinkedHashMap<>();
        lost().forEach(loss -> details.put(loss.id(), loss.detail()));
        return details;
    }

    /** Returns whether the archive is read, and no longer has this loss. */
    public boolean isWithout(String id) {
        return isArchiveOpen && !acceptable().containsKey(id);
    }

    long countOf(String table) {
        return lost().filter(loss -> loss.table().equals(Optional.of(table))).count();
    }

    /** Returns the details of the listed deletions that wait, by their identifiers. */
    public SequencedMap<String, String> deletions() {
        SequencedMap<String, String> details = new LinkedHashMap<>();
        losses.losses().stream()
                .filter(Loss::isDeletion)
                .forEach(loss -> details.put(loss.id(), loss.detail()));
        return details;
    }

    public List<String> deletionLines() {
        return deletions().entrySet().stream()
                .map(each -> "waiting %s: %s".formatted(each.getKey(), each.getValue()))
                .toList();
    }

    List<Problem> problems() {
        return Stream.of(
                        problem(Kind.BACKUP_LOST, LossKind.BACKUP, losses.lostBackups()),
                        problem(Kind.WINDOW_LOST, LossKind.WINDOW, losses.lostWindows()),
                        deletions().values().stream()
                                .limit(1)
                                .map(detail -> new Problem(Kind.DELETION_WAITS, "", detail)))
                .flatMap(Function.identity())
                .toList();
    }

    private Stream<Problem> problem(Kind kind, LossKind listed, long count) {
        return count == 0 ? Stream.empty() : Stream.of(new Problem(kind, "", first(listed, count)));
    }

    /** Returns the part of a healthy cluster's line that names short backups. */
    String summary() {
        long count = losses.shortBackups();
        return count == 0 ? "" : "; short backups: " + first(LossKind.SHORT_BACKUP, count);
    }

    private String first(LossKind kind, long count) {
        return listed(kind)
                .findFirst()
                .map(loss -> loss.detail() + (count > 1 ? "; and " + (count - 1) + " more" : ""))
                .orElse(Long.toString(count));
    }

    public List<String> lostLines() {
        List<String> lines = new ArrayList<>();
        acceptable().forEach((id, detail) -> lines.add("lost %s: %s".formatted(id, detail)));
        if (count() > lines.size()) {
            lines.add("and %d more losses".formatted(count() - lines.size()));
        }
        return lines;
    }

    /** Returns the lines of the losses, of the deletions that wait, and of the short backups. */
    List<String> lines() {
        return Stream.of(
                        lostLines().stream(),
                        deletionLines().stream(),
                        listed(LossKind.SHORT_BACKUP).map(Loss::detail))
                .flatMap(Function.identity())
                .toList();
    }

    private Stream<Loss> lost() {
        return Stream.concat(listed(LossKind.BACKUP), listed(LossKind.WINDOW));
    }

    private Stream<Loss> listed(LossKind kind) {
        return losses.losses().stream().filter(loss -> loss.kind() == kind && !loss.isDeletion());
    }
}
