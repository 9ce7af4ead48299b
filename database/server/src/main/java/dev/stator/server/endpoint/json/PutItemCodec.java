package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.PutItemResponse;
import dev.stator.model.Item;
import dev.stator.router.operations.items.PutItemRequest;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of PutItem. */
final class PutItemCodec {
    private PutItemCodec() {}

    static PutItemRequest read(RequestReader in) {
        WriteMembers common = new WriteMembers();
        Item item = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "Item" -> item = in.values().item();
                default -> common.read(member, in);
            }
        }
        in.endRequest();
        Item checked = common.check(item, "item", new Violations(), in);
        return new PutItemRequest(
                common.tableName(),
                checked,
                common.condition(),
                common.expressionAttributes(),
                common.returns());
    }

    static void write(PutItemResponse response, JsonGenerator out) {
        ItemWriter.writeOptional("Attributes", response.attributes(), out);
        CapacityWriter.writeOptional(response.consumedCapacity(), out);
        ItemCollectionWriter.writeOptional(response.itemCollectionMetrics(), out);
    }
}
