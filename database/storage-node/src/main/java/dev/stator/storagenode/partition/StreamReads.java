package dev.stator.storagenode.partition;

import dev.stator.protocol.format.StreamEntry;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import java.util.List;

/** Reads a partition's changes for its stream, from the log in memory or from the change log. */
record StreamReads(PartitionHost host, ServingState serving, TableRules rules) {
    /**
     * Reads a page. A leader serves all committed records; another replica serves those that its
     * node has.
     */
    void read(Caller caller, PartitionRequest.ReadChanges read, long committedLsn) {
        PartitionResponse refusal = read.ofAnyNode() ? null : serving.refusalUntilLoaded();
        if (refusal != null) {
            host.answer(caller, refusal);
            return;
        }
        long streamShardLsn = rules.streamShardLsn(committedLsn);
        if (read.isOfEnd()) {
            host.answer(
                    caller,
                    new PartitionResponse.ChangesRead(List.of(), committedLsn, streamShardLsn));
            return;
        }
        long after = read.afterLsn();
        if (!read.ofAnyNode() && after < streamShardLsn && streamShardLsn < read.untilLsn()) {
            host.answer(caller, new PartitionResponse.StreamShardEnded());
            return;
        }
        if (after < host.baseLsn()) {
            StreamPageBuilder page = new StreamPageBuilder(read);
            long to = Math.min(read.untilLsn(), serving.appliedLsn());
            host.readChangeLog(
                    after, to, page, missing -> host.answer(caller, page.page(to, missing)));
            return;
        }
        StreamPageBuilder page =
                new StreamPageBuilder(read, PartitionLimits.MEMORY_CHANGES_BYTES_MAX);
        boolean more = true;
        for (long lsn = after + 1; more && lsn <= committedLsn; lsn++) {
            more = page.offer(host.logEntry(lsn));
        }
        host.answer(caller, page.page(committedLsn, 0));
    }

    /** Returns whether a read would find nothing, in a shard that is open and led here. */
    boolean isCaughtUp(PartitionRequest.ReadChanges read, long committedLsn) {
        long after = read.afterLsn();
        boolean isOpen =
                serving.servesAll()
                        && committedLsn < read.untilLsn()
                        && rules.openStreamShard()
                                .filter(open -> open.sinceLsn() <= after)
                                .isPresent();
        if (!isOpen || after < host.baseLsn() || after > committedLsn) {
            return false;
        }
        for (long lsn = after + 1; lsn <= committedLsn; lsn++) {
            if (StreamEntry.isFor(host.logEntry(lsn), read.ofWrites())) {
                return false;
            }
        }
        return true;
    }
}
