package dev.stator.server.endpoint.json;

import dev.stator.router.operations.tables.DescribeLimitsRequest;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of DescribeLimits. */
final class DescribeLimitsCodec {
    private DescribeLimitsCodec() {}

    static DescribeLimitsRequest read(RequestReader in) {
        TableNameReader.readNone(in);
        return new DescribeLimitsRequest();
    }

    static void write(DescribeLimitsRequest.Response response, JsonGenerator out) {
        out.writeNumberProperty(
                "AccountMaxReadCapacityUnits", response.accountMaxReadCapacityUnits());
        out.writeNumberProperty(
                "AccountMaxWriteCapacityUnits", response.accountMaxWriteCapacityUnits());
        out.writeNumberProperty("TableMaxReadCapacityUnits", response.tableMaxReadCapacityUnits());
        out.writeNumberProperty(
                "TableMaxWriteCapacityUnits", response.tableMaxWriteCapacityUnits());
    }
}
