package dev.stator.replication;

/**
 * What a leader's log holds that cannot be cut for now, however large it is.
 *
 * @param bytes what writers are slowed for: it is in no store but the leader's, or a member with a
 *     steady link catches up
 * @param forSnapshotBytes what is kept for members that get snapshots, whatever their links
 */
public record RetainedLog(long bytes, long forSnapshotBytes) {
    public static final RetainedLog NONE = new RetainedLog(0, 0);
}
