package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.NODE_C;
import static dev.stator.protocol.tables.SampleTables.active;
import static dev.stator.protocol.tables.SampleTables.entry;
import static dev.stator.protocol.tables.SampleTables.route;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.memds.MemDs;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.tables.TableCaching;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.routing.LittleCluster.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests how a router looks up tables and partitions in MemDS and in its caches. */
class RouterLookupTest extends RouterFixture {
    @Test
    void aHitCostsMemDsWhatAMissCosts() {
        tableLedBy(NODE_B);
        cluster.replica = leaderAt(NODE_B, WRITTEN);
        List<Long> asksOfEach = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            long before = cluster.asks();
            assertDone(cluster.start(calling(WRITE)));
            asksOfEach.add(cluster.asks() - before);
        }
        assertThat(asksOfEach).as("one for the table, one for the partition").containsOnly(2L);
    }

    @Test
    void aHitDoesNotWaitForMemDs() {
        tableLedBy(NODE_B);
        cluster.replica = leaderAt(NODE_B, WRITTEN);
        assertDone(cluster.start(calling(WRITE)));
        cluster.unresponsiveMemDs.addAll(List.of(NODE_A, NODE_B, NODE_C));
        assertDone(cluster.start(calling(WRITE)));
    }

    @Test
    void anOldTableIsAskedForAsAMissingOneIsWhereMemDsNodesAreDown() {
        tableLedBy(NODE_B);
        cluster.replica = leaderAt(NODE_B, WRITTEN);
        cluster.unresponsiveMemDs.addAll(List.of(NODE_A, NODE_B));
        Client miss = cluster.start(calling(WRITE));
        cluster.advance(RouterLimits.DEFAULT.suspicionMillis() + 2_000);
        assertDone(miss);
        assertThat(cluster.asks()).as("table: A, B, C; partition: C").isEqualTo(4);
        Client old = cluster.start(calling(WRITE));
        cluster.advance(2_000);
        assertDone(old);
        assertThat(cluster.asks() - 4).as("table: A, C; partition: B, C").isEqualTo(4);
    }

    private List<TableDescriptor> found() {
        List<TableDescriptor> found = new ArrayList<>();
        cluster.start(context ->
                context.findTable(
                        "orders",
                        table -> {
                            found.add(table.orElseThrow());
                            context.answer(LittleCluster.DONE);
                        }));
        return found;
    }

    @Test
    void aChangedTableIsKnownOnceTheCacheIsOld() {
        cluster.tables(entry("orders", 7, 1));
        assertThat(found()).containsExactly(active("orders", 7, 1));
        cluster.tables(entry("orders", 7, 2));
        cluster.advance((int) TimeUnit.NANOSECONDS.toMillis(TableCaching.MAX_TABLE_AGE_NANOS));
        assertThat(found()).containsExactly(active("orders", 7, 2));
    }

    @Test
    void aChangeThatMemDsLearnsInTheSameProcessIsKnownAtOnce() {
        cluster.sharesUpdates = true;
        cluster.tables(entry("orders", 7, 1));
        assertThat(found()).containsExactly(active("orders", 7, 1));
        cluster.tables(entry("orders", 7, 2));
        assertThat(found()).containsExactly(active("orders", 7, 2));
    }

    @Test
    void aMemDsNodeThatIsCutOffIsNotBelievedWhatItNames() {
        cluster.tables(entry("orders", 7, 1), entry("gone", 6, 1));
        cluster.advance((int) TimeUnit.NANOSECONDS.toMillis(MemDs.LEASE_NANOS));
        cluster.tables(NODE_B, entry("orders", 8, 1));
        cluster.tables(NODE_C, entry("orders", 8, 1));
        assertThat(found()).containsExactly(active("orders", 8, 1));
        List<Optional<TableDescriptor>> gone = new ArrayList<>();
        cluster.start(context -> context.findTable("gone", gone::add));
        assertThat(gone).containsExactly(Optional.empty());
    }

    @Test
    void whatNoMemDsNodeIsSureOfIsUsed() {
        cluster.tables(entry("orders", 7, 1));
        cluster.tables(NODE_B, entry("orders", 8, 1));
        cluster.advance((int) TimeUnit.NANOSECONDS.toMillis(MemDs.LEASE_NANOS));
        assertThat(found()).containsExactly(active("orders", 8, 1));
    }

    /** Another table may have taken the name, and the request may be valid for that table. */
    @Test
    void whatNoMemDsNodeIsSureOfRefusesNothing() {
        cluster.tables(entry("orders", 7, 1));
        ApiError mismatch = new ApiError.Validation("the key does not match the schema");
        Consumer<OperationContext> refusing =
                context ->
                        context.findTable(
                                "orders",
                                table -> {
                                    throw new ApiException(mismatch);
                                });
        assertThat(cluster.start(refusing).error()).isEqualTo(mismatch);
        cluster.advance((int) TimeUnit.NANOSECONDS.toMillis(MemDs.LEASE_NANOS));
        assertThat(cluster.start(refusing).error()).isEqualTo(RouterErrors.NO_METADATA);
        assertThat(cluster.start(refusing).error())
                .as("cached")
                .isEqualTo(RouterErrors.NO_METADATA);
        cluster.tables(entry("orders", 7, 1));
        cluster.advance((int) TimeUnit.NANOSECONDS.toMillis(TableCaching.MAX_TABLE_AGE_NANOS));
        assertThat(cluster.start(refusing).error()).isEqualTo(mismatch);
    }

    @Test
    void withoutMemDsAnOldTableIsBetterThanNone() {
        cluster.tables(entry("orders", 7, 1));
        found();
        cluster.unresponsiveMemDs.addAll(List.of(NODE_A, NODE_B, NODE_C));
        cluster.advance(1_000);
        List<TableDescriptor> found = found();
        assertThat(found).isEmpty();
        cluster.advance(3 * RouterLimits.DEFAULT.memDsMillis());
        assertThat(found).containsExactly(active("orders", 7, 1));
    }

    @Test
    void manySimultaneousUsesAreManyQueries() {
        tableLedBy(NODE_B);
        cluster.replica = leaderAt(NODE_B, WRITTEN);
        cluster.start(calling(WRITE));
        long before = cluster.asks();
        TableDescriptor table = active("orders", 7, 1);
        Client client =
                cluster.start(context -> {
                    int[] open = {10};
                    for (int i = 0; i < 10; i++) {
                        context.call(
                                table,
                                KEY,
                                WRITE,
                                outcome -> {
                                    if (--open[0] == 0) {
                                        context.answer(LittleCluster.DONE);
                                    }
                                });
                    }
                });
        assertDone(client);
        assertThat(cluster.asks() - before).isEqualTo(10);
    }

    @Test
    void theAnswerToAHitRenewsTheCache() {
        tableLedBy(NODE_B);
        cluster.replica = leaderAt(NODE_B, WRITTEN);
        cluster.start(calling(WRITE));
        cluster.routes(route(GROUP, NODE_C, 6));
        cluster.replica = leaderAt(NODE_C, WRITTEN);
        assertDone(cluster.start(calling(WRITE)));
        cluster.sent.clear();
        assertDone(cluster.start(calling(WRITE)));
        assertThat(cluster.called()).containsExactly(NODE_C);
    }

    @Test
    void aMemDsNodeThatDoesNotAnswerIsFollowedByAnother() {
        tableLedBy(NODE_B);
        cluster.replica = leaderAt(NODE_B, WRITTEN);
        cluster.unresponsiveMemDs.add(NODE_A);
        Client client = cluster.start(calling(WRITE));
        assertThat(client.end()).isNull();
        cluster.advance(RouterLimits.DEFAULT.memDsMillis());
        assertDone(client);
    }

    @Test
    void aMemDsNodeThatWasJustStartedIsNotBelieved() {
        tableLedBy(NODE_B);
        cluster.replica = leaderAt(NODE_B, WRITTEN);
        cluster.startMemDs(NODE_A);
        assertDone(cluster.start(calling(WRITE)));
        assertThat(cluster.called()).containsExactly(NODE_B);
    }

    @Test
    void aRequestWaitsForMemDsToBecomeReady() {
        cluster.replica = leaderAt(NODE_B, WRITTEN);
        Client client = cluster.start(calling(WRITE));
        cluster.advance(1_000);
        assertThat(client.end()).isNull();
        tableLedBy(NODE_B);
        cluster.advance(500);
        assertDone(client);
    }

    @Test
    void aMemDsThatIsNeverReadyEndsTheRequestAtItsDeadline() {
        Client client = cluster.start(calling(WRITE));
        cluster.advance(RouterLimits.DEFAULT.deadlineMillis() - 20);
        assertThat(client.end()).isNull();
        cluster.advance(40);
        assertThat(client.error()).isInstanceOf(ApiError.ServiceUnavailable.class);
        assertThat(cluster.requestsInFlight()).isZero();
    }

    @Test
    void aMissingTableIsTheOperationsToTell() {
        tableLedBy(NODE_B);
        Client client =
                cluster.start(context ->
                        context.findTable(
                                "missing",
                                table -> {
                                    assertThat(table).isEmpty();
                                    context.fail(new ApiError.ResourceNotFound("none"));
                                }));
        assertThat(client.error()).isEqualTo(new ApiError.ResourceNotFound("none"));
    }

    /**
     * The router asks once for the table and once for each partition, with cold and warm caches.
     */
    @Test
    void whatAsksForATableTogetherSharesItsQuestion() {
        tableLedBy(NODE_B);
        cluster.replica = leaderAt(NODE_B, WRITTEN);
        for (int round = 0; round < 2; round++) {
            long before = cluster.asks();
            List<Client> clients = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                clients.add(cluster.startOnly(calling(WRITE)));
            }
            cluster.settle();
            clients.forEach(RouterFixture::assertDone);
            assertThat(cluster.asks() - before).isEqualTo(1 + 3);
        }
    }

    @Test
    void concurrentLookupsOfAnUnknownTableAreAnsweredTogether() {
        tableLedBy(NODE_B);
        cluster.unresponsive.addAll(List.of(NODE_A, NODE_B, NODE_C));
        Client first = cluster.startOnly(calling(WRITE));
        Client second = cluster.startOnly(calling(WRITE));
        cluster.settle();
        cluster.advance(RouterLimits.DEFAULT.deadlineMillis());
        assertThat(first.error()).isEqualTo(RouterErrors.NO_METADATA);
        assertThat(second.error()).isEqualTo(RouterErrors.NO_METADATA);
    }
}
