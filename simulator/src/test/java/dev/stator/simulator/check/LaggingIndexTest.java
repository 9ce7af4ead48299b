package dev.stator.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.context.StreamPeriods;
import dev.stator.model.Item;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.GroupId;
import dev.stator.replication.Limits;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.simulator.cluster.ClusterObserver;
import dev.stator.simulator.cluster.MessageKind;
import dev.stator.simulator.cluster.NetworkConditions;
import dev.stator.simulator.cluster.NodeConditions;
import dev.stator.simulator.cluster.ShardMonitor;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNetwork;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.cluster.UsualConditions;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.Trace;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.simulator.workload.Workload;
import dev.stator.storagenode.shard.ReplicaStatus;
import dev.stator.storagenode.shard.port.SplitLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Global indexes receive nothing while clients write, and the logs of their table are truncated.
 */
class LaggingIndexTest {
    private static final long SECOND = 1_000_000_000;
    private static final long PAUSE_NANOS = SECOND / 50;
    private static final int ITEMS = 40;
    private static final String TABLE = "labels";

    private static final class Lagging implements ClusterObserver {
        final Simulation simulation;
        final SimulatedCluster cluster;
        final SimulatedNetwork.MessageFilter filter;
        private final Checkers checkers;
        private final SplittableRandom random;
        private long writes;

        /**
         * @param backlogs whether nodes have space for files
         */
        Lagging(long seed, PlantedBug bug, boolean backlogs) {
            simulation = new Simulation(seed, new Trace(0, _ -> {}));
            checkers = new Checkers(simulation, new Guarantees(simulation, true));
            cluster =
                    new SimulatedCluster(
                            simulation,
                            new SimulatedCluster.Setup(
                                    3, 0, false, 1, Timing.DEFAULT, conditions(backlogs), bug),
                            this);
            cluster.nodes().forEach(SimulatedNode::start);
            simulation.runFor(SECOND);
            Workload workload = new Workload(cluster, checkers);
            workload.addIndexes();
            simulation.runUntil(workload::tablesReady, 20 * SECOND);
            random = simulation.split();
            writeFor(SECOND / 2);
            filter = cluster.network().filter(new MessageKind(IndexMessage.ApplyChanges.class), 0);
            for (NodeId from : cluster.nodeIds()) {
                cluster.nodeIds().stream()
                        .filter(to -> !to.equals(from))
                        .forEach(to -> filter.link(from, to));
            }
        }

        private static UsualConditions conditions(boolean backlogs) {
            Latency quick = Latency.micros(200, 2_000);
            return new UsualConditions(
                    new NodeConditions(quick, quick, quick, Latency.micros(200_000, 400_000), 0),
                    NetworkConditions.healthy(quick),
                    new Limits(16, 1 << 20, 1_000, 1 << 20, 0, 1 << 20, 1 << 20, 2_000),
                    true,
                    false,
                    StreamPeriods.DEFAULT.shardMillis(),
                    FeatureLevel.HIGHEST,
                    SplitLimits.DEFAULT,
                    backlogs);
        }

        /** Each write moves an item in both indexes. */
        void writeFor(long nanos) {
            for (long left = nanos; left > 0; left -= PAUSE_NANOS) {
                ItemKey key = new ItemKey(TABLE, "item" + random.nextInt(ITEMS), "all");
                OptionalLong value = OptionalLong.of(++writes);
                BusyPartition.put(
                        cluster,
                        key,
                        WorkloadItems.item(key, ItemImage.of(value, value), writes, 0));
                simulation.runFor(PAUSE_NANOS);
            }
        }

        void powerOffAll() {
            cluster.nodes().forEach(node -> node.crash(SimulatedNode.Crash.POWER));
            cluster.nodes().forEach(SimulatedNode::start);
        }

        /** Whether the indexes hold what follows from the table, once they had time for it. */
        boolean catchUp() throws IOException {
            filter.repair();
            writeFor(SECOND / 10);
            simulation.runFor(5 * SECOND);
            assertThat(checkers.violations().found()).isEmpty();
            TableDescriptor table = cluster.findTable(TABLE).orElseThrow();
            List<Item> items = itemsOf(table.id());
            assertThat(items).hasSizeGreaterThan(ITEMS / 2);
            boolean agree = true;
            for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
                IndexEntries entries = new IndexEntries(table.key(), index);
                agree &= IndexChecker.agree(entries, items, itemsOf(index.placement().id()));
            }
            return agree;
        }

        private List<Item> itemsOf(TableId table) throws IOException {
            List<Item> items = new ArrayList<>();
            cluster.nodes()
                    .getLast()
                    .store()
                    .scan(
                            StoreKey.itemsOf(table.value(), KeyRange.ALL),
                            (_, value) -> items.add(StoredItem.parse(value).item()));
            return items;
        }

        @Override
        public List<ShardMonitor> monitorsOf(SimulatedNode node, int shard) {
            return checkers.monitorsOf(node, shard);
        }

        @Override
        public void applied(SimulatedNode node, StoreBatch batch) {}

        @Override
        public void failed(SimulatedNode node, Throwable cause) {
            throw new AssertionError(node.name(), cause);
        }

        @Override
        public void replicaStopped(SimulatedNode node, GroupId group, String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public void storageEvent(SimulatedNode node, List<ReplicaStatus> replicas) {}

        @Override
        public void crashed(SimulatedNode node) {}

        @Override
        public void cannotStart(SimulatedNode node, Throwable cause) {
            failed(node, cause);
        }

        long times(RareEvent event) {
            return simulation.events().times(event);
        }
    }

    @Test
    void theyCatchUpFromFilesThatOutlastAPowerFailure() throws IOException {
        Lagging indexes = new Lagging(1, PlantedBug.NONE, true);
        indexes.writeFor(2 * SECOND);
        indexes.powerOffAll();
        indexes.writeFor(2 * SECOND);

        assertThat(indexes.catchUp()).isTrue();
        assertThat(indexes.times(RareEvent.BACKLOG_READ)).isPositive();
        assertThat(indexes.times(RareEvent.INDEX_REPAIR_BEGUN)).isZero();
    }

    @Test
    void aLeaderThatCameByASnapshotGetsTheRecordsFromAnotherMember() throws IOException {
        Lagging indexes = new Lagging(2, PlantedBug.NONE, true);
        indexes.writeFor(SECOND);
        SimulatedNode node = indexes.cluster.nodes().getFirst();
        node.crash(SimulatedNode.Crash.POWER);
        node.wipe();
        node.replaceDisk();
        node.start();
        indexes.simulation.runFor(15 * SECOND);

        assertThat(indexes.catchUp()).isTrue();
        assertThat(indexes.times(RareEvent.RECORDS_OF_OTHER_MEMBER)).isPositive();
        assertThat(indexes.times(RareEvent.INDEX_REPAIR_BEGUN)).isZero();
    }

    @Test
    void whereNoMemberHasTheRecordsTheyAreRepairedAlsoByTheNextLeader() throws IOException {
        Lagging indexes = new Lagging(3, PlantedBug.NONE, false);
        indexes.writeFor(2 * SECOND);
        indexes.filter.repair();
        indexes.simulation.runUntil(() -> indexes.times(RareEvent.INDEX_REPAIR_BEGUN) > 0, SECOND);
        indexes.powerOffAll();

        assertThat(indexes.catchUp()).isTrue();
        assertThat(indexes.times(RareEvent.INDEX_REPAIRED)).isPositive();
    }

    @Test
    void aRepairThatLeavesOldEntriesIsCaught() throws IOException {
        Lagging indexes = new Lagging(3, PlantedBug.SKIP_SWEEP, false);
        indexes.writeFor(2 * SECOND);

        assertThat(indexes.catchUp()).isFalse();
    }
}
