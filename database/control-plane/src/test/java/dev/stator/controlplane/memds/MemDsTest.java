package dev.stator.controlplane.memds;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.MEMBERS;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.NODE_C;
import static dev.stator.protocol.tables.SampleTables.active;
import static dev.stator.protocol.tables.SampleTables.entry;
import static dev.stator.protocol.tables.SampleTables.route;
import static dev.stator.protocol.tables.SampleTables.wantedIndex;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.messages.MetadataMessage.FindPartition;
import dev.stator.protocol.messages.MetadataMessage.FindTable;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.PartitionFound;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import dev.stator.protocol.messages.MetadataMessage.PartitionSelector;
import dev.stator.protocol.messages.MetadataMessage.PushRoutes;
import dev.stator.protocol.messages.MetadataMessage.PushTables;
import dev.stator.protocol.messages.MetadataMessage.TableEntry;
import dev.stator.protocol.messages.MetadataMessage.TableFound;
import dev.stator.protocol.messages.MetadataMessage.TablePage;
import dev.stator.protocol.messages.MetadataMessage.TablesApplied;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemDsTest {
    private static final TableId NOTHING = TablePage.START;

    private final List<Message> answers = new ArrayList<>();
    private final MemDs memDs = newMemDs();
    private long nowNanos;
    private int changes;
    private boolean confirmedBefore;

    private MemDs newMemDs() {
        return new MemDs(Address.memDs(NODE_A), this::answered, this::learnt);
    }

    private void tell(MetadataMessage message) {
        answers.clear();
        memDs.receive(
                new Envelope(Address.admin(NODE_B), Address.memDs(NODE_A), message), nowNanos);
    }

    private void answered(Envelope envelope) {
        answers.add(envelope.message());
    }

    private void learnt() {
        changes++;
        confirmedBefore |= !answers.isEmpty();
    }

    private static PushTables everything(long callId, long term, TableEntry... tables) {
        return new PushTables(
                callId,
                term,
                callId - 1,
                List.of(),
                List.of(),
                new TablePage(TablePage.START, TablePage.END, List.of(tables)));
    }

    private static PushTables changed(long callId, long term, TableEntry... tables) {
        return new PushTables(
                callId,
                term,
                callId - 1,
                List.of(tables),
                List.of(),
                new TablePage(NOTHING, NOTHING, List.of()));
    }

    private static PushTables removed(long callId, long term, long tableId) {
        return new PushTables(
                callId,
                term,
                callId - 1,
                List.of(),
                List.of(new TableId(tableId)),
                new TablePage(NOTHING, NOTHING, List.of()));
    }

    private static PushTables slice(long callId, long after, long upTo, TableEntry... tables) {
        return new PushTables(
                callId,
                1,
                callId - 1,
                List.of(),
                List.of(),
                new TablePage(new TableId(after), new TableId(upTo), List.of(tables)));
    }

    private Optional<Long> tableIdOf(String name) {
        return memDs.find(ACCOUNT, name).map(table -> table.id().value());
    }

    private PartitionRoute routeAt(long table, PlacementKey key) {
        return memDs.find(new TableId(table), new PartitionSelector.At(key)).orElseThrow();
    }

    @Test
    void findsTablesByAccountAndName() {
        tell(everything(1, 1, entry("orders", 7, 3)));
        tell(everything(2, 1, entry("orders", 7, 3)));
        tell(new FindTable(42, ACCOUNT, "orders"));
        assertThat(answers)
                .containsExactly(
                        new TableFound(42, Optional.of(entry("orders", 7, 3).table()), true));
        tell(new FindTable(43, "111111111111", "orders"));
        assertThat(answers).containsExactly(new TableFound(43, Optional.empty(), true));
    }

    @Test
    void aTableThatGetsAnIndexKeepsItsLeaders() {
        TableDescriptor table = active("orders", 1, 2);
        tell(everything(1, 1, new TableEntry(table, 1, List.of())));
        tell(new PushRoutes(List.of(route(100, NODE_C, 4))));
        SecondaryIndex.Global index =
                wantedIndex("by-day")
                        .withPlacement(
                                new SecondaryIndex.Placement(
                                        new TableId(2), active("-", 2, 1).partitions()));
        TableDescriptor indexed =
                table.withSchema(table.schema().withGlobalIndexes(List.of(index)));
        tell(changed(2, 1, new TableEntry(indexed, 2, List.of())));
        assertThat(routeAt(2, PlacementKey.FIRST).group()).isEqualTo(new GroupId(200));
        assertThat(routeAt(1, PlacementKey.FIRST).leader()).contains(NODE_C);
    }

    @Test
    void findsThePartitionThatHoldsAKey() {
        tell(everything(1, 1, entry("one", 1, 4), entry("two", 2, 4), entry("three", 3, 4)));
        tell(changed(2, 1));
        List<KeyRange> ranges = KeyRange.splitEvenly(4);
        for (int i = 0; i < ranges.size(); i++) {
            PlacementKey inside = ranges.get(i).from().next();
            tell(new FindPartition(9, new TableId(2), new PartitionSelector.At(inside)));
            assertThat(answers)
                    .containsExactly(
                            new PartitionFound(
                                    9,
                                    Optional.of(
                                            new PartitionRoute(
                                                    new GroupId(200 + i),
                                                    ranges.get(i),
                                                    MEMBERS,
                                                    Optional.empty(),
                                                    0)),
                                    true));
        }
    }

    @Test
    void findsThePartitionBelowABound() {
        tell(everything(1, 1, entry("one", 1, 4), entry("two", 2, 4), entry("three", 3, 4)));
        List<KeyRange> ranges = KeyRange.splitEvenly(4);
        TableId two = new TableId(2);
        assertThat(
                        memDs.find(two, new PartitionSelector.Below(Optional.empty()))
                                .orElseThrow()
                                .range())
                .isEqualTo(ranges.get(3));
        assertThat(
                        memDs.find(
                                        two,
                                        new PartitionSelector.Below(
                                                Optional.of(ranges.get(2).from())))
                                .orElseThrow()
                                .range())
                .isEqualTo(ranges.get(1));
        assertThat(memDs.find(two, new PartitionSelector.Below(Optional.of(PlacementKey.FIRST))))
                .isEmpty();
        assertThat(memDs.find(new TableId(4), new PartitionSelector.Below(Optional.empty())))
                .isEmpty();
        assertThat(memDs.find(new TableId(4), new PartitionSelector.At(PlacementKey.FIRST)))
                .isEmpty();
    }

    @Test
    void isReadyOnceTheSlicesOfOneTermHaveCoveredEverything() {
        tell(slice(1, 0, 10, entry("orders", 7, 3)));
        assertThat(answers).containsExactly(new TablesApplied(1, 1, false));
        tell(new FindTable(42, ACCOUNT, "missing"));
        assertThat(answers).containsExactly(new TableFound(42, Optional.empty(), false));
        tell(slice(2, 20, -1, entry("late", 25, 3)));
        assertThat(memDs.isReady()).as("11 to 20 are missing").isFalse();
        tell(slice(3, 10, 20));
        assertThat(memDs.isReady()).isFalse();
        tell(slice(4, 20, -1, entry("late", 25, 3)));
        assertThat(answers).containsExactly(new TablesApplied(4, 1, true));
        tell(slice(5, 0, 10, entry("orders", 7, 3)));
        assertThat(memDs.isReady()).as("it stays ready").isTrue();
    }

    private boolean denies(String name) {
        tell(new FindTable(42, ACCOUNT, name));
        return answers.equals(List.of(new TableFound(42, Optional.empty(), true)));
    }

    @Test
    void deniesATableOnlyAsLongAsItIsKnownToKnowAll() {
        nowNanos = 100;
        tell(everything(1, 1));
        assertThat(denies("missing")).as("nobody has proved that he still led").isFalse();
        nowNanos = 200;
        tell(changed(2, 1));
        assertThat(denies("missing")).isTrue();
        nowNanos = 100 + MemDs.LEASE_NANOS - 1;
        assertThat(denies("missing")).isTrue();
        nowNanos++;
        assertThat(denies("missing")).as("it may have been made meanwhile").isFalse();
        nowNanos += 100;
        tell(changed(3, 1));
        assertThat(denies("missing")).as("its last answer is too old").isFalse();
        nowNanos++;
        tell(changed(4, 1));
        assertThat(denies("missing")).isTrue();
    }

    @Test
    void anAnswerToOneTermProvesNothingForTheNext() {
        tell(everything(1, 1));
        tell(everything(2, 2));
        assertThat(denies("missing")).isFalse();
        tell(everything(3, 2));
        assertThat(denies("missing")).isTrue();
    }

    @Test
    void slicesOfTwoTermsDoNotMakeOneRound() {
        tell(slice(1, 0, 10));
        tell(
                new PushTables(
                        1,
                        2,
                        0,
                        List.of(),
                        List.of(),
                        new TablePage(new TableId(10), TablePage.END, List.of())));
        assertThat(memDs.isReady()).isFalse();
    }

    @Test
    void routersOfTheProcessLearnOfEachChangeBeforeItIsConfirmed() {
        tell(everything(1, 1, entry("orders", 7, 3)));
        assertThat(changes).isEqualTo(1);
        tell(everything(2, 1, entry("orders", 7, 3)));
        tell(new PushRoutes(List.of(route(700, NODE_B, 5))));
        assertThat(changes).as("nothing new").isEqualTo(1);
        tell(changed(3, 1, entry("orders", 7, 2)));
        assertThat(changes).isEqualTo(2);
        tell(removed(4, 1, 7));
        assertThat(changes).isEqualTo(3);
        tell(changed(5, 1, entry("orders", 8, 3)));
        tell(everything(6, 1));
        assertThat(changes).isEqualTo(5);
        assertThat(confirmedBefore).isFalse();
    }

    @Test
    void aDeposedAutoAdminChangesNothing() {
        tell(everything(1, 2, entry("orders", 7, 3)));
        tell(changed(900, 1, entry("zombie", 5, 3)));
        assertThat(answers).as("nothing is confirmed").isEmpty();
        tell(removed(901, 1, 7));
        assertThat(tableIdOf("zombie")).isEmpty();
        assertThat(tableIdOf("orders")).contains(7L);
    }

    @Test
    void aPushThatWasOvertakenDoesNotBringARemovedTableBack() {
        tell(changed(1, 1, entry("orders", 7, 3)));
        tell(removed(3, 1, 7));
        tell(changed(2, 1, entry("orders", 7, 3)));
        assertThat(answers).isEmpty();
        assertThat(tableIdOf("orders")).isEmpty();
        assertThat(memDs.find(new TableId(7), new PartitionSelector.At(PlacementKey.FIRST)))
                .isEmpty();
    }

    @Test
    void aRepeatedPushIsConfirmedAgain() {
        tell(changed(1, 1, entry("orders", 7, 3)));
        tell(changed(1, 1, entry("orders", 7, 3)));
        assertThat(answers).containsExactly(new TablesApplied(1, 1, false));
    }

    @Test
    void theLastGroupOutlastsItsTable() {
        assertThat(memDs.lastGroup()).isZero();
        TableEntry ten = entry("ten", 10, 3);
        tell(changed(1, 1, ten, entry("one", 1, 3)));
        tell(removed(2, 1, 10));
        assertThat(memDs.lastGroup()).isEqualTo(ten.table().partitions().getLast().groupId());
    }

    @Test
    void aSliceRemovesWhatItDoesNotName() {
        tell(everything(1, 1, entry("one", 1, 3), entry("two", 2, 3), entry("ten", 10, 3)));
        tell(slice(2, 0, 5, entry("two", 2, 3)));
        assertThat(tableIdOf("one")).isEmpty();
        assertThat(tableIdOf("two")).contains(2L);
        assertThat(tableIdOf("ten")).contains(10L);
        assertThat(memDs.tableCount()).isEqualTo(2);
        tell(slice(3, 2, 10));
        assertThat(tableIdOf("two")).as("before the slice").contains(2L);
        assertThat(tableIdOf("ten")).as("its last one").isEmpty();
    }

    @Test
    void aNameGoesToTheTableThatWasCreatedLast() {
        tell(everything(1, 1, entry("orders", 7, 3)));
        tell(changed(2, 1, entry("orders", 8, 3)));
        tell(removed(3, 1, 7));
        assertThat(tableIdOf("orders")).contains(8L);
        assertThat(memDs.find(new TableId(7), new PartitionSelector.At(PlacementKey.FIRST)))
                .isEmpty();
        assertThat(routeAt(8, PlacementKey.FIRST).group()).isEqualTo(new GroupId(800));
    }

    @Test
    void aLeaderReplacesAnEarlierOneButNotALaterOne() {
        tell(everything(1, 1, entry("orders", 7, 3)));
        tell(new PushRoutes(List.of(route(700, NODE_B, 5))));
        tell(new PushRoutes(List.of(route(700, NODE_A, 4), route(999, NODE_A, 4))));
        assertThat(routeAt(7, PlacementKey.FIRST).leader()).contains(NODE_B);
        tell(new PushRoutes(List.of(route(700, NODE_C, 6))));
        assertThat(routeAt(7, PlacementKey.FIRST).leader()).contains(NODE_C);
        assertThat(routeAt(7, PlacementKey.FIRST).ballotRound()).isEqualTo(6);
    }

    @Test
    void aTableThatIsPushedAgainKeepsItsRoutes() {
        tell(everything(1, 1, entry("orders", 7, 3)));
        tell(new PushRoutes(List.of(route(700, NODE_B, 5))));
        GroupRoute older = route(700, NODE_A, 3);
        TableEntry again = new TableEntry(entry("orders", 7, 3).table(), 2, List.of(older));
        tell(everything(2, 1, again));
        assertThat(routeAt(7, PlacementKey.FIRST).leader()).contains(NODE_B);
    }

    @Test
    void aTableBringsTheRoutesThatAreKnown() {
        TableEntry table =
                new TableEntry(entry("orders", 7, 3).table(), 1, List.of(route(701, NODE_C, 9)));
        tell(everything(1, 1, table));
        PlacementKey second = KeyRange.splitEvenly(3).get(1).from();
        assertThat(routeAt(7, second).leader()).contains(NODE_C);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4})
    void nodesThatKnowTheSameHaveTheSameDigest(long seed) {
        Random random = new Random(seed);
        MemDs other = newMemDs();
        List<TableEntry> present = new ArrayList<>();
        List<GroupRoute> routes = new ArrayList<>();
        for (int id = 1; id <= 30; id++) {
            TableEntry table = entry("table-" + id, id, 3);
            tell(changed(id, 1, table));
            if (random.nextBoolean()) {
                present.add(table);
                routes.add(route(id * 100L, NODE_B, random.nextInt(9)));
                tell(new PushRoutes(List.of(routes.getLast())));
            }
        }
        assertThat(memDs.digest()).isNotEqualTo(other.digest());
        PushTables all = everything(1_000, 1, present.toArray(new TableEntry[0]));
        tell(all);
        other.receive(new Envelope(Address.admin(NODE_B), Address.memDs(NODE_A), all), 0);
        for (GroupRoute route : routes.reversed()) {
            other.receive(
                    new Envelope(
                            Address.storage(NODE_B),
                            Address.memDs(NODE_A),
                            new PushRoutes(List.of(route))),
                    0);
        }
        assertThat(memDs.digest()).isEqualTo(other.digest());
    }
}
