package dev.stator.model.partiql;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.KeyRange;
import java.util.List;
import java.util.Optional;

/**
 * One of the alternatives of a WHERE clause that is read by key.
 *
 * @param partition the value of the partition key
 * @param range of the keys that can meet it
 * @param key present if it names a complete primary key
 * @param filters whether it has other conditions
 * @param filterAttributes the attributes of these conditions, in their order
 * @param refusal what is wrong with its values or with its filter
 */
record KeyBranch(
        AttributeValue partition,
        KeyRange range,
        Optional<Item> key,
        boolean filters,
        List<String> filterAttributes,
        Optional<ApiError> refusal) {
    KeyBranch {
        filterAttributes = List.copyOf(filterAttributes);
    }

    /** Returns whether it names a complete primary key, and has no other condition. */
    boolean isKeyAlone() {
        return key.isPresent() && !filters;
    }
}
