package dev.stator.router.consumertable;

import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.GetItemResponse;
import dev.stator.api.shapes.ItemUpdate;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.KeyType;
import dev.stator.api.shapes.QueryKeyCondition;
import dev.stator.api.shapes.QueryResponse;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnValuesOnConditionCheckFailure;
import dev.stator.api.shapes.WriteCondition;
import dev.stator.api.shapes.WriteReturns;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SystemAccount;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.items.DeleteItemRequest;
import dev.stator.router.operations.items.GetItemRequest;
import dev.stator.router.operations.items.UpdateItemRequest;
import dev.stator.router.operations.queries.QueryRequest;
import dev.stator.router.operations.tables.CreateTableRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The items of the hidden table that holds mappings, leases and cursors. Reads are strongly
 * consistent. Nothing is retried here.
 *
 * <p>Until the first mapping is created, every call fails with ResourceNotFound. A condition that
 * does not hold fails with ConditionalCheckFailed, which carries the item.
 */
public final class ConsumerTable {
    private static final String NAME = SystemAccount.CONSUMERS_TABLE;
    private static final String PARTITION = "pk";
    private static final String SORT = "sk";
    private static final Pattern PLACEHOLDER = Pattern.compile("#\\w+");

    private final RequestPort port;

    public record ItemKey(String partition, String sort) {
        public static final String PROCESS = "process/";

        /** Returns the key of the item that exists while the leases of a process are valid. */
        public static ItemKey ofProcess(String partition, String id) {
            return new ItemKey(partition, PROCESS + id);
        }

        public static ItemKey of(Item item) {
            return new ItemKey(text(item, PARTITION), text(item, SORT));
        }

        Item toItem() {
            AttributesBuilder key = new AttributesBuilder(2);
            key.put(PARTITION, value(partition));
            key.put(SORT, value(sort));
            return key.toItem();
        }
    }

    /**
     * A write of one item. In its expressions, {@code #name} stands for the attribute {@code name}.
     *
     * @param update creates the item if there is none; empty to delete the item
     * @param condition empty for none
     * @param values exactly those that the expressions use
     */
    public record RowWrite(
            ItemKey key, String update, String condition, Map<String, AttributeValue> values) {
        public static RowWrite delete(
                ItemKey key, String condition, Map<String, AttributeValue> values) {
            return new RowWrite(key, "", condition, values);
        }

        private WriteCondition writeCondition() {
            return condition.isEmpty()
                    ? WriteCondition.NONE
                    : new WriteCondition(
                            Optional.of(condition),
                            Optional.empty(),
                            Optional.empty(),
                            ReturnValuesOnConditionCheckFailure.ALL_OLD);
        }

        private ExpressionAttributes attributes() {
            return placeholders(update + " " + condition, values);
        }

        private ApiRequest toRequest() {
            return update.isEmpty()
                    ? new DeleteItemRequest(
                            NAME, key.toItem(), writeCondition(), attributes(), WriteReturns.NONE)
                    : new UpdateItemRequest(
                            NAME,
                            key.toItem(),
                            ItemUpdate.of(update),
                            writeCondition(),
                            attributes(),
                            WriteReturns.NONE);
        }
    }

    /**
     * At most 1 MB of items.
     *
     * @param last the key after which the next page begins; empty at the end
     */
    public record RowPage<T>(List<T> items, Optional<ItemKey> last) {}

    public ConsumerTable(RequestPort port) {
        this.port = port;
    }

    /** Begins to create the table, which serves items a moment later. */
    public void create(Runnable done, Consumer<ApiError> failed) {
        CreateTableRequest request =
                new CreateTableRequest.Builder(NAME)
                        .attributeDefinitions(
                                List.of(
                                        new AttributeDefinition(PARTITION, ScalarType.S),
                                        new AttributeDefinition(SORT, ScalarType.S)))
                        .keySchema(
                                List.of(
                                        new KeySchemaElement(PARTITION, KeyType.HASH),
                                        new KeySchemaElement(SORT, KeyType.RANGE)))
                        .billingMode(BillingMode.PAY_PER_REQUEST)
                        .build();
        port.run(SystemAccount.ID, request, _ -> done.run(), failed);
    }

    public void get(ItemKey key, Consumer<Optional<Item>> then, Consumer<ApiError> failed) {
        port.run(
                SystemAccount.ID,
                new GetItemRequest(
                        NAME,
                        key.toItem(),
                        ReadProjection.NONE,
                        true,
                        ExpressionAttributes.NONE,
                        ReturnConsumedCapacity.NONE),
                response -> then.accept(((GetItemResponse) response).item()),
                failed);
    }

    /** Reads the items of a partition key whose sort keys begin with the prefix's, in order. */
    public void query(
            ItemKey prefix,
            Optional<ItemKey> after,
            Consumer<RowPage<Item>> then,
            Consumer<ApiError> failed) {
        String condition = "#pk = :pk";
        Map<String, AttributeValue> values = new TreeMap<>();
        values.put(":pk", value(prefix.partition()));
        if (!prefix.sort().isEmpty()) {
            condition += " AND begins_with(#sk, :sk)";
            values.put(":sk", value(prefix.sort()));
        }
        RangeRead.Builder read =
                new RangeRead.Builder()
                        .consistentRead(true)
                        .expressionAttributes(placeholders(condition, values));
        after.ifPresent(key -> read.exclusiveStartKey(key.toItem()));
        port.run(
                SystemAccount.ID,
                new QueryRequest(
                        NAME,
                        new QueryKeyCondition(Optional.of(condition), Optional.empty()),
                        true,
                        read.build()),
                response -> {
                    QueryResponse page = (QueryResponse) response;
                    then.accept(
                            new RowPage<>(
                                    page.items().orElseThrow(),
                                    page.lastEvaluatedKey().map(ItemKey::of)));
                },
                failed);
    }

    public void write(RowWrite write, Runnable done, Consumer<ApiError> failed) {
        port.run(SystemAccount.ID, write.toRequest(), _ -> done.run(), failed);
    }

    private static ExpressionAttributes placeholders(
            String expressions, Map<String, AttributeValue> values) {
        SequencedMap<String, String> names = new TreeMap<>();
        PLACEHOLDER
                .matcher(expressions)
                .results()
                .forEach(name -> names.put(name.group(), name.group().substring(1)));
        return new ExpressionAttributes(
                names.isEmpty() ? Optional.empty() : Optional.of(names),
                values.isEmpty() ? Optional.empty() : Optional.of(new TreeMap<>(values)));
    }

    public static AttributeValue value(String text) {
        return new AttributeValue.S(text);
    }

    public static AttributeValue value(long number) {
        return new AttributeValue.N(DecimalNumber.of(number));
    }

    public static String text(Item item, String name) {
        return attribute(item, name, AttributeValue.S.class).value();
    }

    public static long number(Item item, String name) {
        return attribute(item, name, AttributeValue.N.class).value().value().longValueExact();
    }

    /**
     * Returns an attribute that the item must have.
     *
     * @throws MalformedEncodingException if it is missing or has another type
     */
    public static <V extends AttributeValue> V attribute(Item item, String name, Class<V> type) {
        AttributeValue value = item.get(name);
        if (value == null || !type.isInstance(value)) {
            throw new MalformedEncodingException("an item of the consumers' table lacks " + name);
        }
        return type.cast(value);
    }
}
