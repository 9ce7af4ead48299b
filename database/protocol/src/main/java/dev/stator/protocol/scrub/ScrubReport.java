package dev.stator.protocol.scrub;

import dev.stator.replication.GroupId;

/**
 * One replica's report on its partition's scrub.
 *
 * @param lsn the last entry that the replica has applied; the highest one marks the newest report
 * @param ageMillis the time since the last verification; without one, since the scrub first knew
 *     the partition
 */
public record ScrubReport(
        GroupId group, long lsn, ScrubState state, long ageMillis, boolean isOverdue) {}
