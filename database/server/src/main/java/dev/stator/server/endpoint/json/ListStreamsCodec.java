package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.ListStreamsResponse;
import dev.stator.router.operations.streams.ListStreamsRequest;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of ListStreams. */
final class ListStreamsCodec {
    private ListStreamsCodec() {}

    static ListStreamsRequest read(RequestReader in) {
        String tableName = null;
        String startArn = null;
        Integer limit = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "TableName" -> tableName = in.string();
                case "ExclusiveStartStreamArn" -> startArn = in.string();
                case "Limit" -> limit = in.integer();
                default -> in.skip();
            }
        }
        in.endRequest();
        StreamMembers members = new StreamMembers();
        members.checkLimit(limit);
        members.checkTableName(tableName);
        members.checkArn("exclusiveStartStreamArn", startArn);
        members.throwIfAny();
        return new ListStreamsRequest(
                Optional.ofNullable(tableName),
                Optional.ofNullable(startArn),
                limit == null ? ListStreamsRequest.MAX_LIMIT : limit);
    }

    static void write(ListStreamsResponse response, JsonGenerator out) {
        StringsWriter.writeOptional(
                "LastEvaluatedStreamArn", response.lastEvaluatedStreamArn(), out);
        out.writeArrayPropertyStart("Streams");
        for (ListStreamsResponse.Stream stream : response.streams()) {
            out.writeStartObject();
            writeMembers(stream, out);
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    static void writeMembers(ListStreamsResponse.Stream stream, JsonGenerator out) {
        out.writeStringProperty("StreamArn", stream.streamArn());
        out.writeStringProperty("StreamLabel", stream.streamLabel());
        out.writeStringProperty("TableName", stream.tableName());
    }
}
