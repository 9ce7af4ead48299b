package dev.stator.core.alarms;

import dev.stator.generator.Tag;
import java.util.Locale;

/** The kinds of alarm. Each is declared here, and has a section under its title in the manual. */
public enum AlarmKind {
    AVAILABILITY_BURNS_FAST(
            "AvailabilityBurnsFast",
            Severity.CRITICAL,
            0,
            "Requests of the service, or of one table, burn fast."),
    AVAILABILITY_BURNS_SLOWLY(
            "AvailabilityBurnsSlowly",
            Severity.WARNING,
            0,
            "Requests of the service, or of one table, burn slowly."),
    CANARY_BURNS_FAST(
            "CanaryBurnsFast",
            Severity.CRITICAL,
            0,
            "The calls of a canary to one endpoint burn fast."),
    CANARY_BURNS_SLOWLY(
            "CanaryBurnsSlowly",
            Severity.WARNING,
            0,
            "The calls of a canary to one endpoint burn slowly."),
    CANARY_FAILS(
            "CanaryFails",
            Severity.WARNING,
            0,
            "A zone's canary has failed three probes in a row through a node."),
    NODE_WITHDRAWN(
            "NodeWithdrawn",
            Severity.WARNING,
            0,
            "The node fails its canaries, and has withdrawn."),
    APPLICATION_BURNS(
            "ApplicationBurns",
            Severity.WARNING,
            0,
            "The requests that an application reports burn fast or slowly."),
    ACCOUNT_BURNS(
            "AccountBurns",
            Severity.WARNING,
            0,
            "An account is refused for overload, fails while its requests queue up, or hangs up within 0.5 s."),
    NO_QUORUM(
            "NoQuorum",
            Severity.CRITICAL,
            0,
            "The node gets no answer from the control plane, or hears too few members of its partitions."),
    NO_LEADER(
            "NoLeader",
            Severity.CRITICAL,
            60,
            "Partitions of the node have had no leader for a minute."),
    NODE_UNHEARD(
            "NodeUnheard", Severity.WARNING, 30, "The node has not heard another one for 30 s."),
    NODE_WAS_SILENT(
            "NodeWasSilent",
            Severity.WARNING,
            0,
            "The node has come back within the last 5 minutes from a death, or from a freeze of 5 s or more."),
    REPLICAS_MISSING(
            "ReplicasMissing",
            Severity.WARNING,
            60,
            "Partitions have lacked a whole replica for a minute."),
    REPLICAS_DAMAGED(
            "ReplicasDamaged", Severity.CRITICAL, 0, "Replicas have damage, or cannot go on."),
    SCRUB_FINDING(
            "ScrubFinding",
            Severity.CRITICAL,
            0,
            "The scrub has an open finding, or a file has failed its checksum."),
    SCRUB_HEALED(
            "ScrubHealed",
            Severity.WARNING,
            0,
            "A replica was unreadable or wrong within the last seven days, and was healed."),
    SCRUB_OVERDUE(
            "ScrubOverdue", Severity.WARNING, 0, "Partitions were not verified for two periods."),
    ARCHIVE_BEHIND(
            "ArchiveBehind",
            Severity.WARNING,
            0,
            "The latest restorable time, or a node's oldest waiting change, is more than 5 minutes old."),
    ARCHIVE_FAILS(
            "ArchiveFails",
            Severity.WARNING,
            60,
            "The node's uploads or its archivist have failed for a minute."),
    ARCHIVE_FINDING("ArchiveFinding", Severity.CRITICAL, 0, "The archive has an open finding."),
    BACKUPS_LOST(
            "BackupsLost",
            Severity.CRITICAL,
            0,
            "Backups, or moments of a recovery window, cannot be restored."),
    DISK_LOW(
            "DiskLow",
            Severity.WARNING,
            60,
            "Less than 20 % of the disk has been free for a minute."),
    DISK_FULL(
            "DiskFull",
            Severity.CRITICAL,
            0,
            "The node refuses writes for lack of space, or less than 5 % of the disk is free."),
    CERTIFICATE_EXPIRES(
            "CertificateExpires", Severity.WARNING, 0, "A certificate expires within 30 days."),
    CERTIFICATE_EXPIRES_SOON(
            "CertificateExpiresSoon", Severity.CRITICAL, 0, "A certificate expires within 7 days."),
    HISTORY_NOT_WRITTEN(
            "HistoryNotWritten",
            Severity.WARNING,
            0,
            "The node cannot write its history, and keeps the newest part in memory."),
    WEBHOOK_FAILS(
            "WebhookFails",
            Severity.WARNING,
            0,
            "A webhook cannot be reached, or refuses the alarms.");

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
    private final String meaning;

    AlarmKind(String title, Severity severity, int holdSeconds, String meaning) {
        this.title = title;
        this.severity = severity;
        this.holdSeconds = holdSeconds;
        this.meaning = meaning;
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

    public String meaning() {
        return meaning;
    }

    /** Returns the place in the manual that says what to do about the alarm of a title. */
    public static String pageOf(String title) {
        return "docs/operate/alarms.md#" + title.toLowerCase(Locale.ROOT);
    }
}
