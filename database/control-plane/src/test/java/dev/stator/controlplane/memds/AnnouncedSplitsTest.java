package dev.stator.controlplane.memds;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Bytes;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.messages.MetadataMessage.CommittedSplit;
import dev.stator.protocol.messages.MetadataMessage.OwnedPartition;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import dev.stator.protocol.messages.MetadataMessage.PartitionSelector;
import dev.stator.protocol.messages.MetadataMessage.PushChunks;
import dev.stator.protocol.messages.MetadataMessage.PushRoutes;
import dev.stator.protocol.messages.MetadataMessage.PushSplits;
import dev.stator.protocol.messages.MetadataMessage.PushTables;
import dev.stator.protocol.messages.MetadataMessage.TableChunk;
import dev.stator.protocol.messages.MetadataMessage.TableEntry;
import dev.stator.protocol.messages.MetadataMessage.TablePage;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** What MemDS makes of the words of leaders and of auto-admin, in any order. */
class AnnouncedSplitsTest {
    private static final TableDescriptor FIRST = SampleTables.active("orders", 7, 2);
    private static final PlacementKey EARLY = PlacementKey.atHash(1L << 60);
    private static final PlacementKey LATER = PlacementKey.atHash(1L << 62);

    private MemDs memDs = newMemDs();
    private long pushes;

    private static MemDs newMemDs() {
        return new MemDs(Address.memDs(NODE_A), _ -> {}, () -> {});
    }

    private void tell(MetadataMessage message) {
        memDs.receive(new Envelope(Address.admin(NODE_B), Address.memDs(NODE_A), message), 0);
    }

    private void push(TableDescriptor table) {
        push(table, table.partitions());
    }

    private void push(TableDescriptor table, List<PartitionDescriptor> some) {
        TableEntry headerOnly = new TableEntry(table.header(), 1, List.of());
        TablePage all = new TablePage(TablePage.START, TablePage.END, List.of(headerOnly));
        List<OwnedPartition> owned =
                some.stream().map(each -> new OwnedPartition(table.id(), each)).toList();
        tell(
                new PushChunks(
                        new PushTables(++pushes, 1, 0, List.of(), List.of(), all),
                        List.of(
                                new TableChunk(
                                        table.id(), table.partitions().size(), owned, List.of()))));
    }

    /** Of the split that has just made the table what it is. */
    private static PushSplits announcement(TableDescriptor table, int parent) {
        return new PushSplits(
                List.of(
                        new CommittedSplit(
                                new GroupId(table.partitions().get(parent).groupId()),
                                new OwnedPartition(
                                        table.id(), table.partitions().get(parent + 1)))));
    }

    private List<PartitionDescriptor> known() {
        return memDs.find(ACCOUNT, "orders").orElseThrow().partitions();
    }

    @Test
    void theWordsOfLeadersAloneLeadRoutersToTheChild() {
        push(FIRST);
        TableDescriptor split = SampleTables.split(FIRST, 0, LATER, 900);
        tell(announcement(split, 0));
        tell(new PushRoutes(List.of(SampleTables.route(900, NODE_B, 1))));

        assertThat(known()).isEqualTo(split.partitions());
        assertThat(
                        memDs.find(FIRST.id(), new PartitionSelector.At(LATER))
                                .flatMap(PartitionRoute::leader))
                .contains(NODE_B);

        push(FIRST);
        assertThat(known()).as("auto-admin has not noted it").isEqualTo(split.partitions());
    }

    @Test
    void aSplitThatFollowsAnUnknownOneWaitsForThat() {
        push(FIRST);
        TableDescriptor once = SampleTables.split(FIRST, 0, LATER, 900);
        TableDescriptor twice = SampleTables.split(once, 0, EARLY, 901);
        tell(announcement(twice, 0));
        assertThat(known()).isEqualTo(FIRST.partitions());

        tell(announcement(once, 0));
        tell(announcement(twice, 0));
        assertThat(known()).isEqualTo(twice.partitions());
    }

    @Test
    void aDeletedTableStaysDeleted() {
        push(FIRST);
        push(SampleTables.active("other", 8, 1));
        tell(announcement(SampleTables.split(FIRST, 0, LATER, 900), 0));
        assertThat(memDs.find(FIRST.id(), new PartitionSelector.At(LATER))).isEmpty();
    }

    @Test
    void anAnnouncedPartitionDoesNotCountForOneThatIsMissing() {
        push(FIRST, FIRST.partitions().subList(0, 1));
        tell(announcement(SampleTables.split(FIRST, 0, LATER, 900), 0));
        push(FIRST, List.of());
        assertThat(memDs.isReady()).isFalse();

        push(FIRST, FIRST.partitions().subList(1, 2));
        assertThat(memDs.isReady()).isTrue();
    }

    @Test
    void inNoOrderIsThereAHoleAnOverlapOrAStepBack() {
        for (int seed = 0; seed < 40; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<TableDescriptor> states = new ArrayList<>(List.of(FIRST));
            List<PushSplits> announcements = new ArrayList<>();
            for (int child = 900; child < 915; child++) {
                PlacementKey at = PlacementKey.atHash(random.nextLong());
                List<PartitionDescriptor> before = states.getLast().partitions();
                int parent =
                        (int)
                                        before.stream()
                                                .filter(p -> p.range().from().compareTo(at) < 0)
                                                .count()
                                - 1;
                states.add(SampleTables.split(states.getLast(), parent, at, child));
                announcements.add(announcement(states.getLast(), parent));
            }
            memDs = newMemDs();
            push(FIRST);
            for (int step = 0; step < 100; step++) {
                List<Long> before = known().stream().map(PartitionDescriptor::groupId).toList();
                if (random.nextInt(8) == 0) {
                    push(states.get(random.nextInt(1 + step / 8)));
                } else {
                    tell(announcements.get(random.nextInt(announcements.size())));
                }
                assertTiles(seed);
                assertThat(known())
                        .as("seed %d", seed)
                        .extracting(PartitionDescriptor::groupId)
                        .containsAll(before);
            }
            announcements.forEach(this::tell);
            Bytes digest = memDs.digest();
            memDs = newMemDs();
            push(states.getLast());
            assertThat(digest).as("seed %d", seed).isEqualTo(memDs.digest());
        }
    }

    private void assertTiles(int seed) {
        PlacementKey next = PlacementKey.FIRST;
        for (PartitionDescriptor partition : known()) {
            assertThat(partition.range().from()).as("seed %d", seed).isEqualTo(next);
            next = partition.range().to();
        }
        assertThat(next).as("seed %d", seed).isNull();
    }
}
