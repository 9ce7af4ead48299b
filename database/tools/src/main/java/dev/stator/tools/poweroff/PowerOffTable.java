package dev.stator.tools.poweroff;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.json.Json;
import dev.stator.interchange.json.JsonWriter;
import dev.stator.interchange.json.TypedValues;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.cluster.ViolationException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The one table of a run. It has a stream with both images and a time to live. Its global index is
 * keyed by the token of the write, so most writes move an entry.
 */
final class PowerOffTable {
    static final String NAME = "poweroff";
    static final String INDEX = "by-value";
    static final String EXPIRES = "expires";

    private PowerOffTable() {}

    static ItemKey key(String partitionKey) {
        return new ItemKey(NAME, partitionKey, "");
    }

    static String keyJson(ItemKey key) {
        return json(WorkloadItems.keyItem(key).attributes());
    }

    /** Returns attributes in the JSON of the API. */
    static String json(Map<String, AttributeValue> attributes) {
        return new String(JsonWriter.bytes(target -> JsonWriter.write(attributes, target)), UTF_8);
    }

    /** Reads an item of an answer. One that no client can have written is a violation. */
    static Item item(Json json) throws ViolationException {
        try {
            Item item = json.item();
            if (WorkloadItems.isIntact(item)) {
                return item;
            }
        } catch (TypedValues.NotTypedException e) {
            // The violation below shows the raw item.
        }
        throw new ViolationException("an item that nobody has written: " + json.serialize());
    }

    static Optional<Item> itemIfPresent(Json json) throws ViolationException {
        return json.isPresent() ? Optional.of(item(json)) : Optional.empty();
    }

    /** Returns the number in an attribute; zero where there is none. */
    static long number(Item item, String attribute) {
        return item.get(attribute) instanceof AttributeValue.N(var number)
                ? number.value().longValue()
                : 0;
    }

    /** Returns an item for a message, without its padding. */
    static String describe(@Nullable Item item) {
        return item == null
                ? "absent"
                : WorkloadItems.image(item) + " of write " + WorkloadItems.writeId(item);
    }

    /**
     * Takes the next step to create the table.
     *
     * @return the ARN of the stream
     * @throws IOException until all steps are done
     */
    static String create(BlockingClient node) throws IOException, InterruptedException {
        String name = "{\"TableName\":\"" + NAME + "\"";
        if (node.ask("ListTables", "{}").member("TableNames").list().isEmpty()) {
            node.ask(
                    "CreateTable",
                    """
                    {"TableName":"%s","BillingMode":"PAY_PER_REQUEST",
                     "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"},
                                             {"AttributeName":"v","AttributeType":"S"}],
                     "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}],
                     "GlobalSecondaryIndexes":[{"IndexName":"%s","Projection":{"ProjectionType":"ALL"},
                                                "KeySchema":[{"AttributeName":"v","KeyType":"HASH"}]}],
                     "StreamSpecification":{"StreamEnabled":true,"StreamViewType":"NEW_AND_OLD_IMAGES"}}\
                    """
                            .formatted(NAME, INDEX));
        }
        Json table = node.ask("DescribeTable", name + "}").member("Table");
        if (!table.member("TableStatus").text().equals("ACTIVE")) {
            throw new IOException("the table is " + table.member("TableStatus").text());
        }
        Json expiry = node.ask("DescribeTimeToLive", name + "}").member("TimeToLiveDescription");
        if (expiry.member("TimeToLiveStatus").text().equals("DISABLED")) {
            node.ask(
                    "UpdateTimeToLive",
                    name
                            + ",\"TimeToLiveSpecification\":{\"Enabled\":true,\"AttributeName\":\""
                            + EXPIRES
                            + "\"}}");
        }
        return table.member("LatestStreamArn").text();
    }

    /** Reads the items from their leaders. */
    static Map<ItemKey, Item> read(BlockingClient node)
            throws ViolationException, IOException, InterruptedException {
        Map<ItemKey, Item> items = new TreeMap<>();
        for (Item item : scan(node, ",\"ConsistentRead\":true")) {
            if (items.put(WorkloadItems.key(NAME, item), item) != null) {
                throw new ViolationException(
                        "a Scan returns an item twice: " + WorkloadItems.key(NAME, item));
            }
        }
        return items;
    }

    /** Reads the items from the replicas that are nearest to the node. */
    static List<Item> readReplicas(BlockingClient node)
            throws ViolationException, IOException, InterruptedException {
        return scan(node, "");
    }

    static List<Item> readIndex(BlockingClient node)
            throws ViolationException, IOException, InterruptedException {
        return scan(node, ",\"IndexName\":\"" + INDEX + "\"");
    }

    private static List<Item> scan(BlockingClient node, String options)
            throws ViolationException, IOException, InterruptedException {
        List<Item> items = new ArrayList<>();
        String from = "";
        do {
            Json page =
                    node.ask("Scan", "{\"TableName\":\"%s\"%s%s}".formatted(NAME, options, from));
            for (Json element : page.member("Items").list()) {
                items.add(item(element));
            }
            from =
                    itemIfPresent(page.member("LastEvaluatedKey"))
                            .map(last -> ",\"ExclusiveStartKey\":" + json(last.attributes()))
                            .orElse("");
        } while (!from.isEmpty());
        return items;
    }
}
