package dev.stator.consumers.streams;

import static dev.stator.api.shapes.ShardIteratorType.AFTER_SEQUENCE_NUMBER;
import static dev.stator.api.shapes.ShardIteratorType.AT_SEQUENCE_NUMBER;
import static dev.stator.api.shapes.ShardIteratorType.TRIM_HORIZON;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.CreateTableResponse;
import dev.stator.api.shapes.DescribeStreamResponse;
import dev.stator.api.shapes.GetRecordsResponse;
import dev.stator.api.shapes.GetShardIteratorResponse;
import dev.stator.api.shapes.ShardIteratorType;
import dev.stator.api.shapes.StreamDescription.Shard;
import dev.stator.api.shapes.StreamSpecification;
import dev.stator.api.shapes.TableOptions;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.StreamViewType;
import dev.stator.router.operations.FakeCluster;
import dev.stator.router.operations.Requests;
import dev.stator.router.operations.TestItems;
import dev.stator.router.operations.streams.DescribeStreamRequest;
import dev.stator.router.operations.streams.GetRecordsRequest;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import dev.stator.router.operations.tables.DeleteTableRequest;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/**
 * What a sequence number that a consumer has stored is good for, also across the rise to feature
 * level 9.
 */
class CheckpointsTest {
    private static final String TABLE = "streamed";
    private static final ApiError INVALID =
            new ApiError.Validation("Invalid SequenceNumber for the shard");

    private final FakeCluster cluster = new FakeCluster();
    private String arn = "";
    private int writes;

    private void create(int partitions) {
        cluster.partitionsPerTable = partitions;
        TableOptions streaming =
                new TableOptions(
                        Optional.of(
                                new StreamSpecification(
                                        true, Optional.of(StreamViewType.KEYS_ONLY))),
                        Optional.empty(),
                        Optional.empty(),
                        Map.of());
        arn =
                cluster.run(
                                Requests.createTable(TABLE, "a:S")
                                        .keySchema(Requests.schema("a"))
                                        .options(streaming)
                                        .build(),
                                CreateTableResponse.class)
                        .tableDescription()
                        .latestStreamArn()
                        .orElseThrow();
    }

    private void createBelowLevelNine() {
        cluster.streams.namedSinceMillis = OptionalLong.empty();
        create(1);
    }

    private void raiseLevel() {
        cluster.streams.namedSinceMillis = OptionalLong.of(FakeCluster.NOW_MILLIS + 2);
        cluster.streams.pass(1_000);
    }

    private void write(int items) {
        for (int i = 0; i < items; i++) {
            cluster.end(Requests.put(TABLE, TestItems.item("a", "k" + ++writes)));
        }
    }

    private void rollOver() {
        cluster.streams.endShards(TABLE);
        cluster.streams.noteShards(TABLE);
    }

    private List<Shard> shards() {
        return cluster.run(
                        new DescribeStreamRequest(arn, 100, Optional.empty(), Optional.empty()),
                        DescribeStreamResponse.class)
                .streamDescription()
                .shards();
    }

    private GetShardIteratorRequest at(Shard shard, ShardIteratorType type, String number) {
        return new GetShardIteratorRequest(
                arn,
                shard.shardId(),
                type,
                Optional.of(number).filter(n -> !n.isEmpty()),
                OptionalLong.empty());
    }

    private String iterator(GetShardIteratorRequest request) {
        return cluster.run(request, GetShardIteratorResponse.class).shardIterator();
    }

    /** Reads one record a page, so that every iterator has to carry the form of the numbers. */
    private List<String> numbers(String first) {
        List<String> numbers = new ArrayList<>();
        Optional<String> next = Optional.of(first);
        while (next.isPresent()) {
            GetRecordsResponse page =
                    cluster.run(new GetRecordsRequest(next.get(), 1), GetRecordsResponse.class);
            page.records().forEach(record -> numbers.add(record.change().sequenceNumber()));
            next = page.nextShardIterator().filter(_ -> !page.records().isEmpty());
        }
        return numbers;
    }

    private List<String> numbers(GetShardIteratorRequest request) {
        return numbers(iterator(request));
    }

    private List<String> numbers(Shard shard) {
        return numbers(at(shard, TRIM_HORIZON, ""));
    }

    private static void assertRising(List<String> numbers) {
        assertThat(numbers).isSorted();
        assertThat(numbers.stream().map(BigInteger::new).toList()).isSorted();
    }

    @Test
    void aNumberIsValidInItsOwnShardOnly() {
        create(2);
        write(20);
        Shard one = shards().getFirst();
        Shard other = shards().getLast();
        List<String> its = new ArrayList<>(numbers(one));
        its.add(one.startingSequenceNumber());

        assertThat(numbers(at(one, AFTER_SEQUENCE_NUMBER, its.getFirst())))
                .isEqualTo(its.subList(1, its.size() - 1));
        assertThat(its)
                .allSatisfy(number ->
                        assertThat(cluster.refuse(at(other, AT_SEQUENCE_NUMBER, number)))
                                .isEqualTo(INVALID));
    }

    @Test
    void aNumberOfADeletedTableIsNotValidInItsSuccessor() {
        create(1);
        write(3);
        String number = numbers(shards().getFirst()).getFirst();
        cluster.end(new DeleteTableRequest(TABLE));
        cluster.nowMillis++;
        create(1);
        write(3);

        assertThat(cluster.refuse(at(shards().getFirst(), AFTER_SEQUENCE_NUMBER, number)))
                .isEqualTo(INVALID);
    }

    @Test
    void aNumberThatNoRecordHadIsRefused() {
        create(1);
        write(3);
        Shard shard = shards().getFirst();
        BigInteger first = new BigInteger(numbers(shard).getFirst());
        for (int power : List.of(0, 9, 10, 19)) {
            String number = first.add(BigInteger.TEN.pow(power)).toString();
            assertThat(cluster.refuse(at(shard, AFTER_SEQUENCE_NUMBER, number))).isEqualTo(INVALID);
        }
        assertThat(cluster.refuse(at(shard, AT_SEQUENCE_NUMBER, "100000000000000000003")))
                .isEqualTo(INVALID);
    }

    @Test
    void aPlainNumberThatTheShardHasNotReachedIsRefused() {
        createBelowLevelNine();
        Shard shard = shards().getFirst();
        assertThat(numbers(at(shard, AT_SEQUENCE_NUMBER, shard.startingSequenceNumber())))
                .isEmpty();
        write(3);
        String last = numbers(shard).getLast();

        assertThat(numbers(at(shard, AFTER_SEQUENCE_NUMBER, last))).isEmpty();
        String next = new BigInteger(last).add(BigInteger.ONE).toString();
        assertThat(cluster.refuse(at(shard, AFTER_SEQUENCE_NUMBER, next))).isEqualTo(INVALID);
    }

    @Test
    void aTrimmedNumberIsRefusedWhereRecordsThatItAsksForAreGone() {
        create(1);
        write(2);
        Shard shard = shards().getFirst();
        List<String> gone = numbers(shard);
        cluster.streams.trim();
        write(1);

        assertThat(cluster.refuse(at(shard, AFTER_SEQUENCE_NUMBER, gone.getFirst())))
                .isInstanceOf(ApiError.TrimmedDataAccess.class);
        assertThat(cluster.streams.waitsForUnresponsiveNodes).isTrue();
        assertThat(cluster.refuse(at(shard, AT_SEQUENCE_NUMBER, gone.getLast())))
                .isInstanceOf(ApiError.TrimmedDataAccess.class);
        assertThat(numbers(at(shard, AFTER_SEQUENCE_NUMBER, gone.getLast()))).hasSize(1);
    }

    @Test
    void aShardWithoutEntriesEndsAtItsStart() {
        create(1);
        cluster.streams.endEmpty(TABLE);
        Shard shard = shards().getFirst();

        assertThat(shard.endingSequenceNumber()).contains(shard.startingSequenceNumber());
        assertThat(numbers(at(shard, AT_SEQUENCE_NUMBER, shard.startingSequenceNumber())))
                .isEmpty();
        assertThat(numbers(at(shard, AFTER_SEQUENCE_NUMBER, shard.startingSequenceNumber())))
                .isEmpty();
    }

    @Test
    void belowLevelNineNumbersAndIteratorsAreThoseThatOlderNodesRead() {
        createBelowLevelNine();
        write(2);
        Shard shard = shards().getFirst();

        assertThat(numbers(shard)).hasSize(2).allMatch(number -> number.matches("1[0-9]{20}"));
        assertThat(Base64.getDecoder().decode(iterator(at(shard, TRIM_HORIZON, "")))[0])
                .isEqualTo((byte) 1);
    }

    @Test
    void recordsKeepTheirNumbersWhenTheLevelRisesAndLaterOnesSortAbove() {
        createBelowLevelNine();
        write(2);
        rollOver();
        write(2);
        List<Shard> before = shards();
        List<String> old = numbers(before.getLast());
        String held = iterator(at(before.getLast(), AFTER_SEQUENCE_NUMBER, old.getLast()));
        raiseLevel();
        write(2);

        assertThat(shards()).isEqualTo(before);
        List<String> resumed = numbers(at(before.getLast(), AT_SEQUENCE_NUMBER, old.getFirst()));
        assertThat(resumed).hasSize(4).startsWith(old.getFirst(), old.getLast());
        assertThat(resumed.subList(2, 4)).allMatch(number -> number.matches("2[0-9]{29}"));
        assertThat(numbers(held)).hasSize(2);

        rollOver();
        write(2);
        List<String> all = new ArrayList<>();
        for (Shard shard : shards()) {
            all.add(shard.startingSequenceNumber());
            all.addAll(numbers(shard));
            shard.endingSequenceNumber().ifPresent(all::add);
        }
        assertThat(all).hasSize(13);
        assertRising(all);
    }

    @Test
    void numbersRiseThoughALeadersClockIsBehindTheRiseOfTheLevel() {
        createBelowLevelNine();
        raiseLevel();
        write(1);
        cluster.streams.pass(-1_000);
        write(1);
        Shard shard = shards().getFirst();
        List<String> numbers = numbers(shard);

        assertRising(numbers);
        assertThat(numbers(at(shard, AFTER_SEQUENCE_NUMBER, numbers.getFirst())))
                .containsExactly(numbers.getLast());
    }
}
