package dev.stator.simulator.recovery;

/** What happens to a cluster between two checks of all its backups and points in time. */
public enum RecoveryIncident {
    /** Single answers about intact objects are wrong. */
    WRONG_ANSWERS,
    /** Objects are lost, altered or always answered wrongly, and come back. */
    DAMAGE,
    /** One object gets server errors for minutes. */
    FAILING_OBJECT,
    /** Objects are lost for good, and the operator accepts that. */
    ACCEPTED_LOSS,
    /** The object store is unreachable, and a table is deleted meanwhile. */
    OUTAGE,
    CLOCK_AHEAD,
    CLOCK_BEHIND,
    /** A copy of the cluster starts before the original, and deletes what it can. */
    COPY_FIRST,
    COPY_SECOND,
    /** One start has an empty or missing archive location. */
    WRONG_PLACE,
    /** The archive moves to another location, and the former one is damaged for a while. */
    MOVE,
    /** Days or weeks pass. */
    RETENTION,
    SIZE_BOUND,
    /** An export and its import run while the store loses answers. */
    TRANSFER,
    /** Every disk is lost, and one object is damaged for the first of two new clusters. */
    DISASTER,
    /** Every disk is lost, and a copy goes on. */
    DISASTER_BESIDE_COPY,
    /**
     * All clocks are behind from a start on, often with a wrong archive location, and a table is
     * created.
     */
    RUN_BEHIND,
    /**
     * All clocks are ahead from a start on, and are right at a start after that time has passed.
     */
    RUN_AHEAD
}
