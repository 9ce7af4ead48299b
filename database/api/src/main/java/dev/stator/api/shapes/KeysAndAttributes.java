package dev.stator.api.shapes;

import dev.stator.model.Item;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The part of a BatchGetItem for one table. {@code expressionAttributes} has no values.
 *
 * @param numerals how the request spells the numbers of each key. A key may appear in two
 *     spellings, and its item is then returned once
 */
public record KeysAndAttributes(
        List<Item> keys,
        List<String> numerals,
        ReadProjection projection,
        boolean consistentRead,
        ExpressionAttributes expressionAttributes) {
    public KeysAndAttributes {
        keys = List.copyOf(keys);
        numerals = List.copyOf(numerals);
    }

    /** Creates one whose keys have no numbers, or spell each number in one way only. */
    public KeysAndAttributes(
            List<Item> keys,
            ReadProjection projection,
            boolean consistentRead,
            ExpressionAttributes expressionAttributes) {
        this(
                keys,
                Collections.nCopies(keys.size(), ""),
                projection,
                consistentRead,
                expressionAttributes);
    }

    /** Returns whether a key appears twice in the same spelling. */
    public boolean hasDuplicateKeys() {
        record WrittenKey(Item key, String numerals) {}

        Set<WrittenKey> seen = new HashSet<>();
        for (int i = 0; i < keys.size(); i++) {
            if (!seen.add(new WrittenKey(keys.get(i), numerals.get(i)))) {
                return true;
            }
        }
        return false;
    }
}
