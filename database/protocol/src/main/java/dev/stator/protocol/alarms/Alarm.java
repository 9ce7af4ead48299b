package dev.stator.protocol.alarms;

import dev.stator.protocol.alarms.AlarmKind.Severity;

/**
 * An alarm of one process.
 *
 * @param name the title of its kind, which the receiving node need not know
 * @param sinceMillis since when its condition holds
 * @param untilMillis when it has ended; 0 while it fires
 */
public record Alarm(
        String name,
        Severity severity,
        String subject,
        String message,
        long sinceMillis,
        long untilMillis) {
    /** Begins the subject of an alarm about a certificate. */
    public static final String OF_CERTIFICATE = "certificate ";

    public boolean fires() {
        return untilMillis == 0;
    }

    /** Returns the place in the manual that says what to do. */
    public String page() {
        return AlarmKind.pageOf(name);
    }

    /**
     * Returns whether the cause is specific to the node, so that the same alarm on another node is
     * a separate problem.
     */
    public boolean isOfItsNode() {
        return subject.isEmpty()
                ? !name.equals(AlarmKind.BACKUPS_LOST.title())
                        && !name.equals(AlarmKind.DELETION_WAITS.title())
                : subject.startsWith(OF_CERTIFICATE);
    }

    public boolean overlaps(Alarm other) {
        return (fires() || other.sinceMillis <= untilMillis)
                && (other.fires() || sinceMillis <= other.untilMillis);
    }

    Alarm endedAt(long millis) {
        return new Alarm(name, severity, subject, message, sinceMillis, millis);
    }
}
