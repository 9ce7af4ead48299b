package dev.stator.protocol.streams;

import java.util.Comparator;

/**
 * Names a shard within its stream.
 *
 * @param openedAtMillis when the shard was opened, since 1970
 * @param groupId the group of the shard's partition
 */
public record StreamShardName(long openedAtMillis, long groupId) {
    /** The order of the ids of shards, in which none comes before its parent. */
    public static final Comparator<StreamShardName> ORDER =
            Comparator.comparingLong(StreamShardName::openedAtMillis)
                    .thenComparingLong(name -> inId(name.groupId()));

    /** Returns the part of a group's identifier that the id of a shard holds. */
    public static long inId(long groupId) {
        return groupId & 0xFFFF_FFFFL;
    }
}
