package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.DescribeStreamResponse;
import dev.stator.api.shapes.StreamDescription;
import dev.stator.router.operations.streams.DescribeStreamRequest;
import dev.stator.server.endpoint.json.RequestReader.Position;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of DescribeStream. */
final class DescribeStreamCodec {
    private DescribeStreamCodec() {}

    private enum ShardFilterType {
        CHILD_SHARDS
    }

    private record ShardFilter(@Nullable String type, @Nullable String shardId) {
        static ShardFilter read(RequestReader in) {
            String type = null;
            String shardId = null;
            in.beginStructure(Position.MEMBER);
            String member;
            while ((member = in.nextMember()) != null) {
                switch (member) {
                    case "Type" -> type = in.string();
                    case "ShardId" -> shardId = in.string();
                    default -> in.skip();
                }
            }
            return new ShardFilter(type, shardId);
        }

        void check(StreamMembers members) {
            members.checkEnum("shardFilter.type", type, List.of(ShardFilterType.values()));
            members.checkPresent("shardFilter.shardId", shardId);
            members.checkShardId("shardFilter.shardId", shardId);
        }
    }

    static DescribeStreamRequest read(RequestReader in) {
        String streamArn = null;
        String startShardId = null;
        Integer limit = null;
        ShardFilter filter = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "StreamArn" -> streamArn = in.string();
                case "ExclusiveStartShardId" -> startShardId = in.string();
                case "Limit" -> limit = in.integer();
                case "ShardFilter" -> filter = ShardFilter.read(in);
                default -> in.skip();
            }
        }
        in.endRequest();
        String arn = StreamMembers.requiredArn(streamArn);
        StreamMembers members = new StreamMembers();
        members.checkLimit(limit);
        members.checkShardId("exclusiveStartShardId", startShardId);
        if (filter != null) {
            filter.check(members);
        }
        members.throwIfAny();
        return new DescribeStreamRequest(
                arn,
                limit == null ? DescribeStreamRequest.MAX_LIMIT : limit,
                Optional.ofNullable(startShardId),
                Optional.ofNullable(filter).map(ShardFilter::shardId));
    }

    static void write(DescribeStreamResponse response, JsonGenerator out) {
        StreamDescription stream = response.streamDescription();
        out.writeObjectPropertyStart("StreamDescription");
        StringsWriter.writeTime(
                "CreationRequestDateTime", stream.settings().createdAtMillis(), out);
        TableDescriptionWriter.writeKeySchema(stream.keySchema(), out);
        StringsWriter.writeOptional("LastEvaluatedShardId", stream.lastEvaluatedShardId(), out);
        out.writeArrayPropertyStart("Shards");
        for (StreamDescription.Shard shard : stream.shards()) {
            out.writeStartObject();
            StringsWriter.writeOptional("ParentShardId", shard.parentShardId(), out);
            out.writeObjectPropertyStart("SequenceNumberRange");
            StringsWriter.writeOptional("EndingSequenceNumber", shard.endingSequenceNumber(), out);
            out.writeStringProperty("StartingSequenceNumber", shard.startingSequenceNumber());
            out.writeEndObject();
            out.writeStringProperty("ShardId", shard.shardId());
            out.writeEndObject();
        }
        out.writeEndArray();
        ListStreamsCodec.writeMembers(stream.stream(), out);
        out.writeStringProperty("StreamStatus", stream.settings().status().name());
        out.writeStringProperty("StreamViewType", stream.settings().viewType().name());
        out.writeEndObject();
    }
}
