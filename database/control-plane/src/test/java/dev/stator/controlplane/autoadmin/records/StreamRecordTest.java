package dev.stator.controlplane.autoadmin.records;

import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.active;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.protocol.streams.StreamShardName;
import dev.stator.protocol.streams.StreamShardSequence;
import dev.stator.protocol.streams.StreamShardSequence.Opening;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.replication.GroupId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the record of a table with two partitions keeps of its streams and feeds. */
class StreamRecordTest {
    private static final TableDescriptor TABLE = active("orders", 7, 2);
    private static final GroupId LOWER = new GroupId(TABLE.partitions().getFirst().groupId());
    private static final GroupId CHILD = new GroupId(999);
    private static final TableRecord OPEN =
            enabled(TableRecord.created(TABLE, null), "1").defined(List.of(open(3), open(4)), 110);
    private static final StreamRecord STREAM = OPEN.streams().getFirst();

    private static TableRecord enabled(TableRecord record, String label) {
        var stream = new TableSettings.Stream(true, StreamViewType.NEW_IMAGE, label);
        return record.changed(TABLE.withSettings(TABLE.settings().withStream(stream)))
                .redefined(100);
    }

    private static StreamBounds open(long sinceLsn) {
        return new StreamBounds("1", sinceLsn, StreamBounds.OPEN);
    }

    private static StreamRecord ended(StreamRecord stream, long lowerSinceLsn) {
        return stream.disabled()
                .confirmed(
                        List.of(
                                new StreamBounds("1", lowerSinceLsn, 20),
                                new StreamBounds("1", 4, 30)),
                        500);
    }

    @Test
    void anEndedStreamIsKeptByTheTimeOfItsEnd() {
        assertThat(ended(STREAM, 3).since(499, TABLE)).contains(ended(STREAM, 3));
        assertThat(ended(STREAM, 3).since(500, TABLE)).isEmpty();
        assertThat(STREAM.disabled().since(500, TABLE)).as("until all know").isPresent();
    }

    @Test
    void aShardThatIsFirstHeardOfWithTheEndOfItsStreamIsOneOfItsOwn() {
        StreamShardSequence line = ended(STREAM, 9).bounds().getFirst();
        assertThat(line.openings()).containsExactly(new Opening(3, 100), new Opening(9, 500));
        assertThat(line.untilLsn()).isEqualTo(20);
    }

    @Test
    void lateAnswersChangeNothing() {
        StreamRecord ended = ended(STREAM, 3);
        StreamBounds ofAnother = new StreamBounds("0", 9, 10);

        assertThat(ended.with(Map.of(LOWER, open(3)), TABLE, 600)).isEqualTo(ended);
        assertThat(ended.confirmed(List.of(open(3), open(4)), 600)).isEqualTo(ended);
        assertThat(STREAM.with(Map.of(LOWER, ofAnother), TABLE, 600)).isEqualTo(STREAM);
        assertThat(STREAM.with(Map.of(LOWER, open(3)), TABLE, 600)).isEqualTo(STREAM);
    }

    /** The time is in the name of a shard, and readers page by names. */
    @ParameterizedTest
    @ValueSource(longs = {50, 100})
    void aShardIsYoungerThanItsParentWhateverTheClockSays(long nowMillis) {
        StreamRecord next = STREAM.with(Map.of(LOWER, open(9)), TABLE, nowMillis);
        assertThat(next.bounds().getFirst().last()).isEqualTo(new Opening(9, 101));
    }

    @Test
    void bothPartsOfASplitGoOnFromTheLastShardOfTheParent() {
        StreamRecord split =
                STREAM.with(Map.of(LOWER, open(9)), TABLE, 200).split(0, LOWER, 15, 300);

        assertThat(split.openStreamShard(0)).contains(open(15));
        assertThat(split.openStreamShard(1)).contains(open(15));
        assertThat(split.openStreamShard(2)).contains(open(4));
        assertThat(split.bounds().get(1).origin())
                .contains(new StreamShardName(200, LOWER.value()));
        assertThat(StreamItems.decodeBounds(100, stored(split))).isEqualTo(split.bounds());
    }

    @Test
    void aSplitAddsNoShardToAStreamThatHasEnded() {
        List<StreamShardSequence> before = ended(STREAM, 9).bounds();
        StreamRecord split = ended(STREAM, 9).split(0, LOWER, 25, 600);

        assertThat(split.bounds())
                .containsExactly(before.get(0), StreamShardSequence.NONE, before.get(1));
        assertThat(StreamItems.decodeBounds(100, stored(split))).isEqualTo(split.bounds());
    }

    private static List<AttributeValue> stored(StreamRecord stream) {
        return ((AttributeValue.L) StreamItems.encodeBounds(100, stream.bounds())).elements();
    }

    /** The shard may be that of the split, and its sibling is not known yet. */
    @Test
    void noShardIsNotedOfAPartitionThatIsBeingSplit() {
        PlannedSplit split =
                new PlannedSplit(LOWER, CHILD, PlacementKey.atHash(1L << 60), NODE_A, "");
        assertThat(OPEN.withShards(Map.of(LOWER, open(9)), 200)).isPresent();
        assertThat(OPEN.withSplits(List.of(split)).withShards(Map.of(LOWER, open(9)), 200))
                .isEmpty();
    }

    @Test
    void ofTooManyStreamsTheOldestGoes() {
        TableRecord record = OPEN;
        for (int i = 2; i <= TableRecord.MAX_STREAMS + 1; i++) {
            record = enabled(record.withStreamEnded(), "" + i);
        }
        assertThat(record.streams()).hasSize(TableRecord.MAX_STREAMS);
        assertThat(record.streams().getFirst().label()).isEqualTo("2");
    }

    /** They would feed an index on nodes that have it no more. */
    @Test
    void partitionsAreNotifiedOfNewMembersOfAnIndex() {
        TableRecord indexed = TableRecord.created(SampleTables.indexed(TABLE, 8, 1), null);
        assertThat(indexed.isDefined()).isTrue();

        TableRecord moved = indexed.withMembers(each -> each.members().subList(0, 2)).orElseThrow();

        assertThat(moved.isDefined()).isFalse();
    }
}
