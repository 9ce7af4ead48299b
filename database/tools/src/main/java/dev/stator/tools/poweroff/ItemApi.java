package dev.stator.tools.poweroff;

import dev.stator.interchange.json.Json;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.ItemOutcome;
import dev.stator.model.history.WorkloadItems;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.cluster.ViolationException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Calls on single items through one node, in the terms of the histories. Owned by one thread. */
record ItemApi(BlockingClient node) {

    /**
     * Makes a call.
     *
     * @param number of the call, which a write stores in the item
     * @return what is known of it; empty where nothing was done
     */
    Optional<ItemOutcome> call(ItemKey key, ItemCall call, long number, int paddingBytes)
            throws ViolationException, InterruptedException {
        CallResult reply =
                CallResult.of(node, operation(call), body(key, call, number, paddingBytes));
        return switch (reply.outcome()) {
            case DONE -> Optional.of(outcome(call, reply.answer()));
            case CONDITION_FAILED -> Optional.of(new ItemOutcome.ConditionFailed());
            case NOT_DONE -> Optional.empty();
            case UNKNOWN ->
                    call instanceof ItemCall.Read
                            ? Optional.empty()
                            : Optional.of(new ItemOutcome.Unknown());
        };
    }

    /** Puts several items in one transaction. */
    Optional<ItemOutcome> putAll(Map<ItemKey, ItemCall.Put> puts, long number)
            throws ViolationException, InterruptedException {
        String actions =
                puts.entrySet().stream()
                        .map(put ->
                                "{\"Put\":"
                                        + text(put.getKey(), put.getValue(), number, 0, "")
                                        + "}")
                        .collect(Collectors.joining(","));
        return switch (CallResult.of(
                        node, "TransactWriteItems", "{\"TransactItems\":[" + actions + "]}")
                .outcome()) {
            case DONE -> Optional.of(new ItemOutcome.Written(Optional.empty(), Optional.empty()));
            case CONDITION_FAILED, NOT_DONE -> Optional.empty();
            case UNKNOWN -> Optional.of(new ItemOutcome.Unknown());
        };
    }

    private static String operation(ItemCall call) {
        return switch (call) {
            case ItemCall.Read _ -> "GetItem";
            case ItemCall.Put _ -> "PutItem";
            case ItemCall.Update _ -> "UpdateItem";
            case ItemCall.Delete _ -> "DeleteItem";
        };
    }

    private static String body(ItemKey key, ItemCall call, long number, int paddingBytes) {
        String returned =
                switch (call) {
                    case ItemCall.Read _ -> ",\"ConsistentRead\":true";
                    case ItemCall.Update _ -> ",\"ReturnValues\":\"ALL_NEW\"";
                    case ItemCall.Put _, ItemCall.Delete _ -> ",\"ReturnValues\":\"ALL_OLD\"";
                };
        return text(key, call, number, paddingBytes, returned);
    }

    private static String text(
            ItemKey key, ItemCall call, long number, int paddingBytes, String more) {
        StringBuilder text =
                new StringBuilder("{\"TableName\":\"" + PowerOffTable.NAME + "\"" + more);
        Map<String, AttributeValue> values = new TreeMap<>();
        if (call instanceof ItemCall.Put(ItemImage image, Guard _)) {
            Item item = WorkloadItems.item(key, image, number, paddingBytes);
            text.append(",\"Item\":").append(PowerOffTable.json(item.attributes()));
        } else {
            text.append(",\"Key\":").append(PowerOffTable.keyJson(key));
        }
        if (call instanceof ItemCall.Update update) {
            StringBuilder expression = new StringBuilder("SET w = :w");
            values.put(":w", WorkloadItems.number(number));
            if (update.token().isPresent()) {
                expression.append(", v = :v");
                values.put(":v", WorkloadItems.token(update.token().getAsLong()));
            }
            if (update.added().isPresent()) {
                expression.append(" ADD n :n");
                values.put(":n", WorkloadItems.number(update.added().getAsLong()));
            }
            text.append(",\"UpdateExpression\":\"").append(expression).append('"');
        }
        switch (call.guard()) {
            case Guard.None() -> {}
            case Guard.Absent() ->
                    text.append(",\"ConditionExpression\":\"attribute_not_exists(pk)\"");
            case Guard.TokenIs(long token) -> {
                text.append(",\"ConditionExpression\":\"v = :old\"");
                values.put(":old", WorkloadItems.token(token));
            }
        }
        if (!values.isEmpty()) {
            text.append(",\"ExpressionAttributeValues\":").append(PowerOffTable.json(values));
        }
        return text.append('}').toString();
    }

    private static ItemOutcome outcome(ItemCall call, Json answer) throws ViolationException {
        return switch (call) {
            case ItemCall.Read _ -> new ItemOutcome.Seen(image(answer, "Item"));
            case ItemCall.Update _ ->
                    new ItemOutcome.Written(
                            Optional.empty(), Optional.of(image(answer, "Attributes")));
            case ItemCall.Put _, ItemCall.Delete _ ->
                    new ItemOutcome.Written(
                            Optional.of(image(answer, "Attributes")), Optional.empty());
        };
    }

    private static ItemImage image(Json answer, String member) throws ViolationException {
        return PowerOffTable.itemIfPresent(answer.member(member))
                .map(WorkloadItems::image)
                .orElse(ItemImage.ABSENT);
    }
}
