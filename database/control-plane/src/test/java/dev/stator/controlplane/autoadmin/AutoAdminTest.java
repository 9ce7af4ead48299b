package dev.stator.controlplane.autoadmin;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.NODE_C;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.model.table.Throughput;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.CreateTable;
import dev.stator.protocol.admin.AdminRequest.DeleteTable;
import dev.stator.protocol.admin.AdminRequest.DescribeTable;
import dev.stator.protocol.admin.AdminRequest.ListTables;
import dev.stator.protocol.admin.AdminRequest.UpdateTable;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message.DropReplica;
import dev.stator.protocol.messages.Message.HostReplica;
import dev.stator.protocol.messages.MetadataMessage.PushChunks;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.protocol.tables.TableChange;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AutoAdminTest {
    private static final int LONG_ENOUGH_MILLIS = 15_000;

    /** This delay lets one message often overtake another. */
    private static final SmallWorld.Faults SLOW_NETWORK = new SmallWorld.Faults(0, 0, 0, 100);

    private final SmallWorld world = new SmallWorld(1);

    @BeforeEach
    void elect() {
        world.lead(NODE_A);
        world.run(500);
    }

    private static AdminRequest describe(String name) {
        return new DescribeTable(ACCOUNT, name);
    }

    private static AdminRequest delete(String name) {
        return new DeleteTable(ACCOUNT, name);
    }

    private static AdminRequest provision(String name, long readUnits, long writeUnits) {
        return capacity(
                name,
                Optional.empty(),
                Optional.of(new ProvisionedThroughput(readUnits, writeUnits)));
    }

    private static AdminRequest capacity(
            String name, Optional<BillingMode> mode, Optional<ProvisionedThroughput> units) {
        return new UpdateTable(
                ACCOUNT,
                name,
                new TableChange.Capacity(mode, units, Optional.empty(), new LinkedHashMap<>()));
    }

    private TableDescriptor table(AdminRequest request) {
        AdminResponse response = world.ask(request);
        if (response instanceof AdminResponse.Table(TableDescriptor table, var _)) {
            return table;
        }
        throw new AssertionError("not a table: " + response);
    }

    private ApiError error(AdminRequest request) {
        AdminResponse response = world.ask(request);
        if (response instanceof AdminResponse.Failed(ApiError error)) {
            return error;
        }
        throw new AssertionError("did not fail: " + response);
    }

    private void create(String name) {
        table(new CreateTable(wanted(name)));
        waitFor(name, TableStatus.ACTIVE);
    }

    private void waitFor(String name, TableStatus status) {
        for (int i = 0; i < 200; i++) {
            if (table(describe(name)).status() == status) {
                return;
            }
            world.run(50);
        }
        throw new AssertionError(name + " is still " + table(describe(name)).status());
    }

    private void waitUntilGone(String name) {
        for (int i = 0; i < 200; i++) {
            if (world.ask(describe(name)) instanceof AdminResponse.Failed) {
                return;
            }
            world.run(50);
        }
        throw new AssertionError(name + " is still there");
    }

    @Test
    void aTableIsCreatedAndThenActive() {
        TableDescriptor created = table(new CreateTable(wanted("orders")));
        assertThat(created.status()).isEqualTo(TableStatus.CREATING);
        assertThat(created.id().value()).isEqualTo(1);
        assertThat(created.identity().createdAtMillis()).isGreaterThan(SmallWorld.WALL_MILLIS);
        assertThat(table(describe("orders")))
                .as("done when it is answered")
                .isEqualTo(created.withStatus(TableStatus.ACTIVE));
        assertThat(world.host(NODE_C).memDs.find(ACCOUNT, "orders"))
                .as("MemDS knows it by then")
                .isPresent();
        world.run(LONG_ENOUGH_MILLIS);
        world.checkSettled();
    }

    @Test
    void aNewTableHasAPartitionInEveryShard() {
        world.shards = 8;
        create("orders");

        assertThat(world.host(NODE_C).memDs.find(ACCOUNT, "orders").orElseThrow().partitions())
                .extracting(partition -> new GroupId(partition.groupId()).shard(8))
                .containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5, 6, 7);
    }

    @Test
    void whatIsChangedIsDoneWhenItIsAnswered() {
        create("orders");
        assertThat(table(provision("orders", 10, 20)).status()).isEqualTo(TableStatus.UPDATING);
        assertThat(table(describe("orders")).status()).isEqualTo(TableStatus.ACTIVE);
        for (int i = 0; i < 5; i++) {
            assertThat(table(delete("orders")).status()).isEqualTo(TableStatus.DELETING);
            assertThat(error(describe("orders"))).isInstanceOf(ApiError.ResourceNotFound.class);
            table(new CreateTable(wanted("orders")));
            assertThat(table(describe("orders")).status()).isEqualTo(TableStatus.ACTIVE);
        }
    }

    @Test
    void anAnswerDoesNotWaitForeverForWhatCannotBeDone() {
        world.crash(NODE_B);
        world.crash(NODE_C);
        long began = world.nowMillis;
        TableDescriptor created = table(new CreateTable(wanted("orders")));
        assertThat(world.nowMillis - began).isBetween(3_000L, 3_100L);
        assertThat(created.status()).isEqualTo(TableStatus.CREATING);
        assertThat(table(describe("orders")).status()).isEqualTo(TableStatus.CREATING);
        world.restart(NODE_B);
        waitFor("orders", TableStatus.ACTIVE);
    }

    @Test
    void whoIsDeposedAnswersNothingEarlyAndEverythingInTime() {
        world.crash(NODE_B);
        world.crash(NODE_C);
        long creation = world.begin(new CreateTable(wanted("orders")));
        assertThat(world.answers).doesNotContainKey(creation);
        world.host(NODE_A).admin.systemLeadership(1, false, world.nowNanos(), world.wallMillis());
        world.run(2_900);
        assertThat(world.answers).as("it may not be done").doesNotContainKey(creation);
        world.run(200);
        assertThat(world.answers.get(creation)).isInstanceOf(AdminResponse.Table.class);
    }

    @Test
    void aTableIsActiveOnlyOnceEveryMemDsKnowsIt() {
        world.faults = SLOW_NETWORK;
        world.store.whenActivated =
                record ->
                        assertThat(world.hosts.values())
                                .allMatch(host ->
                                        host.memDs
                                                .find(ACCOUNT, record.table().name())
                                                .isPresent());
        for (int i = 0; i < 5; i++) {
            create("table-" + i);
        }
    }

    @Test
    void preferredLeadersAreSpreadOverTheZones() {
        create("orders");
        TableDescriptor created = world.store.table(ACCOUNT, "orders").orElseThrow().table();
        TreeSet<Long> first = new TreeSet<>();
        created.partitions()
                .forEach(partition -> {
                    assertThat(partition.members()).hasSize(3).doesNotHaveDuplicates();
                    first.add(partition.members().getFirst().nodeHigh());
                });
        assertThat(first).hasSize(3);
    }

    @Test
    void identifiersAreNeverGivenTwice() {
        create("one");
        table(delete("one"));
        waitUntilGone("one");
        create("one");
        create("two");
        assertThat(table(describe("one")).id().value()).isEqualTo(2);
        assertThat(table(describe("two")).id().value()).isEqualTo(3);
        world.run(LONG_ENOUGH_MILLIS);
        world.checkSettled();
    }

    @Test
    void whatExistsCannotBeCreated() {
        world.begin(new CreateTable(wanted("orders")));
        assertThat(error(new CreateTable(wanted("orders"))))
                .isEqualTo(
                        new ApiError.ResourceInUse(
                                "Attempt to change a resource which is still in use: Table is"
                                        + " being created: orders"));
        waitFor("orders", TableStatus.ACTIVE);
        assertThat(error(new CreateTable(wanted("orders"))))
                .isEqualTo(new ApiError.ResourceInUse("Table already exists: orders"));
    }

    @Test
    void whatIsMissingIsNotFound() {
        ApiError notFound =
                new ApiError.ResourceNotFound(
                        "Requested resource not found: Table: orders not found");
        assertThat(error(describe("orders"))).isEqualTo(notFound);
        assertThat(error(delete("orders"))).isEqualTo(notFound);
        assertThat(error(provision("orders", 1, 1))).isEqualTo(notFound);
    }

    @Test
    void aTableThatIsBeingCreatedCannotBeDeletedOrChanged() {
        world.crash(NODE_B);
        world.crash(NODE_C);
        world.begin(new CreateTable(wanted("orders")));
        ApiError inUse =
                new ApiError.ResourceInUse(
                        "Attempt to change a resource which is still in use: Table is being"
                                + " created: orders");
        assertThat(error(delete("orders"))).isEqualTo(inUse);
        assertThat(error(provision("orders", 1, 1))).isEqualTo(inUse);
    }

    @Test
    void aTableThatIsBeingUpdatedCannotBeDeletedOrChanged() {
        create("orders");
        world.crash(NODE_C);
        world.begin(provision("orders", 10, 10));
        assertThat(table(describe("orders")).status()).isEqualTo(TableStatus.UPDATING);
        assertThat(error(delete("orders")))
                .isEqualTo(
                        new ApiError.ResourceInUse(
                                "Attempt to change a resource which is still in use: Table: orders"
                                        + " is in the process of being updated."));
        assertThat(error(provision("orders", 1, 1))).isInstanceOf(ApiError.ResourceInUse.class);
        waitFor("orders", TableStatus.ACTIVE);
    }

    @Test
    void whatElseChangesAllTheTimeDoesNotHoldUpAnUpdate() {
        create("orders");
        world.begin(provision("orders", 10, 10));
        boolean isProtected = false;
        for (int i = 0; table(describe("orders")).status() != TableStatus.ACTIVE; i++) {
            assertThat(i).as("changes meanwhile").isLessThan(50);
            isProtected = !isProtected;
            table(
                    new UpdateTable(
                            ACCOUNT, "orders", new TableChange.DeletionProtection(isProtected)));
        }
    }

    @Test
    void aProtectedTableIsNotDeleted() {
        create("orders");
        TableDescriptor changed =
                table(new UpdateTable(ACCOUNT, "orders", new TableChange.DeletionProtection(true)));
        assertThat(changed.status()).as("at once").isEqualTo(TableStatus.ACTIVE);
        assertThat(error(delete("orders")))
                .isEqualTo(
                        new ApiError.Validation(
                                "Resource cannot be deleted as it is currently protected against"
                                        + " deletion. Disable deletion protection first."));
        table(new UpdateTable(ACCOUNT, "orders", new TableChange.DeletionProtection(false)));
        assertThat(table(delete("orders")).status()).isEqualTo(TableStatus.DELETING);
    }

    @Test
    void aDeletedTableLeavesNothingBehind() {
        create("orders");
        assertThat(table(delete("orders")).status()).isEqualTo(TableStatus.DELETING);
        waitUntilGone("orders");
        assertThat(world.store.tables()).isEmpty();
        world.checkSettled();
        assertThat(world.host(NODE_A).held).isEmpty();
    }

    /** First no request finds it any more, then its replicas go, and only then its record. */
    @Test
    void aTableIsDeletedStepByStep() {
        world.faults = SLOW_NETWORK;
        for (int i = 0; i < 5; i++) {
            create("orders");
            world.whenDropping =
                    () ->
                            assertThat(world.hosts.values())
                                    .allMatch(host -> host.memDs.find(ACCOUNT, "orders").isEmpty());
            table(delete("orders"));
            while (!world.store.tables().isEmpty()) {
                world.run(1);
            }
            assertThat(world.hosts.values()).allMatch(host -> host.held.isEmpty());
        }
    }

    @Test
    void whatIsBeingDeletedCannotBeDeletedAgain() {
        create("orders");
        world.crash(NODE_C);
        world.begin(delete("orders"));
        assertThat(error(delete("orders")))
                .isEqualTo(
                        new ApiError.ResourceInUse(
                                "Attempt to change a resource which is still in use: Table is"
                                        + " being deleted: orders"));
    }

    @Test
    void throughputIsChanged() {
        create("orders");
        TableDescriptor answer = table(provision("orders", 10, 20));
        assertThat(answer.status()).isEqualTo(TableStatus.UPDATING);
        assertThat(answer.settings().billing().throughput().provisioned())
                .as("what it was")
                .isNotEqualTo(new ProvisionedThroughput(10, 20));
        waitFor("orders", TableStatus.ACTIVE);
        Throughput changed = table(describe("orders")).settings().billing().throughput();
        assertThat(changed.provisioned()).isEqualTo(new ProvisionedThroughput(10, 20));
        assertThat(answer.settings().billing().throughput().changes().lastIncreaseMillis())
                .isNotNull()
                .isEqualTo(changed.changes().lastIncreaseMillis());
        assertThat(error(provision("orders", 10, 20)))
                .isInstanceOf(ApiError.Validation.class)
                .extracting(ApiError::message)
                .asString()
                .startsWith("The provisioned throughput for the table will not change.");
        world.run(1_000);
        world.checkSettled();
    }

    @Test
    void switchesToOnDemandAreCountedForADay() {
        create("orders");
        for (int i = 0; i < 4; i++) {
            switchTo(BillingMode.PAY_PER_REQUEST, Optional.empty());
            switchTo(BillingMode.PROVISIONED, Optional.of(new ProvisionedThroughput(5, 5)));
        }
        AdminRequest fifth =
                capacity("orders", Optional.of(BillingMode.PAY_PER_REQUEST), Optional.empty());
        assertThat(error(fifth)).isEqualTo(AdminErrors.TOO_MANY_ON_DEMAND_SWITCHES);
    }

    private void switchTo(BillingMode mode, Optional<ProvisionedThroughput> units) {
        table(capacity("orders", Optional.of(mode), units));
        waitFor("orders", TableStatus.ACTIVE);
    }

    @Test
    void onDemandAgainIsNoChange() {
        create("orders");
        switchTo(BillingMode.PAY_PER_REQUEST, Optional.empty());
        TableRecord before = world.store.table(ACCOUNT, "orders").orElseThrow();
        AdminRequest again =
                capacity("orders", Optional.of(BillingMode.PAY_PER_REQUEST), Optional.empty());
        assertThat(table(again).status()).as("the service says so").isEqualTo(TableStatus.UPDATING);
        assertThat(world.store.table(ACCOUNT, "orders")).contains(before);
    }

    @Test
    void tablesAreListedInOrderAndPageByPage() {
        List<String> names = List.of("A-9", "Zoo", "alpha", "beta.1", "beta_2");
        names.reversed().forEach(this::create);
        assertThat(names(Optional.empty(), 10))
                .isEqualTo(new AdminResponse.TableNames(names, false));
        assertThat(names(Optional.empty(), 4))
                .isEqualTo(new AdminResponse.TableNames(names.subList(0, 4), true));
        assertThat(names(Optional.of("beta.1"), 4))
                .isEqualTo(new AdminResponse.TableNames(List.of("beta_2"), false));
        assertThat(names(Optional.of("b"), 1))
                .isEqualTo(new AdminResponse.TableNames(List.of("beta.1"), true));
        assertThat(names(Optional.of("zzz"), 1))
                .isEqualTo(new AdminResponse.TableNames(List.of(), false));
        assertThat(world.ask(new ListTables("111111111111", Optional.empty(), 5)))
                .isEqualTo(new AdminResponse.TableNames(List.of(), false));
    }

    private AdminResponse names(Optional<String> startAfter, int limit) {
        return world.ask(new ListTables(ACCOUNT, startAfter, limit));
    }

    @Test
    void whoDoesNotLeadSaysWhoDoes() {
        long unknown = world.ask(NODE_B, describe("orders"));
        world.run(100);
        assertThat(world.answers.get(unknown))
                .isEqualTo(new AdminResponse.NotLeader(Optional.empty()));
    }

    @Test
    void aNodeThatIsDownDoesNotHoldUpCreationForLong() {
        world.crash(NODE_C);
        long began = world.nowMillis;
        create("orders");
        assertThat(world.nowMillis - began).isLessThan(3_000);
        assertThat(world.store.table(ACCOUNT, "orders").orElseThrow().unhosted()).hasSize(3);
        world.restart(NODE_C);
        world.run(LONG_ENOUGH_MILLIS);
        world.checkSettled();
        assertThat(world.host(NODE_C).held).hasSize(3);
    }

    @Test
    void aNodeThatIsDownDoesNotHoldUpDeletionForLong() {
        create("orders");
        world.crash(NODE_C);
        table(delete("orders"));
        long began = world.nowMillis;
        waitUntilGone("orders");
        assertThat(world.nowMillis - began).isLessThan(5_000);
        assertThat(world.host(NODE_C).held).hasSize(3);
        create("orders");
        world.restart(NODE_C);
        world.run(LONG_ENOUGH_MILLIS);
        world.checkSettled();
        assertThat(table(describe("orders")).id().value()).isEqualTo(2);
    }

    @Test
    void aReplicaThatWasHostedLateByAnOldMessageIsDropped() {
        create("orders");
        List<ReplicaDescriptor> asked =
                world.transmitted.stream()
                        .map(envelope -> envelope.message())
                        .filter(HostReplica.class::isInstance)
                        .map(message -> ((HostReplica) message).descriptor())
                        .toList();
        table(delete("orders"));
        waitUntilGone("orders");
        ReplicaDescriptor late = asked.getFirst();
        world.host(NODE_B).dropped.clear();
        world.host(NODE_B).held.put(late.group(), late);
        world.run(LONG_ENOUGH_MILLIS);
        world.checkSettled();
    }

    @Test
    void replicasOfTheSystemGroupAreNotTreatedAsUnknown() {
        world.host(NODE_A)
                .held
                .put(
                        GroupId.SYSTEM,
                        new ReplicaDescriptor(
                                GroupId.SYSTEM, 0, KeyRange.ALL, SampleTables.MEMBERS));
        world.run(LONG_ENOUGH_MILLIS);
        assertThat(world.transmitted)
                .noneMatch(envelope -> envelope.message() instanceof DropReplica);
    }

    @Test
    void aMemDsNodeThatRestartsIsSentEverything() {
        for (int i = 0; i < 5; i++) {
            create("table-" + i);
        }
        world.run(2_000);
        world.host(NODE_B).restartMemDs();
        assertThat(world.host(NODE_B).memDs.isReady()).isFalse();
        world.run(1_000);
        world.checkSettled();
    }

    @Test
    void aNewLeaderNeverTellsMemDsOfSomeTablesAsIfTheyWereAll() {
        for (int i = 0; i < 3; i++) {
            create("table-" + i);
        }
        world.run(2_000);
        world.transmitted.clear();
        world.crash(NODE_A);
        world.lead(NODE_B);
        world.run(2_000);
        List<Integer> tablesPerPush =
                world.transmitted.stream()
                        .map(Envelope::message)
                        .filter(PushChunks.class::isInstance)
                        .map(push -> ((PushChunks) push).headers().page().tables().size())
                        .toList();
        assertThat(tablesPerPush).isNotEmpty().allMatch(tables -> tables == 3);
    }

    @Test
    void tellingMemDsCostsTheSameWhetherOrNotAnythingHappens() {
        create("orders");
        world.run(5_000);
        long quiet = pushes(10_000);
        world.ask(NODE_A, provision("orders", 9, 9));
        long busy = pushes(10_000);
        assertThat(quiet).isBetween(120L, 160L);
        assertThat(busy).isBetween(quiet, quiet + 12);
    }

    private long pushes(int millis) {
        world.transmitted.clear();
        world.run(millis);
        return world.transmitted.stream()
                .filter(envelope -> envelope.message() instanceof PushChunks)
                .count();
    }

    @Test
    void aNewLeaderFinishesWhatTheOldOneBegan() {
        world.begin(new CreateTable(wanted("orders")));
        world.crash(NODE_A);
        world.lead(NODE_B);
        waitFor("orders", TableStatus.ACTIVE);
        world.restart(NODE_A);
        world.run(LONG_ENOUGH_MILLIS);
        world.checkSettled();
    }

    @Test
    void whoWasDeposedAndDoesNotKnowItDoesNoHarm() {
        create("orders");
        world.run(1_000);
        NodeId deposed = NODE_A;
        world.deposeSilently(NODE_B);
        long create = world.ask(deposed, new CreateTable(wanted("other")));
        long read = world.ask(deposed, describe("orders"));
        world.run(1_000);
        assertThat(world.answers.get(read))
                .isEqualTo(new AdminResponse.NotLeader(Optional.empty()));
        assertThat(world.answers).as("it cannot commit").doesNotContainKey(create);
        table(new CreateTable(wanted("third")));
        waitFor("third", TableStatus.ACTIVE);
        world.run(LONG_ENOUGH_MILLIS);
        assertThat(world.store.tables()).hasSize(2);
        world.checkSettled();
    }

    @Test
    void whoIsCutOffDeniesNoTableThatWasMadeMeanwhile() {
        world.run(1_000);
        assertThat(world.denies(NODE_A, ACCOUNT, "orders")).isTrue();
        assertThat(world.denies(NODE_C, ACCOUNT, "orders")).isTrue();
        world.cutOff(NODE_A);
        world.deposeSilently(NODE_B);
        create("orders");
        long deletion = world.ask(NODE_A, delete("orders"));
        for (int i = 0; i < 100; i++) {
            world.run(50);
            assertThat(world.denies(NODE_A, ACCOUNT, "orders")).isFalse();
        }
        assertThat(world.answers.get(deletion))
                .as("it cannot know")
                .isEqualTo(new AdminResponse.NotLeader(Optional.empty()));
    }

    @Test
    void whatWaitsBehindAnotherChangeOnANodeThatIsCutOffWasNotDone() {
        world.run(1_000);
        world.cutOff(NODE_A);
        world.deposeSilently(NODE_B);
        List<Long> asked = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            asked.add(world.ask(NODE_A, new CreateTable(wanted("table-" + i))));
        }
        world.run(1_500);
        asked.add(world.ask(NODE_A, new CreateTable(wanted("late"))));
        world.run(10);
        assertThat(asked)
                .allSatisfy(call ->
                        assertThat(world.answers.get(call))
                                .isEqualTo(new AdminResponse.NotLeader(Optional.empty())));
        assertThat(world.store.tables()).isEmpty();
    }

    @Test
    void whoFindsThatItLeadsAfterAllGoesOn() {
        world.run(1_000);
        world.deposeSilently(NODE_B);
        world.host(NODE_B).admin.systemLeadership(2, false, world.nowNanos(), world.wallMillis());
        long refused = world.ask(NODE_A, new CreateTable(wanted("orders")));
        world.run(2_000);
        assertThat(world.answers.get(refused))
                .isEqualTo(new AdminResponse.NotLeader(Optional.empty()));
        world.serveAgain(NODE_A);
        world.run(500);
        create("orders");
    }

    @Test
    void aNodeThatIsDownForLongHoldsUpNothingMore() {
        world.crash(NODE_C);
        create("orders");
        long began = world.nowMillis;
        table(provision("orders", 9, 9));
        waitFor("orders", TableStatus.ACTIVE);
        assertThat(world.nowMillis - began).isLessThan(500);
    }

    @Test
    void aNodeThatHasStoppedHoldsUpNothingUntilItRunsAgain() {
        world.crash(NODE_C);
        world.host(NODE_A).admin.stopped(NODE_C, world.nowNanos(), world.wallMillis());
        long began = world.nowMillis;
        create("orders");
        table(delete("orders"));
        waitUntilGone("orders");
        assertThat(world.nowMillis - began).isLessThan(1_000);

        world.restart(NODE_C);
        world.run(LONG_ENOUGH_MILLIS);
        world.checkSettled();
        world.cutOff(NODE_C);
        long waiting = world.ask(NODE_A, new CreateTable(wanted("carts")));
        world.run(2_000);
        assertThat(world.answers).as("it may still deny the table").doesNotContainKey(waiting);
    }

    @Test
    void aRequestThatTimesOutInTheQueueIsAnsweredAsNotDone() {
        List<Long> asked = new ArrayList<>();
        world.faults = SLOW_NETWORK;
        for (int i = 0; i < 60; i++) {
            asked.add(world.ask(NODE_A, new CreateTable(wanted("table-" + i))));
        }
        world.run(4_500); // A router waits for five seconds.
        int created = 0;
        for (long call : asked) {
            AdminResponse answer = world.answers.get(call);
            assertThat(answer).as("in time").isNotNull();
            if (answer instanceof AdminResponse.Table) {
                created++;
            } else {
                assertThat(answer).isEqualTo(new AdminResponse.Failed(AdminErrors.RATE_EXCEEDED));
            }
        }
        assertThat(created).isBetween(1, asked.size() - 1);
        world.run(LONG_ENOUGH_MILLIS);
        assertThat(world.store.tables()).hasSize(created);
    }

    @Test
    void changesThatWaitWhenLeadershipIsLostAreSentElsewhere() {
        world.crash(NODE_B);
        world.deposeSilently(NODE_C);
        long waiting = world.ask(NODE_A, new CreateTable(wanted("orders")));
        world.run(200);
        world.host(NODE_A).admin.systemLeadership(1, false, world.nowNanos(), world.wallMillis());
        world.run(100);
        assertThat(world.answers.get(waiting))
                .isEqualTo(new AdminResponse.NotLeader(Optional.empty()));
    }

    /** The notification that the leadership has ended overtakes the answer to the write. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void aChangeThatMeetsALeadershipTransferIsDoneOrSentElsewhere(int afterMillis) {
        world.run(1_000);
        long call = world.ask(NODE_A, new CreateTable(wanted("orders")));
        world.run(afterMillis);
        world.deposeSilently(NODE_B);
        world.host(NODE_A).admin.systemLeadership(1, false, world.nowNanos(), world.wallMillis());
        world.run(LONG_ENOUGH_MILLIS);

        AdminResponse answer = world.answers.get(call);
        assertThat(answer).isNotNull().isNotInstanceOf(AdminResponse.Failed.class);
        assertThat(world.store.tables()).hasSize(answer instanceof AdminResponse.NotLeader ? 0 : 1);
    }
}
