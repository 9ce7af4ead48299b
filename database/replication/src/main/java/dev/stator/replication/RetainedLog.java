package dev.stator.replication;

/**
 * The part of a leader's log that cannot be truncated now, however large it is.
 *
 * @param bytes the size that slows writers down. Only the leader's store has these entries, or a
 *     member with a stable link is catching up on them
 * @param forSnapshotBytes the size that is retained for members that receive snapshots, whatever
 *     their links
 */
public record RetainedLog(long bytes, long forSnapshotBytes) {
    public static final RetainedLog NONE = new RetainedLog(0, 0);
}
