package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.TransactGetItem;
import dev.stator.api.shapes.TransactGetItemsResponse;
import dev.stator.model.Item;
import dev.stator.router.operations.transactions.TransactGetItemsRequest;
import dev.stator.server.endpoint.json.RequestReader.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of TransactGetItems. */
final class TransactGetItemsCodec {
    private TransactGetItemsCodec() {}

    static TransactGetItemsRequest read(RequestReader in) {
        List<TransactGetItem> items = null;
        Violations violations = new Violations();
        String returnConsumedCapacity = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "TransactItems" -> items = items(in, violations);
                case "ReturnConsumedCapacity" -> returnConsumedCapacity = in.string();
                default -> in.skip();
            }
        }
        in.endRequest();
        if (items == null) {
            violations.addNull(TransactWriteItemsCodec.ITEMS);
        }
        ReturnConsumedCapacity capacity =
                MemberConstraints.RETURN_CONSUMED_CAPACITY.check(
                        returnConsumedCapacity, ReturnConsumedCapacity.NONE, violations);
        violations.throwIfAny();
        return new TransactGetItemsRequest(Objects.requireNonNull(items), capacity);
    }

    private static List<TransactGetItem> items(RequestReader in, Violations violations) {
        List<TransactGetItem> items = new ArrayList<>();
        in.beginList();
        while (items.size() <= TransactWriteItemsCodec.ITEMS_MAX && in.nextElement()) {
            items.add(item(in, TransactWriteItemsCodec.path(items.size() + 1), violations));
        }
        TransactWriteItemsCodec.checkCount(items, violations);
        return items;
    }

    private static TransactGetItem item(RequestReader in, String path, Violations violations) {
        TransactGetItem item = null;
        in.beginStructure(Position.VALUE);
        String member;
        while ((member = in.nextMember()) != null) {
            if (member.equals("Get")) {
                in.beginStructure(Position.MEMBER);
                item = get(in, path + ".get", violations);
            } else {
                in.skip();
            }
        }
        if (item == null) {
            violations.addNull(path + ".get");
        }
        return item == null ? read("", null, null, null, Optional.empty()) : item;
    }

    private static TransactGetItem get(RequestReader in, String path, Violations violations) {
        String tableName = null;
        Item key = null;
        String projection = null;
        SequencedMap<String, String> names = null;
        Optional<String> malformed = Optional.empty();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "TableName" -> tableName = in.string();
                case "Key" -> {
                    key = in.values().item();
                    malformed = in.valueErrors().take();
                }
                case "ProjectionExpression" -> projection = in.string();
                case "ExpressionAttributeNames" -> names = LegacyReader.names(in);
                default -> in.skip();
            }
        }
        if (key == null) {
            violations.addNull(path + ".key");
        }
        TableNames.checkAt(path, tableName, violations);
        // Without an expression, the attribute names are ignored.
        SequencedMap<String, String> used = projection == null ? null : names;
        return read(tableName == null ? "" : tableName, key, projection, used, malformed);
    }

    private static TransactGetItem read(
            String tableName,
            @Nullable Item key,
            @Nullable String projection,
            @Nullable SequencedMap<String, String> names,
            Optional<String> malformed) {
        return new TransactGetItem(
                tableName,
                key == null ? Item.EMPTY : key,
                new ReadProjection(Optional.ofNullable(projection), Optional.empty()),
                new ExpressionAttributes(Optional.ofNullable(names), Optional.empty()),
                malformed);
    }

    static void write(TransactGetItemsResponse response, JsonGenerator out) {
        CapacityWriter.writeList(response.consumedCapacity(), out);
        out.writeArrayPropertyStart("Responses");
        for (Optional<Item> item : response.responses()) {
            out.writeStartObject();
            ItemWriter.writeOptional("Item", item, out);
            out.writeEndObject();
        }
        out.writeEndArray();
    }
}
