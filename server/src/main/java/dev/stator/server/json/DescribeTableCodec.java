package dev.stator.server.json;

import dev.stator.core.operations.tables.DescribeTableRequest;
import tools.jackson.core.JsonGenerator;

/** DescribeTable. */
final class DescribeTableCodec {
    private DescribeTableCodec() {}

    static DescribeTableRequest read(RequestReader in) {
        return new DescribeTableRequest(TableNameReader.read(in));
    }

    static void write(DescribeTableRequest.Response response, JsonGenerator out) {
        TableDescriptionWriter.write("Table", response.table(), out);
    }
}
