package dev.stator.replication;

/** The identity of a replication group, unique in a cluster and never used again. */
public record GroupId(long value) implements Comparable<GroupId> {
    /**
     * The group that holds the cluster's own metadata; its members are fixed when the cluster is
     * formed.
     */
    public static final GroupId SYSTEM = new GroupId(1);

    /** The number of a node's shards divides this. */
    public static final int SHARDS_MAX = 16;

    /** Returns the shard that owns the group, on a node with this many shards. */
    public int shard(int shards) {
        return (int) Long.remainderUnsigned(value, shards);
    }

    /**
     * Returns the first id from a number on that is in this group's shard. A split's child needs
     * such an id.
     */
    public GroupId inSameShardFrom(long least) {
        return new GroupId(least + Math.floorMod(value - least, SHARDS_MAX));
    }

    @Override
    public int compareTo(GroupId other) {
        return Long.compareUnsigned(value, other.value);
    }

    @Override
    public String toString() {
        return "g" + value;
    }
}
