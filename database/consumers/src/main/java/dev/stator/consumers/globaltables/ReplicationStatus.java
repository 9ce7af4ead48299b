package dev.stator.consumers.globaltables;

import dev.stator.model.admin.ReplicationCall;

/**
 * The replication of one global table to one remote region, for metrics and alarms.
 *
 * @param latencyMillis the age of the oldest write that the remote region has not acknowledged, or
 *     the time for which no process has replicated the table
 * @param findings the total since the remote region was added; it moves with the table to the next
 *     process
 * @param isFindingAlarmDue true for 24 hours after a finding
 * @param isRoundOverdue whether the round has lasted three times its length, so that tombstones
 *     pile up
 */
public record ReplicationStatus(
        String accountId,
        String tableName,
        String remoteRegion,
        ReplicationCall.State state,
        long latencyMillis,
        long pendingRecords,
        long findings,
        boolean isFindingAlarmDue,
        boolean isRoundOverdue,
        ReplicationCall.Lag lag) {}
