package dev.stator.conformance.crash;

import dev.stator.conformance.clients.KeyedTable;
import dev.stator.conformance.clients.Waiters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DescribeStreamRequest;
import software.amazon.awssdk.services.dynamodb.model.GetRecordsRequest;
import software.amazon.awssdk.services.dynamodb.model.GetRecordsResponse;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.StreamDescription;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/** A table with a stream, and a global index that has the same key. */
record FedTable(KeyedTable table) {
    static final String INDEX = "same";

    void create(DynamoDbClient client) {
        Waiters.createAndWait(client, table.name(), this::beginCreation);
    }

    private void beginCreation(DynamoDbClient client) {
        KeySchemaElement key =
                KeySchemaElement.builder().attributeName(table.key()).keyType("HASH").build();
        GlobalSecondaryIndex index =
                GlobalSecondaryIndex.builder()
                        .indexName(INDEX)
                        .keySchema(key)
                        .projection(projection -> projection.projectionType("ALL"))
                        .build();
        AttributeDefinition type =
                AttributeDefinition.builder().attributeName(table.key()).attributeType("S").build();
        client.createTable(request ->
                request.tableName(table.name())
                        .billingMode("PAY_PER_REQUEST")
                        .keySchema(key)
                        .attributeDefinitions(type)
                        .globalSecondaryIndexes(index)
                        .streamSpecification(stream ->
                                stream.streamEnabled(true)
                                        .streamViewType(StreamViewType.KEYS_ONLY)));
    }

    /** Returns the keys in the index, sorted. */
    List<String> indexed(DynamoDbClient client) {
        return keys(
                client
                        .scanPaginator(request -> request.tableName(table.name()).indexName(INDEX))
                        .items()
                        .stream());
    }

    private static List<String> keys(Stream<Map<String, AttributeValue>> items) {
        return items.flatMap(item -> item.values().stream())
                .map(AttributeValue::s)
                .sorted()
                .toList();
    }

    /** Returns the key of each record of the stream, sorted. */
    List<String> streamed(ThreeProcesses cluster, DynamoDbClient client) {
        String arn =
                client.describeTable(request -> request.tableName(table.name()))
                        .table()
                        .latestStreamArn();
        List<Map<String, AttributeValue>> keys = new ArrayList<>();
        try (DynamoDbStreamsClient streams =
                DynamoDbStreamsClient.builder()
                        .endpointOverride(cluster.endpoint("beta"))
                        .region(Region.US_EAST_1)
                        .credentialsProvider(
                                client.serviceClientConfiguration().credentialsProvider())
                        .build()) {
            String after = null;
            do {
                StreamDescription page =
                        streams.describeStream(
                                        DescribeStreamRequest.builder()
                                                .streamArn(arn)
                                                .exclusiveStartShardId(after)
                                                .build())
                                .streamDescription();
                page.shards().forEach(shard -> read(streams, arn, shard.shardId(), keys));
                after = page.lastEvaluatedShardId();
            } while (after != null);
        }
        return keys(keys.stream());
    }

    private static void read(
            DynamoDbStreamsClient streams,
            String arn,
            String shard,
            List<Map<String, AttributeValue>> keys) {
        String iterator =
                streams.getShardIterator(request ->
                                request.streamArn(arn)
                                        .shardId(shard)
                                        .shardIteratorType("TRIM_HORIZON"))
                        .shardIterator();
        while (iterator != null) {
            GetRecordsResponse page =
                    streams.getRecords(GetRecordsRequest.builder().shardIterator(iterator).build());
            page.records().forEach(record -> keys.add(record.dynamodb().keys()));
            iterator = page.records().isEmpty() ? null : page.nextShardIterator();
        }
    }
}
