package dev.stator.tools.report;

import dev.stator.model.admin.ArchiveCall.Archive;
import dev.stator.model.admin.ArchiveCall.ArchiveFinding;
import dev.stator.model.admin.ArchiveCall.ArchiveState;
import dev.stator.model.admin.ArchiveCall.ArchivedTable;
import dev.stator.model.admin.ArchiveCall.RestoreWindow;
import dev.stator.model.admin.ArchiveCall.SpoolStatus;
import dev.stator.model.admin.ArchiveCall.SpoolingNode;
import dev.stator.tools.report.Problem.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** What the answer of DescribeArchive means for the health of a cluster. */
record ArchiveHealth(Archive archive) {
    /** The promised bound on the age of the latest restorable time. */
    private static final long LAG_SECONDS_MAX = 300;

    /** A healthy cluster's summary mentions a new epoch for this long. */
    private static final Duration NEW_EPOCH_AGE_MAX = Duration.ofDays(1);

    /**
     * The summary mentions a copy of the cluster for this long. The finding is repeated daily while
     * the copy writes, and an idle copy writes hourly.
     */
    private static final Duration COPY_FINDING_AGE_MAX = Duration.ofHours(26);

    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>(LossTable.of(archive).problems());
        List<ArchiveFinding> open =
                archive.findings().stream().filter(ArchiveFinding::open).toList();
        if (!open.isEmpty()) {
            String more = open.size() > 1 ? ", and " + (open.size() - 1) + " more" : "";
            Kind kind =
                    open.getFirst().kind().equals("TOO_LARGE")
                            ? Kind.ARCHIVE_FULL
                            : Kind.ARCHIVE_FINDING;
            problems.add(new Problem(kind, "", open.getFirst().detail() + more));
        }
        archive.error()
                .ifPresent(error -> problems.add(new Problem(Kind.ARCHIVIST_FAILS, "", error)));
        for (SpoolingNode node : archive.nodes()) {
            node.spool()
                    .flatMap(SpoolStatus::error)
                    .ifPresent(error ->
                            problems.add(new Problem(Kind.UPLOAD_FAILS, node.node(), error)));
        }
        if (lagSeconds().orElse(0) > LAG_SECONDS_MAX) {
            problems.add(new Problem(Kind.ARCHIVE_BEHIND, "", lag()));
        }
        return problems;
    }

    /**
     * Returns the age of the oldest latest restorable time; empty while no table has a recovery
     * window.
     */
    OptionalLong lagSeconds() {
        return archive.tables().stream()
                .flatMap(table -> table.window().stream())
                .mapToLong(RestoreWindow::lagSeconds)
                .max();
    }

    /** Returns the end of a healthy cluster's line. */
    String summary() {
        if (isMissing()) {
            return "; no archive: nothing can be backed up or restored";
        }
        String summary = lagSeconds().isEmpty() ? "" : "; archive: " + lag();
        long gaps = archive.tables().stream().mapToLong(table -> table.gaps().size()).sum();
        if (gaps > 0) {
            summary += "; gaps in the recovery windows: " + gaps;
        }
        long without =
                archive.tables().stream()
                        .filter(table -> !table.table().isEmpty() && table.window().isEmpty())
                        .count();
        if (archive.state() == ArchiveState.OPENING) {
            summary += "; the archive is not read yet";
        } else if (without > 0) {
            summary += "; tables without a recovery window yet: " + without;
        }
        return summary + LossTable.of(archive).summary() + wrongClock() + copy() + newEpoch();
    }

    boolean isMissing() {
        return archive.state() == ArchiveState.NONE;
    }

    /**
     * Reports restore points that a wrong clock has cost. They show as no gap if they were the
     * start of a recovery window.
     */
    private String wrongClock() {
        long days = archive.tables().stream().mapToLong(ArchivedTable::days).max().orElse(0);
        return archive.findings().reversed().stream()
                .filter(finding ->
                        finding.kind().equals("LATE_WRITE")
                                && isRecent(finding.found(), Duration.ofDays(days)))
                .findFirst()
                .map(finding -> "; a wrong clock has cost restore points at " + finding.found())
                .orElse("");
    }

    private String copy() {
        return archive.findings().reversed().stream()
                .filter(finding ->
                        finding.kind().equals("COPY")
                                && isRecent(finding.found(), COPY_FINDING_AGE_MAX))
                .findFirst()
                .map(finding -> "; " + finding.detail())
                .orElse("");
    }

    private String newEpoch() {
        return archive.epoch()
                .filter(epoch -> isRecent(epoch.epochBegan(), NEW_EPOCH_AGE_MAX))
                .flatMap(epoch ->
                        epoch.epochCause()
                                .map(cause ->
                                        "; the archive began a new epoch at %s, and left the one before: %s"
                                                .formatted(epoch.epochBegan(), cause)))
                .orElse("");
    }

    private boolean isRecent(Instant time, Duration lifetime) {
        return archive.now().filter(time.plus(lifetime)::isAfter).isPresent();
    }

    private String lag() {
        return "restorable up to %s ago".formatted(ScrubLines.age(lagSeconds().orElseThrow()));
    }
}
