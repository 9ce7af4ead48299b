package dev.stator.model.partiql;

import dev.stator.model.AttributeValue;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.KeyAttributes;
import dev.stator.model.expression.KeyCondition.OnAttribute;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.stream.Stream;

/**
 * One alternative of a WHERE clause: a conjunction of conditions.
 *
 * @param partition the values that the partition key must equal
 * @param sort the conditions on the sort key
 * @param isIndexable false if a condition on a key attribute cannot be turned into a key range
 * @param misuses its uses of key attributes that no filter may have
 * @param filterAttributes the attributes of the other conditions, in their order
 * @param filters whether there are such conditions
 */
record Alternative(
        List<AttributeValue> partition,
        List<OnAttribute> sort,
        boolean isIndexable,
        List<KeyRole> misuses,
        List<String> filterAttributes,
        boolean filters) {
    static final Alternative EMPTY =
            new Alternative(List.of(), List.of(), true, List.of(), List.of(), false);

    static Alternative of(Condition condition, KeyAttributes key) {
        return of(KeyRole.of(condition, key), condition);
    }

    static Alternative of(KeyRole role, Condition condition) {
        return switch (role) {
            case KeyRole.Partition(AttributeValue value) ->
                    new Alternative(List.of(value), List.of(), true, List.of(), List.of(), false);
            case KeyRole.Sort(OnAttribute onSortKey) ->
                    new Alternative(
                            List.of(), List.of(onSortKey), true, List.of(), List.of(), false);
            case KeyRole.NotIndexable() ->
                    new Alternative(
                            List.of(), List.of(), false, List.of(), attributes(condition), true);
            case KeyRole.Compared _, KeyRole.IntoKey _ ->
                    new Alternative(
                            List.of(), List.of(), true, List.of(role), attributes(condition), true);
            case KeyRole.Filter() ->
                    new Alternative(
                            List.of(), List.of(), true, List.of(), attributes(condition), true);
        };
    }

    private static List<String> attributes(Condition condition) {
        SequencedSet<String> attributes = new LinkedHashSet<>();
        condition.forEachPath(path -> attributes.add(path.attribute()));
        return List.copyOf(attributes);
    }

    Alternative and(Alternative other) {
        return new Alternative(
                joined(partition, other.partition),
                joined(sort, other.sort),
                isIndexable && other.isIndexable,
                joined(misuses, other.misuses),
                joined(filterAttributes, other.filterAttributes),
                filters || other.filters);
    }

    private static <T> List<T> joined(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }

    /**
     * Returns whether it can be read by key: it has one partition key, and at most one condition on
     * the sort key.
     */
    boolean isKeyed() {
        return isIndexable && partition.size() == 1 && sort.size() <= 1;
    }
}
