package dev.stator.core.global;

import dev.stator.core.operations.global.ChangeReplicasRequest;
import dev.stator.core.operations.global.Staleness;
import dev.stator.core.operations.tables.ReplicaChanges;
import dev.stator.core.wire.ReplicaChange;
import dev.stator.model.admin.ReplicationCall.EndedTable;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import java.util.List;

/**
 * Watches the tables that have lost a region, which need no lease. It ends the time for which they
 * keep versions.
 */
final class RemovalWatch {
    private final ReplicatorContext context;
    private final long keepMillis;
    private List<TableDescriptor> tables = List.of();
    private boolean isReleasing;

    RemovalWatch(ReplicatorContext context, long keepMillis) {
        this.context = context;
        this.keepMillis = keepMillis;
    }

    boolean isIdle() {
        return tables.isEmpty();
    }

    List<EndedTable> ended() {
        return tables.stream().flatMap(table -> Staleness.endOf(table).stream()).toList();
    }

    void take(List<TableDescriptor> listed) {
        tables =
                listed.stream()
                        .filter(table ->
                                table.settings().former().hasLostRegions()
                                        && table.status() != TableStatus.DELETING)
                        .toList();
        if (!isReleasing) {
            release(tables);
        }
    }

    /** Releases one removal after the other. What fails is found again. */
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
