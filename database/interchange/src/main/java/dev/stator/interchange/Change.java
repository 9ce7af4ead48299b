package dev.stator.interchange;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.KeySchema;
import dev.stator.model.validation.ValueRules;

/** The put or delete that a record of a file stands for. */
public sealed interface Change {
    /** Returns the item to put, or the key to delete. */
    Item attributes();

    /**
     * Refuses what no server would take into a table with that key.
     *
     * @throws ApiException (validation)
     */
    default void check(KeySchema key) {
        switch (this) {
            case Put(Item item, var _) -> {
                NonItemDocuments.check(item, key.partitionKey().name());
                key.validateItem(item);
                ValueRules.checkSize(item);
                if (!ValueRules.fitNesting(item)) {
                    throw ApiException.validation(
                            "Nested deeper than " + ValueRules.MAX_LEVELS + " levels");
                }
                ValueRules.checkNames(new AttributeValue.M(item.attributes()));
            }
            case Delete(Item attributes) -> key.validateKey(attributes);
        }
    }

    record Put(Item attributes, boolean isIncremental) implements Change {
        public Put(Item attributes) {
            this(attributes, false);
        }
    }

    record Delete(Item attributes) implements Change {}
}
