package dev.stator.server.recover;

import java.util.Locale;

/** One line of the report on directories or on a table. */
public record RecoveryFinding(Kind kind, String text) {
    /** What a finding says, the worst first. */
    public enum Kind {
        /** A file of a directory is damaged or gone. Other directories may make up for it. */
        DAMAGED,
        /** Some items cannot be had. */
        MISSING,
        /** Some items are there, but no directory has all their later changes. */
        STALE,
        /** A transaction may be there in part. */
        TORN,
        /** Nothing is known to be lost, but only absent nodes could tell. */
        UNCONFIRMED,
        NOTE
    }

    /** Returns whether the result is known to lack something, or may hold half a transaction. */
    boolean isLoss() {
        return kind == Kind.MISSING || kind == Kind.STALE || kind == Kind.TORN;
    }

    @Override
    public String toString() {
        return kind.name().toLowerCase(Locale.ROOT) + ": " + text;
    }
}
