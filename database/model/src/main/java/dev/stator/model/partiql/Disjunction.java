package dev.stator.model.partiql;

import dev.stator.model.AttributeValue;
import dev.stator.model.expression.KeyCondition.OnAttribute;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * What is known of a part of a WHERE clause that {@link KeyBranches} takes apart.
 *
 * @param listed the first alternatives
 * @param count of all of them
 * @param partitions all values that one of them wants the partition key to have
 * @param sorts all conditions that one of them has on the sort key
 * @param isIndexable whether each is a read by key, but for a partition key that it may lack
 * @param namesPartition whether each gives the partition key a value
 * @param splits whether an OR with this is no filter
 */
record Disjunction(
        List<Alternative> listed,
        long count,
        Set<AttributeValue> partitions,
        Set<OnAttribute> sorts,
        boolean isIndexable,
        boolean namesPartition,
        boolean splits) {
    /** Alternatives that are looked at; there may be as many as two to the power of the ORs. */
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

    /** Whether no alternative of the one differs from one of the other. */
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
