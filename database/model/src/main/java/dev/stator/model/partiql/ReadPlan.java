package dev.stator.model.partiql;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.KeyAttributes;
import dev.stator.model.expression.ValueOrder;
import dev.stator.model.key.KeyRange;
import dev.stator.model.partiql.BoundStatement.Ordering;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The key ranges of a table or index that a SELECT reads.
 *
 * <p>If the WHERE clause can be read by key (see {@link KeyBranches}), each alternative has one
 * range. Otherwise the plan scans everything, or the one range that holds all matches. The whole
 * clause is the filter of each read. So the ranges may be wider than needed, but must not overlap.
 */
public final class ReadPlan {
    /** The most reads into which a statement may expand. */
    public static final int READS_MAX = 50;

    private final List<Read> reads;
    private final List<KeyBranch> branches;
    private final boolean forward;

    /**
     * @param branches empty where the clause is not read by key
     */
    private ReadPlan(List<Read> reads, List<KeyBranch> branches, boolean forward) {
        this.reads = List.copyOf(reads);
        this.branches = List.copyOf(branches);
        this.forward = forward;
    }

    /**
     * One read.
     *
     * @param refusal the error of a page that gets here before it has read anything
     * @param isWithheld whether the read is skipped, because access to its partition key is denied
     */
    public record Read(KeyRange range, Optional<ApiError> refusal, boolean isWithheld) {
        Read(KeyRange range) {
            this(range, Optional.empty(), false);
        }
    }

    /**
     * Plans the reads.
     *
     * @param key of the table or index
     * @throws ApiException (validation) if the clause or the ORDER BY is invalid for this key
     */
    public static ReadPlan of(
            Optional<Condition> where, KeyAttributes key, List<Ordering> orderBy) {
        checkOrdering(where, key, orderBy);
        Optional<KeyBranches> branches = where.map(clause -> KeyBranches.of(clause, key));
        if (branches.isPresent() && branches.get().isKeyed()) {
            return keyed(branches.get(), key, orderBy);
        }
        Optional<KeyRange> narrowest = branches.flatMap(KeyBranches::narrowest);
        if (!orderBy.isEmpty() && narrowest.isEmpty()) {
            throw ApiException.validation(
                    "Must have at least one non-optional hash key condition in WHERE clause"
                            + " when using ORDER BY clause.");
        }
        Read read = new Read(narrowest.orElse(KeyRange.ALL));
        return new ReadPlan(List.of(read), List.of(), isForward(key, orderBy));
    }

    /**
     * Refuses paths into key attributes, as DynamoDB does before all else that is about keys.
     *
     * @throws ApiException (validation) if there is one that matters to the read
     */
    public static void refusePathsIntoKeys(Condition where, KeyAttributes key, boolean ofIndex) {
        boolean hasNestedPath = where.paths().stream().anyMatch(path -> !path.isTopLevel());
        if (hasNestedPath) {
            KeyBranches.refusePathsIntoKeys(where, key, ofIndex);
        }
    }

    /** Returns the clause to plan and evaluate, as {@link BooleanKeyComparisons} rewrites it. */
    public static Condition resolve(Condition where, KeyAttributes key) {
        return BooleanKeyComparisons.resolve(where, key);
    }

    /**
     * Returns the partition keys that a clause is read by; none if it is not read by key.
     *
     * @throws ApiException (validation) if one is a value that the key can not have
     */
    public static List<Item> partitionKeys(Condition where, KeyAttributes key) {
        KeyBranches branches = KeyBranches.of(resolve(where, key), key);
        String name = key.partition().getFirst().name();
        return branches.isKeyed()
                ? branches.partitions().stream().map(value -> Item.of(Map.of(name, value))).toList()
                : List.of();
    }

    private static void checkOrdering(
            Optional<Condition> where, KeyAttributes key, List<Ordering> orderBy) {
        if (!orderBy.isEmpty() && where.isEmpty()) {
            throw ApiException.validation(
                    "Must have WHERE clause in the statement when using ORDER BY clause.");
        }
        for (Ordering ordering : orderBy) {
            if (ordering.misplaced().isPresent()) {
                throw ApiException.validation(
                        "Argument to ORDER BY must be of type VariableReference. Type: "
                                + ordering.misplaced().get());
            }
            if (key.attribute(ordering.attribute()).isEmpty()) {
                throw ApiException.validation(
                        "Attribute "
                                + ordering.attribute()
                                + " in ORDER BY clause must be part of the primary key");
            }
        }
    }

    private static ReadPlan keyed(KeyBranches branches, KeyAttributes key, List<Ordering> orderBy) {
        String partitionKey = key.partition().getFirst().name();
        @Nullable Ordering byPartition = find(orderBy, name -> name.equals(partitionKey));
        if (!orderBy.isEmpty() && byPartition == null && branches.partitions().size() > 1) {
            throw ApiException.validation(
                    "Must have hash key in ORDER BY clause when more than one hash key condition"
                            + " specified in WHERE clause.");
        }
        boolean forward = isForward(key, orderBy);
        List<KeyBranch> sorted = new ArrayList<>(branches.reads());
        Comparator<KeyBranch> byValue =
                Comparator.comparing(KeyBranch::partition, ValueOrder::compare);
        Comparator<KeyBranch> byRange = Comparator.comparing(branch -> branch.range().from());
        sorted.sort(
                (byPartition != null && byPartition.descending() ? byValue.reversed() : byValue)
                        .thenComparing(forward ? byRange : byRange.reversed()));
        return new ReadPlan(readsOf(sorted, Map.of()), sorted, forward);
    }

    /**
     * Returns this plan without the reads of some partition keys. The other reads keep their
     * positions, and a denial follows them.
     */
    public ReadPlan withholding(Map<AttributeValue, ApiError> denials) {
        if (denials.isEmpty()) {
            return this;
        }
        if (branches.isEmpty()) {
            throw new IllegalStateException("a scan has no partition keys to withhold");
        }
        return new ReadPlan(readsOf(branches, denials), branches, forward);
    }

    private static List<Read> readsOf(
            List<KeyBranch> sorted, Map<AttributeValue, ApiError> denials) {
        List<Read> reads = new ArrayList<>(sorted.size());
        Optional<ApiError> refusal = denials.values().stream().findFirst();
        for (KeyBranch branch : sorted) {
            boolean isDenied = denials.containsKey(branch.partition());
            if (branch.refusal().isPresent()) {
                refusal = isDenied ? refusal : branch.refusal();
            } else if (!branch.range().isEmpty()) {
                reads.add(new Read(branch.range(), Optional.empty(), isDenied));
            }
        }
        // DynamoDB returns the items that it can read before the error.
        refusal.ifPresent(last -> reads.add(new Read(KeyRange.ALL, Optional.of(last), false)));
        return reads;
    }

    /**
     * As in DynamoDB, an ORDER BY on the partition key alone reverses the order of the sort key.
     */
    private static boolean isForward(KeyAttributes key, List<Ordering> orderBy) {
        String partitionKey = key.partition().getFirst().name();
        @Nullable Ordering bySort = find(orderBy, name -> !name.equals(partitionKey));
        return orderBy.isEmpty() || (bySort != null && !bySort.descending());
    }

    private static @Nullable Ordering find(List<Ordering> orderBy, Predicate<String> name) {
        for (Ordering ordering : orderBy) {
            if (name.test(ordering.attribute())) {
                return ordering;
            }
        }
        return null;
    }

    /** Returns the reads, in the order in which their items are returned. */
    public List<Read> reads() {
        return reads;
    }

    /** Whether each range is read from its low end. */
    public boolean isForward() {
        return forward;
    }

    /**
     * Returns the primary key, if the clause names exactly one and has no other condition.
     *
     * @throws ApiException (validation) if the key is invalid
     */
    public Optional<Item> onlyKey() {
        if (branches.size() != 1 || !branches.getFirst().isKeyAlone()) {
            return Optional.empty();
        }
        branches.getFirst()
                .refusal()
                .ifPresent(refusal -> {
                    throw new ApiException(refusal);
                });
        return branches.getFirst().key();
    }

    /**
     * Returns filter attributes that the index does not project; none if any branch has all that it
     * needs.
     *
     * @param projected whether the index projects an attribute
     */
    public List<String> missingFilterAttributes(Predicate<String> projected) {
        List<String> missing = List.of();
        for (KeyBranch branch : branches) {
            missing = branch.filterAttributes().stream().filter(projected.negate()).toList();
            if (missing.isEmpty()) {
                return missing;
            }
        }
        return missing;
    }
}
