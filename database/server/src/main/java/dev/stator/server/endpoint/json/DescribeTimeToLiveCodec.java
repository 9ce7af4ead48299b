package dev.stator.server.endpoint.json;

import dev.stator.router.operations.tables.DescribeTimeToLiveRequest;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of DescribeTimeToLive. */
final class DescribeTimeToLiveCodec {
    private DescribeTimeToLiveCodec() {}

    static DescribeTimeToLiveRequest read(RequestReader in) {
        return new DescribeTimeToLiveRequest(TableNameReader.read(in));
    }

    static void write(DescribeTimeToLiveRequest.Response response, JsonGenerator out) {
        out.writeObjectPropertyStart("TimeToLiveDescription");
        out.writeStringProperty("TimeToLiveStatus", response.timeToLiveStatus().name());
        StringsWriter.writeOptional("AttributeName", response.attributeName(), out);
        out.writeEndObject();
    }
}
