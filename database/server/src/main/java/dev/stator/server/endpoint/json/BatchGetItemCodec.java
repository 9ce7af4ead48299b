package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.BatchGetItemResponse;
import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.KeysAndAttributes;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.router.operations.items.BatchGetItemRequest;
import dev.stator.server.endpoint.json.RequestReader.Position;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of BatchGetItem. */
final class BatchGetItemCodec {
    private static final int KEYS_MAX = 100;
    private static final String KEYS = "The list of keys in RequestItems for BatchGetItem ";

    private BatchGetItemCodec() {}

    static BatchGetItemRequest read(RequestReader in) {
        SequencedMap<String, KeysAndAttributes> requestItems = null;
        Violations violations = new Violations();
        String returnConsumedCapacity = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "RequestItems" -> requestItems = requestItems(in, violations);
                case "ReturnConsumedCapacity" -> returnConsumedCapacity = in.string();
                default -> in.skip();
            }
        }
        in.endRequest();
        ReturnConsumedCapacity capacity =
                MemberConstraints.RETURN_CONSUMED_CAPACITY.check(
                        returnConsumedCapacity, ReturnConsumedCapacity.NONE, violations);
        violations.throwIfAny();
        if (requestItems == null) {
            throw ApiException.validation(
                    "The requestItems parameter is required for BatchGetItem");
        }
        in.valueErrors().throwIfAny();
        return new BatchGetItemRequest(requestItems, capacity);
    }

    private static SequencedMap<String, KeysAndAttributes> requestItems(
            RequestReader in, Violations violations) {
        SequencedMap<String, KeysAndAttributes> requestItems = new LinkedHashMap<>();
        in.beginMap();
        int count = 0;
        String tableName;
        while ((tableName = in.nextKey()) != null) {
            TableNames.checkKey(tableName, violations);
            if (count > KEYS_MAX) {
                violations.throwIfAny();
                throw ApiException.validation(Messages.tooManyItems("BatchGetItem"));
            }
            if (in.isNull()) {
                in.valueErrors().addUntyped(KEYS + "is required: " + tableName + " has empty list");
            } else {
                KeysAndAttributes requested = keysAndAttributes(in, tableName, violations);
                RequestReader.putOnce(requestItems, tableName, requested);
                count += Math.max(requested.keys().size(), 1);
            }
        }
        if (requestItems.isEmpty() && in.valueErrors().isEmpty()) {
            violations.addUnquoted("RequestItems", Violations.NOT_EMPTY);
        }
        return requestItems;
    }

    private static KeysAndAttributes keysAndAttributes(
            RequestReader in, String tableName, Violations violations) {
        List<Item> keys = null;
        List<String> numerals = new ArrayList<>();
        List<String> attributesToGet = null;
        String projection = null;
        SequencedMap<String, String> names = null;
        boolean consistentRead = false;
        in.beginStructure(Position.VALUE);
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "Keys" -> keys = keys(in, tableName, numerals, violations);
                case "AttributesToGet" -> attributesToGet = LegacyReader.attributesToGet(in);
                case "ProjectionExpression" -> projection = in.string();
                case "ExpressionAttributeNames" -> names = LegacyReader.names(in);
                case "ConsistentRead" -> consistentRead = in.bool();
                default -> in.skip();
            }
        }
        checkKeys(keys, tableName, violations);
        LegacyReader.checkAttributesToGet(attributesToGet, violations);
        return new KeysAndAttributes(
                keys == null ? List.of() : keys,
                keys == null ? List.of() : numerals,
                new ReadProjection(
                        Optional.ofNullable(projection), Optional.ofNullable(attributesToGet)),
                consistentRead,
                new ExpressionAttributes(Optional.ofNullable(names), Optional.empty()));
    }

    private static List<Item> keys(
            RequestReader in, String tableName, List<String> numerals, Violations violations) {
        List<Item> keys = new ArrayList<>();
        numerals.clear();
        in.beginList();
        while (keys.size() <= KEYS_MAX && in.nextElement()) {
            if (in.isNull()) {
                in.valueErrors()
                        .addUntyped(
                                KEYS
                                        + "may not contain null or empty values: "
                                        + tableName
                                        + " has one or more empty keys");
                keys.add(Item.EMPTY);
                numerals.add("");
                continue;
            }
            StringBuilder written = new StringBuilder();
            keys.add(in.values().keyInList(written));
            numerals.add(written.toString());
        }
        if (keys.size() > KEYS_MAX) {
            checkKeys(keys, tableName, violations);
        }
        return keys;
    }

    private static void checkKeys(
            @Nullable List<Item> keys, String tableName, Violations violations) {
        if (keys == null) {
            violations.addNull("requestItems." + tableName + ".member.keys");
            return;
        }
        violations.checkCountUnquoted(
                keys.size(), "RequestItems." + tableName + ".member.Keys", KEYS_MAX);
    }

    static void write(BatchGetItemResponse response, JsonGenerator out) {
        out.writeObjectPropertyStart("Responses");
        response.responses().forEach((table, items) -> ItemWriter.writeList(table, items, out));
        out.writeEndObject();
        out.writeObjectPropertyStart("UnprocessedKeys");
        response.unprocessedKeys().forEach((table, keys) -> write(table, keys, out));
        out.writeEndObject();
        CapacityWriter.writeList(response.consumedCapacity(), out);
    }

    private static void write(String table, KeysAndAttributes unprocessed, JsonGenerator out) {
        out.writeObjectPropertyStart(table);
        ItemWriter.writeList("Keys", unprocessed.keys(), out);
        unprocessed
                .projection()
                .attributesToGet()
                .ifPresent(names -> StringsWriter.write("AttributesToGet", names, out));
        unprocessed
                .projection()
                .expression()
                .ifPresent(text -> out.writeStringProperty("ProjectionExpression", text));
        unprocessed
                .expressionAttributes()
                .names()
                .ifPresent(names -> StringsWriter.write("ExpressionAttributeNames", names, out));
        out.writeBooleanProperty("ConsistentRead", unprocessed.consistentRead());
        out.writeEndObject();
    }
}
