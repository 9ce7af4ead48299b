package dev.stator.router.operations.streams;

import static dev.stator.protocol.tables.SampleTables.active;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.protocol.streams.StreamDescriptor;
import dev.stator.protocol.streams.StreamShard;
import dev.stator.protocol.streams.StreamShardChoice;
import dev.stator.protocol.streams.StreamShardName;
import dev.stator.protocol.streams.StreamShardSequence;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stream that is narrowed to a choice of shards gives the page that the whole one gives. */
class StreamShardIdsTest {
    private static final int PAGE = 10;

    /** Of 300 partitions with up to three shards each; that of the last one alone is open. */
    private static final StreamDescriptor WHOLE = stream();

    private static StreamDescriptor stream() {
        List<StreamShardSequence> lines = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            long untilLsn = i == 299 ? StreamBounds.OPEN : 99;
            StreamShardSequence line =
                    StreamShardSequence.first(new StreamBounds("1", 1, untilLsn), 1_000);
            for (int later = 1; later <= i % 3; later++) {
                line =
                        line.with(
                                new StreamBounds("1", 1 + later, untilLsn), 2_000L * later - i % 7);
            }
            lines.add(line);
        }
        TableSettings.Stream settings =
                new TableSettings.Stream(false, StreamViewType.KEYS_ONLY, "1");
        return new StreamDescriptor(active("orders", 7, 300), settings, 1_000, lines);
    }

    private static List<StreamShard> page(StreamDescriptor stream, String after) {
        return StreamShardIds.ordered(stream).stream()
                .filter(shard -> StreamShardIds.of(shard.name()).compareTo(after) > 0)
                .limit(PAGE)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "a",
                "z",
                "shardId-00000000000000001000-000002bc",
                "shardId-00000000000000001000-000003e5",
                "shardId-00000000000000001000-000003",
                "shardId-00000000000000001997",
                "shardId-00000000000000001997-zzz",
                "shardId-99999999999999999999-00000000"
            })
    void aPageBeginsBehindAnyText(String after) {
        StreamDescriptor narrowed =
                WHOLE.narrowedTo(
                        new StreamShardChoice.First(
                                PAGE, StreamShardIds.floor(after), Optional.empty()));

        assertThat(page(narrowed, after)).isEqualTo(page(WHOLE, after));
        assertThat(narrowed.bounds())
                .hasSizeLessThanOrEqualTo(PAGE + 1)
                .anyMatch(StreamShardSequence::isOpen);
    }

    @Test
    void aShardAndItsChildrenAreFoundByItsId() {
        String id = "shardId-00000000000000001000-000002c0";
        StreamShardName name = StreamShardIds.parse(id).orElseThrow();

        StreamDescriptor one = WHOLE.narrowedTo(new StreamShardChoice.OfGroup(name.groupId()));
        StreamDescriptor children =
                WHOLE.narrowedTo(
                        new StreamShardChoice.First(PAGE, Optional.empty(), Optional.of(name)));

        assertThat(StreamShardIds.find(one, id))
                .isPresent()
                .isEqualTo(StreamShardIds.find(WHOLE, id));
        assertThat(one.bounds()).hasSize(2);
        assertThat(children).isEqualTo(one);
    }
}
