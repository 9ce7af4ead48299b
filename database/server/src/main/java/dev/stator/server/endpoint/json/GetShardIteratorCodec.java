package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.GetShardIteratorResponse;
import dev.stator.api.shapes.ShardIteratorType;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of GetShardIterator. */
final class GetShardIteratorCodec {
    /** The types, in the order of DynamoDB's error messages. */
    private static final List<ShardIteratorType> TYPES =
            List.of(
                    ShardIteratorType.AFTER_SEQUENCE_NUMBER,
                    ShardIteratorType.LATEST,
                    ShardIteratorType.AT_TIMESTAMP,
                    ShardIteratorType.AT_SEQUENCE_NUMBER,
                    ShardIteratorType.TRIM_HORIZON);

    private GetShardIteratorCodec() {}

    static GetShardIteratorRequest read(RequestReader in) {
        String streamArn = null;
        String shardId = null;
        String type = null;
        String sequenceNumber = null;
        OptionalLong timestamp = OptionalLong.empty();
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "StreamArn" -> streamArn = in.string();
                case "ShardId" -> shardId = in.string();
                case "ShardIteratorType" -> type = in.string();
                case "SequenceNumber" -> sequenceNumber = in.string();
                case "Timestamp" -> timestamp = OptionalLong.of(in.timeMillis());
                default -> in.skip();
            }
        }
        in.endRequest();
        String arn = StreamMembers.requiredArn(streamArn);
        StreamMembers members = new StreamMembers();
        members.checkSequenceNumber(sequenceNumber);
        members.checkEnum("shardIteratorType", type, TYPES);
        members.checkPresent("shardId", shardId);
        members.checkShardId("shardId", shardId);
        members.throwIfAny();
        return new GetShardIteratorRequest(
                arn,
                Objects.requireNonNull(shardId),
                ShardIteratorType.valueOf(Objects.requireNonNull(type)),
                Optional.ofNullable(sequenceNumber),
                timestamp);
    }

    static void write(GetShardIteratorResponse response, JsonGenerator out) {
        out.writeStringProperty("ShardIterator", response.shardIterator());
    }
}
