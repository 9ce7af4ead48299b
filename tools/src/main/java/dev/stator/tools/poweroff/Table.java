package dev.stator.tools.poweroff;

import dev.stator.model.Item;
import dev.stator.model.history.ItemForm;
import dev.stator.model.history.ItemKey;
import dev.stator.tools.cluster.FindingException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The one table of a run. It has a stream with both images and a time to live. Its global index is
 * keyed by the token of the write, so most writes move an entry.
 */
final class Table {
    static final String NAME = "poweroff";
    static final String INDEX = "by-value";
    static final String EXPIRES = "expires";

    private Table() {}

    static ItemKey key(String partitionKey) {
        return new ItemKey(NAME, partitionKey, "");
    }

    static String keyJson(ItemKey key) {
        return Document.json(ItemForm.keyItem(key).attributes());
    }

    /** Returns the number in an attribute; zero where there is none. */
    static long number(Item item, String attribute) {
        return new Document(item.get(attribute)).number();
    }

    /** Returns an item for a message, without its padding. */
    static String describe(@Nullable Item item) {
        return item == null
                ? "absent"
                : ItemForm.image(item) + " of write " + ItemForm.writeId(item);
    }

    /**
     * Takes the next step to create the table.
     *
     * @return the ARN of the stream
     * @throws IOException until all steps are done
     */
    static String create(NodeClient node)
            throws FindingException, IOException, InterruptedException {
        String name = "{\"TableName\":\"" + NAME + "\"";
        if (node.ask("ListTables", "{}").get("TableNames").elements().isEmpty()) {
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
        Document table = node.ask("DescribeTable", name + "}").get("Table");
        if (!table.get("TableStatus").text().equals("ACTIVE")) {
            throw new IOException("the table is " + table.get("TableStatus").text());
        }
        Document expiry = node.ask("DescribeTimeToLive", name + "}").get("TimeToLiveDescription");
        if (expiry.get("TimeToLiveStatus").text().equals("DISABLED")) {
            node.ask(
                    "UpdateTimeToLive",
                    name
                            + ",\"TimeToLiveSpecification\":{\"Enabled\":true,\"AttributeName\":\""
                            + EXPIRES
                            + "\"}}");
        }
        return table.get("LatestStreamArn").text();
    }

    /** Reads the items from their leaders. */
    static Map<ItemKey, Item> read(NodeClient node)
            throws FindingException, IOException, InterruptedException {
        Map<ItemKey, Item> items = new TreeMap<>();
        for (Item item : scan(node, ",\"ConsistentRead\":true")) {
            if (items.put(ItemForm.key(NAME, item), item) != null) {
                throw new FindingException(
                        "a Scan returns an item twice: " + ItemForm.key(NAME, item));
            }
        }
        return items;
    }

    /** Reads the items from the replicas that are nearest to the node. */
    static List<Item> readReplicas(NodeClient node)
            throws FindingException, IOException, InterruptedException {
        return scan(node, "");
    }

    static List<Item> readIndex(NodeClient node)
            throws FindingException, IOException, InterruptedException {
        return scan(node, ",\"IndexName\":\"" + INDEX + "\"");
    }

    private static List<Item> scan(NodeClient node, String options)
            throws FindingException, IOException, InterruptedException {
        List<Item> items = new ArrayList<>();
        String from = "";
        do {
            Document page =
                    node.ask("Scan", "{\"TableName\":\"%s\"%s%s}".formatted(NAME, options, from));
            for (Document element : page.get("Items").elements()) {
                items.add(element.item());
            }
            from =
                    page.get("LastEvaluatedKey")
                            .itemIfPresent()
                            .map(last ->
                                    ",\"ExclusiveStartKey\":" + Document.json(last.attributes()))
                            .orElse("");
        } while (!from.isEmpty());
        return items;
    }
}
