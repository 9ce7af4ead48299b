package dev.stator.server.endpoint.json;

import dev.stator.router.operations.tables.DescribeEndpointsRequest;
import dev.stator.router.operations.tables.DescribeEndpointsRequest.Response.Endpoint;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of DescribeEndpoints. */
final class DescribeEndpointsCodec {
    private DescribeEndpointsCodec() {}

    /**
     * Reads the request, which has no members. The HTTP server later sets the host that the client
     * has called.
     */
    static DescribeEndpointsRequest read(RequestReader in) {
        TableNameReader.readNone(in);
        return new DescribeEndpointsRequest("localhost");
    }

    static void write(DescribeEndpointsRequest.Response response, JsonGenerator out) {
        out.writeArrayPropertyStart("Endpoints");
        for (Endpoint endpoint : response.endpoints()) {
            out.writeStartObject();
            out.writeStringProperty("Address", endpoint.address());
            out.writeNumberProperty("CachePeriodInMinutes", endpoint.cachePeriodInMinutes());
            out.writeEndObject();
        }
        out.writeEndArray();
    }
}
