package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.AttributeValueUpdate;
import dev.stator.api.shapes.ItemUpdate;
import dev.stator.api.shapes.UpdateItemResponse;
import dev.stator.model.Item;
import dev.stator.router.operations.items.UpdateItemRequest;
import java.util.Optional;
import java.util.SequencedMap;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of UpdateItem. */
final class UpdateItemCodec {
    private UpdateItemCodec() {}

    static UpdateItemRequest read(RequestReader in) {
        WriteMembers common = new WriteMembers();
        Item key = null;
        String expression = null;
        SequencedMap<String, AttributeValueUpdate> updates = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "Key" -> key = in.values().item();
                case "UpdateExpression" -> expression = in.string();
                case "AttributeUpdates" -> updates = LegacyReader.updates(in, common.nested());
                default -> common.read(member, in);
            }
        }
        in.endRequest();
        Item checked = common.check(key, "key", Violations.firstOnly(), in);
        return new UpdateItemRequest(
                common.tableName(),
                checked,
                new ItemUpdate(Optional.ofNullable(expression), Optional.ofNullable(updates)),
                common.condition(),
                common.expressionAttributes(),
                common.returns());
    }

    static void write(UpdateItemResponse response, JsonGenerator out) {
        ItemWriter.writeOptional("Attributes", response.attributes(), out);
        CapacityWriter.writeOptional(response.consumedCapacity(), out);
        ItemCollectionWriter.writeOptional(response.itemCollectionMetrics(), out);
    }
}
