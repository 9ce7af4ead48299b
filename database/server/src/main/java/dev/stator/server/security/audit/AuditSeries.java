package dev.stator.server.security.audit;

import dev.stator.server.monitoring.metrics.Scrape;

/**
 * The parts of the audit log. Each has its own queue, files and share of the size, so a flood
 * displaces only records of its own kind.
 */
enum AuditSeries {
    /** Calls that have changed the control plane, or may have, and changes of rights. */
    CHANGES(2),
    /** The roles that were assumed. */
    SESSIONS(1),
    /** Clients' reads of the control plane, and the calls that have failed. */
    CALLS(1),
    /** Operators' reads, which the console repeats every few seconds, and GetCallerIdentity. */
    MONITORING(1),
    /** What policies deny or would deny, and what fails before they are evaluated. */
    DENIALS(1),
    /** The refusals of callers without valid credentials. */
    UNAUTHENTICATED(1),
    DATA(3);

    private final int tenths;

    AuditSeries(int tenths) {
        this.tenths = tenths;
    }

    long shareOf(long bytes) {
        return bytes / 10 * tenths;
    }

    String label() {
        return Scrape.word(this);
    }
}
