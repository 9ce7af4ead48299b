package dev.stator.consumers.globaltables;

import dev.stator.api.rules.ReplicaChanges;
import dev.stator.model.admin.ReplicationCall.EndedTable;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.globaltables.ReplicaChange;
import dev.stator.router.operations.globaltables.ChangeReplicasRequest;
import dev.stator.router.operations.globaltables.Staleness;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Monitors the tables from which a region was removed; this needs no lease. Such a table keeps its
 * versions for a time, which the monitor ends. Until then it asks whether the removed region has
 * removed this one too, since neither would call the other otherwise.
 */
final class RemovalMonitor {
    private static final long PROBE_MILLIS = 10_000;

    private final ReplicatorContext context;
    private final long keepMillis;
    private List<TableDescriptor> tables = List.of();
    private boolean isReleasing;
    private boolean isProbing;
    private long probedNanos;

    private record Probe(TableDescriptor table, GlobalTable.Removal removal) {}

    RemovalMonitor(ReplicatorContext context, long keepMillis) {
        this.context = context;
        this.keepMillis = keepMillis;
        probedNanos = context.longAgoNanos();
    }

    boolean isIdle() {
        return tables.isEmpty();
    }

    List<EndedTable> ended() {
        return tables.stream().flatMap(table -> Staleness.endOf(table).stream()).toList();
    }

    void onListed(List<TableDescriptor> listed) {
        tables =
                listed.stream()
                        .filter(table ->
                                table.settings().former().hasLostRegions()
                                        && table.status() != TableStatus.DELETING)
                        .toList();
        if (!isReleasing) {
            release(tables);
        }
        if (!isProbing && context.millisSince(probedNanos) >= PROBE_MILLIS) {
            Deque<Probe> probes = new ArrayDeque<>();
            for (TableDescriptor table : tables) {
                table.settings().former().removals().stream()
                        .filter(it ->
                                table.settings().global() == null
                                        && it.keepsVersions()
                                        && !it.hasEndedHere())
                        .forEach(it -> probes.add(new Probe(table, it)));
            }
            probe(probes);
        }
    }

    /**
     * Sends the probes one at a time. After a failure, the remaining probes of that region are
     * skipped.
     */
    private void probe(Deque<Probe> left) {
        Probe next = left.poll();
        isProbing = next != null;
        probedNanos = context.port.nowNanos();
        if (next == null) {
            return;
        }
        TableDescriptor table = next.table();
        GlobalTable.Removal removal = next.removal();
        context.remoteRegions.call(
                removal.region(),
                new RemoteCall.DescribeReplica(
                        new RemoteCall.Target(
                                table.accountId(), table.name(), removal.ownId(), removal.id())),
                answer -> {
                    if (answer instanceof RemoteAnswer.Removed) {
                        context.port
                                .requestsIn(removal.ownRegion())
                                .run(
                                        table.accountId(),
                                        new ChangeReplicasRequest(
                                                table.name(),
                                                "",
                                                new ReplicaChange.FollowRemoval(
                                                        removal.ownId(), removal.region())),
                                        _ -> probe(left),
                                        _ -> probe(left));
                    } else {
                        probe(left);
                    }
                },
                _ -> {
                    left.removeIf(it -> it.removal().region().equals(removal.region()));
                    probe(left);
                });
    }

    /** Releases one removal after the other. A failed release is retried after the next listing. */
    private void release(List<TableDescriptor> left) {
        for (int i = 0; i < left.size(); i++) {
            TableDescriptor table = left.get(i);
            for (GlobalTable.Removal removal : table.settings().former().removals()) {
                if (isOver(table, removal)) {
                    List<TableDescriptor> rest = left.subList(i + 1, left.size());
                    isReleasing = true;
                    context.port
                            .requestsIn(removal.ownRegion())
                            .run(
                                    table.accountId(),
                                    new ChangeReplicasRequest(
                                            table.name(),
                                            ReplicaChanges.idOf(table),
                                            new ReplicaChange.Release(removal.id())),
                                    _ -> release(rest),
                                    _ -> isReleasing = false);
                    return;
                }
            }
        }
        isReleasing = false;
    }

    private boolean isOver(TableDescriptor table, GlobalTable.Removal removal) {
        GlobalTable global = table.settings().global();
        boolean isBack =
                global != null
                        && global.replicaIn(removal.region())
                                .filter(it -> it.status() == GlobalTable.Status.ACTIVE)
                                .isPresent();
        return isBack
                || (removal.keepsVersions()
                        && context.port.wallMillis() - removal.sinceMillis() >= keepMillis);
    }
}
