package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Finding;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Writes the archive's findings and its persistent errors to the event log. */
final class ArchiveEvents {
    /** An error becomes an event once it has lasted this long. */
    static final long LOG_AFTER_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** How many findings of one status are logged one by one; the others are only counted. */
    private static final int FINDINGS_LOGGED_MAX = 5;

    /** The errors of the archiver or of one node's uploads. */
    private final class ErrorState {
        private long sinceNanos;
        private boolean isFailing;
        private boolean isLogged;
        private boolean isLossLogged;
        private long lostBytes = -1;

        void observe(String error, String subject) {
            if (error.isEmpty()) {
                if (isLogged) {
                    context.eventLog().log(subject + " works again");
                }
                isFailing = false;
                isLogged = false;
                isLossLogged = false;
            } else if (!isFailing) {
                isFailing = true;
                sinceNanos = context.nowNanos();
            } else if (!isLogged && context.nowNanos() - sinceNanos >= LOG_AFTER_NANOS) {
                isLogged = true;
                context.eventLog().log(subject + " fails: " + error);
            }
        }
    }

    private final AdminContext context;
    private final ErrorState archiver = new ErrorState();
    private final Map<NodeId, ErrorState> spools = new TreeMap<>();

    /**
     * The findings of the last status; null until the epoch is open. Those that exist at that time
     * were logged in earlier terms.
     */
    private @Nullable List<Finding> known;

    ArchiveEvents(AdminContext context) {
        this.context = context;
    }

    void observe(ArchiveStatus status) {
        archiver.observe(status.lastError(), "the archiver");
        if (status.state() != ArchiveStatus.State.OPEN) {
            return;
        }
        List<Finding> before = known;
        known = status.findings();
        if (before == null || before.equals(known)) {
            return;
        }
        List<Finding> added =
                known.stream()
                        .filter(finding -> before.stream().noneMatch(old -> isSame(old, finding)))
                        .toList();
        added.stream().limit(FINDINGS_LOGGED_MAX).forEach(this::log);
        if (added.size() > FINDINGS_LOGGED_MAX) {
            context.eventLog()
                    .log(
                            "the archive has %d more findings, which 'stator admin archive' lists"
                                    .formatted(added.size() - FINDINGS_LOGGED_MAX));
        }
    }

    private static boolean isSame(Finding one, Finding other) {
        return one.foundMillis() == other.foundMillis()
                && one.group().equals(other.group())
                && one.detail().equals(other.detail());
    }

    private void log(Finding finding) {
        String where = finding.group().map(group -> " in partition " + group.value()).orElse("");
        context.eventLog()
                .log("the archive has a finding%s: %s".formatted(where, finding.detail()));
    }

    void observe(NodeId node, ArchiveReport.Spool spool) {
        ErrorState errors = spools.computeIfAbsent(node, _ -> new ErrorState());
        String name = context.name(node);
        boolean hasLost = errors.lostBytes >= 0 && spool.lostBytes() > errors.lostBytes;
        errors.lostBytes = spool.lostBytes();
        if (hasLost && !errors.isLossLogged) {
            context.eventLog()
                    .log(
                            "the upload queue of node '%s' is full, and drops changes"
                                    .formatted(name));
            errors.isLossLogged = true;
        }
        if (!hasLost || !spool.lastError().isEmpty()) {
            errors.observe(spool.lastError(), "the upload of node '%s'".formatted(name));
        }
    }
}
