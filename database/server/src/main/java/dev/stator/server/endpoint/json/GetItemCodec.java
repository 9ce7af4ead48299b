package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.GetItemResponse;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.model.Item;
import dev.stator.router.operations.items.GetItemRequest;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of GetItem. */
final class GetItemCodec {
    private GetItemCodec() {}

    static GetItemRequest read(RequestReader in) {
        String tableName = null;
        Item key = null;
        List<String> attributesToGet = null;
        String projection = null;
        SequencedMap<String, String> names = null;
        boolean consistentRead = false;
        String returnConsumedCapacity = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "TableName" -> tableName = in.string();
                case "Key" -> key = in.values().item();
                case "AttributesToGet" -> attributesToGet = LegacyReader.attributesToGet(in);
                case "ProjectionExpression" -> projection = in.string();
                case "ExpressionAttributeNames" -> names = LegacyReader.names(in);
                case "ConsistentRead" -> consistentRead = in.bool();
                case "ReturnConsumedCapacity" -> returnConsumedCapacity = in.string();
                default -> in.skip();
            }
        }
        in.endRequest();
        Violations violations = new Violations();
        TableNames.check(tableName, violations);
        ReturnConsumedCapacity capacity =
                MemberConstraints.RETURN_CONSUMED_CAPACITY.check(
                        returnConsumedCapacity, ReturnConsumedCapacity.NONE, violations);
        LegacyReader.checkAttributesToGet(attributesToGet, violations);
        if (key == null) {
            violations.addNull("key");
        }
        violations.throwIfAny();
        in.valueErrors().throwIfAny();
        return new GetItemRequest(
                Objects.requireNonNull(tableName),
                Objects.requireNonNull(key),
                new ReadProjection(
                        Optional.ofNullable(projection), Optional.ofNullable(attributesToGet)),
                consistentRead,
                new ExpressionAttributes(Optional.ofNullable(names), Optional.empty()),
                capacity);
    }

    static void write(GetItemResponse response, JsonGenerator out) {
        ItemWriter.writeOptional("Item", response.item(), out);
        CapacityWriter.writeOptional(response.consumedCapacity(), out);
    }
}
