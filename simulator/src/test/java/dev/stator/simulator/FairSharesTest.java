package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.QueryKeyCondition;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.WriteCondition;
import dev.stator.api.shapes.WriteReturns;
import dev.stator.model.AttributeValue;
import dev.stator.model.error.ApiError;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.items.GetItemRequest;
import dev.stator.router.operations.items.PutItemRequest;
import dev.stator.router.operations.queries.QueryRequest;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.CostModel;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.workload.TableCreation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** Accounts with different work want more of one node than it can do, under a {@link CostModel}. */
class FairSharesTest {
    private static final long SEED = Long.getLong("stator.seed", 1);
    private static final int SECONDS = 6;
    private static final int SLOWDOWN = 100;
    private static final String OWN_TABLE = "own";
    private static final int PARTITIONS = 3;
    private static final int KEYS = 24;
    private static final int QUERIED_ITEMS = 12;

    /** A cluster whose first node is the only one that takes time. */
    private static final class Tenants extends FaultFreeCluster {
        final List<Tenant> all = new ArrayList<>();
        final CostModel model;

        Tenants(long seed) {
            super(3, 0, seed);
            cluster.setLowUsage();
            createTable(1);
            model = new CostModel(Set.of(cluster.nodes().getFirst().id()), SLOWDOWN);
        }

        Tenant add() {
            Tenant tenant = new Tenant(this, all.size() + 1);
            all.add(tenant);
            tenant.send(TableCreation.wide(OWN_TABLE, PARTITIONS, false), () -> {});
            return tenant;
        }
    }

    /** An account with a table of its own. */
    private static final class Tenant {
        final Tenants tenants;
        final long number;
        final List<ApiError> errors = new ArrayList<>();
        int sent;
        long slowestNanos;

        Tenant(Tenants tenants, long number) {
            this.tenants = tenants;
            this.number = number;
        }

        void send(ApiRequest request, Runnable then) {
            long sentNanos = tenants.simulation.nowNanos();
            List<SimulatedNode> routers = tenants.cluster.nodes();
            ClientCall call =
                    new ClientCall() {
                        @Override
                        public String accountId() {
                            return "%012d".formatted(number);
                        }

                        @Override
                        public void answered(ApiResponse response) {
                            long tookNanos = tenants.simulation.nowNanos() - sentNanos;
                            slowestNanos = Math.max(slowestNanos, tookNanos);
                            then.run();
                        }

                        @Override
                        public void failed(ApiError error) {
                            errors.add(error);
                            tenants.simulation.after(100 * FaultFreeCluster.MILLIS, then);
                        }

                        @Override
                        public void lost() {
                            throw new AssertionError("a router has ended");
                        }
                    };
            assertThat(routers.get(sent++ % routers.size()).request(call, request)).isTrue();
        }

        private int anyKey() {
            return sent / 3 % KEYS;
        }

        /** Each connection sends its next request when the last one has ended. */
        void loop(int connections, IntFunction<ApiRequest> requests) {
            for (int i = 0; i < connections; i++) {
                send(requests.apply(anyKey()), () -> loop(1, requests));
            }
        }

        /** Sends at a rate, whatever becomes of the requests. */
        void every(long nanos, IntFunction<ApiRequest> requests) {
            send(requests.apply(anyKey()), () -> {});
            tenants.simulation.after(nanos, () -> every(nanos, requests));
        }

        long usedNanos() {
            return tenants.model.usedNanos(number);
        }
    }

    private static ApiRequest put(int key, int sortKey, int paddingBytes) {
        ItemImage image = ItemImage.of(OptionalLong.of(1), OptionalLong.empty());
        return new PutItemRequest(
                OWN_TABLE,
                WorkloadItems.item(
                        new ItemKey(OWN_TABLE, "k" + key, "s" + sortKey), image, 1, paddingBytes),
                WriteCondition.NONE,
                ExpressionAttributes.NONE,
                new WriteReturns(
                        ReturnValue.NONE,
                        ReturnConsumedCapacity.NONE,
                        ReturnItemCollectionMetrics.NONE));
    }

    private static ApiRequest get(int key) {
        return new GetItemRequest(
                OWN_TABLE,
                WorkloadItems.keyItem(new ItemKey(OWN_TABLE, "k" + key, "s0")),
                ReadProjection.NONE,
                true,
                ExpressionAttributes.NONE,
                ReturnConsumedCapacity.NONE);
    }

    private static ApiRequest query(int key) {
        ExpressionAttributes values =
                new ExpressionAttributes(
                        Optional.empty(),
                        Optional.of(
                                new LinkedHashMap<>(
                                        Map.of(":pk", new AttributeValue.S("k" + key)))));
        return new QueryRequest(
                OWN_TABLE,
                QueryKeyCondition.of(WorkloadItems.PARTITION_KEY + " = :pk"),
                true,
                new RangeRead.Builder().consistentRead(true).expressionAttributes(values).build());
    }

    @Test
    void eachAccountGetsAnEqualShareAndASmallOneIsNotRefused() {
        Tenants tenants = new Tenants(SEED);
        Tenant flood = tenants.add();
        Tenant writer = tenants.add();
        Tenant largeWriter = tenants.add();
        Tenant reader = tenants.add();
        Tenant querier = tenants.add();
        Tenant small = tenants.add();
        tenants.simulation.runFor(5 * FaultFreeCluster.SECOND);
        for (int i = 0; i < KEYS * QUERIED_ITEMS; i++) {
            querier.send(put(i % KEYS, i / KEYS, 4_000), () -> {});
        }
        tenants.simulation.runFor(FaultFreeCluster.SECOND);
        assertThat(tenants.all).allSatisfy(tenant -> assertThat(tenant.errors).isEmpty());
        small.slowestNanos = 0;

        tenants.cluster.addCostModel(tenants.model);
        flood.every(2 * FaultFreeCluster.MILLIS, key -> put(key, 0, 100));
        writer.loop(16, key -> put(key, 0, 100));
        largeWriter.loop(6, key -> put(key, 0, 30_000));
        reader.loop(32, FairSharesTest::get);
        querier.loop(8, FairSharesTest::query);
        small.every(
                100 * FaultFreeCluster.MILLIS, key -> key % 2 == 0 ? put(key, 0, 100) : get(key));
        tenants.simulation.runFor(SECONDS * FaultFreeCluster.SECOND);

        List<Tenant> wanting = List.of(flood, writer, largeWriter, reader, querier);
        long share = (SECONDS * FaultFreeCluster.SECOND - small.usedNanos()) / wanting.size();
        assertThat(wanting)
                .as("-Dstator.seed=%d", SEED)
                .extracting(Tenant::usedNanos)
                .allSatisfy(used -> assertThat(used).isCloseTo(share, withinPercentage(20)));
        assertThat(flood.errors).isNotEmpty();
        assertThat(small.errors).isEmpty();
        assertThat(small.slowestNanos).isLessThan(250 * FaultFreeCluster.MILLIS);
        assertThat(tenants.failures).isEmpty();
    }
}
