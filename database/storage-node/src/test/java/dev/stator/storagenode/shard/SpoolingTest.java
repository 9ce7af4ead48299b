package dev.stator.storagenode.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.ArchiveRecord.FullCopyEnd;
import dev.stator.protocol.format.ArchiveRecord.FullCopyPage;
import dev.stator.protocol.format.ArchiveRecord.Watermark;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.storagenode.shard.spool.Watermarks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What three real shards give their spools, and when it is durable. */
class SpoolingTest {
    private static final ArchiveOrders.FullCopyOrder ORDER =
            new ArchiveOrders.FullCopyOrder(ModelGroup.ID, 1);

    private final ModelGroup group = new ModelGroup(1, FeatureLevel.HIGHEST);
    private final long firstLsn = group.committedLsn() + 1;

    /** Whether each full copy that has ended was complete. */
    private final List<Boolean> ended = new ArrayList<>();

    SpoolingTest() {
        for (ModelNode node : group.nodes) {
            node.spool = new ModelSpool();
            group.restart(node, 0);
        }
        group.runFor(1);
        leader();
    }

    private ModelNode leader() {
        group.await("a leader", () -> group.leader().isPresent());
        return group.leader().orElseThrow();
    }

    private ModelNode follower() {
        ModelNode leader = leader();
        return group.nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
    }

    private static ModelSpool spool(ModelNode node) {
        return Objects.requireNonNull(node.spool);
    }

    private void assertHasAllUpTo(ModelNode node, long lsn) {
        assertThat(spool(node).entries.subMap(firstLsn, true, lsn, true).keySet())
                .containsExactlyElementsOf(LongStream.rangeClosed(firstLsn, lsn).boxed().toList());
    }

    /** The stores have written by themselves what no spool has flushed. */
    @Test
    void aPowerCutOfAllNodesLeavesNoHole() {
        for (int cut = 0; cut < 4; cut++) {
            group.writeFor(150);
            group.runFor(15);
            for (ModelNode node : group.nodes) {
                node.store.flush();
                group.restart(node, 10);
            }
            group.runFor(20);
            leader();
        }
        group.runFor(200);
        for (ModelNode node : group.nodes) {
            spool(node).flush();
            assertHasAllUpTo(node, group.committedLsn());
        }
    }

    @Test
    void entriesThatAreGivenAgainAreDurableBeforeTheReplicaTakesPart() {
        group.writeFor(100);
        group.runFor(15);
        ModelNode node = follower();
        node.store.flush();
        node.crash();
        spool(node).entries.clear();
        long baseLsn = leader().status().orElseThrow().baseLsn();
        node.start();
        for (int millis = 0; node.status().isEmpty() && millis < 100; millis++) {
            group.runFor(1);
        }
        assertThat(spool(node).entries)
                .containsKeys(baseLsn + 1, node.store.present.position.appliedLsn());
    }

    @Test
    void aSnapshotEndsOnlyWhenItsSenderHasSpooledItsEntries() {
        ModelNode leader = leader();
        ModelNode receiver = follower();
        leader.flushesByItself = false;
        receiver.crash();
        receiver.store = new ModelStore();
        group.writeFor(200);
        receiver.start();
        group.await("the receiver is whole", () -> receiver.status().orElseThrow().hasItems());

        assertThat(group.counts).containsKey("snapshots");
        assertHasAllUpTo(leader, receiver.store.present.position.appliedLsn());
    }

    private void drop(ModelNode node) {
        Address admin = new Address(node.id, Address.Role.ADMIN, 0);
        var message =
                new Envelope(
                        admin, Address.storage(node.id), new Message.DropReplica(1, ModelGroup.ID));
        node.after(0, shard -> shard.onMessage(message, group.nowNanos));
    }

    @Test
    void aDeletedTableLeavesItsEntriesAndALastWatermarkWithoutLag() {
        ModelNode leader = leader();
        group.nodes.forEach(node -> node.flushesByItself = false);
        group.writeFor(200);
        group.runFor(100);
        long lsn = group.committedLsn();
        long nowMicros = leader.wallClockMillis() * 1000;
        group.nodes.forEach(this::drop);
        group.await("all are dropped", () -> group.statuses().findAny().isEmpty());

        group.nodes.forEach(node -> assertHasAllUpTo(node, lsn));
        assertThat(spool(leader).all(Watermark.class))
                .singleElement()
                .extracting(Watermark::lsn, Watermark::closedMicros, Watermark::uploadRequest)
                .containsExactly(lsn, nowMicros, Watermark.LAST);
    }

    private List<Watermark> emitWatermarks(TableId... tables) {
        Watermarks.Order order = new Watermarks.Order(77, 5, List.of(tables));
        List<Watermark> watermarks = new ArrayList<>();
        group.nodes.forEach(
                node -> node.after(0, shard -> shard.emitWatermarks(order, group.nowNanos)));
        group.runFor(1);
        for (ModelNode node : group.nodes) {
            spool(node).flush();
            watermarks.addAll(spool(node).all(Watermark.class));
            spool(node).records.clear();
        }
        return watermarks;
    }

    @Test
    void onlyALeaderGivesWatermarksAndItWritesNoEntry() {
        group.runFor(100);
        long lsn = group.committedLsn();
        assertThat(emitWatermarks())
                .singleElement()
                .extracting(
                        Watermark::lsn,
                        Watermark::range,
                        Watermark::closedMicros,
                        Watermark::uploadRequest)
                .containsExactly(lsn, KeyRange.ALL, 77L, 5L);
        group.runFor(100);
        assertThat(group.committedLsn()).isEqualTo(lsn);
    }

    @Test
    void anUploadRequestGetsWatermarksOnlyOfItsTables() {
        group.runFor(100);
        TableId table = emitWatermarks().getFirst().table();
        TableId other = new TableId(table.value() + 1);
        assertThat(emitWatermarks(other)).isEmpty();
        assertThat(emitWatermarks(table, other))
                .extracting(Watermark::table)
                .containsExactly(table);
    }

    @Test
    void aTableThatIsNotArchivedGivesNothing() {
        group.runFor(100);
        for (ModelNode node : group.nodes) {
            spool(node).spools = false;
            spool(node).flush();
            spool(node).entries.clear();
        }
        group.writeFor(100);
        assertThat(emitWatermarks()).isEmpty();
        assertThat(group.nodes).allMatch(node -> spool(node).entries.isEmpty());
    }

    private void order(ModelNode node, List<ArchiveOrders.FullCopyOrder> orders) {
        node.after(
                0,
                shard -> shard.orderFullCopies(orders, (_, isComplete) -> ended.add(isComplete)));
    }

    @Test
    void aFullCopyHasTheItemsOfOneLsnWhileWritesGoOn() {
        ModelNode node = follower();
        group.writeFor(300);
        order(node, List.of(ORDER));
        for (int steps = 0; ended.isEmpty() && steps < 100; steps++) {
            group.writeFor(100);
        }
        order(node, List.of(ORDER));
        group.runFor(100);
        spool(node).flush();

        assertThat(ended).containsExactly(true);
        FullCopyEnd end = spool(node).all(FullCopyEnd.class).getFirst();
        assertThat(end.lsn()).isLessThan(group.committedLsn());
        List<FullCopyPage> pages = spool(node).all(FullCopyPage.class);
        assertThat(pages).hasSize(end.pages()).hasSizeGreaterThan(1);
        Map<PlacementKey, Bytes> found = new TreeMap<>();
        pages.forEach(page -> page.versions().forEach(each -> found.put(each.key(), each.item())));
        ModelStore.State model = group.modelAt(end.lsn());
        Map<PlacementKey, Bytes> expected = new TreeMap<>();
        long latestMicros = PartitionState.decode(model.position.state()).maxDeleteMicros();
        for (var row : model.rows.entrySet()) {
            expected.put(StoreKey.placementKey(row.getKey()), Bytes.wrap(row.getValue()));
            latestMicros =
                    Math.max(latestMicros, StoredItem.parse(row.getValue()).timestampMicros());
        }
        assertThat(found).isEqualTo(expected);
        assertThat(end.validFromMicros()).isEqualTo(latestMicros);
    }

    enum Obstacle {
        WITHDRAWN,
        LOSS,
        NO_SPACE,
        HIDDEN_DAMAGE,
        MALFORMED_ITEM,
        NOT_ARCHIVED
    }

    @ParameterizedTest
    @EnumSource
    void aFullCopyIsGivenUpWithoutAnEnd(Obstacle obstacle) {
        ModelNode node = follower();
        spool(node).hasSpace = false;
        spool(node).spools = obstacle != Obstacle.NOT_ARCHIVED;
        if (obstacle == Obstacle.HIDDEN_DAMAGE) {
            node.hidesDamage = true;
            node.store.lose(ModelGroup.items(200, 210));
        } else if (obstacle == Obstacle.MALFORMED_ITEM) {
            ScrubFixture.spoil(node, new StoreWrite.Put(ScrubFixture.key(200), new byte[40]));
        }
        order(node, List.of(ORDER));
        group.runFor(100);
        if (obstacle == Obstacle.WITHDRAWN) {
            order(node, List.of());
        }
        spool(node).lostBytes = obstacle == Obstacle.LOSS ? 1 : 0;
        spool(node).hasSpace = obstacle != Obstacle.NO_SPACE;
        if (obstacle == Obstacle.NO_SPACE) {
            group.nodes.forEach(each -> each.flushesByItself = false);
            group.runFor(299_000);
            assertThat(ended).isEmpty();
        }
        group.await("the base ends", () -> !ended.isEmpty());
        spool(node).flush();

        assertThat(ended).containsExactly(false);
        assertThat(spool(node).all(FullCopyEnd.class)).isEmpty();
    }

    @Test
    void aWatermarkStaysBeforeAWriteThatIsNotCommittedAndIsThenNotTheLast() {
        ModelNode leader = leader();
        group.runFor(100);
        long lsn = group.committedLsn();
        group.cutOff.add(leader);
        long writtenMicros = leader.wallClockMillis() * 1000;
        assertThat(group.serves(group.put(1))).isFalse();
        drop(leader);
        group.runFor(100);

        assertThat(spool(leader).all(Watermark.class))
                .singleElement()
                .satisfies(watermark -> {
                    assertThat(watermark.lsn()).isEqualTo(lsn);
                    assertThat(watermark.closedMicros())
                            .isBetween(writtenMicros - 1, writtenMicros + 5_000);
                    assertThat(watermark.uploadRequest()).isZero();
                });
    }
}
