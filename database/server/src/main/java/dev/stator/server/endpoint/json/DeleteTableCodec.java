package dev.stator.server.endpoint.json;

import dev.stator.router.operations.tables.DeleteTableRequest;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of DeleteTable. */
final class DeleteTableCodec {
    private DeleteTableCodec() {}

    static DeleteTableRequest read(RequestReader in) {
        return new DeleteTableRequest(TableNameReader.read(in));
    }

    static void write(DeleteTableRequest.Response response, JsonGenerator out) {
        TableDescriptionWriter.write("TableDescription", response.tableDescription(), out);
    }
}
