package dev.stator.router.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.CreateTableResponse;
import dev.stator.api.shapes.DescribeStreamResponse;
import dev.stator.api.shapes.GetRecordsResponse;
import dev.stator.api.shapes.GetShardIteratorResponse;
import dev.stator.api.shapes.ShardIteratorType;
import dev.stator.api.shapes.StreamDescription;
import dev.stator.api.shapes.StreamDescription.Shard;
import dev.stator.api.shapes.StreamRecord;
import dev.stator.api.shapes.StreamSpecification;
import dev.stator.api.shapes.TableOptions;
import dev.stator.model.AttributeValue;
import dev.stator.model.table.StreamViewType;
import dev.stator.router.operations.streams.DescribeStreamRequest;
import dev.stator.router.operations.streams.GetRecordsRequest;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Shards that end while their stream goes on, as clients read them. */
class StreamShardLineageTest {
    private static final String TABLE = "streamed";

    private final FakeCluster cluster = new FakeCluster();
    private int writes;

    private String create(int partitions) {
        cluster.partitionsPerTable = partitions;
        TableOptions streaming =
                new TableOptions(
                        Optional.of(
                                new StreamSpecification(
                                        true, Optional.of(StreamViewType.KEYS_ONLY))),
                        Optional.empty(),
                        Optional.empty(),
                        Map.of());
        return cluster.run(
                        Requests.createTable(TABLE, "a:S")
                                .keySchema(Requests.schema("a"))
                                .options(streaming)
                                .build(),
                        CreateTableResponse.class)
                .tableDescription()
                .latestStreamArn()
                .orElseThrow();
    }

    /** Writes another item; returns what a record tells of it. */
    private String put() {
        String key = "k" + ++writes;
        cluster.end(Requests.put(TABLE, TestItems.item("a", key)));
        return key;
    }

    private void rollOver() {
        cluster.streams.endShards(TABLE);
        cluster.streams.noteShards(TABLE);
    }

    private StreamDescription describe(
            String arn, int limit, Optional<String> after, Optional<String> childrenOf) {
        return cluster.run(
                        new DescribeStreamRequest(arn, limit, after, childrenOf),
                        DescribeStreamResponse.class)
                .streamDescription();
    }

    private List<Shard> shards(String arn) {
        return describe(arn, 100, Optional.empty(), Optional.empty()).shards();
    }

    private String iterator(
            String arn, Shard shard, ShardIteratorType type, Optional<String> number) {
        return cluster.run(
                        new GetShardIteratorRequest(
                                arn, shard.shardId(), type, number, OptionalLong.empty()),
                        GetShardIteratorResponse.class)
                .shardIterator();
    }

    private String beginningOf(String arn, Shard shard) {
        return iterator(arn, shard, ShardIteratorType.TRIM_HORIZON, Optional.empty());
    }

    private GetRecordsResponse page(String iterator) {
        return cluster.run(new GetRecordsRequest(iterator, 2), GetRecordsResponse.class);
    }

    /** Returns the keys of the records that are read until the shard ends or a page is empty. */
    private List<String> read(String iterator) {
        List<String> keys = new ArrayList<>();
        Optional<String> next = Optional.of(iterator);
        while (next.isPresent()) {
            GetRecordsResponse page = page(next.get());
            page.records().forEach(record -> keys.add(keyOf(record)));
            next = page.records().isEmpty() ? Optional.empty() : page.nextShardIterator();
        }
        return keys;
    }

    private static String keyOf(StreamRecord record) {
        return ((AttributeValue.S) Objects.requireNonNull(record.change().images().keys().get("a")))
                .value();
    }

    @Test
    void eachShardGoesOnWhereItsParentEnded() {
        String arn = create(1);
        List<String> first = List.of(put(), put(), put());
        rollOver();
        List<String> second = List.of(put());
        rollOver();
        List<String> third = List.of(put());

        List<Shard> shards = shards(arn);

        assertThat(shards)
                .extracting(Shard::parentShardId)
                .containsExactly(
                        Optional.empty(),
                        Optional.of(shards.get(0).shardId()),
                        Optional.of(shards.get(1).shardId()));
        assertThat(shards)
                .extracting(shard -> shard.endingSequenceNumber().isPresent())
                .containsExactly(true, true, false);
        assertThat(shards).extracting(Shard::shardId).isSorted().doesNotHaveDuplicates();
        assertThat(shards.get(1).startingSequenceNumber())
                .isGreaterThan(shards.get(0).endingSequenceNumber().orElseThrow());
        assertThat(shards.stream().map(shard -> read(beginningOf(arn, shard))))
                .containsExactly(first, second, third);
    }

    @Test
    void aReaderOfAShardComesToItsEnd() {
        String arn = create(1);
        String begun = beginningOf(arn, shards(arn).getFirst());
        put();
        String next = page(begun).nextShardIterator().orElseThrow();
        put();
        rollOver();
        put();
        int described = cluster.streams.descriptions;

        GetRecordsResponse last = page(next);

        assertThat(last.records()).extracting(StreamShardLineageTest::keyOf).containsExactly("k2");
        assertThat(last.nextShardIterator()).isEmpty();
        assertThat(read(begun)).containsExactly("k1", "k2");
        assertThat(cluster.streams.descriptions).isEqualTo(described + 2);
    }

    @Test
    void whoKnowsTheEndOfAShardAsksTheControlPlaneNoMore() {
        String arn = create(1);
        String begun = beginningOf(arn, shards(arn).getFirst());
        for (int i = 0; i < 7; i++) {
            put();
        }
        rollOver();
        int described = cluster.streams.descriptions;

        assertThat(read(begun)).hasSize(7);

        assertThat(cluster.streams.descriptions).isEqualTo(described + 1);
    }

    /** Else a consumer would look for its children, and find none. */
    @Test
    void aShardDoesNotEndForReadersBeforeItsSuccessorIsKnown() {
        String arn = create(1);
        put();
        String begun = beginningOf(arn, shards(arn).getFirst());
        cluster.streams.endShards(TABLE);
        put();

        GetRecordsResponse early = page(begun);

        assertThat(early.records()).isEmpty();
        assertThat(shards(arn)).hasSize(1);
        cluster.streams.noteShards(TABLE);
        GetRecordsResponse last = page(early.nextShardIterator().orElseThrow());
        assertThat(last.records()).extracting(StreamShardLineageTest::keyOf).containsExactly("k1");
        assertThat(last.nextShardIterator()).isEmpty();
    }

    @Test
    void theEndOfAShardIsNotTheBeginningOfTheNext() {
        String arn = create(1);
        put();
        cluster.streams.endShards(TABLE);
        Shard open = shards(arn).getFirst();
        String latest = iterator(arn, open, ShardIteratorType.LATEST, Optional.empty());
        cluster.streams.noteShards(TABLE);
        put();
        Shard closed = shards(arn).getFirst();

        List<String> atEnd =
                List.of(
                        latest,
                        iterator(arn, closed, ShardIteratorType.LATEST, Optional.empty()),
                        iterator(
                                arn,
                                closed,
                                ShardIteratorType.AFTER_SEQUENCE_NUMBER,
                                closed.endingSequenceNumber()));

        assertThat(atEnd)
                .extracting(this::page)
                .containsOnly(new GetRecordsResponse(List.of(), Optional.empty()));
    }

    @Test
    void onlyAReaderThatBeginsWithTheOldestRecordsOfAStreamDoesWithoutUnresponsiveNodes() {
        String arn = create(1);
        put();
        cluster.streams.trim();
        put();
        put();
        put();
        rollOver();
        List<Shard> shards = shards(arn);

        GetRecordsResponse first = page(beginningOf(arn, shards.getFirst()));
        assertThat(cluster.streams.waitsForUnresponsiveNodes)
                .as("where the first are gone")
                .isFalse();
        page(first.nextShardIterator().orElseThrow());
        assertThat(cluster.streams.waitsForUnresponsiveNodes).as("after a record").isTrue();
        page(beginningOf(arn, shards.getLast()));
        assertThat(cluster.streams.waitsForUnresponsiveNodes).as("after a shard").isTrue();
    }

    @Test
    void aNumberOfTheShardBeforeOrBehindIsRefused() {
        String arn = create(1);
        put();
        rollOver();
        Shard parent = shards(arn).getFirst();
        Shard child = shards(arn).getLast();

        Map.of(parent, child.startingSequenceNumber(), child, parent.endingSequenceNumber().get())
                .forEach((shard, number) -> {
                    var request =
                            new GetShardIteratorRequest(
                                    arn,
                                    shard.shardId(),
                                    ShardIteratorType.AT_SEQUENCE_NUMBER,
                                    Optional.of(number),
                                    OptionalLong.empty());
                    assertThat(cluster.refuse(request).message()).contains("Invalid Sequence");
                });
    }

    @Test
    void theChildrenOfAShardAreFound() {
        String arn = create(3);
        rollOver();
        List<Shard> shards = shards(arn);

        for (Shard parent : shards.subList(0, 3)) {
            assertThat(describe(arn, 100, Optional.empty(), Optional.of(parent.shardId())).shards())
                    .singleElement()
                    .satisfies(
                            child -> assertThat(child.parentShardId()).contains(parent.shardId()));
        }
        assertThat(
                        describe(
                                        arn,
                                        100,
                                        Optional.empty(),
                                        Optional.of(shards.getLast().shardId()))
                                .shards())
                .isEmpty();
    }

    @Test
    void shardsArePagedInTheOrderOfTheirGenerations() {
        String arn = create(3);
        rollOver();
        List<Shard> paged = new ArrayList<>();
        Optional<String> last = Optional.empty();
        do {
            StreamDescription page = describe(arn, 4, last, Optional.empty());
            paged.addAll(page.shards());
            last = page.lastEvaluatedShardId();
            if (paged.size() == 4) {
                rollOver(); // New shards come behind those that were already listed.
            }
        } while (last.isPresent());

        assertThat(paged).extracting(Shard::shardId).hasSize(9).isSorted().doesNotHaveDuplicates();
    }
}
