package dev.stator.model.partiql;

import dev.stator.model.AttributeValue;
import dev.stator.model.expression.KeyCondition.OnAttribute;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The alternatives into which {@link KeyBranches} expands a part of a WHERE clause.
 *
 * @param listed the first alternatives
 * @param count the number of all alternatives
 * @param partitions the partition key values of all alternatives
 * @param sorts the sort key conditions of all alternatives
 * @param isIndexable whether each can be read by key, once it has a partition key
 * @param namesPartition whether each gives the partition key a value
 * @param splits whether an OR with this part becomes separate reads rather than a filter
 */
record Disjunction(
        List<Alternative> listed,
        long count,
        Set<AttributeValue> partitions,
        Set<OnAttribute> sorts,
        boolean isIndexable,
        boolean namesPartition,
        boolean splits) {
    /**
     * Bounds the alternatives that are kept, since their number can grow exponentially with the
     * ORs.
     */
    private static final int LISTED_MAX = 200;

    static Disjunction of(Alternative alternative, boolean splits) {
        return new Disjunction(
                List.of(alternative),
                1,
                new LinkedHashSet<>(alternative.partition()),
                new LinkedHashSet<>(alternative.sort()),
                alternative.isIndexable(),
                !alternative.partition().isEmpty(),
                splits);
    }

    Disjunction or(Disjunction other) {
        List<Alternative> both = new ArrayList<>(listed);
        both.addAll(other.listed);
        return new Disjunction(
                both.size() > LISTED_MAX ? both.subList(0, LISTED_MAX) : both,
                count + other.count,
                union(partitions, other.partitions),
                union(sorts, other.sorts),
                isIndexable && other.isIndexable,
                namesPartition && other.namesPartition,
                splits || other.splits);
    }

    Disjunction and(Disjunction other) {
        return new Disjunction(
                product(listed, other.listed),
                Math.min(count * other.count, Integer.MAX_VALUE),
                union(partitions, other.partitions),
                union(sorts, other.sorts),
                isIndexable
                        && other.isIndexable
                        && agree(partitions, other.partitions)
                        && agree(sorts, other.sorts),
                namesPartition || other.namesPartition,
                splits || other.splits);
    }

    private static <T> Set<T> union(Set<T> first, Set<T> second) {
        if (first.isEmpty() || second.isEmpty()) {
            return first.isEmpty() ? second : first;
        }
        Set<T> union = new LinkedHashSet<>(first);
        union.addAll(second);
        return union;
    }

    /** Returns whether a conjunction of the two parts gives no alternative two different values. */
    private static <T> boolean agree(Set<T> first, Set<T> second) {
        return first.isEmpty() || second.isEmpty() || union(first, second).size() == 1;
    }

    private static List<Alternative> product(List<Alternative> left, List<Alternative> right) {
        List<Alternative> product = new ArrayList<>();
        for (Alternative first : left) {
            for (Alternative second : right) {
                if (product.size() == LISTED_MAX) {
                    return product;
                }
                product.add(first.and(second));
            }
        }
        return product;
    }
}
