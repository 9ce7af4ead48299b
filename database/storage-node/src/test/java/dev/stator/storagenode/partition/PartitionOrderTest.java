package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.NOT_EXISTS;
import static dev.stator.storagenode.partition.Requests.add;
import static dev.stator.storagenode.partition.Requests.delete;
import static dev.stator.storagenode.partition.Requests.get;
import static dev.stator.storagenode.partition.Requests.item;
import static dev.stator.storagenode.partition.Requests.key;
import static dev.stator.storagenode.partition.Requests.put;
import static dev.stator.storagenode.partition.Requests.putIf;
import static dev.stator.storagenode.partition.Requests.update;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionResponse.ConditionFailed;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.PartitionResponse.Unavailable;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.storagenode.partition.ScriptedHost.TestCaller;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the order in which a leader evaluates and answers requests, and what it caches. */
class PartitionOrderTest extends PartitionFixture {
    @Test
    void writesToOneKeyAreEvaluatedOnEachOthersImages() {
        TestCaller first = leader.send(update("a", add("v", 1)));
        TestCaller second = leader.send(update("a", add("v", 10)));
        assertThat(host.reads).hasSize(1);
        host.completeReads();
        TestCaller third = leader.send(update("a", add("v", 100)));
        assertThat(host.reads).isEmpty();
        assertThat(host.answers).doesNotContainKeys(first, second, third);
        leader.applyAll();
        assertThat(leader.answer(first))
                .isEqualTo(written(Optional.empty(), Optional.of(item("a", 1))));
        assertThat(leader.answer(second))
                .isEqualTo(written(Optional.of(item("a", 1)), Optional.of(item("a", 11))));
        assertThat(leader.answer(third))
                .isEqualTo(written(Optional.of(item("a", 11)), Optional.of(item("a", 111))));
    }

    @Test
    void aWriteIsEvaluatedOnThePendingImageThoughAnEarlierOneIsApplied() {
        leader.send(update("a", add("v", 1)));
        host.completeReads();
        leader.send(update("a", add("v", 10)));
        leader.applyNext();
        TestCaller third = leader.send(update("a", add("v", 100)));
        host.completeReads();
        leader.applyAll();
        assertThat(leader.answer(third))
                .isEqualTo(written(Optional.of(item("a", 11)), Optional.of(item("a", 111))));
    }

    @Test
    void aFailedConditionWaitsForTheImageItWasEvaluatedOn() {
        TestCaller first = leader.send(put("a", 1));
        host.completeReads();
        TestCaller failed = leader.send(putIf("a", 2, NOT_EXISTS));
        TestCaller second = leader.send(put("a", 3));
        assertThat(host.answers).doesNotContainKeys(first, failed, second);
        leader.applyNext();
        assertThat(leader.answer(first)).isInstanceOf(Written.class);
        assertThat(leader.answer(failed))
                .isEqualTo(new ConditionFailed(Optional.of(item("a", 1)), SIZE));
        assertThat(host.answers).doesNotContainKey(second);
    }

    @Test
    void aDeleteOfWhatIsBeingDeletedWaitsForThatDelete() {
        leader.call(put("a", 1));
        leader.send(delete("a"));
        host.completeReads();
        TestCaller again = leader.send(delete("a"));
        assertThat(host.answers).doesNotContainKey(again);
        leader.applyAll();
        assertThat(leader.answer(again)).isEqualTo(written(Optional.empty(), Optional.empty()));
    }

    @Test
    void aWriteIsAnsweredWhenItIsCommittedAndNotBefore() {
        TestCaller write = leader.send(put("a", 1));
        host.completeReads();
        assertThat(host.answers).doesNotContainKey(write);
        leader.partition.apply(leader.log.getLast());
        assertThat(leader.answer(write)).isInstanceOf(Written.class);
    }

    @Test
    void aReadDoesNotSeeWhatIsNotCommitted() {
        leader.send(put("a", 1));
        host.completeReads();
        TestCaller read = leader.send(get("a", true));
        host.completeReads();
        assertThat(leader.answer(read)).isEqualTo(new Got(Optional.empty(), 0));
    }

    @Test
    void readsSeeWhatIsCommittedBeforeTheStoreHasIt() {
        leader.send(put("a", 1));
        host.completeReads();
        leader.partition.apply(leader.log.getLast());
        TestCaller consistent = leader.send(get("a", true));
        assertThat(leader.answer(consistent)).isEqualTo(new Got(Optional.of(item("a", 1)), SIZE));
        leader.send(delete("a"));
        leader.partition.apply(leader.log.getLast());
        TestCaller deleted = leader.send(get("a", true));
        assertThat(leader.answer(deleted)).isEqualTo(new Got(Optional.empty(), 0));
    }

    @Test
    void aFailedConditionDoesNotWaitForWhatIsCommitted() {
        leader.send(put("a", 1));
        host.completeReads();
        leader.partition.apply(leader.log.getLast());
        TestCaller failed = leader.send(putIf("a", 2, NOT_EXISTS));
        assertThat(leader.answer(failed))
                .isEqualTo(new ConditionFailed(Optional.of(item("a", 1)), SIZE));
    }

    @Test
    void whatWasCommittedWhileAnItemWasReadIsNotForgottenForWhatWasRead() {
        leader.partition = leader.over(new ItemCache(1 << 20));
        leader.lead();
        leader.call(put("b", 7));
        host.viewsAtCall = true;
        TestCaller late = leader.send(get("a", true));
        leader.send(put("a", 1));
        host.completeRead(1);
        leader.applyAll();
        host.completeReads();
        assertThat(leader.answer(late)).isEqualTo(new Got(Optional.empty(), 0));
        TestCaller next = leader.send(get("a", true));
        assertThat(leader.answer(next)).isEqualTo(new Got(Optional.of(item("a", 1)), SIZE));
    }

    @Test
    void anItemIsReadFromTheStoreOnceWhileThereIsSpace() {
        leader.call(put("a", 1));
        leader.partition = leader.over(new ItemCache(1 << 20));
        leader.lead();
        leader.call(get("a", true));
        TestCaller again = leader.send(get("a", true));
        assertThat(host.reads).isEmpty();
        assertThat(leader.answer(again)).isEqualTo(new Got(Optional.of(item("a", 1)), SIZE));
    }

    /** A snapshot is put in the place of what the store held. */
    private void replaceContent(ItemCache cache, String pk, long v) {
        leader.partition.close();
        Item item = item(pk, v);
        host.store.put(
                StoreKey.of(LeaderFixture.TABLE_ID, key(pk)),
                StoredItem.of(item, 1, ItemSize.of(item)).bytes());
        leader.partition = leader.over(cache);
    }

    @Test
    void whatAReplicaRememberedEndsWithIt() {
        ItemCache cache = new ItemCache(1 << 20);
        leader.partition = leader.over(cache);
        leader.lead();
        leader.call(put("a", 1));
        replaceContent(cache, "a", 2);
        leader.lead();
        assertThat(leader.call(get("a", true))).isEqualTo(new Got(Optional.of(item("a", 2)), SIZE));
    }

    @Test
    void aReadThatOutlivesItsReplicaIsNotRemembered() {
        ItemCache cache = new ItemCache(1 << 20);
        leader.call(put("a", 1));
        leader.partition = leader.over(cache);
        leader.lead();
        host.viewsAtCall = true;
        TestCaller late = leader.send(get("a", true));
        replaceContent(cache, "a", 2);
        leader.lead();
        host.completeReads();
        assertThat(leader.answer(late)).isInstanceOf(Unavailable.class);
        assertThat(leader.call(get("a", true))).isEqualTo(new Got(Optional.of(item("a", 2)), SIZE));
    }

    @Test
    void timestampsGoForwardWhateverTheClockDoes() {
        host.wallClockMillis = 5_000;
        leader.call(put("a", 1));
        assertThat(timestampOf("a")).isEqualTo(5_000_000);
        host.wallClockMillis = 4_000;
        leader.call(put("a", 2));
        assertThat(timestampOf("a")).isEqualTo(5_000_001);
        leader.call(delete("a"));
        assertThat(PartitionState.decode(host.state).maxDeleteMicros()).isEqualTo(5_000_002);
        leader.call(put("b", 1));
        assertThat(timestampOf("b")).isEqualTo(5_000_003);
    }

    @Test
    void aDeleteThatIsNotAppliedYetCountsForTimestamps() {
        host.wallClockMillis = 5_000;
        leader.call(put("a", 1));
        leader.send(delete("a"));
        host.completeReads();
        host.wallClockMillis = 1_000;
        leader.call(put("b", 1));
        assertThat(timestampOf("b")).isEqualTo(5_000_002);
    }

    @Test
    void theTimeOfTheLastDeleteSurvivesARestart() {
        host.wallClockMillis = 5_000;
        leader.call(put("a", 1));
        leader.call(delete("a"));
        leader.partition = leader.over(new ItemCache(0));
        host.wallClockMillis = 1_000;
        leader.lead();
        leader.call(put("b", 1));
        assertThat(timestampOf("b")).isEqualTo(5_000_002);
    }

    private long timestampOf(String pk) {
        byte[] value = host.store.get(StoreKey.of(LeaderFixture.TABLE_ID, key(pk)));
        if (value == null) {
            throw new AssertionError("no item " + pk);
        }
        return StoredItem.parse(value).timestampMicros();
    }
}
