package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.TransactWriteItem;
import dev.stator.api.shapes.TransactWriteItemsResponse;
import dev.stator.router.operations.transactions.TransactWriteItemsRequest;
import dev.stator.server.endpoint.json.RequestReader.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of TransactWriteItems. */
final class TransactWriteItemsCodec {
    static final String ITEMS = "transactItems";

    static final int ITEMS_MAX = 100;
    private static final StringMember TOKEN = new StringMember("clientRequestToken", 1, 36, false);

    private TransactWriteItemsCodec() {}

    static TransactWriteItemsRequest read(RequestReader in) {
        List<TransactWriteItem> items = null;
        Violations violations = new Violations();
        String token = null;
        String returnConsumedCapacity = null;
        String returnItemCollectionMetrics = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "TransactItems" -> items = items(in, violations);
                case "ClientRequestToken" -> token = in.string();
                case "ReturnConsumedCapacity" -> returnConsumedCapacity = in.string();
                case "ReturnItemCollectionMetrics" -> returnItemCollectionMetrics = in.string();
                default -> in.skip();
            }
        }
        in.endRequest();
        if (items == null) {
            violations.addNull(ITEMS);
        }
        if (token != null) {
            TOKEN.checkUnquoted(token, violations);
        }
        ReturnConsumedCapacity capacity =
                MemberConstraints.RETURN_CONSUMED_CAPACITY.check(
                        returnConsumedCapacity, ReturnConsumedCapacity.NONE, violations);
        ReturnItemCollectionMetrics metrics =
                MemberConstraints.RETURN_ITEM_COLLECTION_METRICS.check(
                        returnItemCollectionMetrics, ReturnItemCollectionMetrics.NONE, violations);
        violations.throwIfAny();
        return new TransactWriteItemsRequest(
                Objects.requireNonNull(items), Optional.ofNullable(token), capacity, metrics);
    }

    private static List<TransactWriteItem> items(RequestReader in, Violations violations) {
        List<TransactWriteItem> items = new ArrayList<>();
        in.beginList();
        while (items.size() <= ITEMS_MAX && in.nextElement()) {
            items.add(item(in, path(items.size() + 1), violations));
        }
        checkCount(items, violations);
        return items;
    }

    private static TransactWriteItem item(RequestReader in, String path, Violations violations) {
        ActionMembers action = new ActionMembers("Update", path);
        int actions = 0;
        if (in.isNull()) {
            violations.addNull(path);
            return action.item(false);
        }
        in.beginStructure(Position.VALUE);
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "ConditionCheck", "Put", "Delete", "Update" -> {
                    in.beginStructure(Position.MEMBER);
                    action = new ActionMembers(member, path);
                    action.read(in, violations);
                    actions++;
                }
                default -> in.skip();
            }
        }
        if (actions == 0) {
            violations.add(
                    "",
                    ITEMS,
                    "TransactWriteRequest should contain Delete or Put or Update or"
                            + " ConditionCheck");
        }
        return action.item(actions > 1);
    }

    /** Returns the path of a list element for error messages. Elements are numbered from 1. */
    static String path(int number) {
        return ITEMS + "." + number + ".member";
    }

    static void checkCount(List<?> items, Violations violations) {
        violations.checkCountUnquoted(items.size(), "TransactItems", ITEMS_MAX);
    }

    static void write(TransactWriteItemsResponse response, JsonGenerator out) {
        CapacityWriter.writeList(response.consumedCapacity(), out);
        ItemCollectionWriter.writeByTable(response.itemCollectionMetrics(), out);
    }
}
