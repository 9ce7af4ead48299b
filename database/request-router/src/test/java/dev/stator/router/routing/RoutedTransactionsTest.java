package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.active;
import static dev.stator.protocol.tables.SampleTables.route;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableIdentity;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Finish;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.PartitionRequest.Range;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.Conflict;
import dev.stator.protocol.items.PartitionResponse.Finished;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.PartitionResponse.Indeterminate;
import dev.stator.protocol.items.PartitionResponse.Page;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.messages.MetadataMessage.TableEntry;
import dev.stator.router.transactions.WriteOutcome;
import dev.stator.router.transactions.WriteTransaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What transactions send through their router. */
class RoutedTransactionsTest {
    private static final PlacementKey KEY = PlacementKey.of(new AttributeValue.S("a"));
    private static final TableDescriptor ORDERS = active("orders", 7, 1);
    private static final int LEDGER_PARTITIONS = 3;
    private static final Written WRITTEN = new Written(Optional.empty(), Optional.empty(), 0, 0);

    private final LittleCluster cluster = new LittleCluster();

    /** What arrived at the leader of all partitions. */
    private final List<PartitionRequest<?>> arrived = new ArrayList<>();

    @BeforeEach
    void tables() {
        TableDescriptor ledger = active("transactions", 9, LEDGER_PARTITIONS);
        TableIdentity identity = new TableIdentity("stator", "transactions", ledger.id(), 1_000);
        cluster.tables(
                new TableEntry(ORDERS, 1, List.of()),
                new TableEntry(ledger.withIdentity(identity), 1, List.of()));
        cluster.routes(route(700, NODE_B, 5));
        for (int i = 0; i < LEDGER_PARTITIONS; i++) {
            cluster.routes(route(900 + i, NODE_B, 5));
        }
    }

    private <T> List<T> arrived(Class<T> kind) {
        return arrived.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private static PartitionResponse answerTo(PartitionRequest<?> request) {
        return switch (request) {
            case PartitionRequest.Write _, Prepare _ -> WRITTEN;
            case PartitionRequest.WriteBatch(var writes) ->
                    new PartitionResponse.BatchAnswered(
                            Collections.nCopies(writes.size(), WRITTEN));
            case Finish _ -> new Finished();
            case Range _ -> new Page(List.of(), 0, 0, 0, Optional.empty());
            case PartitionRequest.Get _,
                    PartitionRequest.ReadVersion _,
                    PartitionRequest.ReadChanges _,
                    PartitionRequest.FindKeptChanges _,
                    PartitionRequest.ReadItems _,
                    PartitionRequest.Expire _ ->
                    new Got(Optional.empty(), 0);
        };
    }

    /** The second one would find the item prepared, and nobody would know by whom. */
    @Test
    void aPrepareOfUnknownOutcomeIsNotSentAgain() {
        cluster.replica =
                (node, call) -> {
                    arrived.add(call.request());
                    return call.request() instanceof Prepare
                            ? new Indeterminate()
                            : answerTo(call.request());
                };
        List<WriteOutcome> outcomes = new ArrayList<>();
        WriteTransaction.Write write =
                new WriteTransaction.Write(
                        ORDERS, KEY, Optional.empty(), Optional.empty(), false, false);
        cluster.start(context ->
                context.write(
                        new WriteTransaction(List.of(write), Optional.empty()), outcomes::add));
        cluster.advance(1_000);
        assertThat(arrived(Prepare.class)).hasSize(1);
        assertThat(arrived(Finish.class)).isNotEmpty().allMatch(end -> !end.commit());
        assertThat(outcomes.getFirst()).isInstanceOf(WriteOutcome.Failed.class);
    }

    @Test
    void aSingleWriteThatMeetsAStalledTransactionHasItEnded() {
        var intent = new TransactionIntent(new TransactionId(1, 2), "id/none", 3);
        cluster.replica =
                (node, call) -> {
                    arrived.add(call.request());
                    return call.request() instanceof PartitionRequest.Write
                            ? new Conflict(intent, true)
                            : answerTo(call.request());
                };
        PartitionRequest<?> write =
                new PartitionRequest.Write(
                        KEY,
                        new PartitionRequest.Change.Delete(),
                        Optional.empty(),
                        false,
                        false,
                        false);
        cluster.start(context ->
                context.call(ORDERS, KEY, write, _ -> context.answer(LittleCluster.DONE)));
        cluster.advance(1_000);
        assertThat(arrived(Finish.class)).containsExactly(new Finish(KEY, intent.id(), false));
    }

    @Test
    void theWalkOverTheLedgerVisitsAllItsPartitions() {
        List<Long> groups = new ArrayList<>();
        cluster.replica =
                (node, call) -> {
                    if (call.request() instanceof Range) {
                        groups.add(call.group().value());
                    }
                    return answerTo(call.request());
                };
        cluster.advance(65_000);
        assertThat(groups).contains(900L, 901L, 902L);
    }

    /** The deadline of each step is seconds away, and the step long answered. */
    @Test
    void theWalkOverTheLedgerLetsAnIdleRouterSleep() {
        cluster.replica = (node, call) -> answerTo(call.request());
        cluster.advance(12_000);
        assertThat(cluster.idleMillis()).isGreaterThan(100);
    }
}
