package dev.stator.server.endpoint.json;

import dev.stator.router.operations.tables.DescribeTableRequest;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of DescribeTable. */
final class DescribeTableCodec {
    private DescribeTableCodec() {}

    static DescribeTableRequest read(RequestReader in) {
        return new DescribeTableRequest(TableNameReader.read(in));
    }

    static void write(DescribeTableRequest.Response response, JsonGenerator out) {
        TableDescriptionWriter.write("Table", response.table(), out);
    }
}
