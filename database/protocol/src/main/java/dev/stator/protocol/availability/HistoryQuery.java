package dev.stator.protocol.availability;

/**
 * A query for the history of a node. Times are seconds since 1970.
 *
 * @param toSecond the first second that is not asked for
 * @param kind the kind of subject whose counts form the data points
 * @param account selects subjects; empty for all
 * @param name selects subjects; empty for all
 * @param listsSubjects whether the totals of each subject are wanted; for the service, those of its
 *     tables
 */
public record HistoryQuery(
        long fromSecond,
        long toSecond,
        int stepSeconds,
        Subject.Kind kind,
        String account,
        String name,
        boolean listsSubjects) {
    /** Availability is measured for each period of this length. */
    public static final int PERIOD_SECONDS = 300;

    /** Nodes keep the periods for so long. */
    public static final int KEPT_SECONDS = 90 * 86_400;

    /** Nodes keep single seconds for so long. */
    public static final int RECENT_SECONDS = 2 * 3_600;

    public static final int POINTS_MAX = 2_000;

    /** Returns the first second of a second's period. */
    public static long periodOf(long second) {
        return second - Math.floorMod(second, PERIOD_SECONDS);
    }

    public boolean isByPeriods() {
        return stepSeconds % PERIOD_SECONDS == 0;
    }

    public int points() {
        return (int) Math.ceilDiv(toSecond - fromSecond, stepSeconds);
    }

    public Subject.Kind listedKind() {
        return kind == Subject.Kind.SERVICE ? Subject.Kind.TABLE : kind;
    }

    boolean selects(Subject subject) {
        return (account.isEmpty() || account.equals(subject.account()))
                && (name.isEmpty() || name.equals(subject.name()));
    }
}
