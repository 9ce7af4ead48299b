package dev.stator.tools.report;

import dev.stator.model.admin.ReplicationCall.PeerRegion;
import dev.stator.model.admin.ReplicationCall.ReplicatedTable;
import java.util.List;
import java.util.Optional;

/**
 * A verification of one global table that an operator waits for.
 *
 * @param before the table before the request
 * @param request the number that VerifyReplication has returned
 */
public record PendingVerification(ReplicatedTable before, long request) {
    public boolean isDone(List<ReplicatedTable> tables) {
        return among(tables).filter(table -> table.verifiedRequest() >= request).isPresent();
    }

    /**
     * Returns whether it cannot finish because the table is gone or its replication does not work.
     */
    public boolean isBlocked(List<ReplicatedTable> tables) {
        return !isDone(tables)
                && among(tables)
                        .filter(table ->
                                table.peers().stream()
                                        .allMatch(remote -> remote.state().isWorking()))
                        .isEmpty();
    }

    /** Counts the findings of all regions since the request. */
    public long findings(List<ReplicatedTable> tables) {
        long count = 0;
        for (PeerRegion remote : among(tables).map(ReplicatedTable::peers).orElse(List.of())) {
            PeerRegion earlier =
                    before.peers().stream()
                            .filter(each -> each.region().equals(remote.region()))
                            .findFirst()
                            .orElse(PeerRegion.starting(remote.region()));
            count += Math.max(0, remote.findingCount() - earlier.findingCount());
            count += Math.max(0, remote.peerFindingCount() - earlier.peerFindingCount());
        }
        return count;
    }

    private Optional<ReplicatedTable> among(List<ReplicatedTable> tables) {
        String name = ReplicationTable.nameOf(before);
        return tables.stream().filter(it -> ReplicationTable.nameOf(it).equals(name)).findFirst();
    }
}
