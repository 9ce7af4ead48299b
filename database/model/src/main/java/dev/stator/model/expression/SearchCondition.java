package dev.stator.model.expression;

import dev.stator.model.AttributeValue;
import dev.stator.model.ItemSize;
import dev.stator.model.Utf8;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.VectorSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A SearchConditionExpression (developer guide, "VectorSearchFilterReference"). DynamoDB checks the
 * expression, then the rules of the HASH attribute, then the attributes.
 */
public final class SearchCondition {
    private static final int TERMS_MAX = 50;

    /** Bounds the text together with each use of a name or a value. */
    private static final int BYTES_MAX = 1 << 20;

    private static final String NAME = "SearchConditionExpression ";

    /** One operator on one attribute. */
    private record AttributeTest(String attribute, String operator, List<AttributeValue> values) {
        long sizeBytes() {
            return Utf8.length(attribute) + values.stream().mapToLong(ItemSize::of).sum();
        }

        boolean needsNumbers() {
            return List.of("<", "<=", ">", ">=", "BETWEEN").contains(operator);
        }
    }

    /** Selects the entries that have the HASH value and pass the filter. */
    public record Bound(Optional<AttributeValue> hash, Optional<Condition> filter) {}

    private final List<AttributeTest> terms = new ArrayList<>();

    /** The conditions that all must hold. */
    private final List<Condition> conjuncts = new ArrayList<>();

    SearchCondition(Condition condition, int textBytes) {
        addTerms(condition);
        addConjuncts(condition);
        if (terms.size() > TERMS_MAX) {
            throw invalid(
                    "The expression contains too many conditions; number of conditions: %s, maximum: %s"
                            .formatted(terms.size(), TERMS_MAX));
        }
        if (textBytes + terms.stream().mapToLong(AttributeTest::sizeBytes).sum() > BYTES_MAX) {
            throw invalid("Expression size has exceeded the maximum allowed size;");
        }
    }

    /** Returns the condition of a search that has no expression. */
    public static SearchCondition none() {
        return new SearchCondition(new Condition.And(List.of()), 0);
    }

    private void addConjuncts(Condition condition) {
        if (condition instanceof Condition.And(var all)) {
            all.forEach(this::addConjuncts);
        } else {
            conjuncts.add(condition);
        }
    }

    private void addTerms(Condition condition) {
        switch (condition) {
            case Condition.And(var all) -> all.forEach(this::addTerms);
            case Condition.Or(var any) -> any.forEach(this::addTerms);
            case Condition.Not(var negated) -> addTerms(negated);
            case Condition.Comparison(var comparator, var left, var right) -> {
                boolean isReversed = left instanceof Operand.Constant;
                addTerm(
                        comparator.symbol(),
                        isReversed ? right : left,
                        List.of(isReversed ? left : right));
            }
            case Condition.Between(var value, var low, var high) ->
                    addTerm("BETWEEN", value, List.of(low, high));
            case Condition.In(var value, var candidates) -> addTerm("IN", value, candidates);
            case Condition.AttributeExists(var path) ->
                    addTerm("attribute_exists", new Operand.Path(path), List.of());
            case Condition.AttributeNotExists(var path) ->
                    addTerm("attribute_not_exists", new Operand.Path(path), List.of());
            case Condition.AttributeType _ -> throw notAllowed("attribute_type");
            case Condition.BeginsWith _ -> throw notAllowed("begins_with");
            case Condition.Contains _ -> throw notAllowed("contains");
        }
    }

    private void addTerm(String operator, Operand subject, List<Operand> operands) {
        if (subject instanceof Operand.Size
                || operands.stream().anyMatch(Operand.Size.class::isInstance)) {
            throw notAllowed("size");
        }
        List<AttributeValue> values =
                operands.stream().map(each -> valueOf(operator, each)).toList();
        if (!(subject instanceof Operand.Path(DocumentPath path))) {
            throw invalid(
                    "Invalid condition in SearchConditionExpression: No attribute name specified");
        }
        if (!path.isTopLevel()) {
            throw invalid(NAME + "cannot have conditions on nested attributes");
        }
        terms.add(new AttributeTest(path.attribute(), operator, values));
    }

    private static AttributeValue valueOf(String operator, Operand operand) {
        if (operand instanceof Operand.Constant(AttributeValue value)) {
            return value;
        }
        String values = " expression attribute values (:value), not attribute names";
        throw invalid(
                switch (operator) {
                    case "IN" -> "The IN operator list must contain only" + values;
                    case "BETWEEN" -> "The BETWEEN operator bounds must be" + values;
                    default ->
                            "Invalid condition in SearchConditionExpression: Multiple attribute names used in one condition";
                });
    }

    /**
     * @throws ApiException (validation) if the condition does not fit the index
     */
    public Bound bindTo(VectorSchema index) {
        List<Condition> filter = new ArrayList<>(conjuncts);
        Optional<AttributeValue> hash = index.hash().map(key -> takeHash(key.name(), filter));
        terms.forEach(term -> check(term, index));
        return new Bound(
                hash, filter.isEmpty() ? Optional.empty() : Optional.of(new Condition.And(filter)));
    }

    /** Removes the equality on the HASH attribute from the filter, and returns its value. */
    private AttributeValue takeHash(String name, List<Condition> filter) {
        List<AttributeTest> onHash =
                terms.stream().filter(term -> term.attribute().equals(name)).toList();
        if (onHash.isEmpty()) {
            throw unfit(
                    terms.isEmpty()
                            ? "must be provided when SearchSchema has a HASH key"
                            : "must have all HASH attributes in configured SearchSchema");
        }
        filter.removeIf(each ->
                each instanceof Condition.Comparison comparison
                        && comparison.comparator() == Comparator.EQ
                        && each.paths().contains(DocumentPath.of(name)));
        if (filter.size() + onHash.size() > conjuncts.size()) {
            throw unfit(
                    "must use = on the HASH attribute, not inside OR or NOT; HASH attribute: "
                            + name);
        }
        if (onHash.size() > 1) {
            throw unfit(
                    "must contain only one condition on the HASH attribute; to search more than one"
                            + " HASH value, make one SearchVectors call for each value");
        }
        return onHash.getFirst().values().getFirst();
    }

    private static void check(AttributeTest term, VectorSchema index) {
        String name = term.attribute();
        KeyAttribute defined =
                index.searchAttributes().stream()
                        .filter(each -> each.name().equals(name))
                        .findFirst()
                        .orElse(null);
        if (defined == null) {
            throw unfit(
                    "must not contain any attributes that is not in SearchSchema. Invalid attribute: "
                            + name);
        }
        ScalarType type = defined.type();
        if (term.needsNumbers() && type != ScalarType.N) {
            throw unfit(
                    "allows this operator only on Number (N) attributes; "
                            + "operator: %s, attribute: %s, attribute type: %s"
                                    .formatted(term.operator(), name, type));
        }
        for (AttributeValue value : term.values()) {
            if (!type.matches(value)) {
                throw ApiException.validation(
                        "Type of '%s' attribute in %s(%s) does not match type in search schema (%s)"
                                .formatted(name, NAME, value.typeName(), type));
            }
        }
    }

    private static ApiException notAllowed(String function) {
        return invalid("The function is not allowed in a search condition; function: " + function);
    }

    private static ApiException invalid(String problem) {
        return ApiException.validation(ExpressionKind.SEARCH_CONDITION.message(problem));
    }

    private static ApiException unfit(String problem) {
        return ApiException.validation(NAME + problem);
    }
}
