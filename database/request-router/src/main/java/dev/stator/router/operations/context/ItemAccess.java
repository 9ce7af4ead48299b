package dev.stator.router.operations.context;

import dev.stator.api.catalogue.IamAction;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.ReturnValuesOnConditionCheckFailure;
import dev.stator.api.shapes.Select;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.DocumentPath;
import dev.stator.model.expression.KeyAttributes;
import dev.stator.model.expression.Projection;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.policy.ConditionKey;
import dev.stator.model.table.TableDescriptor;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a request reads or writes of one table or index, as condition keys (developer guide, "Using
 * IAM policy conditions for fine-grained access control"). A key without values is absent. So is
 * the partition key of a request that lacks it, which its operation then refuses.
 */
public final class ItemAccess implements RequestKeys {
    /** Describes its access only when a policy asks, so that other requests allocate nothing. */
    public interface Source extends RequestKeys {
        ItemAccess access();

        @Override
        default @Nullable List<String> valuesOf(
                ConditionKey key, String tag, @Nullable TableDescriptor table) {
            return access().valuesOf(key, tag, table);
        }
    }

    private final List<Item> items;
    private final @Nullable ReturnConsumedCapacity capacity;
    private Optional<String> index = Optional.empty();
    private Optional<Projection> projection = Optional.empty();
    private Optional<Condition> condition = Optional.empty();
    private UpdateExpression update = UpdateExpression.EMPTY;
    private List<String> otherAttributes = List.of();
    private @Nullable Select select;
    private @Nullable ReturnValue returned;

    /**
     * @param items the keys that the request names, or the items that it puts
     */
    public ItemAccess(List<Item> items, @Nullable ReturnConsumedCapacity capacity) {
        this.items = items;
        this.capacity = capacity;
    }

    /** Makes it a read, with the Select that the request implies. */
    public ItemAccess reading(Optional<String> index, Optional<Projection> projection) {
        this.index = index;
        this.projection = projection;
        Select all = index.isPresent() ? Select.ALL_PROJECTED_ATTRIBUTES : Select.ALL_ATTRIBUTES;
        return selecting(projection.isPresent() ? Select.SPECIFIC_ATTRIBUTES : all);
    }

    public ItemAccess selecting(Select value) {
        select = value;
        return this;
    }

    /** Adds a condition or a filter. */
    public ItemAccess where(Optional<Condition> value) {
        condition = value;
        return this;
    }

    public ItemAccess updating(UpdateExpression value) {
        update = value;
        return this;
    }

    public ItemAccess naming(List<String> attributes) {
        otherAttributes = attributes;
        return this;
    }

    public ItemAccess returning(ReturnValue value) {
        returned = value;
        return this;
    }

    /**
     * Authorizes a write. One that returns the item if its condition fails needs ALL_OLD as well.
     */
    public static void authorizeWrite(
            OperationContext context,
            IamAction action,
            IamResource table,
            RequestKeys keys,
            ReturnValuesOnConditionCheckFailure onFailure) {
        context.authorize(action, table, keys);
        if (onFailure == ReturnValuesOnConditionCheckFailure.ALL_OLD) {
            context.authorize(
                    action, table, keys.with(ConditionKey.RETURN_VALUES, onFailure.name()));
        }
    }

    /** Returns the key of a table or of its index; empty if there is no such table or index. */
    public static Optional<KeyAttributes> keyOf(
            @Nullable TableDescriptor table, Optional<String> index) {
        if (table == null) {
            return Optional.empty();
        }
        return index.isEmpty()
                ? Optional.of(KeyAttributes.of(table.key()))
                : table.schema().index(index.get()).map(it -> KeyAttributes.of(it.keySchema()));
    }

    @Override
    public @Nullable List<String> valuesOf(
            ConditionKey key, String tag, @Nullable TableDescriptor table) {
        return switch (key) {
            case LEADING_KEYS, FIRST_PARTITION_KEY_VALUES -> partitionValues(table, 0);
            case SECOND_PARTITION_KEY_VALUES -> partitionValues(table, 1);
            case THIRD_PARTITION_KEY_VALUES -> partitionValues(table, 2);
            case FOURTH_PARTITION_KEY_VALUES -> partitionValues(table, 3);
            case ATTRIBUTES -> attributes();
            case SELECT -> nameOf(select);
            case RETURN_VALUES -> nameOf(returned);
            case RETURN_CONSUMED_CAPACITY -> nameOf(capacity);
            default -> null;
        };
    }

    private static @Nullable List<String> nameOf(@Nullable Enum<?> value) {
        return value == null ? null : List.of(value.name());
    }

    /** A number has its canonical digits, so that each item has one text. */
    private @Nullable List<String> partitionValues(@Nullable TableDescriptor table, int position) {
        KeyAttributes key = keyOf(table, index).orElse(null);
        if (key == null || position >= key.partition().size()) {
            return null;
        }
        List<String> values = new ArrayList<>(items.size());
        for (Item item : items) {
            switch (item.get(key.partition().get(position).name())) {
                case AttributeValue.S(String text) -> values.add(text);
                case AttributeValue.N(var number) -> values.add(number.toString());
                case AttributeValue.B(var bytes) ->
                        values.add(Base64.getEncoder().encodeToString(bytes.unsafeArray()));
                case null, default -> {}
            }
        }
        return values.isEmpty() ? null : values;
    }

    private @Nullable List<String> attributes() {
        Set<String> names = new LinkedHashSet<>(otherAttributes);
        items.forEach(item -> names.addAll(item.attributes().keySet()));
        List<DocumentPath> paths = update.paths();
        projection.ifPresent(present -> paths.addAll(present.paths()));
        condition.ifPresent(present -> present.forEachPath(paths::add));
        paths.forEach(path -> names.add(path.attribute()));
        return names.isEmpty() ? null : List.copyOf(names);
    }
}
