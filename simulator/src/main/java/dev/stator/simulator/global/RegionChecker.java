package dev.stator.simulator.global;

import dev.stator.api.shapes.DescribeStreamResponse;
import dev.stator.api.shapes.GetRecordsResponse;
import dev.stator.api.shapes.GetShardIteratorResponse;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.ScanResponse;
import dev.stator.api.shapes.SearchVectorsResponse;
import dev.stator.api.shapes.ShardIteratorType;
import dev.stator.api.shapes.StreamDescription;
import dev.stator.api.shapes.StreamRecord;
import dev.stator.model.Item;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.router.operations.queries.ScanRequest;
import dev.stator.router.operations.streams.DescribeStreamRequest;
import dev.stator.router.operations.streams.GetRecordsRequest;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import dev.stator.router.operations.tables.DescribeTableRequest;
import dev.stator.simulator.check.IndexChecker;
import dev.stator.simulator.check.LocalIndexChecker;
import dev.stator.simulator.check.PreparedItemsChecker;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.check.ReferenceSearch;
import dev.stator.simulator.check.ReplicasEqualChecker;
import dev.stator.simulator.check.StreamChecker;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.engine.Coroutine;
import dev.stator.simulator.workload.Embeddings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Reads an idle region, and checks its table, indexes and stream against its log. */
record RegionChecker(Script script, Region region) {
    /** This many empty pages in a row mean that an open shard has been read to its end. */
    private static final int EMPTY_PAGES = 10;

    /** A shard that is just ending gives no records until its successor is listed. */
    private static final long EMPTY_PAGE_NANOS = 30 * Script.MILLIS;

    void check() {
        SimulatedCluster cluster = region.cluster();
        script.untilNone(() -> PreparedItemsChecker.held(cluster, groups()));
        region.replica.checkAcknowledged();
        script.untilNone(this::wrongItems);
        if (region.keepsStreams()) {
            script.until("the stream of " + region.name + " is at rest", this::checkStream);
        }
        List<ReplicaDescriptor> groups = new ArrayList<>();
        script.untilNone(() -> {
            groups.clear();
            groups.addAll(groups());
            return ReplicasEqualChecker.lagging(cluster, groups);
        });
        new ReplicasEqualChecker(script.violations()).check(cluster, groups);
        new LocalIndexChecker(script.violations()).check(cluster, groups);
    }

    private TableDescriptor table() {
        Optional<TableDescriptor> table = region.table();
        if (table.isEmpty()) {
            script.violations()
                    .add(Property.REPLICAS_OF_REGIONS, region.name + " has lost its table");
            throw new Coroutine.StoppedException();
        }
        return table.get();
    }

    private List<ReplicaDescriptor> groups() {
        script.until(
                "all nodes of " + region.name + " know the table",
                () -> region.cluster().findTable(Region.TABLE).isPresent());
        return SimulatedCluster.groupsOf(region.cluster().findTable(Region.TABLE).orElseThrow())
                .stream()
                .map(region.cluster()::withCurrentMembers)
                .toList();
    }

    /** Items may expire meanwhile, so a difference counts only if it lasts. */
    private Optional<String> wrongItems() {
        TableDescriptor table = table();
        List<Item> items = scan(new RangeRead.Builder().consistentRead(true));
        if (!items.equals(region.replica.log().items())) {
            return Optional.of(
                    "a scan in %s gives other items than its log has".formatted(region.name));
        }
        for (ReferenceSearch search : Embeddings.searchesOf(table)) {
            Optional<String> error =
                    search.errorOf(
                            region.ask(search.request(Region.TABLE), SearchVectorsResponse.class),
                            items);
            if (error.isPresent()) {
                return Optional.of("in " + region.name + ", " + error.get());
            }
        }
        List<SecondaryIndex> indexes = new ArrayList<>(table.schema().localIndexes());
        indexes.addAll(table.schema().globalSecondaryIndexes());
        return indexes.stream()
                .filter(index ->
                        !IndexChecker.agree(
                                new IndexEntries(table.key(), index),
                                items,
                                scan(new RangeRead.Builder().indexName(index.name()))))
                .findFirst()
                .map(index ->
                        "%s in %s does not agree with the table"
                                .formatted(index.name(), region.name));
    }

    private List<Item> scan(RangeRead.Builder read) {
        List<Item> items = new ArrayList<>();
        Optional<Item> next;
        do {
            ScanResponse page =
                    region.ask(
                            new ScanRequest(
                                    Region.TABLE,
                                    OptionalInt.empty(),
                                    OptionalInt.empty(),
                                    read.build()),
                            ScanResponse.class);
            page.items().ifPresent(items::addAll);
            next = page.lastEvaluatedKey();
            next.ifPresent(read::exclusiveStartKey);
        } while (next.isPresent());
        return items;
    }

    /** Returns false if an item has expired during the reading, and nothing was checked. */
    private boolean checkStream() {
        TableDescriptor table = table();
        List<StoreWrite> writes = List.copyOf(region.replica.log().itemWrites);
        String arn =
                region.ask(
                                new DescribeTableRequest(Region.TABLE),
                                DescribeTableRequest.Response.class)
                        .table()
                        .latestStreamArn()
                        .orElseThrow();
        List<StreamRecord> records = new ArrayList<>();
        read(arn, Optional.empty(), records);
        if (writes.size() != region.replica.log().itemWrites.size()) {
            return false;
        }
        StreamChecker checker = new StreamChecker(script.violations());
        writes.forEach(checker::committed);
        for (StreamRecord record : records) {
            StreamRecord.Images images = record.change().images();
            checker.checkRecord(
                    StoreKey.of(table.id().value(), table.key().placementKey(images.keys())),
                    images.oldImage(),
                    images.newImage());
        }
        writes.forEach(write -> checker.atEnd(write.key()));
        return true;
    }

    /** Reads the descendants of a shard, parents before their children. */
    private void read(String arn, Optional<String> parent, List<StreamRecord> records) {
        DescribeStreamResponse found =
                region.ask(
                        new DescribeStreamRequest(
                                arn, DescribeStreamRequest.MAX_LIMIT, Optional.empty(), parent),
                        DescribeStreamResponse.class);
        for (StreamDescription.Shard shard : found.streamDescription().shards()) {
            if (shard.parentShardId().equals(parent) && readShard(arn, shard.shardId(), records)) {
                read(arn, Optional.of(shard.shardId()), records);
            }
        }
    }

    /** Returns whether the shard has ended. */
    private boolean readShard(String arn, String shardId, List<StreamRecord> records) {
        Optional<String> iterator =
                Optional.of(
                        region.ask(
                                        new GetShardIteratorRequest(
                                                arn,
                                                shardId,
                                                ShardIteratorType.TRIM_HORIZON,
                                                Optional.empty(),
                                                OptionalLong.empty()),
                                        GetShardIteratorResponse.class)
                                .shardIterator());
        int emptyPages = 0;
        while (iterator.isPresent() && emptyPages < EMPTY_PAGES) {
            GetRecordsResponse page =
                    region.ask(
                            new GetRecordsRequest(iterator.get(), GetRecordsRequest.MAX_LIMIT),
                            GetRecordsResponse.class);
            records.addAll(page.records());
            emptyPages = page.records().isEmpty() ? emptyPages + 1 : 0;
            iterator = page.nextShardIterator();
            if (emptyPages > 1) {
                script.sleep(EMPTY_PAGE_NANOS);
            }
        }
        return iterator.isEmpty();
    }
}
