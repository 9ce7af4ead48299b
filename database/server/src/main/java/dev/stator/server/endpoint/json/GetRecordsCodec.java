package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.GetRecordsResponse;
import dev.stator.api.shapes.StreamRecord;
import dev.stator.model.error.ApiException;
import dev.stator.router.operations.streams.GetRecordsRequest;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of GetRecords. */
final class GetRecordsCodec {
    private static final int ITERATOR_MAX = 2048;

    private GetRecordsCodec() {}

    static GetRecordsRequest read(RequestReader in) {
        String iterator = null;
        Integer limit = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "ShardIterator" -> iterator = in.string();
                case "Limit" -> limit = in.integer();
                default -> in.skip();
            }
        }
        in.endRequest();
        if (iterator == null || iterator.length() > ITERATOR_MAX) {
            throw ApiException.validation("Invalid ShardIterator");
        }
        StreamMembers members = new StreamMembers();
        members.checkLimit(limit);
        members.throwIfAny();
        return new GetRecordsRequest(iterator, limit == null ? GetRecordsRequest.MAX_LIMIT : limit);
    }

    static void write(GetRecordsResponse response, JsonGenerator out) {
        StringsWriter.writeOptional("NextShardIterator", response.nextShardIterator(), out);
        out.writeArrayPropertyStart("Records");
        for (StreamRecord record : response.records()) {
            write(record, Optional.empty(), out);
        }
        out.writeEndArray();
    }

    /** Writes a stream record. Given the stream's ARN, it uses the form of a Lambda event. */
    static void write(StreamRecord record, Optional<String> streamArn, JsonGenerator out) {
        out.writeStartObject();
        out.writeStringProperty("awsRegion", record.awsRegion());
        out.writeName("dynamodb");
        write(record.change(), out);
        out.writeStringProperty("eventID", record.eventId());
        out.writeStringProperty("eventName", record.eventName().name());
        out.writeStringProperty("eventSource", "aws:dynamodb");
        StringsWriter.writeOptional("eventSourceARN", streamArn, out);
        out.writeStringProperty("eventVersion", "1.1");
        if (record.byService()) {
            out.writeObjectPropertyStart("userIdentity");
            out.writeStringProperty(
                    streamArn.isPresent() ? "principalId" : "PrincipalId",
                    "dynamodb.amazonaws.com");
            out.writeStringProperty(streamArn.isPresent() ? "type" : "Type", "Service");
            out.writeEndObject();
        }
        out.writeEndObject();
    }

    private static void write(StreamRecord.Change change, JsonGenerator out) {
        out.writeStartObject();
        out.writeNumberProperty("ApproximateCreationDateTime", change.createdAtSeconds());
        ItemWriter.write("Keys", change.images().keys(), out);
        ItemWriter.writeOptional("NewImage", change.images().newImage(), out);
        ItemWriter.writeOptional("OldImage", change.images().oldImage(), out);
        out.writeStringProperty("SequenceNumber", change.sequenceNumber());
        out.writeNumberProperty("SizeBytes", change.sizeBytes());
        out.writeStringProperty("StreamViewType", change.viewType().name());
        out.writeEndObject();
    }
}
