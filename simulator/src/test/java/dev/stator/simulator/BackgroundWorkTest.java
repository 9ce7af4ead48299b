package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.WriteCondition;
import dev.stator.api.shapes.WriteReturns;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.model.Bytes;
import dev.stator.model.error.ApiError;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.scrub.ScrubMessage;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.backups.UpdateContinuousBackupsRequest;
import dev.stator.router.operations.items.GetItemRequest;
import dev.stator.router.operations.items.PutItemRequest;
import dev.stator.router.operations.tables.UpdateTimeToLiveRequest;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.CostModel;
import dev.stator.simulator.cluster.SimulatedArchive;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.cluster.SimulatedObjectStore;
import dev.stator.simulator.cluster.SimulatedScrub;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.engine.WallClock;
import dev.stator.storagenode.shard.port.ScrubLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Measures the rates of docs/adr/overload.md, without clients and beside reads that take all of a
 * shard's processor under a {@link CostModel}.
 */
class BackgroundWorkTest {
    private static final double MIB = 1 << 20;
    private static final int LARGE_BYTES = 64 << 10;

    /** A shard then serves about 2,300 gets a second. */
    private static final int SLOWDOWN = 43;

    private static final int READERS = 16;

    /** A cluster with a table of one partition. */
    private static final class OnePartition extends FaultFreeCluster {
        /** The ranges that the scrub has compared, by their first keys. */
        final Set<Bytes> scrubbed = new HashSet<>();

        private long group = -1;

        OnePartition() {
            super(3);
            cluster.setLowUsage();
        }

        @Override
        void onSent(Envelope envelope) {
            if (envelope.message() instanceof Message.Scrub(ScrubMessage.DigestWanted wanted)
                    && wanted.group().value() == group) {
                scrubbed.add(wanted.from());
            }
        }

        ReplicaDescriptor partition() {
            return SimulatedCluster.groupsOf(cluster.findTable(TABLE).orElseThrow()).getFirst();
        }

        /** Creates the table with items that have expired, if it is given a time to live. */
        void fill(int items, int paddingBytes) {
            createTable(1);
            group = partition().group().value();
            OptionalLong past = OptionalLong.of(WallClock.trueMillis(simulation) / 1_000);
            for (int i = 0; i < items; i++) {
                ItemImage image = ItemImage.of(OptionalLong.of(1), past);
                send(
                        cluster.nodes().getFirst(),
                        new PutItemRequest(
                                TABLE,
                                WorkloadItems.item(
                                        new ItemKey(TABLE, "k" + i, "s"), image, 1, paddingBytes),
                                WriteCondition.NONE,
                                ExpressionAttributes.NONE,
                                new WriteReturns(
                                        ReturnValue.NONE,
                                        ReturnConsumedCapacity.NONE,
                                        ReturnItemCollectionMetrics.NONE)),
                        () -> {});
                simulation.runFor(2 * MILLIS);
            }
            simulation.runFor(SECOND);
        }

        void send(SimulatedNode router, ApiRequest request, Runnable then) {
            ClientCall call =
                    new ClientCall() {
                        @Override
                        public void answered(ApiResponse response) {
                            then.run();
                        }

                        @Override
                        public void failed(ApiError error) {
                            failures.add(error.toString());
                        }

                        @Override
                        public void lost() {
                            failures.add("a router has ended");
                        }
                    };
            assertThat(router.request(call, request)).isTrue();
        }

        /**
         * @param consistent whether the reads go to the leader only, or else to every replica
         */
        void saturate(boolean consistent) {
            cluster.addCostModel(new CostModel(Set.copyOf(cluster.nodeIds()), SLOWDOWN));
            ApiRequest get =
                    new GetItemRequest(
                            TABLE,
                            WorkloadItems.keyItem(new ItemKey(TABLE, "absent", "s")),
                            ReadProjection.NONE,
                            consistent,
                            ExpressionAttributes.NONE,
                            ReturnConsumedCapacity.NONE);
            for (int i = 0; i < READERS; i++) {
                cluster.nodes().forEach(router -> repeat(router, get));
            }
            simulation.runFor(600 * MILLIS);
        }

        private void repeat(SimulatedNode router, ApiRequest request) {
            send(router, request, () -> repeat(router, request));
        }

        int items() {
            int[] items = {0};
            ReplicaDescriptor partition = partition();
            try {
                cluster.nodes()
                        .getFirst()
                        .store()
                        .scan(
                                StoreKey.itemsOf(partition.tableId(), partition.range()),
                                (_, _) -> ++items[0] > 0);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return items[0];
        }

        boolean readsView() {
            return cluster.nodes().stream().anyMatch(node -> node.openViews() > 0);
        }

        /** Runs until the condition holds, and returns the seconds that this took. */
        double secondsUntil(BooleanSupplier condition) {
            long beganNanos = simulation.nowNanos();
            while (!condition.getAsBoolean()) {
                assertThat(failures).isEmpty();
                assertThat(simulation.nowNanos() - beganNanos).isLessThan(60 * SECOND);
                simulation.runFor(10 * MILLIS);
            }
            return (simulation.nowNanos() - beganNanos) / (double) SECOND;
        }
    }

    /** The least rate is that of a slow disk: a round then counts with its longest time. */
    @ParameterizedTest
    @CsvSource({"false, 200, 6400", "true, 25000, 40"})
    void expiry(boolean isBusy, long syncMicros, double itemsPerSecond) {
        OnePartition one = new OnePartition();
        int round = 128;
        int items = (isBusy ? 2 : 8) * round;
        one.fill(items, 0);
        Latency sync = Latency.micros(syncMicros, syncMicros + 1);
        one.cluster
                .nodes()
                .forEach(node ->
                        node.setConditions(FaultFreeCluster.USUAL.machines().withSync(sync)));
        if (isBusy) {
            one.saturate(true);
        }
        one.send(
                one.cluster.nodes().getFirst(),
                new UpdateTimeToLiveRequest(FaultFreeCluster.TABLE, true, WorkloadItems.COUNT),
                () -> {});

        one.secondsUntil(() -> one.items() <= items - round);
        double seconds = one.secondsUntil(() -> one.items() == 0);

        expect("expiry", (items - round) / seconds, itemsPerSecond, isBusy);
    }

    @ParameterizedTest
    @CsvSource({"false, 2", "true, 0.5"})
    void scrub(boolean isBusy, double mibPerSecond) {
        OnePartition one = new OnePartition();
        ScrubLimits limits =
                new ScrubLimits(30_000, ScrubLimits.DEFAULT.bytesPerSecond(), 4 * LARGE_BYTES);
        one.cluster.addScrub(
                new SimulatedScrub(limits, (_, finding) -> one.failures.add(finding.toString())));
        one.fill(40, LARGE_BYTES);
        one.secondsUntil(() -> !one.scrubbed.isEmpty());
        if (isBusy) {
            one.saturate(true);
        }

        one.secondsUntil(() -> one.scrubbed.size() >= 4);
        double seconds = one.secondsUntil(() -> one.scrubbed.size() >= 8);

        expect("scrub", 16 * LARGE_BYTES / MIB / seconds, mibPerSecond, isBusy);
    }

    @ParameterizedTest
    @CsvSource({"false, 25", "true, 6.25"})
    void fullCopiesOfTheArchive(boolean isBusy, double mibPerSecond) {
        OnePartition one = new OnePartition();
        one.cluster.addArchive(
                new SimulatedArchive(
                        new SimulatedObjectStore(one.simulation),
                        new UUID(1, 1),
                        BlockSeal.PLAIN,
                        false,
                        30_000,
                        0,
                        Long.MAX_VALUE / 4,
                        SimulatedArchive.StorageOptions.USUAL));
        int items = 128;
        one.fill(items, LARGE_BYTES);
        if (isBusy) {
            one.saturate(false);
        }
        one.send(
                one.cluster.nodes().getFirst(),
                new UpdateContinuousBackupsRequest(FaultFreeCluster.TABLE, 1),
                () -> {});

        one.secondsUntil(one::readsView);
        double seconds = one.secondsUntil(() -> !one.readsView());

        expect("base", items * LARGE_BYTES / MIB / seconds, mibPerSecond, isBusy);
    }

    /** Without clients the stated rate is a bound, and the steps themselves take time. */
    private static void expect(String work, double rate, double stated, boolean isBusy) {
        System.out.printf("%s: %.2f a second, stated are %.2f%n", work, rate, stated);
        assertThat(rate).isBetween((isBusy ? 0.9 : 0.6) * stated, 1.2 * stated);
    }
}
