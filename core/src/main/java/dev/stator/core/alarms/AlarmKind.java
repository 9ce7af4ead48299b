package dev.stator.core.alarms;

import dev.stator.generator.Tag;
import java.util.Locale;

/** The kinds of alarm. Each has a section under its title in the manual's page of alarms. */
public enum AlarmKind {
    AVAILABILITY_BURNS_FAST("AvailabilityBurnsFast", Severity.CRITICAL, 0),
    AVAILABILITY_BURNS_SLOWLY("AvailabilityBurnsSlowly", Severity.WARNING, 0),
    CANARY_BURNS_FAST("CanaryBurnsFast", Severity.CRITICAL, 0),
    CANARY_BURNS_SLOWLY("CanaryBurnsSlowly", Severity.WARNING, 0),
    CANARY_FAILS("CanaryFails", Severity.WARNING, 0),
    NODE_WITHDRAWN("NodeWithdrawn", Severity.WARNING, 0),
    APPLICATION_BURNS("ApplicationBurns", Severity.WARNING, 0),
    ACCOUNT_BURNS("AccountBurns", Severity.WARNING, 0),
    NO_QUORUM("NoQuorum", Severity.CRITICAL, 0),
    NO_LEADER("NoLeader", Severity.CRITICAL, 60),
    NODE_UNHEARD("NodeUnheard", Severity.WARNING, 30),
    NODE_WAS_SILENT("NodeWasSilent", Severity.WARNING, 0),
    REPLICAS_MISSING("ReplicasMissing", Severity.WARNING, 60),
    REPLICAS_DAMAGED("ReplicasDamaged", Severity.CRITICAL, 0),
    SCRUB_FINDING("ScrubFinding", Severity.CRITICAL, 0),
    SCRUB_HEALED("ScrubHealed", Severity.WARNING, 0),
    SCRUB_OVERDUE("ScrubOverdue", Severity.WARNING, 0),
    ARCHIVE_BEHIND("ArchiveBehind", Severity.WARNING, 0),
    ARCHIVE_FAILS("ArchiveFails", Severity.WARNING, 60),
    ARCHIVE_FINDING("ArchiveFinding", Severity.CRITICAL, 0),
    BACKUPS_LOST("BackupsLost", Severity.CRITICAL, 0),
    DISK_LOW("DiskLow", Severity.WARNING, 60),
    DISK_FULL("DiskFull", Severity.CRITICAL, 0),
    CERTIFICATE_EXPIRES("CertificateExpires", Severity.WARNING, 0),
    CERTIFICATE_EXPIRES_SOON("CertificateExpiresSoon", Severity.CRITICAL, 0),
    HISTORY_NOT_WRITTEN("HistoryNotWritten", Severity.WARNING, 0),
    WEBHOOK_FAILS("WebhookFails", Severity.WARNING, 0);

    public enum Severity {
        /** Clients fail, or data is at risk: somebody has to act now. */
        @Tag(1)
        CRITICAL,
        @Tag(0)
        WARNING;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final String title;
    private final Severity severity;
    private final int holdSeconds;

    AlarmKind(String title, Severity severity, int holdSeconds) {
        this.title = title;
        this.severity = severity;
        this.holdSeconds = holdSeconds;
    }

    public String title() {
        return title;
    }

    public Severity severity() {
        return severity;
    }

    /** Returns for how long a condition has to hold before it raises the alarm. */
    public int holdSeconds() {
        return holdSeconds;
    }
}
