package dev.stator.storagenode.shard.port;

import dev.stator.protocol.messages.StreamRepairMessage.TimedEntry;
import dev.stator.replication.GroupId;
import java.util.List;

/** Shows the gaps of a node's change log, and fills them. No call reads or writes a file. */
public interface StreamRepairPort {
    /** The entries above one LSN and up to another. */
    record Gap(long afterLsn, long toLsn) {}

    /**
     * Lets the change log record which entries it has deleted. The feature level must allow that.
     */
    void enable();

    /** Returns the group's last LSN in the files that are synced; zero if they have none. */
    long durableLsn(GroupId group);

    /** Reports that the files have lost the last entries of this many groups. */
    void reportLostEnds(int groups);

    /** Returns the gaps below the group's last entry, in order. Expired entries are no gap. */
    List<Gap> gaps(GroupId group, long nowMillis);

    /** Returns a number that rises whenever damage is found, which makes a new gap. */
    int damageCount();

    /** Returns the time before which an entry has expired, or would not fit into the budget. */
    long wantedSinceMillis(long nowMillis);

    /** Returns the most time between entries that are stored together, and so expire together. */
    long fileMillis();

    /**
     * Takes entries within a gap. They can be read after the next {@link ShardPort#flushChangeLog}.
     *
     * @param afterLsn no record is missing between this LSN and the last of the entries
     */
    void fill(GroupId group, long afterLsn, List<TimedEntry> entries, long nowMillis);
}
