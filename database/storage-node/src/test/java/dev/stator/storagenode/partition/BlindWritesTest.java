package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.blindDelete;
import static dev.stator.storagenode.partition.Requests.blindPut;
import static dev.stator.storagenode.partition.Requests.get;
import static dev.stator.storagenode.partition.Requests.item;
import static dev.stator.storagenode.partition.Requests.key;
import static dev.stator.storagenode.partition.Requests.put;
import static dev.stator.storagenode.partition.Requests.putIf;
import static dev.stator.storagenode.partition.Requests.vIs;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.table.StreamViewType;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.storagenode.partition.ScriptedHost.TestCaller;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class BlindWritesTest {
    private final TrackedTable table = new TrackedTable();
    private final LeaderFixture leader = table.leader;
    private final ScriptedHost host = leader.host;

    private long bound() {
        return PartitionState.decode(host.state).timestampBoundMicros();
    }

    private long timestampOf(String pk) {
        byte[] value = host.store.get(StoreKey.of(LeaderFixture.TABLE_ID, key(pk)));
        return StoredItem.parse(Objects.requireNonNull(value)).timestampMicros();
    }

    /** Returns whether the write had to read its item. */
    private boolean reads(PartitionRequest.Write write) {
        TestCaller caller = leader.send(write);
        boolean reads = !host.reads.isEmpty();
        host.completeReads();
        host.completeScans();
        leader.applyAll();
        assertThat(leader.answer(caller)).isInstanceOf(Written.class);
        return reads;
    }

    private int writeUntilBounded() {
        int writes = 0;
        for (; bound() == PartitionState.UNBOUNDED; writes++) {
            assertThat(writes).isLessThan(1_000);
            assertThat(reads(blindPut("first", writes))).isTrue();
        }
        host.wallClockMillis += 2_000;
        return writes;
    }

    @Test
    void aNewPartitionStopsReadingAfterTwoWrites() {
        assertThat(writeUntilBounded()).isEqualTo(2);

        assertThat(reads(blindPut("first", 7))).isFalse();
        assertThat(timestampOf("first")).isEqualTo(host.wallClockMillis * 1_000);
        host.wallClockMillis++;
        assertThat(reads(blindDelete("first"))).isFalse();
        assertThat(leader.call(get("first", true))).isEqualTo(new Got(Optional.empty(), 0));
        assertThat(reads(put("first", 8))).as("a write that is not blind").isTrue();
    }

    @Test
    void anOldPartitionIsLookedThroughPageByPage() {
        for (int i = 0; i < 3 * TimestampBound.PAGE_ITEMS; i++) {
            host.wallClockMillis = i == 300 ? 50_000 : 1_000;
            leader.call(put("old" + i, 1));
        }
        restart();

        assertThat(writeUntilBounded())
                .isBetween(3 * TimestampBound.WRITES_PER_PAGE, 4 * TimestampBound.WRITES_PER_PAGE);
        assertThat(bound()).isEqualTo(50_000_000);
        assertThat(reads(blindPut("old300", 2))).isTrue();
        assertThat(timestampOf("old300")).isEqualTo(50_000_001);
    }

    @Test
    void aPageOfLargeItemsEndsEarlyAndTheLookGoesOn() {
        for (int i = 0; i < 3; i++) {
            leader.call(
                    Requests.write(
                            "large" + i,
                            new PartitionRequest.Change.Put(
                                    Requests.itemWithText("large" + i, TimestampBound.PAGE_BYTES)),
                            Optional.empty()));
        }
        restart();

        assertThat(writeUntilBounded()).isGreaterThan(3 * TimestampBound.WRITES_PER_PAGE);
    }

    @Test
    void repairedRowsAreCheckedAgain() {
        assertThat(reads(blindPut("a", 1))).isTrue();
        host.store.put(
                StoreKey.of(LeaderFixture.TABLE_ID, key("lost")),
                StoredItem.of(item("lost", 1), 70_000_000, 10).bytes());
        leader.partition.invalidateCache();
        writeUntilBounded();

        assertThat(bound()).isEqualTo(70_000_000);
    }

    private void restart() {
        leader.partition.close();
        leader.partition = leader.over(new ItemCache(0));
        leader.lead();
        host.completeScans();
    }

    @Test
    void aTimestampThatIsAheadMakesWritesReadAlsoAfterARestart() {
        writeUntilBounded();
        host.wallClockMillis += 60_000;
        assertThat(reads(blindPut("a", 1))).isFalse();
        long ahead = timestampOf("a");
        host.wallClockMillis -= 60_000;

        assertThat(reads(blindPut("a", 2))).isTrue();
        restart();
        assertThat(reads(blindPut("a", 3))).isTrue();
        assertThat(timestampOf("a")).isEqualTo(ahead + 2);
        host.wallClockMillis += 62_000;
        assertThat(reads(blindPut("a", 4))).isFalse();
    }

    @Test
    void aTransactionRaisesTheBound() {
        writeUntilBounded();
        leader.call(put("t", 1));
        host.wallClockMillis++;
        long micros = (host.wallClockMillis + 5_000) * 1_000;
        TransactionId id = new TransactionId(1, 1);
        leader.call(
                new PartitionRequest.Prepare(
                        key("t"),
                        new TransactionIntent(id, "id", micros),
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        false));

        assertThat(leader.call(blindPut("t", 2))).isInstanceOf(PartitionResponse.Conflict.class);
        leader.call(new PartitionRequest.Finish(key("t"), id, true));
        assertThat(reads(blindPut("t", 3))).isTrue();
        assertThat(timestampOf("t")).isEqualTo(micros + 1);
    }

    @Test
    void theBoundCoversWritesThatAreOnlyProposed() {
        assertThat(reads(blindPut("a", 1))).isTrue();
        host.wallClockMillis = 90_000;
        leader.send(put("b", 1));
        host.completeReads();
        host.wallClockMillis = 1_000;

        assertThat(reads(blindPut("c", 1))).isTrue();
        assertThat(bound()).isEqualTo(timestampOf("b"));
    }

    @Test
    void aWriteAfterARefusedBlindOneSeesTheItem() {
        writeUntilBounded();
        leader.call(put("a", 1));
        host.wallClockMillis++;
        var log = host.log;
        host.log = _ -> OptionalLong.empty();
        assertThat(leader.call(blindPut("a", 2))).isEqualTo(Refusals.NOT_PROPOSED);
        host.log = log;

        assertThat(leader.call(putIf("a", 3, vIs(1)))).isInstanceOf(Written.class);
    }

    @Test
    void aStreamGetsTheOldImage() {
        writeUntilBounded();
        leader.call(put("a", 1));
        host.wallClockMillis++;
        table.stream(StreamViewType.OLD_IMAGE);

        assertThat(reads(blindPut("a", 2))).isTrue();
        assertThat(table.changes().getFirst().before()).contains(item("a", 1));
    }

    @Test
    void nothingIsBoundedBelowTheFeatureLevel() {
        host.featureLevel = FeatureLevel.BLIND_WRITES - 1;
        for (int i = 0; i < 5; i++) {
            assertThat(reads(blindPut("a", i))).isTrue();
        }
        assertThat(bound()).isEqualTo(PartitionState.UNBOUNDED);
    }
}
