package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.active;
import static dev.stator.protocol.tables.SampleTables.route;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ThrottlingReason;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.error.ThrottlingReason.Limit;
import dev.stator.model.error.ThrottlingReason.Target;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.items.IndexUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.protocol.jobs.LoadPort;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MetadataMessage.TableEntry;
import dev.stator.protocol.messages.TokenMessage;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.protocol.throttling.ThrottlingSetting;
import dev.stator.router.admission.ThrottlingErrors;
import dev.stator.router.routing.LittleCluster.Client;
import dev.stator.router.routing.LittleCluster.End;
import dev.stator.router.transactions.ReadOutcome;
import dev.stator.router.transactions.ReadTransaction;
import dev.stator.router.transactions.WriteOutcome;
import dev.stator.router.transactions.WriteTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what a router admits. The table has five write units, and a bucket of ten. */
class CapacityReservationTest extends RouterFixture {
    private static final TableDescriptor ORDERS = active("orders", 7, 1);
    private static final String ARN = "arn:aws:dynamodb:eu-west-1:000000000000:table/orders";
    private static final int BUCKET_UNITS = 10;

    private final List<PartitionRequest<?>> arrived = new ArrayList<>();
    private PartitionResponse written = WRITTEN;

    @BeforeEach
    void cluster() {
        throttle(ThrottlingMode.PROVISIONED);
        have(ORDERS);
        cluster.routes(route(GROUP, NODE_B, 5), route(900, NODE_B, 5));
        cluster.replica =
                (node, call) -> {
                    arrived.add(call.request());
                    return switch (call.request()) {
                        case PartitionRequest.Write _, PartitionRequest.Prepare _ ->
                                call.group().value() == GROUP ? written : WRITTEN;
                        case PartitionRequest.Finish _ -> new PartitionResponse.Finished();
                        default -> NOTHING_THERE;
                    };
                };
    }

    private void throttle(ThrottlingMode mode) {
        cluster.throttling = Throttling.of(mode, ThrottlingSetting.DEFAULT.withBurstSeconds(0));
    }

    private void have(TableDescriptor table) {
        TableDescriptor ledger = active("transactions", 9, 1);
        TableIdentity identity = new TableIdentity("stator", "transactions", ledger.id(), 1_000);
        cluster.tables(
                new TableEntry(table, 1, List.of()),
                new TableEntry(ledger.withIdentity(identity), 1, List.of()));
    }

    private static TableDescriptor provisioned(long readUnits, long writeUnits) {
        return ORDERS.withSettings(
                TableSettings.of(TableSettings.Billing.provisioned(readUnits, writeUnits)));
    }

    private int served(int requests, PartitionRequest<?> request) {
        int served = 0;
        for (int i = 0; i < requests; i++) {
            served += cluster.start(calling(request)).end() instanceof End.Answered ? 1 : 0;
        }
        return served;
    }

    private List<ThrottlingReason> reasonsOfAWrite() {
        return ThrottlingErrors.reasonsOf(cluster.start(calling(WRITE)).error());
    }

    private WriteOutcome transact(TableDescriptor table) {
        List<WriteOutcome> ends = new ArrayList<>();
        WriteTransaction.Write write =
                new WriteTransaction.Write(
                        table, KEY, Optional.empty(), Optional.empty(), false, false);
        cluster.start(context ->
                context.write(new WriteTransaction(List.of(write), Optional.empty()), ends::add));
        return ends.getFirst();
    }

    @Test
    void anEmptyBucketRefusesWritesBeforeTheyAreSentAndLeavesReadsAlone() {
        assertThat(served(50, WRITE)).isBetween(BUCKET_UNITS - 2, BUCKET_UNITS);

        assertThat(arrived).hasSizeLessThanOrEqualTo(BUCKET_UNITS);
        assertThat(reasonsOfAWrite())
                .containsExactly(
                        new ThrottlingReason(
                                Target.TABLE, Access.WRITE, Limit.PROVISIONED_THROUGHPUT, ARN));
        assertThat(served(50, STRONG_GET)).isEqualTo(50);
        assertThat(cluster.requestsInFlight()).isZero();
    }

    @Test
    void aBurstNeedsSpareCapacityOnItsNode() {
        cluster.throttling = Throttling.of(ThrottlingMode.PROVISIONED, ThrottlingSetting.DEFAULT);
        served(1, WRITE);
        cluster.advance(200_000);

        cluster.beforeAnswers = _ -> List.of(new Message.NoSpareCapacity());
        assertThat(servedInTenSeconds()).isBetween(40, 100);

        cluster.beforeAnswers = _ -> List.of();
        cluster.advance(10_000);
        assertThat(servedInTenSeconds()).isGreaterThan(450);
    }

    private int servedInTenSeconds() {
        int served = 0;
        for (int i = 0; i < 500; i++) {
            served += served(1, WRITE);
            cluster.advance(20);
        }
        return served;
    }

    @Test
    void replicatedWritesAreNeverThrottledAndEmptyTheBucketWithoutADebt() {
        var tombstone = new VersionedItem(KEY, new Version(1, "there", true), Optional.empty(), 0);
        var change = new PartitionRequest.Change.Replicated(tombstone, "peer", 0, false);

        assertThat(
                        served(
                                50,
                                new PartitionRequest.Write(
                                        KEY, change, Optional.empty(), false, false, false)))
                .isEqualTo(50);
        assertThat(served(1, WRITE)).isZero();
        cluster.advance(2_000);
        assertThat(served(1, WRITE)).isOne();
    }

    @Test
    void gacHearsOfAChangedProvisionWithoutARequest() {
        served(1, WRITE);
        for (long units : new long[] {2_000, 20}) {
            cluster.advance(10_000);
            cluster.sent.clear();
            for (int i = 0; i < 21; i++) {
                cluster.tables(new TableEntry(provisioned(5, units), 3_000 - units, List.of()));
                cluster.advance(100);
            }

            assertThat(cluster.sent)
                    .anyMatch(sent ->
                            sent.message() instanceof TokenMessage.AskTokens(var _, var claims)
                                    && !claims.getFirst().isIdle()
                                    && claims.getFirst().terms().unitsPerSecond()
                                            == (double) units);
        }
    }

    @Test
    void whereThrottlingIsOffGacHearsNothing() {
        throttle(ThrottlingMode.OFF);

        assertThat(served(50, WRITE)).isEqualTo(50);
        cluster.advance(5_000);
        assertThat(cluster.sent).noneMatch(sent -> sent.message() instanceof TokenMessage);
    }

    @Test
    void whereThrottlingIsReportedNoRequestIsRefusedOrWaits() {
        throttle(ThrottlingMode.REPORT);
        assertThat(served(50, WRITE)).isEqualTo(50);

        // The requests that would have been refused have left no debt.
        throttle(ThrottlingMode.PROVISIONED);
        cluster.advance(1_000);
        assertThat(served(1, WRITE)).isOne();
    }

    @Test
    void aCostThatIsKnownAfterwardsIsADebt() {
        written = new Written(Optional.empty(), Optional.empty(), 60 * 1_024, 0);
        assertThat(served(5, WRITE)).isOne();

        cluster.advance(9_500);
        assertThat(served(1, WRITE)).isZero();
        cluster.advance(1_000);
        assertThat(served(1, WRITE)).isOne();
    }

    @Test
    void aCallThatDidNothingCostsNothing() {
        written = PartitionResponse.Refused.THROTTLED;
        for (int i = 0; i < 50; i++) {
            assertThat(reasonsOfAWrite())
                    .containsExactly(
                            new ThrottlingReason(Target.TABLE, Access.WRITE, Limit.KEY_RANGE, ARN));
        }

        written = WRITTEN;
        assertThat(served(50, WRITE)).isBetween(BUCKET_UNITS - 2, BUCKET_UNITS);
    }

    @Test
    void anIndexThatLacksCapacityThrottlesTheWritesOfItsTable() {
        have(SampleTables.indexed(provisioned(100, 1_000), 8, 1));
        List<IndexUnits> ofIndex = List.of(new IndexUnits("pk", new TableId(8), 2));
        written = new Written(Optional.empty(), Optional.empty(), 0, 0, 0, ofIndex);

        assertThat(served(50, WRITE)).isBetween(BUCKET_UNITS / 2 - 1, BUCKET_UNITS / 2);
        assertThat(reasonsOfAWrite())
                .containsExactly(
                        new ThrottlingReason(
                                Target.INDEX,
                                Access.WRITE,
                                Limit.PROVISIONED_THROUGHPUT,
                                ARN + "/index/pk"));
    }

    @Test
    void writesThatLeaveAnIndexAloneDoNotUseItsCapacity() {
        have(SampleTables.indexed(provisioned(100, 1_000), 8, 1));

        assertThat(served(200, WRITE)).isEqualTo(200);
    }

    @Test
    void aThrottledTransactionIsCancelledBeforeTheLedgerIsWritten() {
        served(50, WRITE);
        arrived.clear();

        assertThat(transact(ORDERS))
                .isInstanceOfSatisfying(
                        WriteOutcome.Canceled.class,
                        canceled ->
                                assertThat(canceled.answers())
                                        .singleElement()
                                        .isInstanceOf(WriteOutcome.Vote.Refused.class));
        assertThat(arrived).isEmpty();
    }

    @Test
    void aTransactionThatHasBegunEndsWhateverItCostsAndTheLedgerIsFree() {
        written = new Written(Optional.empty(), Optional.empty(), 100 * 1_024, 0);
        assertThat(transact(ORDERS)).isInstanceOf(WriteOutcome.Committed.class);
        assertThat(transact(ORDERS)).isInstanceOf(WriteOutcome.Canceled.class);

        // The ledger has five write units too.
        cluster.advance(40_000);
        written = WRITTEN;
        TableDescriptor large = provisioned(100, 1_000);
        assertThat(transact(large)).isInstanceOf(WriteOutcome.Committed.class);
        cluster.advance(1_000);
        for (int i = 0; i < 50; i++) {
            assertThat(transact(large)).isInstanceOf(WriteOutcome.Committed.class);
        }
    }

    @Test
    void aThrottledReadTransactionHasAnErrorForEachRead() {
        TableDescriptor small = provisioned(1, 1);
        have(small);
        served(50, STRONG_GET);
        List<ReadOutcome> ends = new ArrayList<>();
        var read = new ReadTransaction.Read(small, KEY, Optional.empty());

        cluster.start(context -> context.read(new ReadTransaction(List.of(read)), ends::add));

        assertThat(((ReadOutcome.Throttled) ends.getFirst()).errors().getFirst())
                .containsInstanceOf(ApiError.ProvisionedThroughputExceeded.class);
    }

    @Test
    void theLaterCallsOfAnAdmittedRequestOverdraw() {
        written = new Written(Optional.empty(), Optional.empty(), 60 * 1_024, 0);

        Client client =
                cluster.start(context ->
                        context.call(ORDERS, KEY, WRITE, _ -> calling(WRITE).accept(context)));

        assertDone(client);
        assertThat(arrived).hasSize(2);
    }

    @Test
    void theLoadsOfJobsAreNeverThrottled() {
        served(50, WRITE);
        List<LoadPort.Outcome> ends = new ArrayList<>();

        cluster.load(ORDERS.id(), List.of(new LoadPort.Row(KEY, Item.EMPTY)), ends::add);

        assertThat(ends).singleElement().isInstanceOf(LoadPort.Loaded.class);
    }
}
