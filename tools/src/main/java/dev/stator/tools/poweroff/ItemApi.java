package dev.stator.tools.poweroff;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.json.Documents;
import dev.stator.interchange.json.JsonWriter;
import dev.stator.interchange.json.TypedValues;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemForm;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.ItemOutcome;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.client.WaitingClient;
import dev.stator.tools.client.WaitingClient.Response;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.core.JsonGenerator;

/**
 * The items of one table through one node, in the terms of the histories. Owned by one thread.
 *
 * <p>What an error says of a write is what docs/use/errors.md promises.
 */
final class ItemApi implements AutoCloseable {
    static final String TABLE = "poweroff";

    /** Longer than a node looks for a leader, after which it says that nothing was done. */
    private static final int TIMEOUT_SECONDS = 7;

    private static final Credentials ANY = new Credentials("any", "any", "us-east-1", "dynamodb");

    /** Errors after which nothing was done. */
    private static final Set<String> NOT_DONE =
            Set.of(
                    "ServiceUnavailableException",
                    "TransactionConflictException",
                    "TransactionCanceledException",
                    "ProvisionedThroughputExceededException",
                    "ThrottlingException");

    private final WaitingClient client;

    ItemApi(ClientLoop loop, Endpoint endpoint) {
        client = new WaitingClient(loop, endpoint, ANY, TIMEOUT_SECONDS);
    }

    /** Makes the table; done where it was there. */
    boolean createTable() throws IOException, InterruptedException {
        Response response =
                client.call(
                        "CreateTable",
                        """
                        {"TableName":"%s","BillingMode":"PAY_PER_REQUEST",
                         "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"}],
                         "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}]}\
                        """
                                .formatted(TABLE)
                                .getBytes(UTF_8));
        return response.isSuccess() || response.errorType().equals("ResourceInUseException");
    }

    boolean isTableActive() throws IOException, InterruptedException {
        Response response =
                client.call(
                        "DescribeTable", "{\"TableName\":\"%s\"}".formatted(TABLE).getBytes(UTF_8));
        return response.isSuccess()
                && new String(response.body(), UTF_8).contains("\"TableStatus\":\"ACTIVE\"");
    }

    /**
     * Makes a call.
     *
     * @param number of the call, which the item names afterwards
     * @return what is known of it; empty where nothing was done
     */
    Optional<ItemOutcome> call(ItemKey key, ItemCall call, long number, int paddingBytes)
            throws FindingException, InterruptedException {
        Response response;
        try {
            response = client.call(operation(call), body(key, call, number, paddingBytes));
        } catch (ConnectException e) {
            return Optional.empty();
        } catch (IOException e) {
            return unknown(call);
        }
        if (response.isSuccess()) {
            return Optional.of(outcome(call, response.body()));
        }
        if (response.errorType().equals("ConditionalCheckFailedException")
                && !call.guard().equals(Guard.NONE)) {
            return Optional.of(new ItemOutcome.ConditionFailed());
        }
        return failure(call, response);
    }

    /** Puts two items in one transaction. */
    Optional<ItemOutcome> putBoth(Map<ItemKey, ItemCall.Put> puts, long number)
            throws FindingException, InterruptedException {
        StringBuilder actions = new StringBuilder();
        puts.forEach((key, put) ->
                actions.append(actions.isEmpty() ? "" : ",")
                        .append("{\"Put\":")
                        .append(text(key, put, number, 0, ""))
                        .append('}'));
        try {
            Response response =
                    client.call(
                            "TransactWriteItems",
                            ("{\"TransactItems\":[" + actions + "]}").getBytes(UTF_8));
            return response.isSuccess()
                    ? Optional.of(new ItemOutcome.Written(Optional.empty(), Optional.empty()))
                    : failure(new ItemCall.Delete(Guard.NONE), response);
        } catch (ConnectException e) {
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(new ItemOutcome.Unknown());
        }
    }

    private static Optional<ItemOutcome> failure(ItemCall call, Response response)
            throws FindingException {
        if (NOT_DONE.contains(response.errorType())) {
            return Optional.empty();
        }
        if (response.status() >= 500) {
            return unknown(call);
        }
        throw new FindingException(
                "%s was answered with %d %s"
                        .formatted(call, response.status(), new String(response.body(), UTF_8)));
    }

    private static Optional<ItemOutcome> unknown(ItemCall call) {
        return call instanceof ItemCall.Read
                ? Optional.empty()
                : Optional.of(new ItemOutcome.Unknown());
    }

    private static String operation(ItemCall call) {
        return switch (call) {
            case ItemCall.Read _ -> "GetItem";
            case ItemCall.Put _ -> "PutItem";
            case ItemCall.Update _ -> "UpdateItem";
            case ItemCall.Delete _ -> "DeleteItem";
        };
    }

    private static byte[] body(ItemKey key, ItemCall call, long number, int paddingBytes) {
        String returned =
                switch (call) {
                    case ItemCall.Read _ -> ",\"ConsistentRead\":true";
                    case ItemCall.Update _ -> ",\"ReturnValues\":\"ALL_NEW\"";
                    case ItemCall.Put _, ItemCall.Delete _ -> ",\"ReturnValues\":\"ALL_OLD\"";
                };
        return text(key, call, number, paddingBytes, returned).getBytes(UTF_8);
    }

    private static String text(
            ItemKey key, ItemCall call, long number, int paddingBytes, String more) {
        StringBuilder text = new StringBuilder("{\"TableName\":\"" + TABLE + "\"" + more);
        Map<String, AttributeValue> values = new TreeMap<>();
        if (call instanceof ItemCall.Put(ItemImage image, Guard _)) {
            Item item = ItemForm.item(key, image, number, paddingBytes);
            text.append(",\"Item\":").append(json(item.attributes()));
        } else {
            text.append(",\"Key\":").append(json(ItemForm.keyItem(key).attributes()));
        }
        if (call instanceof ItemCall.Update update) {
            StringBuilder expression = new StringBuilder("SET w = :w");
            values.put(":w", ItemForm.number(number));
            if (update.token().isPresent()) {
                expression.append(", v = :v");
                values.put(":v", ItemForm.token(update.token().getAsLong()));
            }
            if (update.added().isPresent()) {
                expression.append(" ADD n :n");
                values.put(":n", ItemForm.number(update.added().getAsLong()));
            }
            text.append(",\"UpdateExpression\":\"").append(expression).append('"');
        }
        switch (call.guard()) {
            case Guard.None() -> {}
            case Guard.Absent() ->
                    text.append(",\"ConditionExpression\":\"attribute_not_exists(pk)\"");
            case Guard.TokenIs(long token) -> {
                text.append(",\"ConditionExpression\":\"v = :old\"");
                values.put(":old", ItemForm.token(token));
            }
        }
        if (!values.isEmpty()) {
            text.append(",\"ExpressionAttributeValues\":").append(json(values));
        }
        return text.append('}').toString();
    }

    private static String json(Map<String, AttributeValue> attributes) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator target = JsonWriter.to(bytes)) {
            JsonWriter.write(attributes, target);
        }
        return bytes.toString(UTF_8);
    }

    private static ItemOutcome outcome(ItemCall call, byte[] answer) throws FindingException {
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

    private static ItemImage image(byte[] answer, String member) throws FindingException {
        AttributeValue item = members(answer).get(member);
        return item == null ? ItemImage.ABSENT : ItemForm.image(item(item));
    }

    private static Map<String, AttributeValue> members(byte[] answer) throws FindingException {
        try {
            if (Documents.read(answer) instanceof AttributeValue.M(var members)) {
                return members;
            }
        } catch (Documents.MalformedException e) {
            // Shown as it is.
        }
        throw new FindingException("no answer of the API: " + new String(answer, UTF_8));
    }

    private static Item item(AttributeValue typed) throws FindingException {
        try {
            if (typed instanceof AttributeValue.M(var attributes)) {
                Item item = TypedValues.item(attributes);
                if (ItemForm.isUndamaged(item)) {
                    return item;
                }
            }
        } catch (TypedValues.NotTypedException e) {
            // Shown as it is.
        }
        throw new FindingException("an item that nobody has written: " + typed);
    }

    /**
     * Reads the whole table.
     *
     * @param consistent false for what the node's own replicas have
     * @throws IOException if the node cannot now
     */
    Map<ItemKey, Item> scan(boolean consistent)
            throws FindingException, IOException, InterruptedException {
        Map<ItemKey, Item> items = new LinkedHashMap<>();
        String from = "";
        do {
            Response response =
                    client.call(
                            "Scan",
                            "{\"TableName\":\"%s\",\"ConsistentRead\":%b%s}"
                                    .formatted(TABLE, consistent, from)
                                    .getBytes(UTF_8));
            if (!response.isSuccess()) {
                throw new IOException("Scan: " + response.errorType());
            }
            Map<String, AttributeValue> members = members(response.body());
            if (members.get("Items") instanceof AttributeValue.L list) {
                for (AttributeValue element : list.elements()) {
                    Item item = item(element);
                    items.put(ItemForm.key(TABLE, item), item);
                }
            }
            AttributeValue last = members.get("LastEvaluatedKey");
            from = last == null ? "" : ",\"ExclusiveStartKey\":" + json(item(last).attributes());
        } while (!from.isEmpty());
        return items;
    }

    @Override
    public void close() {
        client.close();
    }
}
