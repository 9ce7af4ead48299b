package dev.stator.storagenode.indexes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.IndexStatus;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.storagenode.indexes.IndexedTable.Envelope;
import dev.stator.storagenode.partition.MemoryState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How an index gets the items that were there before it. */
class BackfillTest extends FeedSenderFixture {
    @Test
    void itemsThatWereThereBeforeAreFilledInPageByPage() {
        for (int i = 0; i < 10; i++) {
            table.put(IndexedTable.item("k" + i, "c" + i, "x".repeat(BIG_CHARS)));
        }
        table.commit();
        table.define(IndexStatus.CREATING);
        assertThat(table.table.leader().feedSender.backfilled()).isEmpty();
        table.settle();
        checkSame();
        assertThat(table.indexed()).hasSize(10);
        assertThat(table.table.leader().feedSender.backfilled())
                .containsExactly(table.index().placement().id());
    }

    /** The store has those of the other one too, as new as its replica on this node. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aPartitionFillsInItsOwnItemsOnly(int half) {
        KeyRange own = KeyRange.segment(half, 2);
        for (int i = 0; i < 10; i++) {
            table.put("k" + i, LOW);
        }
        table.commit();
        Map<byte[], byte[]> items = table.table.leader().store;
        IndexedTable part = new IndexedTable(false, own);
        part.table.leader().store.putAll(items);

        part.define(IndexStatus.CREATING);
        part.settle();

        long count =
                items.keySet().stream().map(StoreKey::placementKey).filter(own::contains).count();
        assertThat(part.indexed()).hasSize((int) count).hasSizeBetween(1, 9);
    }

    /** As with binary sort keys of which one is the other and a zero. */
    @Test
    void aPageBeginsWithTheVeryNextKey() {
        PlacementKey key = PlacementKey.atHash(1);
        for (int i = 0; i < 3; i++, key = key.next()) {
            Item item = IndexedTable.item("k" + i, LOW, "x".repeat(BIG_CHARS));
            table.write(key, new PartitionRequest.Change.Put(item));
        }
        table.define(IndexStatus.CREATING);
        table.settle();

        assertThat(table.indexed()).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theNextLeaderFillsInFromWhereThePartitionIsThatHasLeast(int ahead) {
        for (int i = 0; i < 6; i++) {
            table.put(IndexedTable.item("k" + i, ahead == 0 ? HIGH : LOW, "x".repeat(BIG_CHARS)));
        }
        table.define(IndexStatus.CREATING);
        askOnly();
        table.requests().stream()
                .filter(request -> isFor(request, table.target(ahead)))
                .forEach(table::deliver);
        table.commit();
        table.wire.clear();

        electSource();
        table.settle();

        checkSame();
    }

    /** It does not know how new the items were that the index was given. */
    @Test
    void forTheNextLeaderAnIndexIsBackfilledOnceItHasTheRecordsSoFar() {
        table.define(IndexStatus.CREATING);
        table.settle();
        table.put("k", LOW);
        table.commit();
        table.wire.clear();

        electSource();
        askOnly();

        assertThat(table.table.leader().feedSender.backfilled()).isEmpty();
        table.settle();
        assertThat(table.table.leader().feedSender.backfilled()).hasSize(1);
    }

    @Test
    void itemsThatWereReadInAnEarlierTermAreNotSent() {
        table.put("k", LOW);
        table.define(IndexStatus.CREATING);
        List.copyOf(table.wire).forEach(table::deliver);
        List.copyOf(table.wire).forEach(table::deliver);
        Replica leader = table.table.leader();
        assertThat(leader.scans).hasSize(1);

        leader.stopLeading();
        leader.completeScans();

        assertThat(table.wire).isEmpty();
    }

    @Test
    void aTableThatIsAlwaysWrittenToFillsItsIndexInAllTheSame() {
        String note = "x".repeat(FeedHost.PAGE_BYTES / 2);
        for (int i = 0; i < 8; i++) {
            table.put(IndexedTable.item("k" + i, LOW, note));
        }
        table.define(IndexStatus.CREATING);
        int writes = 0;
        while (table.table.leader().feedSender.backfilled().isEmpty()) {
            assertThat(++writes).isLessThan(500);
            table.put("busy", writes % 2 == 0 ? LOW : HIGH);
            table.commit();
            if (!table.wire.isEmpty()) {
                table.deliver(table.wire.getFirst());
            }
        }
    }

    @Test
    void anIndexThatWasThereBeforeAnyItemIsNotFilledIn() {
        table.put("k", LOW);
        table.commit();
        table.define(IndexStatus.ACTIVE);
        table.settle();
        assertThat(table.indexed()).isEmpty();
        assertThat(table.table.leader().feedSender.backfilled()).isEmpty();
    }

    @Test
    void changesWaitOnlyWhileTheMemoryIsExhausted() {
        table.define(IndexStatus.CREATING);
        table.settle();
        Replica leader = table.table.leader();
        leader.memory = MemoryState.EXHAUSTED;
        table.put("k", LOW);
        table.commit();
        table.settle();
        assertThat(table.indexed()).isEmpty();
        assertThat(leader.feedSender.advance()).as("asks for the next tick").isTrue();

        leader.memory = MemoryState.FULL;
        table.settle();
        assertThat(table.indexed()).hasSize(1);
    }

    @Test
    void inMemoryAWriteIsToWaitForAnIndexThatIsFarBehind() {
        table.define(IndexStatus.ACTIVE);
        table.settle();
        Replica leader = table.table.leader();
        table.put("k", LOW);
        table.commit();
        assertThat(leader.feedSender.indexToAwait()).isEmpty();
        for (int i = 0; i <= FeedSender.IN_MEMORY_LAG_BYTES_MAX / BIG_CHARS; i++) {
            table.put(IndexedTable.item("k" + i, LOW, "x".repeat(BIG_CHARS)));
        }
        table.commit();
        assertThat(leader.feedSender.indexToAwait()).contains(table.index().placement().id());

        leader.memory = MemoryState.EXHAUSTED;
        assertThat(leader.feedSender.indexToAwait()).isEmpty();
        leader.memory = MemoryState.UNUSED;
        assertThat(leader.feedSender.indexToAwait()).isEmpty();
        leader.memory = MemoryState.FREE;
        table.settle();
        assertThat(leader.feedSender.indexToAwait()).isEmpty();
    }

    @Test
    void aBackfillWaitsForMemory() {
        table.put("k", LOW);
        table.commit();
        Replica leader = table.table.leader();
        leader.memory = MemoryState.FULL;
        table.define(IndexStatus.CREATING);
        table.settle();
        assertThat(table.indexed()).isEmpty();
        assertThat(leader.feedSender.advance()).as("asks for the next tick").isTrue();

        leader.memory = MemoryState.FREE;
        table.settle();
        assertThat(table.indexed()).hasSize(1);
    }

    /** A page with the item is in flight while the item is deleted. */
    @Test
    void anItemThatIsDeletedDuringBackfillIsNotInTheIndex() {
        table.put("k", LOW);
        table.commit();
        table.define(IndexStatus.CREATING);
        askOnly();
        table.delete("k");
        table.table.commitAll();
        table.settle();
        assertThat(table.indexed()).isEmpty();
    }

    /** The page reads the item as it will be when all records are in the index. */
    @Test
    void anItemThatIsWrittenDuringBackfillIsInTheIndexOnce() {
        table.put("k", "c0");
        table.commit();
        table.define(IndexStatus.CREATING);
        for (int i = 1; i < 10; i++) {
            table.put("k", "c" + i);
        }
        table.table.commitAll();
        table.settle();
        assertThat(table.indexed()).hasSize(1);
        checkSame();
    }

    /**
     * What was read of the items is ahead of the records; until these are in, the index goes back.
     */
    @Test
    void anIndexIsNotBackfilledBeforeItHoldsWhatItsItemsWereReadWith() {
        String note = "x".repeat(BIG_CHARS);
        table.put(IndexedTable.item("k", "c0", note));
        table.commit();
        table.define(IndexStatus.CREATING);
        List.copyOf(table.wire).forEach(table::deliver);
        List.copyOf(table.wire).forEach(table::deliver);
        for (String color : List.of("c1", "c2", "c4")) {
            table.put(IndexedTable.item("k", color, note));
        }
        table.table.commitAll();
        FeedSender feedSender = table.table.leader().feedSender;
        for (int i = 0; i < 100; i++) {
            table.table.leader().completeScans();
            List.copyOf(table.wire).forEach(table::deliver);
            table.groups.values().forEach(IndexedTable.Group::commitAll);
            if (!feedSender.backfilled().isEmpty()) {
                checkSame();
            }
        }
        assertThat(feedSender.backfilled()).isNotEmpty();
    }

    /** The page was read by a leader that was deposed, and comes when a later record was taken. */
    @Test
    void aLatePageOfItemsIsNotTaken() {
        table.put("k", LOW);
        table.commit();
        table.define(IndexStatus.CREATING);
        askOnly();
        List<Envelope> late = table.requests();
        table.wire.clear();
        table.delete("k");
        table.table.commitAll();
        electSource();
        table.settle();
        late.forEach(table::repeat);
        table.settle();
        assertThat(table.indexed()).isEmpty();
    }

    /**
     * It does not know that it was deposed, and learns how far the index has got with records that
     * it does not have; the items in its store are older than that.
     */
    @Test
    void aDeposedLeaderSendsNoItemsThatAreOlderThanTheIndex() {
        table.put("k", LOW);
        table.commit();
        table.define(IndexStatus.CREATING);
        List<Envelope> questions = List.copyOf(table.wire);
        table.wire.clear();
        Replica deposed = electSource();
        table.delete("k");
        table.table.commitAll();
        table.table.leader().completeScans();
        takeOnlyTheRecord();

        questions.forEach(table::repeat);
        List.copyOf(table.wire).forEach(table::deliver);
        deposed.completeScans();
        table.requests().stream()
                .filter(request -> request.from().equals(deposed))
                .forEach(table::deliver);
        table.settle();

        assertThat(table.indexed()).isEmpty();
    }

    /** The new leader delivers the record of the deletion, and becomes unresponsive. */
    private void takeOnlyTheRecord() {
        askOnly();
        table.requests().forEach(table::deliver);
        table.groups.values().forEach(IndexedTable.Group::commitAll);
        assertThat(table.position(0).lsn() + table.position(1).lsn()).isPositive();
        assertThat(table.position(0).backfilled() || table.position(1).backfilled()).isFalse();
        table.wire.clear();
    }
}
