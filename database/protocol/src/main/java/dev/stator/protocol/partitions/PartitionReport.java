package dev.stator.protocol.partitions;

import dev.stator.model.key.KeyRange;
import dev.stator.protocol.tables.Contents;
import dev.stator.replication.GroupId;

/**
 * A partition, for operators.
 *
 * @param leader by name; empty where none is known
 * @param contents as they were last counted
 * @param heat of all its replicas together
 * @param split describes a running split or what prevents one; otherwise empty
 */
public record PartitionReport(
        Owner owner,
        KeyRange range,
        String leader,
        Contents contents,
        SplitFinding heat,
        String split) {

    /**
     * The table or index that has the partition.
     *
     * @param index empty for the table itself
     */
    public record Owner(String accountId, String table, String index) {}

    public GroupId group() {
        return heat.group();
    }
}
