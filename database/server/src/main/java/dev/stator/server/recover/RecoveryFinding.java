package dev.stator.server.recover;

import java.util.Locale;

/** One line of the report on directories or on a table. */
public record RecoveryFinding(Kind kind, String text) {
    /** The kinds of finding, the most severe first. */
    public enum Kind {
        /** A file of a directory is damaged or gone. Other directories may make up for it. */
        DAMAGED,
        /** Some items cannot be recovered. */
        MISSING,
        /** Some items are there, but no directory has all their later changes. */
        STALE,
        /** A transaction may be partially applied. */
        TORN,
        /**
         * Nothing is known to be lost, but only the directories of other nodes could confirm that.
         */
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
