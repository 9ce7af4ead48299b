package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.active;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.api.catalogue.IamAction;
import dev.stator.api.rules.Arns;
import dev.stator.model.admin.JobCall.CancelJob;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.ForwardedWrite;
import dev.stator.protocol.capacity.PageUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.streams.StreamName;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.ShardReadRules;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.transactions.ReadTransaction;
import dev.stator.router.transactions.WriteTransaction;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A router sends no call of an operation that the operation's access checks do not cover. */
class UnauthorizedCallsTest extends RouterFixture {
    private static final TableDescriptor ORDERS = active("orders", 7, 1);
    private static final TableReference TABLE = TableReference.named("orders");
    private static final IamResource INDEX = TABLE.orIndex(Optional.of("byColor"));
    private static final IamResource STREAM = IamResource.of(new StreamName("orders", "label"));
    private static final IamResource OTHER = TableReference.named("other");
    private static final IamResource FOREIGN =
            TableReference.parse(Arns.arn("eu-west-1", "999999999999", "orders"));
    private static final IamResource ALL = IamResource.Wildcard.ALL;

    @Test
    void aLookupNeedsAResourceOfThatTable() {
        assertCoveredOnlyBy(context -> context.findTable("orders", _ -> {}), TABLE, INDEX, STREAM);
        assertCoveredOnlyBy(
                context -> context.findPartition(ORDERS, new GroupId(GROUP), _ -> {}),
                TABLE,
                INDEX,
                STREAM);
    }

    @Test
    void itemsNeedTheTableItself() {
        var write =
                new WriteTransaction.Write(
                        ORDERS, KEY, Optional.empty(), Optional.empty(), false, false);
        var read = new ReadTransaction.Read(ORDERS, KEY, Optional.empty());

        assertCoveredOnlyBy(context -> context.call(ORDERS, KEY, WRITE, _ -> {}), TABLE);
        assertCoveredOnlyBy(calling(STRONG_GET), TABLE);
        assertCoveredOnlyBy(
                context ->
                        context.write(
                                new WriteTransaction(List.of(write), Optional.empty()), _ -> {}),
                TABLE);
        assertCoveredOnlyBy(
                context -> context.read(new ReadTransaction(List.of(read)), _ -> {}), TABLE);
    }

    @Test
    void aTableThatWasFoundCoversNoOther() {
        TableDescriptor other = active("other", 8, 1);

        assertCoveredOnlyBy(context ->
                context.findTable("orders", _ -> context.call(other, KEY, WRITE, _ -> {})));
    }

    @Test
    void aRangeNeedsTheTableOrAnIndex() {
        var range =
                new PartitionRequest.Range(
                        KeyRange.ALL,
                        true,
                        true,
                        Optional.empty(),
                        Optional.empty(),
                        new PartitionRequest.PageBounds(1, 1),
                        false,
                        ORDERS.key().names());

        assertCoveredOnlyBy(
                context ->
                        context.callRange(
                                ORDERS,
                                ORDERS.id(),
                                range,
                                PageUnits.begin(ORDERS, false),
                                _ -> {}),
                TABLE,
                INDEX);
    }

    @Test
    void recordsNeedAStream() {
        assertCoveredOnlyBy(
                context ->
                        context.readStreamShard(
                                ORDERS.partitions().getFirst(),
                                PartitionRequest.ReadChanges.OF_END,
                                ShardReadRules.EXACT,
                                _ -> {}),
                STREAM);
    }

    @Test
    void autoAdminNeedsTheTableAndAWildcardOnlyReads() {
        assertCoveredOnlyBy(
                context ->
                        context.callAdmin(new AdminRequest.DeleteTable(ACCOUNT, "orders"), _ -> {}),
                TABLE,
                INDEX,
                STREAM);
        assertCoveredOnlyBy(
                context ->
                        context.callAdmin(
                                new AdminRequest.DescribeTable(ACCOUNT, "orders"), _ -> {}),
                TABLE,
                INDEX,
                STREAM,
                ALL);
        assertCoveredOnlyBy(
                context -> context.askEachNode(new AdminRequest.CountReplicas(), _ -> {}),
                TABLE,
                INDEX,
                STREAM,
                OTHER,
                ALL);
    }

    @Test
    void aClientChangesNothingBesideItsTables() {
        assertCoveredOnlyBy(
                context -> context.callAdmin(new ForwardedWrite(new CancelJob(1)), _ -> {}));
    }

    @Test
    void aMemberIsBoundWithAnActionOfItsOwn() {
        assertCoveredOnlyBy(context -> context.authorize(IamAction.OF_MEMBERS, TABLE));
    }

    private void assertCoveredOnlyBy(Consumer<OperationContext> call, IamResource... covering) {
        assertRefused(call, List.of());
        for (IamResource resource : List.of(TABLE, INDEX, STREAM, OTHER, FOREIGN, ALL)) {
            if (List.of(covering).contains(resource)) {
                bindInNewCluster(List.of(resource));
                cluster.start(call);
            } else {
                assertRefused(call, List.of(resource));
            }
        }
    }

    private void assertRefused(Consumer<OperationContext> call, List<IamResource> bound) {
        bindInNewCluster(bound);
        assertThatThrownBy(() -> cluster.start(call), "with %s", bound)
                .isInstanceOf(Invariants.Violation.class);
        cluster.settle();
        assertThat(cluster.requestsInFlight()).isZero();
        assertThat(cluster.sent).allMatch(envelope -> envelope.to().role() == Address.Role.MEMDS);
    }

    private void bindInNewCluster(List<IamResource> bound) {
        cluster = new LittleCluster();
        cluster.replica = (_, _) -> null;
        cluster.admin = (_, _) -> null;
        cluster.bound = bound;
        tableLedBy(NODE_B);
    }
}
