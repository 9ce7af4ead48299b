package dev.stator.model.partiql;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.expression.Comparator;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.KeyAttributes;
import dev.stator.model.expression.KeyCondition;
import dev.stator.model.expression.KeyCondition.OnAttribute;
import dev.stator.model.expression.Operand;
import dev.stator.model.expression.UnboundKeyCondition;
import dev.stator.model.expression.UnboundKeyCondition.Clause;
import dev.stator.model.expression.UnboundKeyCondition.Form;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.KeyAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether a WHERE clause can be read by key, and by which key ranges.
 *
 * <p>It expands the conditions on keys into alternatives, as DynamoDB does (observed in November
 * 2026): {@code pk IN [1, 2] AND (sk = 3 OR sk > 5)} has four. An OR that names no key attribute
 * stays a filter, and so does any negation.
 *
 * <p>The clause is read by key if each alternative gives the partition key one value, and has at
 * most one range condition on the sort key. BETWEEN is one condition; {@code sk >= 3 AND sk <= 5}
 * is two, and so does not qualify.
 */
final class KeyBranches {

    private final KeyAttributes key;
    private final KeyAttribute partitionKey;
    private final Disjunction clause;

    private KeyBranches(Condition where, KeyAttributes key) {
        this.key = key;
        partitionKey = key.partition().getFirst();
        clause = split(where);
    }

    /**
     * Expands a clause into alternatives.
     *
     * @throws ApiException (validation) if a key value has the wrong type
     */
    static KeyBranches of(Condition where, KeyAttributes key) {
        KeyBranches branches = new KeyBranches(where, key);
        for (Alternative alternative : branches.clause.listed()) {
            if (!alternative.isKeyed()) {
                break; // DynamoDB stops at the first that is not read by key.
            }
            branches.checkTypes(alternative);
        }
        return branches;
    }

    /**
     * Refuses document paths that lead into a key attribute. For a table it checks the whole
     * clause. For an index it stops at the first alternative that is not read by key.
     *
     * @throws ApiException (validation)
     */
    static void refusePathsIntoKeys(Condition where, KeyAttributes key, boolean ofIndex) {
        for (Alternative alternative : new KeyBranches(where, key).clause.listed()) {
            if (!alternative.isKeyed()) {
                break;
            }
            alternative.misuses().forEach(KeyBranches::refusePathIntoKey);
        }
        if (!ofIndex) {
            refusePathsIntoKeys(where, key);
        }
    }

    private static void refusePathsIntoKeys(Condition condition, KeyAttributes key) {
        switch (condition) {
            case Condition.And(List<Condition> terms) ->
                    terms.forEach(term -> refusePathsIntoKeys(term, key));
            case Condition.Or(List<Condition> terms) ->
                    terms.forEach(term -> refusePathsIntoKeys(term, key));
            default -> refusePathIntoKey(KeyRole.of(condition, key));
        }
    }

    private static void refusePathIntoKey(KeyRole role) {
        if (role instanceof KeyRole.IntoKey(String attribute)) {
            throw KeyAttributes.pathInto(attribute);
        }
    }

    private void checkTypes(Alternative read) {
        for (OnAttribute condition : read.sort()) {
            condition
                    .values()
                    .forEach(value -> KeyEquality.checkType(key.sort().getFirst(), value));
        }
        KeyEquality.checkType(partitionKey, read.partition().getFirst());
    }

    private Disjunction split(Condition condition) {
        return switch (condition) {
            case Condition.And(List<Condition> terms) ->
                    terms.stream().map(this::split).reduce(Disjunction::and).orElseThrow();
            case Condition.Or(List<Condition> terms) -> {
                Disjunction split =
                        terms.stream().map(this::split).reduce(Disjunction::or).orElseThrow();
                yield split.splits()
                        ? split
                        : Disjunction.of(Alternative.of(condition, key), false);
            }
            case Condition.In in when isOfKey(in) ->
                    in.candidates().stream()
                            .map(candidate -> single(equality(in.value(), candidate)))
                            .reduce(Disjunction::or)
                            .orElseThrow();
            case Condition.Not _ -> Disjunction.of(Alternative.of(condition, key), false);
            default -> single(condition);
        };
    }

    private Disjunction single(Condition condition) {
        KeyRole role = KeyRole.of(condition, key);
        return Disjunction.of(Alternative.of(role, condition), role.splits());
    }

    private boolean isOfKey(Condition.In in) {
        return KeyEquality.attribute(in.value(), key).isPresent()
                && in.candidates().stream().allMatch(Operand.Constant.class::isInstance);
    }

    private static Condition equality(Operand attribute, Operand value) {
        return new Condition.Comparison(Comparator.EQ, attribute, value);
    }

    /** Whether every alternative is read by key. */
    boolean isKeyed() {
        return clause.isIndexable() && clause.namesPartition();
    }

    /** The partition keys that are read. */
    Set<AttributeValue> partitions() {
        return clause.partitions();
    }

    /**
     * The reads of a clause that is read by key, in the order of the clause.
     *
     * @throws ApiException (validation) if an item could be read twice, or if they are too many
     */
    List<KeyBranch> reads() {
        refuseOverlap();
        if (clause.count() > ReadPlan.READS_MAX) {
            throw ApiException.validation("Too many decomposed read operations for a given query.");
        }
        return clause.listed().stream().map(this::branch).toList();
    }

    private void refuseOverlap() {
        List<KeyRange> ranges = new ArrayList<>();
        for (Alternative read : clause.listed()) {
            KeyRange range = range(read.partition().getFirst(), read.sort());
            if (!range.isEmpty()) {
                ranges.add(range);
            }
        }
        ranges.sort((first, second) -> first.from().compareTo(second.from()));
        for (int i = 1; i < ranges.size(); i++) {
            if (ranges.get(i - 1).intersect(ranges.get(i)).isPresent()) {
                throw ApiException.validation(
                        "Overlapping conditions with range keys are not supported in where clause");
            }
        }
    }

    private KeyRange range(AttributeValue partition, List<OnAttribute> sort) {
        KeyCondition.Equal equality = new KeyCondition.Equal(partitionKey.name(), partition);
        return new KeyCondition(List.of(equality), sort).range();
    }

    private KeyBranch branch(Alternative read) {
        AttributeValue partition = read.partition().getFirst();
        AttributesBuilder values = new AttributesBuilder(2);
        values.put(partitionKey.name(), partition);
        boolean isCompleteKey = key.sort().isEmpty();
        if (!read.sort().isEmpty()
                && read.sort().getFirst() instanceof KeyCondition.Equal(String name, var value)) {
            values.put(name, value);
            isCompleteKey = true;
        }
        return new KeyBranch(
                partition,
                range(partition, read.sort()),
                isCompleteKey ? Optional.of(values.toItem()) : Optional.empty(),
                read.filters(),
                read.filterAttributes(),
                refusal(read));
    }

    private Optional<ApiError> refusal(Alternative read) {
        List<Clause> clauses = new ArrayList<>();
        clauses.add(
                Clause.of(
                        new KeyCondition.Equal(partitionKey.name(), read.partition().getFirst())));
        read.sort().forEach(condition -> clauses.add(Clause.of(condition)));
        try {
            new UnboundKeyCondition(Form.EXPRESSION, clauses).bindTo(key);
        } catch (ApiException refused) {
            return Optional.of(refused.error());
        }
        return read.misuses().stream()
                .flatMap(role ->
                        role instanceof KeyRole.Compared(String attribute)
                                ? Stream.of(attribute)
                                : Stream.empty())
                .findFirst()
                .map(attribute -> KeyAttributes.inFilter("Filter Expression", attribute).error());
    }

    /**
     * Returns a range with all matching items, for a clause that is not read by key; empty if they
     * may be anywhere. DynamoDB scans everything for such a clause, with the same result.
     */
    Optional<KeyRange> narrowest() {
        if (!clause.namesPartition() || clause.partitions().size() != 1) {
            return Optional.empty();
        }
        AttributeValue partition = clause.partitions().iterator().next();
        if (!partitionKey.type().matches(partition)) {
            return Optional.empty();
        }
        KeyRange range = range(partition, List.of());
        if (clause.count() > 1) {
            return Optional.of(range);
        }
        for (OnAttribute condition : clause.listed().getFirst().sort()) {
            if (condition.values().stream().allMatch(key.sort().getFirst().type()::matches)) {
                range = range.intersect(range(partition, List.of(condition))).orElse(range);
            }
        }
        return Optional.of(range);
    }
}
