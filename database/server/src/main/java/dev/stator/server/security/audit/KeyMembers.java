package dev.stator.server.security.audit;

import dev.stator.interchange.json.Json;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.expression.Comparator;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.DocumentPath;
import dev.stator.model.expression.KeyCondition;
import dev.stator.model.expression.Operand;
import dev.stator.model.expression.UnboundKeyCondition;
import dev.stator.model.partiql.BoundStatement;
import dev.stator.model.table.TableDescriptor;
import dev.stator.router.operations.context.ItemAccess;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the values that a request gives for key attributes, and no others. The member {@code key}
 * has those that every item of the request must equal. {@code keyConditions} has the other
 * comparisons, such as ranges and the alternatives of IN and OR.
 */
final class KeyMembers {
    private static final int COMPARED_VALUES_MAX = 200;

    private final List<String> names;
    private final Map<String, String> key = new LinkedHashMap<>();
    private final List<Json> conditions = new ArrayList<>();
    private int comparedValues;

    /** Whether the present part of a clause is under an odd number of NOTs. */
    private boolean isNegated;

    /**
     * @param table null if it was not found. Only its schema distinguishes keys from other
     *     attributes
     * @param index an index whose key attributes count too
     */
    KeyMembers(@Nullable TableDescriptor table, Optional<String> index) {
        names =
                Stream.of(index, Optional.<String>empty())
                        .flatMap(each -> ItemAccess.keyOf(table, each).stream())
                        .flatMap(attributes -> attributes.names().stream())
                        .distinct()
                        .toList();
    }

    KeyMembers of(Item item) {
        names.forEach(name -> textOf(item.get(name)).ifPresent(text -> key.put(name, text)));
        return this;
    }

    KeyMembers of(UnboundKeyCondition condition) {
        condition.clauses().forEach(clause -> clause.condition().ifPresent(this::add));
        return this;
    }

    KeyMembers of(BoundStatement statement) {
        switch (statement) {
            case BoundStatement.Insert insert -> of(insert.item());
            case BoundStatement.Exists(BoundStatement.Select select) -> of(select);
            case BoundStatement.Select select -> select.where().ifPresent(it -> add(it, true));
            case BoundStatement.Update update -> update.where().ifPresent(it -> add(it, true));
            case BoundStatement.Delete delete -> delete.where().ifPresent(it -> add(it, true));
        }
        return this;
    }

    private void add(KeyCondition.OnAttribute condition) {
        String operator =
                switch (condition) {
                    case KeyCondition.Equal _ -> "EQ";
                    case KeyCondition.LessThan _ -> "LT";
                    case KeyCondition.LessOrEqual _ -> "LE";
                    case KeyCondition.GreaterThan _ -> "GT";
                    case KeyCondition.GreaterOrEqual _ -> "GE";
                    case KeyCondition.Between _ -> "BETWEEN";
                    case KeyCondition.BeginsWith _ -> "BEGINS_WITH";
                };
        add(condition.attribute(), operator, condition.values(), true);
    }

    /**
     * @param isRequired whether the whole clause holds only if this part does
     */
    private void add(Condition condition, boolean isRequired) {
        switch (condition) {
            case Condition.And(List<Condition> terms) ->
                    terms.forEach(term -> add(term, isRequired));
            case Condition.Or(List<Condition> terms) -> terms.forEach(term -> add(term, false));
            case Condition.Not(Condition term) -> {
                isNegated = !isNegated;
                add(term, false);
                isNegated = !isNegated;
            }
            case Condition.Comparison(Comparator comparator, Operand left, Operand right) -> {
                add(left, comparator.name(), List.of(right), isRequired);
                add(right, comparator.reversed().name(), List.of(left), isRequired);
            }
            case Condition.Between(Operand value, Operand low, Operand high) ->
                    add(value, "BETWEEN", List.of(low, high), isRequired);
            case Condition.In(Operand value, List<Operand> candidates) ->
                    add(value, candidates.size() == 1 ? "EQ" : "IN", candidates, isRequired);
            case Condition.BeginsWith(Operand value, Operand prefix) ->
                    add(value, "BEGINS_WITH", List.of(prefix), isRequired);
            case Condition.Contains(Operand container, Operand content) ->
                    add(container, "CONTAINS", List.of(content), isRequired);
            case Condition.AttributeExists _,
                    Condition.AttributeNotExists _,
                    Condition.AttributeType _ -> {}
        }
    }

    private void add(Operand compared, String operator, List<Operand> with, boolean isRequired) {
        if (compared instanceof Operand.Path(DocumentPath path) && path.isTopLevel()) {
            List<AttributeValue> values = new ArrayList<>();
            for (Operand operand : with) {
                if (operand instanceof Operand.Constant(AttributeValue value)) {
                    values.add(value);
                }
            }
            add(path.attribute(), operator, values, isRequired);
        }
    }

    private void add(
            String name, String operator, List<AttributeValue> values, boolean isRequired) {
        List<String> texts = values.stream().flatMap(value -> textOf(value).stream()).toList();
        if (!names.contains(name) || texts.isEmpty()) {
            return;
        }
        if (isRequired && operator.equals("EQ") && !key.containsKey(name)) {
            key.put(name, texts.getFirst());
            return;
        }
        int remaining = Math.max(0, COMPARED_VALUES_MAX - comparedValues);
        comparedValues += texts.size();
        if (remaining > 0) {
            conditions.add(
                    new AuditFields()
                            .put("attributeName", name)
                            .put("comparisonOperator", isNegated ? "NOT_" + operator : operator)
                            .put(
                                    "values",
                                    texts.stream().limit(remaining).map(AuditFields::text).toList())
                            .json());
        }
    }

    private static Optional<String> textOf(@Nullable AttributeValue value) {
        return switch (value) {
            case AttributeValue.S(String text) -> Optional.of(text);
            case AttributeValue.N(var number) -> Optional.of(number.toString());
            case AttributeValue.B(var bytes) ->
                    Optional.of(Base64.getEncoder().encodeToString(bytes.unsafeArray()));
            case null, default -> Optional.empty();
        };
    }

    AuditFields addTo(AuditFields entry) {
        AuditFields values = new AuditFields();
        names.forEach(name -> values.put(name, key.get(name)));
        entry.put("key", values).put("keyConditions", conditions);
        return comparedValues > COMPARED_VALUES_MAX ? entry.put("keyConditionsCut", true) : entry;
    }
}
