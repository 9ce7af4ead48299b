package dev.stator.tools.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.stator.tools.load.TableSpec.Form;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The items of the load, and the requests for them. An item has a partition key and up to eight
 * fields of 104 bytes; the last field takes what is left of the item's size, counted as the API
 * counts it. The measurements of the paper (section 6) have items of 900 bytes.
 */
public final class BenchItems {
    static final String KEY = "pk";
    static final String SORT_KEY = "sk";

    private static final int FIELDS_MAX = 8;
    private static final int FIELD_SIZE_BYTES = 104;
    private static final String FIELD = "field";

    private BenchItems() {}

    /** The name of a field. */
    public static String field(int index) {
        return FIELD + index;
    }

    /** The lengths of the values of an item without a sort key. An update sets the first. */
    public static int[] fieldSizesBytes(int itemBytes) {
        int name = field(0).length();
        int freeBytes = itemBytes - KEY.length() - RequestTemplate.KEY_LENGTH;
        int[] sizes = new int[Math.clamp(freeBytes / (name + FIELD_SIZE_BYTES), 1, FIELDS_MAX)];
        Arrays.fill(sizes, FIELD_SIZE_BYTES);
        sizes[sizes.length - 1] = freeBytes - name - (sizes.length - 1) * (name + FIELD_SIZE_BYTES);
        return sizes;
    }

    static RequestTemplate put(TableSpec tables, Form form) {
        RequestTemplate.Builder builder =
                new RequestTemplate.Builder().text("{\"TableName\":\"" + tables.name(form) + "\",");
        return item(builder, tables, false, false).text("}").build();
    }

    /** Two puts, with the token that every SDK adds. */
    static RequestTemplate transact(TableSpec tables) {
        String put = "{\"Put\":{\"TableName\":\"" + tables.name(Form.ITEMS) + "\",";
        RequestTemplate.Builder builder =
                new RequestTemplate.Builder().text("{\"ClientRequestToken\":\"").token();
        item(builder.text("\",\"TransactItems\":[" + put), tables, false, false);
        return item(builder.text("}}," + put), tables, false, true).text("}}]}").build();
    }

    /** One element of a BatchWriteItem, with a comma after it. */
    static RequestTemplate putRequest(TableSpec tables, boolean inCollection) {
        RequestTemplate.Builder builder = new RequestTemplate.Builder().text("{\"PutRequest\":{");
        return item(builder, tables, inCollection, false).text("}},").build();
    }

    private static RequestTemplate.Builder item(
            RequestTemplate.Builder builder,
            TableSpec tables,
            boolean inCollection,
            boolean isSecond) {
        int[] sizes = fieldSizesBytes(tables.itemBytes());
        builder.text("\"Item\":{\"" + KEY + "\":{\"S\":\"");
        if (isSecond) {
            builder.secondKey();
        } else {
            builder.key();
        }
        if (inCollection) {
            builder.text("\"},\"" + SORT_KEY + "\":{\"S\":\"").sortKey();
            sizes[sizes.length - 1] -= SORT_KEY.length() + RequestTemplate.SORT_KEY_LENGTH;
        }
        for (int i = 0; i < sizes.length; i++) {
            builder.text("\"},\"" + field(i) + "\":{\"S\":\"").value(sizes[i]);
        }
        return builder.text("\"}}");
    }

    static RequestTemplate get(TableSpec tables, boolean consistent) {
        return keyed(tables).text(consistent ? "\"}},\"ConsistentRead\":true}" : "\"}}}").build();
    }

    static RequestTemplate update(TableSpec tables) {
        return keyed(tables)
                .text("\"}},\"UpdateExpression\":\"SET " + field(0) + " = :value\",")
                .text("\"ExpressionAttributeValues\":{\":value\":{\"S\":\"")
                .value(fieldSizesBytes(tables.itemBytes())[0])
                .text("\"}}}")
                .build();
    }

    private static RequestTemplate.Builder keyed(TableSpec tables) {
        return new RequestTemplate.Builder()
                .text("{\"TableName\":\"" + tables.name(Form.ITEMS) + "\",\"Key\":{")
                .text("\"" + KEY + "\":{\"S\":\"")
                .key();
    }

    static RequestTemplate query(TableSpec tables) {
        return new RequestTemplate.Builder()
                .text("{\"TableName\":\"" + tables.name(Form.COLLECTIONS) + "\",")
                .text("\"KeyConditionExpression\":\"" + KEY + " = :key\",")
                .text("\"ExpressionAttributeValues\":{\":key\":{\"S\":\"")
                .key()
                .text("\"}}}")
                .build();
    }

    /** Chooses the values of an item that is loaded, so that every system gets the same bytes. */
    public static RandomGenerator loadedValues(long index) {
        return new SplittableRandom(index);
    }

    /** The text of a key. */
    public static String key(long index) {
        byte[] text = new byte[RequestTemplate.KEY_LENGTH];
        RequestTemplate.writeKey(index, text, 0);
        return new String(text, US_ASCII);
    }
}
