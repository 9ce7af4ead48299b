package dev.stator.simulator.workload;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.DescribeStreamResponse;
import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.GetShardIteratorResponse;
import dev.stator.api.shapes.KeysAndAttributes;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.ReturnValuesOnConditionCheckFailure;
import dev.stator.api.shapes.ShardIteratorType;
import dev.stator.api.shapes.StatementText;
import dev.stator.model.Item;
import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.items.BatchGetItemRequest;
import dev.stator.router.operations.queries.ScanRequest;
import dev.stator.router.operations.statements.BatchExecuteStatementRequest;
import dev.stator.router.operations.streams.DescribeStreamRequest;
import dev.stator.router.operations.streams.GetRecordsRequest;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import dev.stator.simulator.check.Permission;
import dev.stator.simulator.check.ReferencePolicy.User;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Draws the requests of users whom policies limit, each with the permissions that it needs by the
 * Service Authorization Reference. Every write creates an item that is never written again.
 */
final class UserRequests {
    private static final int PARTS_MAX = 3;
    private static final int FOREIGN_KEY_ONE_IN = 5;

    /**
     * @param isWritable whether the checkers of the table know items that are written once
     */
    record TargetTable(String name, String arn, boolean isSorted, boolean isWritable) {}

    /** What is allowed or denied as a whole: a request, or one statement of a PartiQL batch. */
    record RequestPart(List<Permission> needs, List<ApiCalls.Write> writes) {}

    /**
     * @param mayBeInvalid whether it is about an index or a shard that may be gone
     */
    record DrawnRequest(ApiRequest request, List<RequestPart> parts, boolean mayBeInvalid) {}

    private final Workload workload;
    private final SplittableRandom random;
    private final List<TargetTable> tables = new ArrayList<>();
    private final List<String> streams = new ArrayList<>();

    /**
     * The latest shard id and iterator that any user was given, by stream. The maps are never
     * iterated.
     */
    private final Map<String, String> shardIds = new HashMap<>();

    private final Map<String, String> iterators = new HashMap<>();

    UserRequests(Workload workload, SplittableRandom random) {
        this.workload = workload;
        this.random = random;
    }

    void add(TargetTable table) {
        tables.add(table);
    }

    void addStream(String arn) {
        streams.add(arn);
    }

    /** Removes tables and streams by their ARNs. */
    void removeIf(Predicate<String> isGone) {
        tables.removeIf(table -> isGone.test(table.arn()));
        streams.removeIf(isGone);
    }

    /** Returns nothing while no table is known. */
    Optional<DrawnRequest> draw(User user) {
        if (tables.isEmpty()) {
            return Optional.empty();
        }
        if (!streams.isEmpty() && random.nextInt(4) == 0) {
            return Optional.of(readStream(any(streams)));
        }
        TargetTable table = any(tables);
        return Optional.of(
                table.isWritable() && random.nextBoolean()
                        ? write(user, table)
                        : read(user, table));
    }

    /** Keeps what a later read of a stream needs. */
    void take(DrawnRequest drawn, ApiResponse response) {
        String stream = drawn.parts().getFirst().needs().getFirst().resource();
        switch (response) {
            case DescribeStreamResponse found when !found.streamDescription().shards().isEmpty() ->
                    shardIds.put(stream, any(found.streamDescription().shards()).shardId());
            case GetShardIteratorResponse found -> iterators.put(stream, found.shardIterator());
            default -> {}
        }
    }

    private <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private ItemKey newKey(User user, TargetTable table) {
        User of = random.nextInt(FOREIGN_KEY_ONE_IN) == 0 ? PolicyUsers.anyUser(random) : user;
        return new ItemKey(
                table.name(),
                PolicyUsers.keyOf(of, workload.newNumber()),
                table.isSorted() ? "own" : "");
    }

    /** Returns a key in this table, and some in any table that suits. */
    private List<ItemKey> newKeys(User user, TargetTable first, boolean areWritten) {
        List<TargetTable> among =
                tables.stream().filter(table -> table.isWritable() || !areWritten).toList();
        List<ItemKey> keys = new ArrayList<>(List.of(newKey(user, first)));
        for (int more = random.nextInt(PARTS_MAX); more > 0; more--) {
            keys.add(newKey(user, any(among)));
        }
        return keys;
    }

    private Permission permission(String action, List<ItemKey> ofOneTable) {
        String name = ofOneTable.getFirst().table();
        TargetTable table =
                tables.stream().filter(it -> it.name().equals(name)).findFirst().orElseThrow();
        return new Permission(
                action, table.arn(), ofOneTable.stream().map(ItemKey::partition).toList());
    }

    private static SequencedMap<String, List<ItemKey>> byTable(List<ItemKey> keys) {
        return keys.stream()
                .collect(
                        Collectors.groupingBy(
                                ItemKey::table, LinkedHashMap::new, Collectors.toList()));
    }

    /** A batch needs one permission for each table, with all its keys there. */
    private List<Permission> ofBatch(String action, List<ItemKey> keys) {
        return byTable(keys).values().stream().map(each -> permission(action, each)).toList();
    }

    // ---- Reads

    private static DrawnRequest reading(ApiRequest request, List<Permission> needs) {
        return new DrawnRequest(request, List.of(new RequestPart(needs, List.of())), false);
    }

    private static DrawnRequest readingPart(ApiRequest request, String action, String arn) {
        return new DrawnRequest(
                request,
                List.of(
                        new RequestPart(
                                List.of(new Permission(action, arn, List.of())), List.of())),
                true);
    }

    private DrawnRequest read(User user, TargetTable table) {
        List<ItemKey> keys = newKeys(user, table, false);
        ItemKey key = keys.getFirst();
        ApiCalls.Paging page = new ApiCalls.Paging(random.nextBoolean(), 1, Optional.empty());
        return switch (random.nextInt(7)) {
            case 0, 1 ->
                    reading(
                            ApiCalls.get(key, page.consistent()),
                            List.of(permission("GetItem", List.of(key))));
            case 2 ->
                    reading(
                            ApiCalls.query(table.name(), key.partition(), true, page),
                            List.of(permission("Query", List.of(key))));
            case 3 -> reading(batchGet(keys), ofBatch("BatchGetItem", keys));
            case 4 ->
                    reading(
                            ApiCalls.readTransaction(keys),
                            keys.stream()
                                    .map(each -> permission("GetItem", List.of(each)))
                                    .toList());
            default -> scan(table, page);
        };
    }

    private static ApiRequest batchGet(List<ItemKey> keys) {
        SequencedMap<String, KeysAndAttributes> asked = new LinkedHashMap<>();
        byTable(keys)
                .forEach((table, each) ->
                        asked.put(
                                table,
                                new KeysAndAttributes(
                                        each.stream().map(WorkloadItems::keyItem).toList(),
                                        ReadProjection.NONE,
                                        false,
                                        ExpressionAttributes.NONE)));
        return new BatchGetItemRequest(asked, ReturnConsumedCapacity.NONE);
    }

    /** Scans the table or one of its indexes, or searches a vector index. */
    private DrawnRequest scan(TargetTable table, ApiCalls.Paging page) {
        Optional<TableDescriptor> found = workload.cluster().findTable(table.name());
        List<SecondaryIndex.Global> vectors =
                found.map(it -> it.schema().vectorIndexes()).orElse(List.of());
        List<SecondaryIndex> indexes = found.map(IndexClient::indexesOf).orElse(List.of());
        if (!vectors.isEmpty()) {
            SecondaryIndex.Global index = any(vectors);
            return readingPart(
                    Embeddings.anySearch(index, random).request(table.name()),
                    "SearchVectors",
                    table.arn() + "/index/" + index.name());
        }
        if (indexes.isEmpty() || random.nextInt(4) == 0) {
            return reading(
                    ApiCalls.scanOf(table.name(), page),
                    List.of(new Permission("Scan", table.arn(), List.of())));
        }
        String index = any(indexes).name();
        RangeRead read = new RangeRead.Builder().limit(1).indexName(index).build();
        return readingPart(
                new ScanRequest(table.name(), OptionalInt.empty(), OptionalInt.empty(), read),
                "Scan",
                table.arn() + "/index/" + index);
    }

    private DrawnRequest readStream(String arn) {
        String shardId = shardIds.get(arn);
        String iterator = iterators.get(arn);
        if (iterator != null && random.nextBoolean()) {
            return readingPart(new GetRecordsRequest(iterator, 1), "GetRecords", arn);
        }
        if (shardId != null && random.nextBoolean()) {
            return readingPart(
                    new GetShardIteratorRequest(
                            arn,
                            shardId,
                            ShardIteratorType.LATEST,
                            Optional.empty(),
                            OptionalLong.empty()),
                    "GetShardIterator",
                    arn);
        }
        return readingPart(
                new DescribeStreamRequest(
                        arn, DescribeStreamRequest.MAX_LIMIT, Optional.empty(), Optional.empty()),
                "DescribeStream",
                arn);
    }

    // ---- Writes

    private static DrawnRequest writing(
            ApiRequest request, List<Permission> needs, List<ApiCalls.Write> writes) {
        return new DrawnRequest(request, List.of(new RequestPart(needs, writes)), false);
    }

    private DrawnRequest write(User user, TargetTable table) {
        List<ItemKey> keys = newKeys(user, table, true);
        return switch (random.nextInt(5)) {
            case 0 -> {
                List<ApiCalls.Write> puts = keys.stream().map(key -> newWrite(key, false)).toList();
                yield writing(
                        ApiCalls.batch(puts, ReturnConsumedCapacity.NONE),
                        ofBatch("BatchWriteItem", keys),
                        puts);
            }
            case 1 -> {
                List<ApiCalls.Write> writes =
                        keys.stream().map(key -> newWrite(key, random.nextInt(4) == 0)).toList();
                yield writing(
                        ApiCalls.transaction(writes, List.of(), Optional.empty()),
                        writes.stream().map(this::permission).toList(),
                        writes);
            }
            case 2 -> statements(keys);
            default -> {
                ApiCalls.Write write = newWrite(keys.getFirst(), random.nextBoolean());
                yield writing(
                        ApiCalls.write(write, ReturnValue.NONE, 0),
                        List.of(permission(write)),
                        List.of(write));
            }
        };
    }

    private Permission permission(ApiCalls.Write write) {
        return permission(
                write.call() instanceof ItemCall.Put ? "PutItem" : "UpdateItem",
                List.of(write.key()));
    }

    private ApiCalls.Write newWrite(ItemKey key, boolean isUpdate) {
        OptionalLong token = OptionalLong.of(workload.newToken());
        ItemImage image = ItemImage.of(token, OptionalLong.empty());
        workload.checkers()
                .acknowledged()
                .inserting(key, image, workload.cluster().simulation().nowNanos());
        return workload.newWrite(
                key,
                isUpdate
                        ? new ItemCall.Update(token, OptionalLong.empty(), Guard.NONE)
                        : new ItemCall.Put(image, Guard.NONE));
    }

    private DrawnRequest statements(List<ItemKey> keys) {
        List<StatementText> statements = new ArrayList<>();
        List<RequestPart> parts = new ArrayList<>();
        for (ItemKey key : keys) {
            ApiCalls.Write write = newWrite(key, false);
            Item item =
                    WorkloadItems.item(key, write.call().after(ItemImage.ABSENT), write.id(), 0);
            String value =
                    item.attributes().keySet().stream()
                            .map(name -> "'" + name + "': ?")
                            .collect(Collectors.joining(", "));
            statements.add(
                    new StatementText(
                            "INSERT INTO \"%s\" VALUE {%s}".formatted(key.table(), value),
                            List.copyOf(item.attributes().values()),
                            false,
                            ReturnValuesOnConditionCheckFailure.NONE,
                            Optional.empty()));
            parts.add(
                    new RequestPart(
                            List.of(permission("PartiQLInsert", List.of(key))), List.of(write)));
        }
        return new DrawnRequest(
                new BatchExecuteStatementRequest(statements, ReturnConsumedCapacity.NONE),
                parts,
                false);
    }
}
