package dev.stator.controlplane.autoadmin.tables;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.NODE_C;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static dev.stator.protocol.tables.SampleTables.wantedIndex;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.model.table.Throughput;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.CreateTable;
import dev.stator.protocol.admin.AdminRequest.DeleteTable;
import dev.stator.protocol.admin.AdminRequest.UpdateTable;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.IndexMessage.DefineTable;
import dev.stator.protocol.messages.IndexMessage.TableDefined;
import dev.stator.protocol.messages.Message.DropReplica;
import dev.stator.protocol.tables.TableCaching;
import dev.stator.protocol.tables.TableChange;
import dev.stator.replication.GroupId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the steps of adding a global secondary index to a table in use, and of removing it. */
@Tag("slow")
public class IndexWorkflowTest {
    private static final String TABLE = "orders";
    private static final String INDEX = "by-day";
    private static final int LONG_ENOUGH_MILLIS = 15_000;

    /** How long routers use cached metadata. */
    private static final long AGE = TimeUnit.NANOSECONDS.toMillis(TableCaching.MAX_TABLE_AGE_NANOS);

    /** An index is ACTIVE within this time after the partitions have it. */
    private static final int WINDOW_MILLIS = 500;

    /** So that a change is written while another one is decided on. */
    private static final int SLOW_MILLIS = 40;

    private final SmallWorld world = new SmallWorld(1);

    @BeforeEach
    void createTable() {
        world.lead(NODE_A);
        world.run(500);
        world.ask(new CreateTable(wanted(TABLE)));
        runUntil(this::isSettled);
        world.run(1_000);
    }

    public static AdminRequest add(String table, String index) {
        return new UpdateTable(
                ACCOUNT, table, new TableChange.AddIndex(wantedIndex(index), definitions(index)));
    }

    private static SequencedMap<String, ScalarType> definitions(String index) {
        var definitions = new LinkedHashMap<String, ScalarType>();
        definitions.put(index, ScalarType.S);
        return definitions;
    }

    public static AdminRequest drop(String table, String index) {
        return new UpdateTable(ACCOUNT, table, new TableChange.DropIndex(index));
    }

    private TableRecord record() {
        return world.store.table(ACCOUNT, TABLE).orElseThrow();
    }

    private Optional<SecondaryIndex.Global> index() {
        return record().table().schema().globalIndexes().stream()
                .filter(index -> index.name().equals(INDEX))
                .findFirst();
    }

    private SecondaryIndex.State state() {
        return index().orElseThrow().state();
    }

    private void runUntil(BooleanSupplier condition) {
        for (int i = 0; i < 1_000 && !condition.getAsBoolean(); i++) {
            world.run(20);
        }
        assertThat(condition.getAsBoolean()).as("in time: %s", record()).isTrue();
    }

    private Set<GroupId> groups() {
        Set<GroupId> groups = new TreeSet<>();
        for (PartitionDescriptor partition : index().orElseThrow().placement().partitions()) {
            groups.add(new GroupId(partition.groupId()));
        }
        return groups;
    }

    private ApiError refused(AdminRequest request) {
        AdminResponse response = world.ask(request);
        if (response instanceof AdminResponse.Failed(ApiError error)) {
            return error;
        }
        throw new AssertionError("did not fail: " + response);
    }

    private boolean isSettled() {
        return record().status() == TableStatus.ACTIVE
                && record().table().schema().globalIndexes().stream()
                        .allMatch(index -> index.state().equals(SecondaryIndex.State.ACTIVE));
    }

    private static AdminRequest provision(Optional<Long> table, Map<String, Long> indexes) {
        SequencedMap<String, ProvisionedThroughput> ofIndexes = new LinkedHashMap<>();
        indexes.forEach((name, units) -> ofIndexes.put(name, units(units)));
        return new UpdateTable(
                ACCOUNT,
                TABLE,
                new TableChange.Capacity(
                        Optional.empty(),
                        table.map(IndexWorkflowTest::units),
                        Optional.empty(),
                        ofIndexes));
    }

    private static ProvisionedThroughput units(long units) {
        return new ProvisionedThroughput(units, units);
    }

    private void createProvisionedTable() {
        world.ask(new DeleteTable(ACCOUNT, TABLE));
        world.run(LONG_ENOUGH_MILLIS);
        assertThat(world.store.table(ACCOUNT, TABLE)).isEmpty();
        TableDescriptor wanted = wanted(TABLE);
        world.ask(
                new CreateTable(
                        wanted.withSettings(
                                wanted.settings()
                                        .withBilling(TableSettings.Billing.provisioned(5, 5)))));
        runUntil(this::isSettled);
    }

    private static AdminRequest addProvisioned(String index) {
        return new UpdateTable(
                ACCOUNT,
                TABLE,
                new TableChange.AddIndex(
                        wantedIndex(index).withThroughput(Throughput.provisioned(5, 5)),
                        definitions(index)));
    }

    private void beginBackfilling() {
        world.isBackfilled = false;
        world.ask(add(TABLE, INDEX));
        runUntil(() -> state().backfilling());
    }

    @Test
    void anIndexIsActiveOnlyWhenAllPartitionsHaveBackfilledIt() {
        beginBackfilling();
        world.run(LONG_ENOUGH_MILLIS);
        assertThat(state()).isEqualTo(new SecondaryIndex.State(IndexStatus.CREATING, true));
        assertThat(record().status()).isEqualTo(TableStatus.ACTIVE);

        world.isBackfilled = true;
        runUntil(this::isSettled);

        assertThat(state()).isEqualTo(SecondaryIndex.State.ACTIVE);
        world.run(LONG_ENOUGH_MILLIS);
        world.checkSettled();
    }

    @Test
    void anIndexIsBackfillingOnlyWhenAllPartitionsKnowIt() {
        world.knowsIndexes = false;
        world.ask(add(TABLE, INDEX));
        world.run(LONG_ENOUGH_MILLIS);
        assertThat(state()).isEqualTo(new SecondaryIndex.State(IndexStatus.CREATING, false));
        assertThat(record().status()).isEqualTo(TableStatus.UPDATING);
        world.knowsIndexes = true;
        runUntil(this::isSettled);
    }

    @Test
    void whoKnewTheTableBeforeItHadTheIndexDoesNotKnowTheIndex() {
        world.knowsIndexes = false;
        world.ask(add(TABLE, INDEX));
        for (PartitionDescriptor partition : record().table().partitions()) {
            world.transmit(
                    new Envelope(
                            Address.storage(NODE_B),
                            Address.admin(NODE_A),
                            new TableDefined(
                                    1,
                                    new GroupId(partition.groupId()),
                                    record().version() - 1,
                                    List.of(),
                                    Optional.empty())));
        }
        world.run(LONG_ENOUGH_MILLIS);
        assertThat(state()).isEqualTo(new SecondaryIndex.State(IndexStatus.CREATING, false));
    }

    @Test
    void anIndexThatIsAllocatedCannotBeDeleted() {
        world.knowsIndexes = false;
        world.ask(add(TABLE, INDEX));
        assertThat(refused(drop(TABLE, INDEX)))
                .isEqualTo(
                        new ApiError.ResourceInUse(
                                "Attempt to change a resource which is still in use: Index"
                                        + " creation is in resource allocation phase. Retry"
                                        + " deletion during backfilling phase or when the index is"
                                        + " active. Table: orders Index: by-day"));
        assertThat(state()).isEqualTo(new SecondaryIndex.State(IndexStatus.CREATING, false));
    }

    @Test
    void anIndexThatIsBackfillingCanBeDeleted() {
        beginBackfilling();
        Set<GroupId> groups = groups();

        AdminResponse answer = world.ask(drop(TABLE, INDEX));

        assertThat(answer)
                .isInstanceOfSatisfying(
                        AdminResponse.Table.class,
                        table -> {
                            assertThat(table.table().status()).isEqualTo(TableStatus.UPDATING);
                            assertThat(table.table().schema().globalIndexes().getFirst().state())
                                    .isEqualTo(
                                            new SecondaryIndex.State(IndexStatus.DELETING, false));
                        });
        runUntil(this::isSettled);
        assertThat(index()).isEmpty();
        world.run(LONG_ENOUGH_MILLIS);
        world.checkSettled();
        assertThat(world.hosts.values())
                .allSatisfy(
                        host -> assertThat(host.held.keySet()).doesNotContainAnyElementsOf(groups));
    }

    @Test
    void throughputChangesWhileAnIndexIsBackfilling() {
        createProvisionedTable();
        world.ask(addProvisioned("by-name"));
        runUntil(this::isSettled);
        world.isBackfilled = false;
        world.ask(addProvisioned(INDEX));
        runUntil(() -> state().backfilling());

        world.crash(NODE_C); // So it takes a while until all know.
        world.begin(provision(Optional.of(9L), Map.of()));
        assertThat(record().status()).isEqualTo(TableStatus.UPDATING);
        assertThat(refused(drop(TABLE, INDEX)).message())
                .endsWith(
                        "Can't create or delete indexes while table IOPS are being updated. Table:"
                                + " orders");
        runUntil(() -> record().status() == TableStatus.ACTIVE);
        assertThat(state()).isEqualTo(new SecondaryIndex.State(IndexStatus.CREATING, true));
        world.restart(NODE_C);

        world.ask(provision(Optional.empty(), Map.of(INDEX, 7L, "by-name", 8L)));
        assertThat(state()).isEqualTo(new SecondaryIndex.State(IndexStatus.CREATING, true));
        world.isBackfilled = true;
        runUntil(this::isSettled);
        assertThat(record().table().settings().billing().throughput().provisioned())
                .isEqualTo(units(9));
        assertThat(index().orElseThrow().throughput().provisioned()).isEqualTo(units(7));
        world.run(LONG_ENOUGH_MILLIS);
        world.checkSettled();
    }

    @Test
    void clearingTheAccountDoesNotWaitForABackfill() {
        createProvisionedTable();
        world.isBackfilled = false;
        world.ask(addProvisioned(INDEX));
        runUntil(() -> state().backfilling());

        var cleared = new AdminResponse.AccountCleared(Optional.empty(), false);
        for (int step = 0;
                !world.ask(new AdminRequest.ClearAccount(ACCOUNT)).equals(cleared);
                step++) {
            assertThat(step).isLessThan(400);
            world.run(50);
        }

        assertThat(world.store.table(ACCOUNT, TABLE)).isEmpty();
        world.run(LONG_ENOUGH_MILLIS);
        world.checkSettled();
    }

    /** Both works of the table are taken up again: the index's, and that of its throughput. */
    @Test
    void anotherLeaderGoesOnWithBoth() {
        createProvisionedTable();
        world.isBackfilled = false;
        world.ask(addProvisioned(INDEX));
        runUntil(() -> state().backfilling());
        world.begin(provision(Optional.of(9L), Map.of()));
        world.lead(NODE_B);
        runUntil(() -> record().status() == TableStatus.ACTIVE);
        assertThat(state()).isEqualTo(new SecondaryIndex.State(IndexStatus.CREATING, true));
        world.isBackfilled = true;
        runUntil(this::isSettled);
        world.run(LONG_ENOUGH_MILLIS);
        world.checkSettled();
    }

    @Test
    void anIndexIsMadeTogetherWithAnotherMode() {
        createProvisionedTable();
        world.isBackfilled = false;
        AdminResponse answer =
                world.ask(
                        new UpdateTable(
                                ACCOUNT,
                                TABLE,
                                new TableChange.IndexAndMore(
                                        new TableChange.AddIndex(
                                                wantedIndex(INDEX)
                                                        .withThroughput(Throughput.onDemand()),
                                                definitions(INDEX)),
                                        new TableChange.Capacity(
                                                Optional.of(BillingMode.PAY_PER_REQUEST),
                                                Optional.empty(),
                                                Optional.empty(),
                                                new LinkedHashMap<>()))));
        assertThat(answer).isInstanceOf(AdminResponse.Table.class);
        assertThat(((AdminResponse.Table) answer).table().status()).isEqualTo(TableStatus.UPDATING);
        runUntil(() -> state().backfilling());
        assertThat(record().table().settings().billing().mode())
                .isEqualTo(BillingMode.PAY_PER_REQUEST);
        world.isBackfilled = true;
        runUntil(this::isSettled);
    }

    @Test
    void anIndexOfTheSameNameWaitsForTheDeletion() {
        world.ask(add(TABLE, INDEX));
        runUntil(this::isSettled);
        world.knowsIndexes = false;
        world.ask(drop(TABLE, INDEX));
        for (AdminRequest request : List.of(add(TABLE, INDEX), drop(TABLE, INDEX))) {
            assertThat(refused(request).message())
                    .endsWith("Index is being deleted. Table: orders Index: by-day");
        }
        assertThat(refused(add(TABLE, "by-name"))).isInstanceOf(ApiError.LimitExceeded.class);
    }

    @Test
    void anotherIndexCannotBeDeletedMeanwhile() {
        world.ask(add(TABLE, "by-name"));
        runUntil(this::isSettled);
        beginBackfilling();
        assertThat(refused(drop(TABLE, "by-name")))
                .isEqualTo(
                        new ApiError.LimitExceeded(
                                "Subscriber limit exceeded: Only 1 online index can be created or"
                                        + " deleted simultaneously per table"));
    }

    @Test
    void aTableCannotBeDeletedMeanwhile() {
        beginBackfilling();
        assertThat(refused(new DeleteTable(ACCOUNT, TABLE)))
                .isEqualTo(
                        new ApiError.ResourceInUse(
                                "Attempt to change a resource which is still in use: Cannot delete"
                                        + " table while indexes are being created, updated, or"
                                        + " deleted."));
    }

    /** The index comes to be complete at the very time at which it is deleted. */
    @Test
    void anIndexThatIsDeletedIsNeverForgottenBeforeItsReplicasAreDropped() {
        world.faults = new SmallWorld.Faults(0, 0, 0, SLOW_MILLIS);
        world.whenDropping = () -> assertThat(knows(IndexStatus.ACTIVE)).isFalse();
        for (int millis = 0; millis < WINDOW_MILLIS; millis += 2) {
            beginBackfilling();
            Set<GroupId> groups = groups();
            world.isBackfilled = true;
            world.run(millis);
            // It is changed, or about to be: refused until the table is ACTIVE.
            while (world.ask(drop(TABLE, INDEX)) instanceof AdminResponse.Failed) {
                world.run(SLOW_MILLIS);
            }
            runUntil(this::isSettled);
            assertThat(index()).as("deleted after %s ms", millis).isEmpty();
            assertThat(world.hosts.values())
                    .as("deleted after %s ms", millis)
                    .allSatisfy(host ->
                            assertThat(host.held.keySet()).doesNotContainAnyElementsOf(groups));
        }
        world.run(LONG_ENOUGH_MILLIS);
        world.checkSettled();
    }

    @Test
    void nothingIsDroppedBeforePartitionsKnowAndMemDsWasUpdated() {
        beginBackfilling();
        world.knowsIndexes = false;
        int before = world.transmitted.size();
        world.ask(drop(TABLE, INDEX));
        world.run(LONG_ENOUGH_MILLIS);
        assertThat(world.transmitted.subList(before, world.transmitted.size()))
                .noneMatch(sent -> sent.message() instanceof DropReplica)
                .anyMatch(sent ->
                        sent.message() instanceof DefineTable define
                                && define.version() == record().version());
        world.knowsIndexes = true;
        runUntil(() -> index().isEmpty());
    }

    @Test
    void anIndexIsThereOrGoneOnlyWhenNoRouterGoesByWhatWasBefore() {
        beginBackfilling();
        world.isBackfilled = true;
        assertThat(millisBetween(this::isActiveEverywhere, this::isSettled)).isGreaterThan(AGE);
        world.begin(drop(TABLE, INDEX));
        assertThat(millisBetween(this::isGoneEverywhere, () -> index().isEmpty()))
                .isGreaterThan(AGE);
    }

    /** Returns how long the first condition has held when the second comes true. */
    private long millisBetween(BooleanSupplier first, BooleanSupplier second) {
        long otherwiseMillis = world.nowMillis;
        boolean disturbed = false;
        for (int i = 0; i < LONG_ENOUGH_MILLIS && !second.getAsBoolean(); i++) {
            if (!first.getAsBoolean()) {
                otherwiseMillis = world.nowMillis;
            } else if (!disturbed) {
                disturbed = true;
                boolean other = !record().table().settings().deletionProtection();
                world.ask(
                        NODE_A,
                        new UpdateTable(ACCOUNT, TABLE, new TableChange.DeletionProtection(other)));
            }
            world.run(1);
        }
        assertThat(second.getAsBoolean()).as("in time: %s", record()).isTrue();
        assertThat(disturbed).isTrue();
        return world.nowMillis - otherwiseMillis;
    }

    private boolean isActiveEverywhere() {
        return knownSchemas().stream()
                .allMatch(schema ->
                        schema.globalIndexes().stream()
                                .anyMatch(each -> each.state().status() == IndexStatus.ACTIVE));
    }

    private boolean isGoneEverywhere() {
        return knownSchemas().stream().allMatch(schema -> schema.globalIndexes().isEmpty());
    }

    private List<TableSchema> knownSchemas() {
        return world.hosts.values().stream()
                .map(host -> host.memDs.find(ACCOUNT, TABLE).orElseThrow().schema())
                .toList();
    }

    /** Whether a MemDS node says so of the index. */
    private boolean knows(IndexStatus status) {
        return world.hosts.values().stream()
                .flatMap(host -> host.memDs.find(ACCOUNT, TABLE).stream())
                .flatMap(table -> table.schema().globalIndexes().stream())
                .anyMatch(index -> index.name().equals(INDEX) && index.state().status() == status);
    }

    @Test
    void aNewLeaderGoesOnDeleting() {
        beginBackfilling();
        world.knowsIndexes = false;
        world.ask(drop(TABLE, INDEX));
        world.lead(NODE_B);
        world.knowsIndexes = true;
        runUntil(() -> index().isEmpty());
        world.run(LONG_ENOUGH_MILLIS);
        world.checkSettled();
    }

    @Test
    void anIndexOfTheSameNameIsAnotherOne() {
        beginBackfilling();
        Set<GroupId> groups = groups();
        SecondaryIndex.Placement placement = index().orElseThrow().placement();
        world.ask(drop(TABLE, INDEX));
        runUntil(() -> index().isEmpty());
        world.isBackfilled = true;
        world.ask(add(TABLE, INDEX));
        runUntil(this::isSettled);
        assertThat(groups()).doesNotContainAnyElementsOf(groups);
        assertThat(index().orElseThrow().placement().id()).isNotEqualTo(placement.id());
    }

    @Test
    void anIndexIsNotActiveBeforeEveryPartitionOfItsTableHasFilledItIn() {
        world.isBackfilled = false;
        world.begin(add(TABLE, INDEX));
        runUntil(() -> state().backfilling());
        world.leaderless.add(new GroupId(record().table().partitions().getLast().groupId()));

        world.isBackfilled = true;
        world.run(LONG_ENOUGH_MILLIS);

        assertThat(state().status()).isEqualTo(IndexStatus.CREATING);
    }
}
