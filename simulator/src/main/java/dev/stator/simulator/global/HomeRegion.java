package dev.stator.simulator.global;

import dev.stator.controlplane.autoadmin.records.SystemItems;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import dev.stator.simulator.check.Checkers;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.RegionSetting;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.workload.Workload;
import java.util.HashSet;
import java.util.Set;

/**
 * The cluster that has the history's other features, faults and checkers. Its first replica of the
 * global table also gets a trigger, backups and restores.
 */
final class HomeRegion extends Region {
    private static final AttributeValue TABLE_RECORD = new AttributeValue.S("table");

    private final Workload workload;
    private final boolean leasesHold;

    /** The ids that the global table has had here. Never iterated. */
    private final Set<Long> ids = new HashSet<>();

    private boolean hasShared;

    /** Must be created before any node starts. */
    HomeRegion(
            Script script,
            Workload workload,
            VersionChecker.RegionReplica replica,
            boolean leasesHold) {
        super(script, RegionSetting.ALONE.name(), replica);
        this.workload = workload;
        this.leasesHold = leasesHold;
        workload.checkers().addBatchListener(this::applied);
    }

    private void applied(StoreBatch batch) {
        if (batch.groupId() != GroupId.SYSTEM.value()) {
            replica.log().applied(batch, ids::contains, replica);
            return;
        }
        for (StoreWrite write : batch.writes()) {
            if (write instanceof StoreWrite.Put(var key, var value) && StoreKey.isItem(key)) {
                Item item = StoredItem.parse(value).item();
                if (TABLE_RECORD.equals(item.get("pk"))) {
                    recorded(SystemItems.decodeTable(item).table());
                }
            }
        }
    }

    /** The checkers of one cluster know only the calls of its own clients. */
    private void recorded(TableDescriptor table) {
        boolean isGlobal = table.name().equals(TABLE);
        if (isGlobal || !table.accountId().equals(ClientCall.ACCOUNT)) {
            checkers().loads(table.id());
        }
        if (isGlobal && ids.add(table.id().value())) {
            checkers().triggers().keepChanges(table.id());
        }
    }

    @Override
    void setKeepsTable(boolean keeps) {
        super.setKeepsTable(keeps);
        if (!keeps) {
            workload.releaseGlobalTable();
        } else if (!hasShared) {
            hasShared = true;
            workload.shareGlobalTable(table().orElseThrow());
        }
    }

    @Override
    SimulatedCluster cluster() {
        return workload.cluster();
    }

    @Override
    Checkers checkers() {
        return workload.checkers();
    }

    @Override
    boolean leasesHold() {
        return leasesHold;
    }

    @Override
    boolean keepsStreams() {
        return true;
    }

    @Override
    boolean isRestored() {
        return false;
    }

    @Override
    boolean mayHideItsRestore() {
        return false;
    }
}
