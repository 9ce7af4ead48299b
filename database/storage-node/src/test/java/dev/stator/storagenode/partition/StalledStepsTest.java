package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.blindPut;
import static dev.stator.storagenode.partition.Requests.get;
import static dev.stator.storagenode.partition.Requests.item;
import static dev.stator.storagenode.partition.Requests.key;
import static dev.stator.storagenode.partition.Requests.put;
import static dev.stator.storagenode.partition.Requests.putIf;
import static dev.stator.storagenode.partition.Requests.vIs;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionResponse.ConditionFailed;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.messages.SplitMessage.SplitPartition;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.storagenode.partition.ScriptedHost.TestCaller;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Rules of order between the shortcuts of a write. Each case stalls the step that must be first.
 */
class StalledStepsTest extends PartitionFixture {
    @BeforeEach
    void cacheEverything() {
        leader.partition = leader.over(new ItemCache(1 << 20));
        leader.lead();
    }

    private void store(long v) {
        Item item = item("a", v);
        host.store.put(
                StoreKey.of(LeaderFixture.TABLE_ID, key("a")),
                StoredItem.of(item, 1, ItemSize.of(item)).bytes());
    }

    private void assertReads(long v) {
        assertThat(((Got) leader.call(get("a", true))).item()).contains(item("a", v));
    }

    private StoreBatch commitAnotherKey() {
        leader.send(put("b", 1));
        host.completeRead(host.reads.size() - 1);
        return leader.partition.apply(leader.log.getLast());
    }

    private void apply(StoreBatch batch) {
        host.store(batch);
        leader.partition.applied(batch.appliedLsn());
    }

    @Test
    void aWrongRowLeavesTheCacheWhenTheStoreHasItsRepair() {
        store(1);
        assertReads(1);
        leader.partition.invalidateCache();
        leader.partition.applied(host.storedLsn);
        assertReads(1);

        store(2);
        apply(commitAnotherKey());

        assertThat(leader.call(putIf("a", 3, vIs(2)))).isInstanceOf(Written.class);
    }

    @Test
    void aReadThatBeganBeforeTheStoreHadARepairIsNotCached() {
        store(1);
        host.viewsAtCall = true;
        leader.partition.invalidateCache();
        StoreBatch next = commitAnotherKey();
        leader.send(get("a", true));

        store(2);
        apply(next);
        host.completeReads();

        assertReads(2);
    }

    @Test
    void aRepairLeavesWhatTheStoreLacksInTheCache() {
        leader.partition.invalidateCache();
        StoreBatch next = commitAnotherKey();
        leader.send(put("a", 1));
        host.completeReads();
        leader.partition.apply(leader.log.getLast());

        apply(next);

        TestCaller reader = leader.send(get("a", true));
        assertThat(leader.answer(reader)).isEqualTo(new Got(Optional.of(item("a", 1)), SIZE));
    }

    private void allowBlindWrites() {
        leader.call(blindPut("x", 1));
        leader.call(blindPut("y", 1));
        host.wallClockMillis += 2_000;
    }

    @Test
    void aWriteAfterARefusedSharedEntryReadsItsItem() {
        allowBlindWrites();
        store(1);
        var log = host.log;
        host.log = _ -> OptionalLong.empty();
        leader.sendBatch(blindPut("a", 2), blindPut("b", 2));
        leader.flush();
        host.log = log;

        assertThat(leader.call(putIf("a", 3, vIs(1)))).isInstanceOf(Written.class);
    }

    @Test
    void aFlushAfterTheEndOfALeadershipDoesNotDisturbTheNext() {
        leader.call(put("a", 1));
        leader.sendBatch(put("a", 2));
        leader.partition.stopLeading();
        leader.lead();
        leader.send(put("a", 3));

        leader.flush();

        assertThat(leader.call(putIf("a", 4, vIs(1)))).isInstanceOf(ConditionFailed.class);
    }

    @Test
    void aWriteBehindARefusedBlindOneOfABatchReadsItsItem() {
        allowBlindWrites();
        store(1);
        TestCaller late = leader.sendBatch(blindPut("a", 2)).getFirst();
        TestCaller next = leader.send(putIf("a", 3, vIs(1)));
        host.hasGivenUp = late::equals;

        leader.flush();
        host.completeReads();
        leader.flush();
        leader.applyAll();

        assertThat(leader.answer(late)).isEqualTo(Refusals.TOO_LATE);
        assertThat(leader.answer(next))
                .isEqualTo(written(Optional.of(item("a", 1)), Optional.of(item("a", 3))));
    }

    @Test
    void aSplitWaitsForTheFlushOfABatch() {
        leader.call(put("a", 1));
        TestCaller writer = leader.sendBatch(put("a", 2)).getFirst();
        int entries = leader.log.size();
        GroupId group = leader.partition.descriptor().group();
        var order =
                new SplitPartition(
                        group, new GroupId(23), key("a"), LeaderFixture.SELF, Optional.empty());
        var members = List.of(new Member(LeaderFixture.SELF, Member.Role.STORAGE));
        var splitting = new SplittingGroup(leader.log, members, Optional.empty());

        leader.partition.splitProposer().advance(order, splitting, 0);
        assertThat(leader.log).hasSize(entries);

        leader.flush();
        leader.applyAll();
        leader.partition.splitProposer().advance(order, splitting, 0);
        assertThat(leader.answer(writer)).isInstanceOf(Written.class);
        assertThat(leader.partition.splitProposer().isProposed()).isTrue();
    }

    @Test
    void aSharedEntryIsRefusedWhileTooManyWritesAreUncommitted() {
        for (int i = 0; i < PartitionLimits.PENDING_WRITES_MAX; i++) {
            leader.send(put("full", i));
            host.completeReads();
        }
        List<TestCaller> writers = leader.sendBatch(put("a", 1), put("b", 1));
        leader.flush();
        host.completeReads();
        leader.flush();
        leader.applyAll();

        assertThat(writers).allMatch(it -> Refusals.TOO_MANY_PENDING.equals(leader.answer(it)));
        assertThat(leader.call(putIf("a", 2, vIs(1)))).isInstanceOf(ConditionFailed.class);
    }
}
