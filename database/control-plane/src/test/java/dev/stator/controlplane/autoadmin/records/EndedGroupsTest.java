package dev.stator.controlplane.autoadmin.records;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.controlplane.autoadmin.reports.KnownReports;
import dev.stator.protocol.admin.AdminRequest.CreateTable;
import dev.stator.protocol.admin.AdminRequest.DeleteTable;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.GroupsEnded;
import dev.stator.protocol.partitions.GroupRanges;
import dev.stator.protocol.partitions.GroupRanges.Range;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class EndedGroupsTest {
    private final SmallWorld world = new SmallWorld(1);

    private void begin() {
        world.lead(NODE_A);
        world.run(500);
    }

    private NavigableSet<GroupId> create(String name) {
        world.ask(new CreateTable(wanted(name)));
        NavigableSet<GroupId> groups = new TreeSet<>();
        world.store
                .table(ACCOUNT, name)
                .orElseThrow()
                .replicas()
                .forEach(r -> groups.add(r.group()));
        return groups;
    }

    @Test
    void onlyLivingGroupsSeparateThoseThatHaveEnded() {
        begin();
        create("first");
        NavigableSet<GroupId> kept = create("kept");
        world.ask(new DeleteTable(ACCOUNT, "first"));
        long last = 0;
        for (int i = 0; i < 4; i++) {
            world.lead(i % 2 == 0 ? NODE_B : NODE_A); // Each term leaves identifiers unused.
            last = create("brief").last().value();
            world.ask(new DeleteTable(ACCOUNT, "brief"));
        }
        world.run(2_000);

        assertThat(world.ended.ranges())
                .containsExactly(
                        new Range(2, kept.first().value() - 1),
                        new Range(kept.last().value() + 1, last));
        assertThat(world.transmitted)
                .filteredOn(sent -> sent.message() instanceof GroupsEnded)
                .extracting(Envelope::to)
                .contains(Address.storage(NODE_B), Address.admin(NODE_B));
    }

    @Test
    void olderNodesAreSentNothing() {
        world.offeredLevel = FeatureLevel.GROUPS_END - 1;
        begin();
        create("brief");
        world.ask(new DeleteTable(ACCOUNT, "brief"));
        world.run(2_000);
        assertThat(world.transmitted).noneMatch(sent -> sent.message() instanceof GroupsEnded);
    }

    /** Has a creation end with an unknown outcome; returns its write, which is still on its way. */
    private Envelope heldUpCreation() {
        List<Envelope> held = new ArrayList<>();
        world.isLost =
                sent ->
                        sent.message()
                                        instanceof
                                        PartitionCall(
                                                var _,
                                                var _,
                                                PartitionRequest.Write write,
                                                var _)
                                && SystemItems.allTables().contains(write.key())
                                && held.add(sent);
        world.ask(NODE_A, new CreateTable(wanted("late")));
        world.run(8_000);
        world.isLost = _ -> false;
        return held.getFirst();
    }

    @Test
    void theGroupsOfACreationThatMayYetTakeEffectHaveNotEnded() {
        begin();
        Envelope write = heldUpCreation();
        assertThat(world.ended).isEqualTo(GroupRanges.NONE);

        world.transmit(write);
        world.run(62_000);
        int partitions = world.store.tables().getFirst().table().partitions().size();
        world.checkSettled();

        world.ask(new DeleteTable(ACCOUNT, "late"));
        world.run(2_000);
        assertThat(world.ended.ranges()).containsExactly(new Range(2, 1 + partitions));
    }

    @Test
    void aCreationOfAnEarlierTermTakesNoEffect() {
        begin();
        Envelope write = heldUpCreation();
        world.lead(NODE_B);
        world.run(2_000);
        assertThat(world.ended.contains(new GroupId(2))).isTrue();

        world.lead(NODE_A);
        world.transmit(write);
        world.run(1_000);
        assertThat(world.store.tables()).isEmpty();
    }

    @Test
    void slicesAreBoundedAndTellAllThatWasProved() {
        NavigableSet<GroupId> living = new TreeSet<>();
        for (long group = 3; group < 6_000; group += 2) {
            living.add(new GroupId(group));
        }
        EndedGroups groups = new EndedGroups();
        groups.taskFinished(5_000);
        Runnable proved = groups.beginReadIndex();
        assertThat(groups.nextPage(living)).isEqualTo(GroupRanges.NONE);
        groups.taskFinished(6_000);
        proved.run();

        GroupRanges sent = GroupRanges.NONE;
        for (int i = 0; i < 3; i++) {
            List<Range> slice = groups.nextPage(living).ranges();
            assertThat(slice).hasSizeLessThanOrEqualTo(EndedGroups.PAGE_GROUPS);
            sent = sent.with(slice);
        }
        assertThat(sent.ranges())
                .hasSize(2_499)
                .allMatch(range -> range.first() == range.last() && range.first() % 2 == 0);
        assertThat(groups.nextPage(living).ranges()).startsWith(new Range(2, 2));
    }

    @Test
    void reportsOfGroupsThatHaveEndedAreForgotten() {
        KnownReports<GroupRoute> routes = KnownReports.ofRoutes();
        for (long group = 2; group < 5; group++) {
            long nowNanos = group / 3 * KnownReports.GENERATION_NANOS;
            routes.put(new GroupRoute(new GroupId(group), NODE_A, List.of(), 1), nowNanos);
        }
        routes.forget(new GroupRanges(List.of(new Range(2, 3))));

        assertThat(routes.find(new GroupId(2))).isEmpty();
        assertThat(routes.find(new GroupId(3))).isEmpty();
        assertThat(routes.find(new GroupId(4))).isPresent();
    }
}
