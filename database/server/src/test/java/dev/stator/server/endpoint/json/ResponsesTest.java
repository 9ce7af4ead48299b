package dev.stator.server.endpoint.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.BatchGetItemResponse;
import dev.stator.api.shapes.BatchWriteItemResponse;
import dev.stator.api.shapes.BillingModeSummary;
import dev.stator.api.shapes.Capacity;
import dev.stator.api.shapes.ConsumedCapacity;
import dev.stator.api.shapes.CreateTableResponse;
import dev.stator.api.shapes.DescribeContinuousBackupsResponse;
import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.GetItemResponse;
import dev.stator.api.shapes.GlobalSecondaryIndexDescription;
import dev.stator.api.shapes.IndexProjection;
import dev.stator.api.shapes.ItemCollectionMetrics;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.KeyType;
import dev.stator.api.shapes.KeysAndAttributes;
import dev.stator.api.shapes.LocalSecondaryIndexDescription;
import dev.stator.api.shapes.OnDemandThroughput;
import dev.stator.api.shapes.ProvisionedThroughputDescription;
import dev.stator.api.shapes.PutItemResponse;
import dev.stator.api.shapes.QueryResponse;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ScanResponse;
import dev.stator.api.shapes.StreamSpecification;
import dev.stator.api.shapes.TableClassSummary;
import dev.stator.api.shapes.TableDescription;
import dev.stator.api.shapes.Tag;
import dev.stator.api.shapes.TimeToLiveStatus;
import dev.stator.api.shapes.WarmThroughputDescription;
import dev.stator.api.shapes.WriteRequest;
import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.codec.EncodedItem;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.CancellationReason;
import dev.stator.model.error.ThrottlingReason;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.ProjectionType;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableClass;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.router.operations.tables.DescribeEndpointsRequest;
import dev.stator.router.operations.tables.DescribeLimitsRequest;
import dev.stator.router.operations.tables.DescribeTableRequest;
import dev.stator.router.operations.tables.DescribeTimeToLiveRequest;
import dev.stator.router.operations.tables.ListTablesRequest;
import dev.stator.router.operations.tables.ListTagsOfResourceRequest;
import dev.stator.router.operations.tables.TagResourceRequest;
import dev.stator.router.operations.tables.UntagResourceRequest;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.SequencedMap;
import org.junit.jupiter.api.Test;

/** What responses become. */
class ResponsesTest {
    private static final Item ITEM = Item.of(Map.of("a", new AttributeValue.S("x")));

    private static <V> SequencedMap<String, V> map(String key, V value) {
        SequencedMap<String, V> map = new LinkedHashMap<>();
        map.put(key, value);
        return map;
    }

    private static void assertWritten(ApiResponse response, String... json) {
        assertThat(JsonCalls.write(response)).isEqualTo(String.join("", json));
    }

    private static ConsumedCapacity consumed() {
        return new ConsumedCapacity(
                "abc",
                Capacity.of(0.5),
                Optional.empty(),
                new LinkedHashMap<>(),
                new LinkedHashMap<>(),
                new LinkedHashMap<>());
    }

    private static Item itemOfEveryType() {
        Map<String, AttributeValue> item = new LinkedHashMap<>();
        item.put("s", new AttributeValue.S("/é\uD83D\uDE00\"\\\n\u0001"));
        item.put("n", new AttributeValue.N(new DecimalNumber(new BigDecimal("1E+20"))));
        item.put("b", new AttributeValue.B(Bytes.wrap(new byte[] {0, 1, -1})));
        item.put("t", new AttributeValue.Bool(false));
        item.put("u", AttributeValue.Null.INSTANCE);
        item.put("ss", new AttributeValue.StringSet(new LinkedHashSet<>(List.of("b", "a"))));
        item.put(
                "ns",
                new AttributeValue.NumberSet(new LinkedHashSet<>(List.of(DecimalNumber.of(2)))));
        item.put("bs", new AttributeValue.BinarySet(new LinkedHashSet<>(List.of(Bytes.EMPTY))));
        item.put("l", new AttributeValue.L(List.of(new AttributeValue.L(List.of()))));
        item.put("m", AttributeValue.M.of(Map.of("", new AttributeValue.Bool(true))));
        return Item.of(item);
    }

    /** Most items are answered as they are stored. */
    @Test
    void anItemIsWrittenTheSameWhetherItWasDecodedOrNot() {
        Item decoded = itemOfEveryType();
        byte[] encoded = ItemCodec.encode(decoded);
        Item asStored = new Item(new EncodedItem(encoded, 1, encoded.length));
        assertThat(JsonCalls.write(new GetItemResponse(Optional.of(asStored), Optional.empty())))
                .isEqualTo(
                        JsonCalls.write(
                                new GetItemResponse(Optional.of(decoded), Optional.empty())));
    }

    @Test
    void everyTypeIsWritten() {
        assertWritten(
                new GetItemResponse(Optional.of(itemOfEveryType()), Optional.empty()),
                "{'Item':{'s':{'S':'/é\uD83D\uDE00\\'\\\\\\n\\u0001'},'n':{'N':'100000000000000000000'},",
                "'b':{'B':'AAH/'},'t':{'BOOL':false},'u':{'NULL':true},'ss':{'SS':['a','b']},'ns':{'NS':['2']},",
                "'bs':{'BS':['']},'l':{'L':[{'L':[]}]},'m':{'M':{'':{'BOOL':true}}}}}");
    }

    @Test
    void absentMembersAreLeftOut() {
        assertWritten(new GetItemResponse(Optional.empty(), Optional.empty()), "{}");
        assertWritten(
                new PutItemResponse(Optional.empty(), Optional.empty(), Optional.empty()), "{}");
        assertWritten(
                new GetItemResponse(Optional.of(Item.EMPTY), Optional.empty()), "{'Item':{}}");
    }

    @Test
    void putItem() {
        ConsumedCapacity consumed =
                new ConsumedCapacity(
                        "abc",
                        new Capacity(3, OptionalDouble.empty(), OptionalDouble.of(2.5)),
                        Optional.of(new Capacity(1, OptionalDouble.of(0), OptionalDouble.empty())),
                        map("l", Capacity.of(1)),
                        map("g", Capacity.of(1)),
                        new LinkedHashMap<>());
        assertWritten(
                new PutItemResponse(
                        Optional.of(ITEM),
                        Optional.of(consumed),
                        Optional.of(new ItemCollectionMetrics(ITEM, 0, 1))),
                "{'Attributes':{'a':{'S':'x'}},'ConsumedCapacity':{'TableName':'abc','CapacityUnits':3.0,",
                "'WriteCapacityUnits':2.5,'Table':{'CapacityUnits':1.0,'ReadCapacityUnits':0.0},",
                "'LocalSecondaryIndexes':{'l':{'CapacityUnits':1.0}},'GlobalSecondaryIndexes':{'g':{'CapacityUnits':1.0}}},",
                "'ItemCollectionMetrics':{'ItemCollectionKey':{'a':{'S':'x'}},'SizeEstimateRangeGB':[0.0,1.0]}}");
    }

    @Test
    void pages() {
        assertWritten(
                new QueryResponse(
                        Optional.of(List.of(ITEM)),
                        1,
                        2,
                        Optional.of(ITEM),
                        Optional.of(consumed())),
                "{'Items':[{'a':{'S':'x'}}],'Count':1,'ScannedCount':2,'LastEvaluatedKey':{'a':{'S':'x'}},",
                "'ConsumedCapacity':{'TableName':'abc','CapacityUnits':0.5}}");
        assertWritten(
                new ScanResponse(Optional.empty(), 1, 2, Optional.empty(), Optional.empty()),
                "{'Count':1,'ScannedCount':2}");
    }

    @Test
    void batches() {
        KeysAndAttributes unprocessed =
                new KeysAndAttributes(
                        List.of(ITEM),
                        ReadProjection.of("p"),
                        true,
                        new ExpressionAttributes(Optional.of(map("#n", "n")), Optional.empty()));
        assertWritten(
                new BatchGetItemResponse(
                        map("abc", List.of(ITEM)), map("def", unprocessed), List.of(consumed())),
                "{'Responses':{'abc':[{'a':{'S':'x'}}]},'UnprocessedKeys':{'def':{'Keys':[{'a':{'S':'x'}}],",
                "'ProjectionExpression':'p','ExpressionAttributeNames':{'#n':'n'},'ConsistentRead':true}},",
                "'ConsumedCapacity':[{'TableName':'abc','CapacityUnits':0.5}]}");
        assertWritten(
                new BatchWriteItemResponse(
                        map(
                                "abc",
                                List.of(new WriteRequest.Put(ITEM), new WriteRequest.Delete(ITEM))),
                        map("abc", List.of(new ItemCollectionMetrics(ITEM, 1, 2))),
                        List.of()),
                "{'UnprocessedItems':{'abc':[{'PutRequest':{'Item':{'a':{'S':'x'}}}},{'DeleteRequest':{'Key':{'a':{'S':'x'}}}}]},",
                "'ItemCollectionMetrics':{'abc':[{'ItemCollectionKey':{'a':{'S':'x'}},'SizeEstimateRangeGB':[1.0,2.0]}]}}");
        assertWritten(
                new BatchWriteItemResponse(new LinkedHashMap<>(), new LinkedHashMap<>(), List.of()),
                "{'UnprocessedItems':{}}");
    }

    @Test
    void tables() {
        List<KeySchemaElement> keys = List.of(new KeySchemaElement("a", KeyType.HASH));
        IndexProjection projection =
                new IndexProjection(Optional.of(ProjectionType.INCLUDE), Optional.of(List.of("p")));
        WarmThroughputDescription warm =
                new WarmThroughputDescription(12_000, 4_000, TableStatus.ACTIVE);
        ProvisionedThroughputDescription units =
                new ProvisionedThroughputDescription(
                        OptionalLong.of(1_500), OptionalLong.of(2_500), 1, 2, 3);
        TableDescription table =
                new TableDescription.Builder("abc", TableStatus.ACTIVE)
                        .attributeDefinitions(List.of(new AttributeDefinition("a", ScalarType.B)))
                        .keySchema(keys)
                        .creationMillis(1_363_729_002_358L)
                        .provisionedThroughput(units)
                        .tableSizeBytes(7)
                        .itemCount(8)
                        .tableArn("arn")
                        .tableId("id")
                        .billingModeSummary(
                                new BillingModeSummary(
                                        BillingMode.PAY_PER_REQUEST, OptionalLong.of(1)))
                        .localSecondaryIndexes(
                                List.of(
                                        new LocalSecondaryIndexDescription(
                                                "l", keys, projection, 1, 2, "la")))
                        .globalSecondaryIndexes(
                                List.of(
                                        new GlobalSecondaryIndexDescription.Builder(
                                                        "g", keys, projection, IndexStatus.CREATING)
                                                .backfilling(true)
                                                .provisionedThroughput(units)
                                                .indexArn("ga")
                                                .warmThroughput(warm)
                                                .build()))
                        .streamSpecification(
                                new StreamSpecification(
                                        true, Optional.of(StreamViewType.KEYS_ONLY)))
                        .latestStreamArn("sa")
                        .latestStreamLabel("sl")
                        .tableClassSummary(
                                new TableClassSummary(TableClass.STANDARD, OptionalLong.empty()))
                        .settings(TableSettings.of(TableSettings.Billing.onDemand(0)))
                        .onDemandThroughput(
                                new OnDemandThroughput(OptionalLong.of(5), OptionalLong.empty()))
                        .warmThroughput(warm)
                        .build();
        String keySchema = "'KeySchema':[{'AttributeName':'a','KeyType':'HASH'}]";
        String projected = "'Projection':{'NonKeyAttributes':['p'],'ProjectionType':'INCLUDE'}";
        String provisioned =
                "'ProvisionedThroughput':{'LastDecreaseDateTime':2.500,'LastIncreaseDateTime':1.500,"
                        + "'NumberOfDecreasesToday':1,'ReadCapacityUnits':2,'WriteCapacityUnits':3}";
        String warmed =
                "'WarmThroughput':{'ReadUnitsPerSecond':12000,'Status':'ACTIVE','WriteUnitsPerSecond':4000}";
        assertWritten(
                new DescribeTableRequest.Response(table),
                "{'Table':{'AttributeDefinitions':[{'AttributeName':'a','AttributeType':'B'}],",
                "'BillingModeSummary':{'BillingMode':'PAY_PER_REQUEST','LastUpdateToPayPerRequestDateTime':0.001},",
                "'CreationDateTime':1363729002.358,'DeletionProtectionEnabled':false,",
                "'GlobalSecondaryIndexes':[{'Backfilling':true,'IndexArn':'ga','IndexName':'g','IndexSizeBytes':0,",
                "'IndexStatus':'CREATING','ItemCount':0,",
                keySchema,
                ",",
                projected,
                ",",
                provisioned,
                ",",
                warmed,
                "}],'ItemCount':8,",
                keySchema,
                ",'LatestStreamArn':'sa','LatestStreamLabel':'sl','LocalSecondaryIndexes':[{'IndexArn':'la',",
                "'IndexName':'l','IndexSizeBytes':1,'ItemCount':2,",
                keySchema,
                ",",
                projected,
                "}],'OnDemandThroughput':{'MaxReadRequestUnits':5},",
                provisioned,
                ",'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'KEYS_ONLY'},'TableArn':'arn',",
                "'TableClassSummary':{'TableClass':'STANDARD'},'TableId':'id','TableName':'abc','TableSizeBytes':7,",
                "'TableStatus':'ACTIVE','TableThroughputModeSummary':{'LastUpdateToPayPerRequestDateTime':0.001,",
                "'TableThroughputMode':'PAY_PER_REQUEST'},",
                warmed,
                "}}");
        assertWritten(
                new CreateTableResponse(
                        new TableDescription.Builder("abc", TableStatus.DELETING).build()),
                "{'TableDescription':{'ItemCount':0,'TableName':'abc','TableSizeBytes':0,'TableStatus':'DELETING'}}");
        assertWritten(
                new ListTablesRequest.Response(List.of("abc", "def"), Optional.of("def")),
                "{'TableNames':['abc','def'],'LastEvaluatedTableName':'def'}");
    }

    @Test
    void settings() {
        assertWritten(
                new DescribeLimitsRequest.Response(1, 2, 3, 4),
                "{'AccountMaxReadCapacityUnits':1,'AccountMaxWriteCapacityUnits':2,'TableMaxReadCapacityUnits':3,",
                "'TableMaxWriteCapacityUnits':4}");
        assertWritten(
                new DescribeEndpointsRequest.Response(
                        List.of(
                                new DescribeEndpointsRequest.Response.Endpoint(
                                        "localhost:8000", 1440))),
                "{'Endpoints':[{'Address':'localhost:8000','CachePeriodInMinutes':1440}]}");
        assertWritten(
                new DescribeTimeToLiveRequest.Response(TimeToLiveStatus.ENABLED, Optional.of("t")),
                "{'TimeToLiveDescription':{'TimeToLiveStatus':'ENABLED','AttributeName':'t'}}");
        assertWritten(
                new DescribeContinuousBackupsResponse(Optional.empty()),
                "{'ContinuousBackupsDescription':{'ContinuousBackupsStatus':'ENABLED',",
                "'PointInTimeRecoveryDescription':{'PointInTimeRecoveryStatus':'DISABLED'}}}");
        assertWritten(
                new ListTagsOfResourceRequest.Response(
                        List.of(new Tag("k", "v")), Optional.empty()),
                "{'Tags':[{'Key':'k','Value':'v'}]}");
        assertWritten(new TagResourceRequest.Response(), "");
        assertWritten(new UntagResourceRequest.Response(), "");
    }

    @Test
    void errors() {
        assertThat(error(new ApiError.ConditionalCheckFailed("m", Optional.of(ITEM)), "Message"))
                .isEqualTo("{'__type':'ns#T','Item':{'a':{'S':'x'}},'Message':'m'}");
        assertThat(error(new ApiError.Serialization(""), "Message")).isEqualTo("{'__type':'ns#T'}");
        ThrottlingReason reason =
                new ThrottlingReason(
                        ThrottlingReason.Target.TABLE,
                        ThrottlingReason.Access.READ,
                        ThrottlingReason.Limit.KEY_RANGE,
                        "arn");
        assertThat(error(new ApiError.Throttling("m", List.of(reason)), "message"))
                .isEqualTo(
                        "{'__type':'ns#T','throttlingReasons':[{'reason':'TableReadKeyRangeThroughputExceeded',"
                                + "'resource':'arn'}],'message':'m'}");
        assertThat(error(new ApiError.RequestLimitExceeded("m", List.of(reason)), "message"))
                .contains("'ThrottlingReasons':[{");
        assertThat(
                        error(
                                new ApiError.TransactionCanceled(
                                        "m",
                                        List.of(
                                                CancellationReason.NONE,
                                                CancellationReason.of(
                                                        CancellationReason.Code.VALIDATION_ERROR,
                                                        "v"))),
                                "Message"))
                .isEqualTo(
                        "{'__type':'ns#T','CancellationReasons':[{'Code':'None'},"
                                + "{'Code':'ValidationError','Message':'v'}],'Message':'m'}");
    }

    private static String error(ApiError error, String messageMember) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        JsonCalls.JSON.writeError(error, "ns#T", messageMember, Optional.empty(), out);
        return out.toString(UTF_8).replace('"', '\'');
    }
}
