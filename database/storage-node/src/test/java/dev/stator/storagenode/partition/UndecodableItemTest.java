package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.get;
import static dev.stator.storagenode.partition.Requests.item;
import static dev.stator.storagenode.partition.Requests.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.format.Damage;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Writes to an item whose value passes the store's checksum and cannot be decoded. */
class UndecodableItemTest {
    private static final TransactionId ID = new TransactionId(1, 1);

    /** Later than the timestamps of the values. */
    private static final long NOW_MILLIS = 1_800_000_000_000L;

    private static final Change PUT = new Change.Put(item("a", 7));
    private static final Prepare PREPARE =
            new Prepare(
                    key("a"),
                    new TransactionIntent(ID, "id/1", NOW_MILLIS * 1_000),
                    Optional.of(PUT),
                    Optional.empty(),
                    false,
                    false);

    private final TrackedTable table = new TrackedTable();
    private final LeaderFixture leader = table.leader;

    static Stream<byte[]> values() {
        return Stream.of(new byte[] {1, 2, 3}, Damage.withWrongAttributes());
    }

    private void store(String pk, byte[] value) {
        table.host.store.put(StoreKey.of(LeaderFixture.TABLE_ID, key(pk)), value);
    }

    private PartitionResponse writeBlindly(String pk, Change change) {
        return leader.call(new Write(key(pk), change, Optional.empty(), false, false, false));
    }

    @ParameterizedTest
    @MethodSource("values")
    void itCanBeOverwrittenAndDeleted(byte[] value) {
        store("a", value);
        store("b", value);

        assertThat(writeBlindly("a", PUT)).isInstanceOf(Written.class);
        assertThat(writeBlindly("b", new Change.Delete())).isInstanceOf(Written.class);

        assertThat(((Got) leader.call(get("a", true))).item()).contains(item("a", 7));
        assertThat(((Got) leader.call(get("b", true))).item()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("values")
    void alsoWhereItemsExpire(byte[] value) {
        table.define(null, new TableSettings.TimeToLive(true, "v", 1));
        itCanBeOverwrittenAndDeleted(value);
    }

    @ParameterizedTest
    @MethodSource("values")
    void aStreamGetsNoRecordWithoutTheOldItem(byte[] value) {
        table.stream(StreamViewType.KEYS_ONLY);
        store("a", value);

        assertThat(writeBlindly("a", PUT)).isEqualTo(Refusals.UNDECODABLE);

        table.define(new TableSettings.Stream(false, StreamViewType.KEYS_ONLY, "label"), null);
        itCanBeOverwrittenAndDeleted(value);
    }

    /** Its commit would need the old item, when the other items have changed already. */
    @ParameterizedTest
    @MethodSource("values")
    void noTransactionPreparesIt(byte[] value) {
        table.stream(StreamViewType.NEW_IMAGE);
        table.host.wallClockMillis = NOW_MILLIS;
        store("a", value);

        assertThat(leader.call(PREPARE)).isEqualTo(Refusals.UNDECODABLE);
    }
}
