package dev.stator.router.operations;

import static dev.stator.router.operations.TestItems.item;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.rules.Arns;
import dev.stator.api.shapes.CreateTableResponse;
import dev.stator.api.shapes.DescribeStreamResponse;
import dev.stator.api.shapes.GetRecordsResponse;
import dev.stator.api.shapes.GetShardIteratorResponse;
import dev.stator.api.shapes.ShardIteratorType;
import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableSettings;
import dev.stator.model.validation.ValueRules;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall.ApplyWrites;
import dev.stator.protocol.globaltables.RemoteCall.ListVersions;
import dev.stator.protocol.globaltables.RemoteCall.Target;
import dev.stator.protocol.items.KeyVersion;
import dev.stator.protocol.items.PartitionRequest.Finish;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.router.operations.globaltables.PurgeRequest;
import dev.stator.router.operations.globaltables.ReadItemsRequest;
import dev.stator.router.operations.globaltables.ReadItemsRequest.ItemsPage;
import dev.stator.router.operations.globaltables.RemoteRequest;
import dev.stator.router.operations.globaltables.RemoteResponse;
import dev.stator.router.operations.streams.DescribeStreamRequest;
import dev.stator.router.operations.streams.GetRecordsRequest;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The calls that carry a global table's items between regions. */
class ReplicatedWritesTest {
    private static final String TABLE = "global";
    private static final Target TARGET = new Target(FakeCluster.ACCOUNT, TABLE, "theirs", "ours");
    private static final Version PUT = new Version(5, "there", false);
    private static final Version DELETE = new Version(5, "there", true);

    private final FakeCluster cluster = new FakeCluster();

    ReplicatedWritesTest() {
        cluster.run(
                Requests.createTable(TABLE, "a:S").keySchema(Requests.schema("a")).build(),
                CreateTableResponse.class);
        round(0);
    }

    private void round(long round) {
        var replicas =
                List.of(
                        new GlobalTable.Replica("there", "theirs", GlobalTable.Status.ACTIVE),
                        new GlobalTable.Replica("here", "ours", GlobalTable.Status.CREATING));
        cluster.redefine(
                TABLE,
                cluster.descriptor(TABLE)
                        .settings()
                        .withStream(
                                new TableSettings.Stream(
                                        true, StreamViewType.KEYS_ONLY, "2030-01-01T00:00:00.000"))
                        .withGlobal(new GlobalTable("here", 1, round, replicas)));
    }

    private static PlacementKey key(String a) {
        return PlacementKey.of(new AttributeValue.S(a));
    }

    private static VersionedItem put(String a) {
        return new VersionedItem(key(a), PUT, Optional.of(item("a", a)), 0);
    }

    private static VersionedItem delete(String a) {
        return new VersionedItem(key(a), DELETE, Optional.empty(), 0);
    }

    private static RemoteRequest applying(long round, List<VersionedItem> items) {
        return new RemoteRequest("there", new ApplyWrites(TARGET, round, items, false));
    }

    private int apply(List<VersionedItem> items) {
        return ((RemoteAnswer.Applied)
                        cluster.run(applying(0, items), RemoteResponse.class).answer())
                .changed();
    }

    private List<VersionedItem> read(KeyRange range) {
        List<VersionedItem> all = new ArrayList<>();
        for (Optional<PlacementKey> next = Optional.of(range.from()); next.isPresent(); ) {
            KeyRange rest = new KeyRange(next.get(), range.to());
            ItemsPage page =
                    cluster.run(new ReadItemsRequest(TABLE, "ours", rest), ItemsPage.class);
            assertThat(
                            cluster.run(
                                            new RemoteRequest(
                                                    "there", new ListVersions(TARGET, rest)),
                                            RemoteResponse.class)
                                    .answer())
                    .isEqualTo(
                            new RemoteAnswer.Versions(
                                    page.items().stream().map(VersionedItem::keyVersion).toList(),
                                    page.next()));
            all.addAll(page.items());
            next = page.next();
        }
        return all;
    }

    @Test
    void writesAreAppliedOnceAndListedInKeyOrderOverAllPartitions() {
        List<VersionedItem> writes =
                IntStream.range(0, ApplyWrites.ITEMS_MAX)
                        .mapToObj(i -> i % 2 == 0 ? put("k" + i) : delete("k" + i))
                        .sorted((one, other) -> one.key().compareTo(other.key()))
                        .toList();

        assertThat(apply(writes)).isEqualTo(writes.size());
        assertThat(apply(writes)).isZero();
        assertThat(apply(List.of())).isZero();
        assertThat(read(KeyRange.ALL)).isEqualTo(writes);
        assertThat(read(new KeyRange(writes.get(100).key(), writes.get(700).key())))
                .isEqualTo(writes.subList(100, 700));
        assertThat(read(new KeyRange(key("k1"), key("k1")))).isEmpty();
        assertThat(cluster.table(TABLE).items()).hasSize(writes.size() / 2);
    }

    @Test
    void onlyTheNamedReplicasOfTheCallersRegionAndAccountAreServed() {
        for (Target target :
                List.of(
                        new Target(FakeCluster.ACCOUNT, TABLE, "former", "ours"),
                        new Target(FakeCluster.ACCOUNT, TABLE, "theirs", "former"),
                        new Target(FakeCluster.ACCOUNT, "other", "theirs", "ours"))) {
            assertThat(
                            cluster.refuse(
                                    new RemoteRequest(
                                            "there", new ListVersions(target, KeyRange.ALL))))
                    .isInstanceOf(ApiError.ResourceNotFound.class);
        }
        assertThat(
                        cluster.refuse(
                                new RemoteRequest("third", new ListVersions(TARGET, KeyRange.ALL))))
                .isInstanceOf(ApiError.ResourceNotFound.class);
        assertThat(
                        cluster.refuse(
                                new RemoteRequest(
                                        "there",
                                        new ListVersions(
                                                new Target("1", TABLE, "theirs", "ours"),
                                                KeyRange.ALL))))
                .isInstanceOf(ApiError.AccessDenied.class);
        assertThat(cluster.refuse(new ReadItemsRequest(TABLE, "former", KeyRange.ALL)))
                .isInstanceOf(ApiError.ResourceNotFound.class);
        assertThat(cluster.refuse(new PurgeRequest(TABLE, "former", List.of())))
                .isInstanceOf(ApiError.ResourceNotFound.class);

        cluster.redefine(TABLE, cluster.descriptor(TABLE).settings().withGlobal(null));
        assertThat(cluster.refuse(applying(0, List.of(put("k")))))
                .isInstanceOf(ApiError.ResourceNotFound.class);
    }

    @Test
    void aCallWithAnyMalformedWriteChangesNothing() {
        AttributeValue deep = new AttributeValue.S("");
        for (int i = 0; i < ValueRules.MAX_LEVELS; i++) {
            deep = new AttributeValue.L(List.of(deep));
        }
        Function<Item, VersionedItem> ofItem =
                item -> new VersionedItem(key("k"), PUT, Optional.of(item), 0);
        Function<Version, VersionedItem> ofVersion =
                version -> new VersionedItem(key("k"), version, Optional.empty(), 0);
        Function<PlacementKey, VersionedItem> ofKey =
                key -> new VersionedItem(key, DELETE, Optional.empty(), 0);
        PlacementKey tooLong = new PlacementKey(Bytes.wrap(new byte[9_000]));

        for (VersionedItem malformed :
                List.of(
                        ofItem.apply(item("a", "other")),
                        ofItem.apply(item("b", "k")),
                        ofItem.apply(item("a", "k", "b", deep)),
                        ofItem.apply(item("a", "k", "b", "x".repeat(ItemSize.MAX_ITEM_BYTES))),
                        ofVersion.apply(PUT),
                        ofVersion.apply(new Version(Long.MAX_VALUE, "there", true)),
                        ofVersion.apply(new Version(-1, "there", true)),
                        ofVersion.apply(new Version(5, "", true)),
                        ofVersion.apply(new Version(5, "x".repeat(65), true)),
                        ofKey.apply(PlacementKey.FIRST),
                        ofKey.apply(PlacementKey.atHash(7)),
                        ofKey.apply(key("k").next()),
                        ofKey.apply(key("")),
                        ofKey.apply(PlacementKey.of(TestItems.n("1"))),
                        ofKey.apply(tooLong),
                        new VersionedItem(key("k"), DELETE, Optional.empty(), -1),
                        new VersionedItem(key("k"), PUT, put("k").item(), 1))) {
            assertThat(cluster.refuse(applying(0, List.of(put("good"), malformed))))
                    .isInstanceOf(ApiError.Validation.class);
        }
        assertThat(cluster.refuse(applying(-1, List.of(put("k")))))
                .isInstanceOf(ApiError.Validation.class);
        assertThat(
                        cluster.refuse(
                                applying(
                                        0,
                                        Collections.nCopies(ApplyWrites.ITEMS_MAX + 1, put("k")))))
                .isInstanceOf(ApiError.Validation.class);
        assertThat(
                        cluster.refuse(
                                new RemoteRequest(
                                        "there",
                                        new ListVersions(TARGET, new KeyRange(tooLong, null)))))
                .isInstanceOf(ApiError.Validation.class);
        assertThat(read(KeyRange.ALL)).isEmpty();
    }

    @Test
    void damagedKeysOfTombstonesAreRefusedOrAreOtherKeys() {
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            byte[] bytes =
                    PlacementKey.of(i % 2 == 0 ? TestItems.n("-12.5e7") : TestItems.value("text"))
                            .bytes()
                            .unsafeArray()
                            .clone();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            var write =
                    new VersionedItem(
                            new PlacementKey(Bytes.wrap(bytes)), DELETE, Optional.empty(), 0);

            if (cluster.end(applying(0, List.of(write))) instanceof FakeCluster.Ending.Answer) {
                assertThat(write.key()).isEqualTo(key("text"));
            }
        }
    }

    @Test
    void aCallFailsUnlessAllItsWritesAreStored() {
        cluster.undecided.add(key("b"));
        assertThat(cluster.refuse(applying(0, List.of(put("a"), put("b")))))
                .isEqualTo(FakeCluster.UNKNOWN);

        round(2);
        assertThat(cluster.refuse(applying(0, List.of(put("a")))))
                .isEqualTo(ApplyWrites.OUTDATED_ROUND);
    }

    @Test
    void aWriteToAPreparedItemIsRetriedUntilTheTransactionEnds() {
        var intent =
                new TransactionIntent(
                        new TransactionId(1, 1), "id", FakeCluster.NOW_MILLIS * 1_000);
        cluster.call(
                TABLE,
                key("a"),
                new Prepare(key("a"), intent, Optional.empty(), Optional.empty(), false, false));
        cluster.whilePaused =
                () -> cluster.call(TABLE, key("a"), new Finish(key("a"), intent.id(), true));

        assertThat(apply(List.of(put("a"), put("b")))).isEqualTo(2);
    }

    @Test
    void aPurgeRemovesOnlyOldTombstones() {
        VersionedItem young = new VersionedItem(key("c"), DELETE, Optional.empty(), 1);
        apply(List.of(delete("a"), put("b"), young));
        round(GlobalTable.TOMBSTONE_ROUNDS);
        List<KeyVersion> all = read(KeyRange.ALL).stream().map(VersionedItem::keyVersion).toList();

        assertThat(
                        cluster.run(new PurgeRequest(TABLE, "ours", all), PurgeRequest.Purged.class)
                                .count())
                .isOne();
        assertThat(read(KeyRange.ALL)).containsExactlyInAnyOrder(put("b"), young);
    }

    @Test
    void theSenderReadsLocalWritesWithFullItemsInPagesThatFitACall() {
        String arn =
                Arns.arn(FakeCluster.REGION, FakeCluster.ACCOUNT, TABLE)
                        + "/stream/2030-01-01T00:00:00.000";
        Item large = item("a", "k", "b", "x".repeat(400_000));
        apply(List.of(put("k")));
        IntStream.range(0, 3).forEach(_ -> cluster.put(TABLE, large));
        List<Integer> pages = new ArrayList<>();
        int records = 0;

        for (var shard :
                cluster.run(
                                new DescribeStreamRequest(
                                        arn, 100, Optional.empty(), Optional.empty()),
                                DescribeStreamResponse.class)
                        .streamDescription()
                        .shards()) {
            String iterator =
                    cluster.run(
                                    new GetShardIteratorRequest(
                                            arn,
                                            shard.shardId(),
                                            ShardIteratorType.TRIM_HORIZON,
                                            Optional.empty(),
                                            OptionalLong.empty()),
                                    GetShardIteratorResponse.class)
                            .shardIterator();
            records +=
                    cluster.run(new GetRecordsRequest(iterator, 10), GetRecordsResponse.class)
                            .records()
                            .size();
            cluster.streams.forget();
            for (int i = 0; i < 3; i++) {
                var page =
                        cluster.run(
                                new GetRecordsRequest(iterator, 10, 0, 8 << 20, true),
                                GetRecordsResponse.class);
                assertThat(page.writes())
                        .allMatch(write ->
                                write.write().orElseThrow().item().equals(Optional.of(large)));
                pages.add(page.writes().size());
                iterator = page.nextShardIterator().orElseThrow();
            }
        }

        assertThat(records).isEqualTo(2);
        assertThat(pages).filteredOn(size -> size > 0).containsExactly(2, 1);
    }
}
