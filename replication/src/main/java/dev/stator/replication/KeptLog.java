package dev.stator.replication;

/**
 * What a leader's log holds that cannot be cut for now, however large it is.
 *
 * @param bytes all of it
 * @param forSnapshotBytes as much of it as is kept for members that get snapshots; the rest is in
 *     no store but the leader's
 */
public record KeptLog(long bytes, long forSnapshotBytes) {
    public static final KeptLog NONE = new KeptLog(0, 0);
}
