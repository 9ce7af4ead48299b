package dev.stator.server.endpoint.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.DescribeStreamResponse;
import dev.stator.api.shapes.GetRecordsResponse;
import dev.stator.api.shapes.GetShardIteratorResponse;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.KeyType;
import dev.stator.api.shapes.ListStreamsResponse;
import dev.stator.api.shapes.ShardIteratorType;
import dev.stator.api.shapes.StreamDescription;
import dev.stator.api.shapes.StreamRecord;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.StreamViewType;
import dev.stator.router.operations.streams.DescribeStreamRequest;
import dev.stator.router.operations.streams.GetRecordsRequest;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import dev.stator.router.operations.streams.ListStreamsRequest;
import dev.stator.router.operations.tables.UpdateTimeToLiveRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Requests and responses about streams and time to live. */
class StreamsJsonTest {
    private static final String ARN =
            "arn:aws:dynamodb:us-east-1:123456789012:table/t-1/stream/2026-11-22T00:00:00.000";
    private static final String SHARD = "shardId-00000001763769600000-0000002a";
    private static final String NUMBER = "100000000000000000007";
    private static final String FAILED = "' failed to satisfy constraint: Member must ";

    @Test
    void requestsAreRead() {
        assertThat(JsonCalls.read(Operation.LIST_STREAMS, "{}"))
                .isEqualTo(new ListStreamsRequest(Optional.empty(), Optional.empty(), 100));
        assertThat(
                        JsonCalls.read(
                                Operation.LIST_STREAMS,
                                "{'TableName':'t-1','Limit':2,'ExclusiveStartStreamArn':'"
                                        + ARN
                                        + "'}"))
                .isEqualTo(new ListStreamsRequest(Optional.of("t-1"), Optional.of(ARN), 2));
        assertThat(
                        JsonCalls.read(
                                Operation.DESCRIBE_STREAM,
                                "{'StreamArn':'%s','Limit':3,'ExclusiveStartShardId':'%s','ShardFilter':{'Type':'CHILD_SHARDS','ShardId':'%s'}}"
                                        .formatted(ARN, SHARD, SHARD)))
                .isEqualTo(
                        new DescribeStreamRequest(ARN, 3, Optional.of(SHARD), Optional.of(SHARD)));
        assertThat(
                        JsonCalls.read(
                                Operation.GET_SHARD_ITERATOR,
                                "{'StreamArn':'%s','ShardId':'%s','ShardIteratorType':'AT_SEQUENCE_NUMBER','SequenceNumber':'%s','Timestamp':1.0005}"
                                        .formatted(ARN, SHARD, NUMBER)))
                .isEqualTo(
                        new GetShardIteratorRequest(
                                ARN,
                                SHARD,
                                ShardIteratorType.AT_SEQUENCE_NUMBER,
                                Optional.of(NUMBER),
                                OptionalLong.of(1_001)));
        assertThat(JsonCalls.read(Operation.GET_RECORDS, "{'ShardIterator':'x'}"))
                .isEqualTo(new GetRecordsRequest("x", 1_000));
        assertThat(
                        JsonCalls.read(
                                Operation.UPDATE_TIME_TO_LIVE,
                                "{'TableName':'t-1','TimeToLiveSpecification':{'Enabled':true,'AttributeName':'e'}}"))
                .isEqualTo(new UpdateTimeToLiveRequest("t-1", true, "e"));
    }

    static List<Arguments> violations() {
        String type =
                "be enum value set: [AFTER_SEQUENCE_NUMBER, LATEST, AT_TIMESTAMP,"
                        + " AT_SEQUENCE_NUMBER, TRIM_HORIZON]";
        return List.of(
                Arguments.of(
                        Operation.LIST_STREAMS,
                        "{'Limit':0,'TableName':'t','ExclusiveStartStreamArn':'arn'}",
                        "3 validation errors detected: Value at 'limit"
                                + FAILED
                                + "have value greater than or equal to 1; Value at 'tableName"
                                + FAILED
                                + "have length greater than or equal to 3; Value at"
                                + " 'exclusiveStartStreamArn"
                                + FAILED
                                + "have length greater than or equal to 37"),
                Arguments.of(Operation.DESCRIBE_STREAM, "{'Limit':0}", "Invalid StreamArn"),
                Arguments.of(
                        Operation.DESCRIBE_STREAM,
                        "{'StreamArn':'short','ExclusiveStartShardId':'short'}",
                        "1 validation error detected: Value at 'exclusiveStartShardId"
                                + FAILED
                                + "have length greater than or equal to 28"),
                Arguments.of(Operation.GET_SHARD_ITERATOR, "{'StreamArn':''}", "Invalid StreamArn"),
                Arguments.of(
                        Operation.GET_SHARD_ITERATOR,
                        "{'StreamArn':'s','SequenceNumber':'0','ShardId':'x'}",
                        "3 validation errors detected: Value at 'sequenceNumber"
                                + FAILED
                                + "have length greater than or equal to 21; Value at"
                                + " 'shardIteratorType"
                                + FAILED
                                + "not be null; Value at 'shardId"
                                + FAILED
                                + "have length greater than or equal to 28"),
                Arguments.of(
                        Operation.GET_SHARD_ITERATOR,
                        "{'StreamArn':'s','ShardIteratorType':'NEWEST','ShardId':'" + SHARD + "'}",
                        "1 validation error detected: Value at 'shardIteratorType"
                                + FAILED
                                + type.replace("be enum", "satisfy enum")),
                Arguments.of(Operation.GET_RECORDS, "{}", "Invalid ShardIterator"),
                Arguments.of(
                        Operation.GET_RECORDS,
                        "{'ShardIterator':'x','Limit':0}",
                        "1 validation error detected: Value at 'limit"
                                + FAILED
                                + "have value greater than or equal to 1"));
    }

    @ParameterizedTest
    @MethodSource("violations")
    void violationsAreReportedWithoutTheirValues(Operation operation, String json, String message) {
        assertThat(JsonCalls.refusal(operation, json)).isEqualTo(new ApiError.Validation(message));
    }

    @Test
    void aTimeIsANumber() {
        assertThat(JsonCalls.refusal(Operation.GET_SHARD_ITERATOR, "{'Timestamp':'1'}"))
                .isEqualTo(new ApiError.Serialization("STRING_VALUE cannot be converted to Date"));
    }

    @Test
    void streamsAreWritten() {
        ListStreamsResponse.Stream stream =
                new ListStreamsResponse.Stream(ARN, "t-1", "2026-11-22T00:00:00.000");
        String members =
                "'StreamArn':'%s','StreamLabel':'2026-11-22T00:00:00.000','TableName':'t-1'"
                        .formatted(ARN);

        assertThat(JsonCalls.write(new ListStreamsResponse(List.of(stream), Optional.of(ARN))))
                .isEqualTo(
                        "{'LastEvaluatedStreamArn':'%s','Streams':[{%s}]}".formatted(ARN, members));
        assertThat(
                        JsonCalls.write(
                                new DescribeStreamResponse(
                                        new StreamDescription(
                                                stream,
                                                new StreamDescription.Settings(
                                                        StreamDescription.Status.DISABLED,
                                                        StreamViewType.KEYS_ONLY,
                                                        1_763_769_600_000L),
                                                List.of(new KeySchemaElement("a", KeyType.HASH)),
                                                List.of(
                                                        new StreamDescription.Shard(
                                                                SHARD,
                                                                Optional.of("parent"),
                                                                "7",
                                                                Optional.of("9"))),
                                                Optional.of(SHARD)))))
                .isEqualTo(
                        ("{'StreamDescription':{'CreationRequestDateTime':1763769600.000,"
                                        + "'KeySchema':[{'AttributeName':'a','KeyType':'HASH'}],"
                                        + "'LastEvaluatedShardId':'%s',"
                                        + "'Shards':[{'ParentShardId':'parent','SequenceNumberRange':{'EndingSequenceNumber':'9',"
                                        + "'StartingSequenceNumber':'7'},'ShardId':'%s'}],"
                                        + "%s,'StreamStatus':'DISABLED','StreamViewType':'KEYS_ONLY'}}")
                                .formatted(SHARD, SHARD, members));
        assertThat(JsonCalls.write(new GetShardIteratorResponse("x")))
                .isEqualTo("{'ShardIterator':'x'}");
    }

    @Test
    void recordsAreWritten() {
        Item keys = Item.of(Map.of("a", new AttributeValue.S("k")));
        StreamRecord record =
                new StreamRecord(
                        "0f",
                        StreamRecord.EventName.REMOVE,
                        "us-east-1",
                        new StreamRecord.Change(
                                1_763_769_600L,
                                NUMBER,
                                4,
                                StreamViewType.OLD_IMAGE,
                                new StreamRecord.Images(keys, Optional.empty(), Optional.of(keys))),
                        true);

        assertThat(JsonCalls.write(new GetRecordsResponse(List.of(record), Optional.of("x"))))
                .isEqualTo(
                        "{'NextShardIterator':'x','Records':[{'awsRegion':'us-east-1','dynamodb':"
                                + "{'ApproximateCreationDateTime':1763769600,'Keys':{'a':{'S':'k'}},"
                                + "'OldImage':{'a':{'S':'k'}},'SequenceNumber':'100000000000000000007',"
                                + "'SizeBytes':4,'StreamViewType':'OLD_IMAGE'},'eventID':'0f',"
                                + "'eventName':'REMOVE','eventSource':'aws:dynamodb','eventVersion':'1.1',"
                                + "'userIdentity':{'PrincipalId':'dynamodb.amazonaws.com','Type':'Service'}}]}");
        assertThat(JsonCalls.write(new GetRecordsResponse(List.of(), Optional.empty())))
                .isEqualTo("{'Records':[]}");
    }

    @Test
    void timeToLiveIsWritten() {
        assertThat(JsonCalls.write(new UpdateTimeToLiveRequest.Response(true, "e")))
                .isEqualTo("{'TimeToLiveSpecification':{'AttributeName':'e','Enabled':true}}");
    }
}
