package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.DeleteItemResponse;
import dev.stator.model.Item;
import dev.stator.router.operations.items.DeleteItemRequest;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of DeleteItem. */
final class DeleteItemCodec {
    private DeleteItemCodec() {}

    static DeleteItemRequest read(RequestReader in) {
        WriteMembers common = new WriteMembers();
        Item key = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "Key" -> key = in.values().item();
                default -> common.read(member, in);
            }
        }
        in.endRequest();
        Item checked = common.check(key, "key", new Violations(), in);
        return new DeleteItemRequest(
                common.tableName(),
                checked,
                common.condition(),
                common.expressionAttributes(),
                common.returns());
    }

    static void write(DeleteItemResponse response, JsonGenerator out) {
        ItemWriter.writeOptional("Attributes", response.attributes(), out);
        CapacityWriter.writeOptional(response.consumedCapacity(), out);
        ItemCollectionWriter.writeOptional(response.itemCollectionMetrics(), out);
    }
}
