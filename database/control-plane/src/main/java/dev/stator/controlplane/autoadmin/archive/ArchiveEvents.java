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

/** Tells the journal of the archive's findings, and of troubles that last. */
final class ArchiveEvents {
    /** An error becomes an event once it has lasted this long. */
    static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** How many findings of one status are told one by one; the others are only counted. */
    private static final int FINDINGS_TOLD_MAX = 5;

    /** The errors of the archivist or of one node's uploads. */
    private final class Trouble {
        private long sinceNanos;
        private boolean isFailing;
        private boolean isTold;
        private boolean isLossTold;
        private long lostBytes = -1;

        void see(String error, String subject) {
            if (error.isEmpty()) {
                if (isTold) {
                    context.journal().note(subject + " works again");
                }
                isFailing = false;
                isTold = false;
                isLossTold = false;
            } else if (!isFailing) {
                isFailing = true;
                sinceNanos = context.nowNanos();
            } else if (!isTold && context.nowNanos() - sinceNanos >= LASTING_NANOS) {
                isTold = true;
                context.journal().note(subject + " fails: " + error);
            }
        }
    }

    private final AdminContext context;
    private final Trouble archivist = new Trouble();
    private final Map<NodeId, Trouble> spools = new TreeMap<>();

    /** Null until the epoch is open: the findings that it opens with were told by others. */
    private @Nullable List<Finding> known;

    ArchiveEvents(AdminContext context) {
        this.context = context;
    }

    void see(ArchiveStatus status) {
        archivist.see(status.lastError(), "the archiver");
        if (status.state() != ArchiveStatus.State.OPEN) {
            return;
        }
        List<Finding> before = known;
        known = status.findings();
        if (before == null || before.equals(known)) {
            return;
        }
        List<Finding> news =
                known.stream()
                        .filter(finding -> before.stream().noneMatch(old -> isSame(old, finding)))
                        .toList();
        news.stream().limit(FINDINGS_TOLD_MAX).forEach(this::tell);
        if (news.size() > FINDINGS_TOLD_MAX) {
            context.journal()
                    .note(
                            "the archive has %d more findings, which 'stator admin archive' lists"
                                    .formatted(news.size() - FINDINGS_TOLD_MAX));
        }
    }

    private static boolean isSame(Finding one, Finding other) {
        return one.foundMillis() == other.foundMillis()
                && one.group().equals(other.group())
                && one.detail().equals(other.detail());
    }

    private void tell(Finding finding) {
        String where = finding.group().map(group -> " in partition " + group.value()).orElse("");
        context.journal()
                .note("the archive has a finding%s: %s".formatted(where, finding.detail()));
    }

    void see(NodeId node, ArchiveReport.Spool spool) {
        Trouble trouble = spools.computeIfAbsent(node, _ -> new Trouble());
        String name = context.name(node);
        boolean hasLost = trouble.lostBytes >= 0 && spool.lostBytes() > trouble.lostBytes;
        trouble.lostBytes = spool.lostBytes();
        if (hasLost && !trouble.isLossTold) {
            context.journal()
                    .note(
                            "the upload queue of node '%s' is full, and drops changes"
                                    .formatted(name));
            trouble.isLossTold = true;
        }
        if (!hasLost || !spool.lastError().isEmpty()) {
            trouble.see(spool.lastError(), "the upload of node '%s'".formatted(name));
        }
    }
}
