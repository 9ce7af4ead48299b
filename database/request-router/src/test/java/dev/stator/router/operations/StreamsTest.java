package dev.stator.router.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.CreateTableResponse;
import dev.stator.api.shapes.DescribeStreamResponse;
import dev.stator.api.shapes.GetRecordsResponse;
import dev.stator.api.shapes.GetShardIteratorResponse;
import dev.stator.api.shapes.ListStreamsResponse;
import dev.stator.api.shapes.ShardIteratorType;
import dev.stator.api.shapes.StreamDescription;
import dev.stator.api.shapes.StreamDescription.Shard;
import dev.stator.api.shapes.StreamRecord;
import dev.stator.api.shapes.StreamRecord.EventName;
import dev.stator.api.shapes.StreamSpecification;
import dev.stator.api.shapes.TableDescription;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.api.shapes.UpdateTableResponse;
import dev.stator.api.shapes.WriteReturns;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.StreamViewType;
import dev.stator.router.operations.streams.DescribeStreamRequest;
import dev.stator.router.operations.streams.GetRecordsRequest;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import dev.stator.router.operations.streams.ListStreamsRequest;
import dev.stator.router.operations.tables.DeleteTableRequest;
import dev.stator.router.operations.tables.DescribeTableRequest;
import dev.stator.router.operations.tables.UpdateTableRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Streams from their beginning to their end, as clients read them. */
class StreamsTest {
    private static final String TABLE = "streamed";
    private static final String INVALID = "One or more parameter values were invalid: ";
    private static final Item KEY = TestItems.item("a", "k");

    private final FakeCluster cluster = new FakeCluster();

    private static TableOptions streaming(Optional<StreamViewType> viewType) {
        return new TableOptions(
                Optional.of(new StreamSpecification(viewType.isPresent(), viewType)),
                Optional.empty(),
                Optional.empty(),
                Map.of());
    }

    /** Makes a table with one partition; returns the ARN of its stream. */
    private String create(StreamViewType viewType) {
        cluster.partitionsPerTable = 1;
        return createAsItIs(TABLE, viewType);
    }

    private String createAsItIs(String table, StreamViewType viewType) {
        TableDescription made =
                cluster.run(
                                Requests.createTable(table, "a:S")
                                        .keySchema(Requests.schema("a"))
                                        .options(streaming(Optional.of(viewType)))
                                        .build(),
                                CreateTableResponse.class)
                        .tableDescription();
        assertThat(made.streamSpecification())
                .contains(new StreamSpecification(true, Optional.of(viewType)));
        return made.latestStreamArn().orElseThrow();
    }

    private static UpdateTableRequest update(
            Optional<BillingMode> mode, Optional<StreamViewType> viewType) {
        return new UpdateTableRequest(
                TABLE,
                Optional.empty(),
                mode,
                ThroughputSettings.NONE,
                Optional.empty(),
                streaming(viewType),
                List.of(),
                List.of(),
                Optional.empty());
    }

    private void set(Optional<StreamViewType> viewType) {
        cluster.run(update(Optional.empty(), viewType), UpdateTableResponse.class);
    }

    private void put(Object... namesAndValues) {
        cluster.end(Requests.put(TABLE, TestItems.item(namesAndValues)));
    }

    private StreamDescription describe(String arn, int limit, Optional<String> after) {
        return cluster.run(
                        new DescribeStreamRequest(arn, limit, after, Optional.empty()),
                        DescribeStreamResponse.class)
                .streamDescription();
    }

    private Shard shard(String arn) {
        return describe(arn, 100, Optional.empty()).shards().getFirst();
    }

    private static GetShardIteratorRequest at(
            String arn, String shardId, ShardIteratorType type, Optional<String> number) {
        return new GetShardIteratorRequest(arn, shardId, type, number, OptionalLong.empty());
    }

    private String iterator(String arn, ShardIteratorType type, Optional<String> number) {
        return cluster.run(
                        at(arn, shard(arn).shardId(), type, number), GetShardIteratorResponse.class)
                .shardIterator();
    }

    private String iterator(String arn, ShardIteratorType type) {
        return iterator(arn, type, Optional.empty());
    }

    private GetRecordsResponse read(String iterator, int limit) {
        return cluster.run(new GetRecordsRequest(iterator, limit), GetRecordsResponse.class);
    }

    private List<StreamRecord> records(String arn) {
        return read(iterator(arn, ShardIteratorType.TRIM_HORIZON), 1_000).records();
    }

    private static List<String> numbers(List<StreamRecord> records) {
        return records.stream().map(record -> record.change().sequenceNumber()).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "KEYS_ONLY, false, false, 2",
        "NEW_IMAGE, true, false, 8",
        "OLD_IMAGE, false, true, 8",
        "NEW_AND_OLD_IMAGES, true, true, 14"
    })
    void recordsHoldWhatTheViewTypeSays(
            StreamViewType viewType, boolean newImage, boolean oldImage, long bytes) {
        String arn = create(viewType);
        put("a", "k", "v", "one");
        put("a", "k", "v", "two");
        cluster.end(Requests.delete(TABLE, KEY, WriteReturns.NONE));

        List<StreamRecord> records = records(arn);

        assertThat(records)
                .extracting(StreamRecord::eventName)
                .containsExactly(EventName.INSERT, EventName.MODIFY, EventName.REMOVE);
        StreamRecord.Change change = records.get(1).change();
        assertThat(change.images().keys()).isEqualTo(KEY);
        assertThat(change.images().newImage())
                .isEqualTo(
                        newImage
                                ? Optional.of(TestItems.item("a", "k", "v", "two"))
                                : Optional.empty());
        assertThat(change.images().oldImage())
                .isEqualTo(
                        oldImage
                                ? Optional.of(TestItems.item("a", "k", "v", "one"))
                                : Optional.empty());
        assertThat(change.viewType()).isEqualTo(viewType);
        assertThat(change.sizeBytes()).isEqualTo(bytes);
        assertThat(change.createdAtSeconds()).isEqualTo(FakeCluster.NOW_MILLIS / 1_000);
        assertThat(records).extracting(StreamRecord::eventId).doesNotHaveDuplicates();
        assertThat(records.getFirst().eventId()).matches("[0-9a-f]{32}");
        assertThat(records(arn)).isEqualTo(records);
    }

    @Test
    void aWriteThatChangesNothingMakesNoRecord() {
        String arn = create(StreamViewType.KEYS_ONLY);
        put("a", "k", "v", 1);
        put("a", "k", "v", 1);
        cluster.end(Requests.delete(TABLE, TestItems.item("a", "absent"), WriteReturns.NONE));

        assertThat(records(arn)).hasSize(1);
    }

    @Test
    void aControlPlaneOfAnOlderVersionIsAskedForTheWholeStream() {
        String arn = create(StreamViewType.KEYS_ONLY);
        put("a", "k");
        cluster.isOlder = true;

        assertThat(records(arn)).hasSize(1);
    }

    @Test
    void pagesFollowEachOtherWithoutTheControlPlane() {
        String arn = create(StreamViewType.KEYS_ONLY);
        for (int i = 0; i < 5; i++) {
            put("a", "k" + i);
        }
        String iterator = iterator(arn, ShardIteratorType.TRIM_HORIZON);
        int described = cluster.streams.descriptions;
        List<String> numbers = new ArrayList<>();
        for (int page = 0; page < 4; page++) {
            GetRecordsResponse read = read(iterator, 2);
            numbers.addAll(numbers(read.records()));
            iterator = read.nextShardIterator().orElseThrow();
        }

        assertThat(numbers).hasSize(5).isSorted().doesNotHaveDuplicates();
        assertThat(numbers).allMatch(number -> number.length() == 30);
        assertThat(cluster.streams.descriptions).isEqualTo(described);
    }

    @Test
    void aPageHoldsAMegabyte() {
        String arn = create(StreamViewType.NEW_IMAGE);
        for (int i = 0; i < 4; i++) {
            put("a", "k" + i, "v", "x".repeat(300 * 1_024));
        }
        cluster.streams.forget();

        GetRecordsResponse first = read(iterator(arn, ShardIteratorType.TRIM_HORIZON), 1_000);

        assertThat(first.records()).hasSize(3);
        assertThat(read(first.nextShardIterator().orElseThrow(), 1_000).records()).hasSize(1);
    }

    @Test
    void readersBeginWhereTheyAsk() {
        String arn = create(StreamViewType.KEYS_ONLY);
        put("a", "1");
        put("a", "2");
        put("a", "3");
        List<String> numbers = numbers(records(arn));
        String latest = iterator(arn, ShardIteratorType.LATEST);
        put("a", "4");
        Optional<String> second = Optional.of(numbers.get(1));

        assertThat(read(latest, 1_000).records())
                .extracting(record -> record.change().images().keys())
                .containsExactly(TestItems.item("a", "4"));
        assertThat(
                        numbers(
                                read(iterator(arn, ShardIteratorType.AT_SEQUENCE_NUMBER, second), 2)
                                        .records()))
                .containsExactly(numbers.get(1), numbers.get(2));
        assertThat(
                        numbers(
                                read(
                                                iterator(
                                                        arn,
                                                        ShardIteratorType.AFTER_SEQUENCE_NUMBER,
                                                        second),
                                                1)
                                        .records()))
                .containsExactly(numbers.get(2));
        assertThat(
                        read(
                                        iterator(
                                                arn,
                                                ShardIteratorType.AT_SEQUENCE_NUMBER,
                                                Optional.of(shard(arn).startingSequenceNumber())),
                                        1_000)
                                .records())
                .hasSize(4);
    }

    @Test
    void readersMayBeginAtATime() {
        String arn = create(StreamViewType.KEYS_ONLY);
        put("a", "1");
        String shard = shard(arn).shardId();
        List<Integer> found = new ArrayList<>();
        for (long millis : List.of(FakeCluster.NOW_MILLIS, FakeCluster.NOW_MILLIS + 1_000)) {
            GetShardIteratorRequest request =
                    new GetShardIteratorRequest(
                            arn,
                            shard,
                            ShardIteratorType.AT_TIMESTAMP,
                            Optional.empty(),
                            OptionalLong.of(millis));
            String iterator = cluster.run(request, GetShardIteratorResponse.class).shardIterator();
            found.add(read(iterator, 1_000).records().size());
        }

        assertThat(found).containsExactly(1, 0);
    }

    @Test
    void recordsFromBeforeTheTimeCountForNoLimit() {
        String arn = create(StreamViewType.KEYS_ONLY);
        put("a", "1");
        put("a", "2");
        cluster.streams.pass(1_000);
        put("a", "3");
        put("a", "4");
        GetShardIteratorRequest request =
                new GetShardIteratorRequest(
                        arn,
                        shard(arn).shardId(),
                        ShardIteratorType.AT_TIMESTAMP,
                        Optional.empty(),
                        OptionalLong.of(FakeCluster.NOW_MILLIS + 1_000));
        String iterator = cluster.run(request, GetShardIteratorResponse.class).shardIterator();

        GetRecordsResponse first = read(iterator, 1);
        assertThat(first.records()).hasSize(1);
        GetRecordsResponse second = read(first.nextShardIterator().orElseThrow(), 1);
        assertThat(second.records()).hasSize(1).doesNotContainAnyElementsOf(first.records());
        assertThat(read(second.nextShardIterator().orElseThrow(), 1).records()).isEmpty();
    }

    @Test
    void aDisabledStreamIsReadToItsEnd() {
        String old = create(StreamViewType.KEYS_ONLY);
        put("a", "1");
        String open = iterator(old, ShardIteratorType.TRIM_HORIZON);
        set(Optional.empty());
        put("a", "2");
        set(Optional.of(StreamViewType.NEW_IMAGE));
        put("a", "3");

        StreamDescription described = describe(old, 100, Optional.empty());
        assertThat(described.settings().status()).isEqualTo(StreamDescription.Status.DISABLED);
        assertThat(described.shards().getFirst().endingSequenceNumber()).isPresent();
        GetRecordsResponse last = read(open, 1_000);
        assertThat(last.records()).hasSize(1);
        assertThat(last.nextShardIterator()).isEmpty();
        assertThat(read(iterator(old, ShardIteratorType.LATEST), 1_000))
                .isEqualTo(new GetRecordsResponse(List.of(), Optional.empty()));

        TableDescription table =
                cluster.run(new DescribeTableRequest(TABLE), DescribeTableRequest.Response.class)
                        .table();
        String renewed = table.latestStreamArn().orElseThrow();
        assertThat(renewed).isNotEqualTo(old).endsWith(table.latestStreamLabel().orElseThrow());
        assertThat(records(renewed))
                .extracting(record -> record.change().images().newImage())
                .containsExactly(Optional.of(TestItems.item("a", "3")));
    }

    @Test
    void theStreamOfADeletedTableCanBeReadOn() {
        String arn = create(StreamViewType.KEYS_ONLY);
        put("a", "1");
        cluster.end(new DeleteTableRequest(TABLE));

        GetRecordsResponse read = read(iterator(arn, ShardIteratorType.TRIM_HORIZON), 1_000);

        assertThat(read.records()).hasSize(1);
        assertThat(read.nextShardIterator()).isEmpty();
    }

    @Test
    void whoAsksForTheOldestRecordsGetsThoseThatAreLeft() {
        String arn = create(StreamViewType.KEYS_ONLY);
        put("a", "1");
        String first = numbers(records(arn)).getFirst();
        String oldest = iterator(arn, ShardIteratorType.TRIM_HORIZON);
        String exact = iterator(arn, ShardIteratorType.AT_SEQUENCE_NUMBER, Optional.of(first));
        cluster.streams.trim();
        put("a", "2");

        GetRecordsResponse left = read(iterator(arn, ShardIteratorType.TRIM_HORIZON), 1_000);

        assertThat(left.records())
                .extracting(record -> record.change().images().keys())
                .containsExactly(TestItems.item("a", "2"));
        assertThat(read(left.nextShardIterator().orElseThrow(), 1_000).records()).isEmpty();
        assertThat(List.of(exact, oldest))
                .as("iterators from before the loss")
                .map(iterator -> cluster.refuse(new GetRecordsRequest(iterator, 1)))
                .hasOnlyElementsOfType(ApiError.TrimmedDataAccess.class);
    }

    @Test
    void aReaderWithAPositionIsNotifiedOfRecordsThatWereLostBehindItAndOfNoOthers() {
        String arn = create(StreamViewType.KEYS_ONLY);
        put("a", "1");
        GetRecordsResponse first = read(iterator(arn, ShardIteratorType.TRIM_HORIZON), 1);
        Optional<String> number = Optional.of(numbers(first.records()).getFirst());
        List<String> behind =
                List.of(
                        first.nextShardIterator().orElseThrow(),
                        iterator(arn, ShardIteratorType.LATEST),
                        iterator(arn, ShardIteratorType.AFTER_SEQUENCE_NUMBER, number));
        cluster.streams.trim();
        put("a", "2");
        cluster.streams.forget();
        assertThat(behind).allMatch(iterator -> read(iterator, 1).records().size() == 1);

        cluster.streams.trim();

        assertThat(behind)
                .map(iterator -> cluster.refuse(new GetRecordsRequest(iterator, 1)))
                .hasOnlyElementsOfType(ApiError.TrimmedDataAccess.class);
    }

    @Test
    void aReaderThatHasCaughtUpWithoutARecordIsNotifiedOfRecordsThatWereLostSince() {
        String arn = create(StreamViewType.KEYS_ONLY);
        put("a", "0");
        cluster.streams.trim();
        String iterator = iterator(arn, ShardIteratorType.TRIM_HORIZON);
        for (int polls = 0; polls < 2; polls++) {
            iterator = read(iterator, 1).nextShardIterator().orElseThrow();
        }
        put("a", "1");
        cluster.streams.trim();

        assertThat(cluster.refuse(new GetRecordsRequest(iterator, 1)))
                .isInstanceOf(ApiError.TrimmedDataAccess.class);
    }

    @Test
    void aTimeHoldsUntilTheFirstRecordAndNoLonger() {
        String arn = create(StreamViewType.KEYS_ONLY);
        GetShardIteratorRequest request =
                new GetShardIteratorRequest(
                        arn,
                        shard(arn).shardId(),
                        ShardIteratorType.AT_TIMESTAMP,
                        Optional.empty(),
                        OptionalLong.of(FakeCluster.NOW_MILLIS + 1_000));
        String begun = cluster.run(request, GetShardIteratorResponse.class).shardIterator();
        String next = read(begun, 10).nextShardIterator().orElseThrow();
        put("a", "early");
        cluster.streams.pass(1_000);
        put("a", "in time");
        cluster.streams.pass(-1_000); // As under a leader whose clock is behind.
        put("a", "later");

        assertThat(read(next, 10).records())
                .extracting(record -> record.change().images().keys())
                .containsExactly(TestItems.item("a", "in time"), TestItems.item("a", "later"));
    }

    @Test
    void aClosedShardDoesNotEndWithAPageThatLeavesItsLastRecordOut() {
        String arn = create(StreamViewType.NEW_IMAGE);
        for (int i = 0; i < 4; i++) {
            put("a", "k" + i, "v", "x".repeat(300 * 1_024));
        }
        set(Optional.empty());
        cluster.streams.forget();

        GetRecordsResponse first = read(iterator(arn, ShardIteratorType.TRIM_HORIZON), 1_000);
        GetRecordsResponse last = read(first.nextShardIterator().orElseThrow(), 1_000);

        assertThat(last.records()).hasSize(1);
        assertThat(last.nextShardIterator()).isEmpty();
    }

    @Test
    void anIteratorHoldsForAQuarterOfAnHour() {
        String iterator =
                iterator(create(StreamViewType.KEYS_ONLY), ShardIteratorType.TRIM_HORIZON);
        cluster.nowMillis += 15 * 60_000;
        String next = read(iterator, 1).nextShardIterator().orElseThrow();
        cluster.nowMillis++;

        assertThat(cluster.refuse(new GetRecordsRequest(iterator, 1)))
                .isEqualTo(new ApiError.ExpiredIterator("Shard iterator has expired"));
        assertThat(read(next, 1).records()).isEmpty();
    }

    @Test
    void whatIsNoIteratorIsRefused() {
        String iterator =
                iterator(create(StreamViewType.KEYS_ONLY), ShardIteratorType.TRIM_HORIZON);
        for (String bad :
                List.of(
                        "",
                        "no-iterator",
                        iterator.substring(0, iterator.length() - 10),
                        "Z" + iterator.substring(1))) {
            assertThat(cluster.refuse(new GetRecordsRequest(bad, 1)))
                    .isEqualTo(new ApiError.Validation("Invalid ShardIterator"));
        }
        assertThat(cluster.refuse(new GetRecordsRequest(iterator, 1_001)).message())
                .isEqualTo(INVALID + "Limit should be less than or equal to 1000");
    }

    @Test
    void shardsArePaged() {
        cluster.partitionsPerTable = 5;
        String arn = createAsItIs(TABLE, StreamViewType.KEYS_ONLY);
        List<String> ids = new ArrayList<>();
        Optional<String> last = Optional.empty();
        int pages = 0;
        do {
            StreamDescription page = describe(arn, 2, last);
            page.shards().forEach(shard -> ids.add(shard.shardId()));
            last = page.lastEvaluatedShardId();
            pages++;
        } while (last.isPresent());

        assertThat(pages).isEqualTo(3);
        assertThat(ids).hasSize(5).doesNotHaveDuplicates().isSorted();
        assertThat(ids).allMatch(id -> id.matches("shardId-[0-9]{20}-[0-9a-f]{8}"));
        assertThat(
                        cluster.run(
                                        new DescribeStreamRequest(
                                                arn,
                                                100,
                                                Optional.empty(),
                                                Optional.of(ids.getFirst())),
                                        DescribeStreamResponse.class)
                                .streamDescription()
                                .shards())
                .isEmpty();
    }

    @Test
    void streamsAreListedInPages() {
        List<String> arns =
                List.of(
                        createAsItIs("one", StreamViewType.KEYS_ONLY),
                        createAsItIs("two", StreamViewType.KEYS_ONLY));

        ListStreamsResponse first = list(Optional.empty(), Optional.empty());
        ListStreamsResponse second = list(Optional.empty(), first.lastEvaluatedStreamArn());

        assertThat(first.lastEvaluatedStreamArn()).contains(arns.getFirst());
        assertThat(second.streams())
                .extracting(ListStreamsResponse.Stream::streamArn)
                .containsExactly(arns.getLast());
        assertThat(list(Optional.empty(), second.lastEvaluatedStreamArn()))
                .isEqualTo(new ListStreamsResponse(List.of(), Optional.empty()));
        assertThat(
                        list(
                                Optional.empty(),
                                Optional.of(arns.getFirst().replace(":aws:", ":aws-cn:"))))
                .isEqualTo(second);
        var ofOtherTable =
                new ListStreamsRequest(Optional.of("two"), first.lastEvaluatedStreamArn(), 1);
        assertThat(cluster.refuse(ofOtherTable).message())
                .endsWith("ExclusiveStartStreamArn provided is invalid: " + arns.getFirst());
        assertThat(list(Optional.of("two"), Optional.empty()).streams())
                .isEqualTo(second.streams());
        assertThat(list(Optional.of("none"), Optional.empty()).streams()).isEmpty();
    }

    private ListStreamsResponse list(Optional<String> table, Optional<String> after) {
        return cluster.run(new ListStreamsRequest(table, after, 1), ListStreamsResponse.class);
    }

    @ParameterizedTest
    @CsvSource({
        "TRIM_HORIZON, 100000000000000000001, , SequenceNumber should not be passed for this"
                + " iterator type",
        "TRIM_HORIZON, , 5, Timestamp should not be passed for this iterator type",
        "LATEST, 100000000000000000001, 5, Timestamp should not be passed for this iterator type",
        "AT_SEQUENCE_NUMBER, , 5, SequenceNumber cannot be null",
        "AFTER_SEQUENCE_NUMBER, , , SequenceNumber cannot be null",
        "AT_TIMESTAMP, 100000000000000000001, , Valid timestamp must be provided when the iterator"
                + " type is AT_TIMESTAMP",
        "AT_TIMESTAMP, 100000000000000000001, 5, SequenceNumber should not be passed for this"
                + " iterator type",
        "AT_TIMESTAMP, , 1800000000000, Timestamp parameter cannot be greater than the current"
                + " timestamp"
    })
    void membersMustFitTheTypeOfTheIterator(
            ShardIteratorType type, String number, Long millis, String message) {
        String arn = create(StreamViewType.KEYS_ONLY);
        GetShardIteratorRequest request =
                new GetShardIteratorRequest(
                        arn,
                        shard(arn).shardId(),
                        type,
                        Optional.ofNullable(number),
                        millis == null ? OptionalLong.empty() : OptionalLong.of(millis));

        assertThat(cluster.refuse(request).message()).isEqualTo(INVALID + message);
    }

    @Test
    void whatIsNotThereIsNotFound() {
        String arn = create(StreamViewType.KEYS_ONLY);
        String gone = arn.substring(0, arn.length() - 4) + ".999";
        String shard = shard(arn).shardId();

        assertThat(
                        cluster.refuse(
                                new DescribeStreamRequest(
                                        gone, 1, Optional.empty(), Optional.empty())))
                .isEqualTo(
                        new ApiError.ResourceNotFound(
                                "Requested resource not found: Stream: " + gone + " not found"));
        assertThat(cluster.refuse(at(gone, shard, ShardIteratorType.LATEST, Optional.empty())))
                .isEqualTo(
                        new ApiError.ResourceNotFound(
                                "Requested resource not found: Stream does not exist"));
        assertThat(cluster.refuse(at(arn, "shardId-x", ShardIteratorType.LATEST, Optional.of("1"))))
                .isEqualTo(
                        new ApiError.ResourceNotFound(
                                "Requested resource not found: Shard does not exist"));
        for (String number : List.of("1", "x".repeat(21), "1" + "0".repeat(20), "9".repeat(21))) {
            assertThat(
                            cluster.refuse(
                                    at(
                                            arn,
                                            shard,
                                            ShardIteratorType.AT_SEQUENCE_NUMBER,
                                            Optional.of(number))))
                    .isEqualTo(new ApiError.Validation("Invalid SequenceNumber for the shard"));
        }
    }

    @Test
    void onlyArnsOfStreamsInReachAreTaken() {
        String arn = create(StreamViewType.KEYS_ONLY);
        for (String bad :
                List.of(
                        "short",
                        arn.substring(0, arn.indexOf("/stream/")),
                        arn.replace("/stream/", "/index/"),
                        arn + "/x",
                        arn.replace("arn:aws:", "arn:aws-cn:"),
                        arn.replace(":dynamodb:", ":s3:"),
                        arn.replace(FakeCluster.REGION, "us-west-2"))) {
            assertThat(
                            cluster.refuse(
                                    new DescribeStreamRequest(
                                            bad, 1, Optional.empty(), Optional.empty())))
                    .as(bad)
                    .isEqualTo(new ApiError.Validation("Invalid StreamArn"));
        }
        String other = arn.replace(FakeCluster.ACCOUNT, "210987654321");
        assertThat(cluster.refuse(at(other, "shard", ShardIteratorType.LATEST, Optional.empty())))
                .isEqualTo(new ApiError.AccessDenied("Access is denied"));
    }

    @Test
    void aStreamIsEnabledAndDisabledOnce() {
        create(StreamViewType.KEYS_ONLY);

        assertThat(
                        cluster.refuse(
                                        update(
                                                Optional.empty(),
                                                Optional.of(StreamViewType.NEW_IMAGE)))
                                .message())
                .isEqualTo("Table already has an enabled stream: TableName: " + TABLE);
        set(Optional.empty());
        assertThat(cluster.refuse(update(Optional.empty(), Optional.empty())).message())
                .isEqualTo("Table has no stream to disable: TableName: " + TABLE);
    }

    @Test
    void aTableThatIsOnDemandMayBeSaidToBeSo() {
        create(StreamViewType.KEYS_ONLY);
        Optional<BillingMode> onDemand = Optional.of(BillingMode.PAY_PER_REQUEST);

        TableDescription table =
                cluster.run(update(onDemand, Optional.empty()), UpdateTableResponse.class)
                        .tableDescription();

        assertThat(table.streamSpecification()).isEmpty();
    }
}
