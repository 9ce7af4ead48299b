package dev.stator.server.roles.triggers;

import dev.stator.interchange.DisplayText;
import dev.stator.server.roles.triggers.EventPattern.All;
import dev.stator.server.roles.triggers.EventPattern.Any;
import dev.stator.server.roles.triggers.EventPattern.Leaf;
import dev.stator.server.roles.triggers.EventPattern.MemberPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Parses filter patterns. An invalid one causes an {@link IllegalArgumentException}, whose message
 * a client may see.
 */
final class PatternReader {
    private static final int LENGTH_MAX = 4_096;

    /** An item has 32 levels, each of which takes two in its JSON. */
    private static final int NESTING_MAX = 80;

    private static final Map<String, BiPredicate<String, String>> TEXT_TESTS =
            Map.of(
                    "prefix", String::startsWith,
                    "suffix", String::endsWith,
                    "equals-ignore-case", String::equalsIgnoreCase);
    private static final JsonMapper JSON =
            JsonMapper.builder(
                            JsonFactory.builder()
                                    .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
                                    .build())
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .build();

    /** Whether to reject the patterns that are tolerated only in stored mappings. */
    private final boolean isStrict;

    private PatternReader(boolean isStrict) {
        this.isStrict = isStrict;
    }

    /** Reads the pattern of a stored mapping. */
    static EventPattern read(String text) {
        return new PatternReader(false).pattern(text);
    }

    /** Checks the pattern of a request. */
    static void check(String text) {
        var _ = new PatternReader(true).pattern(text);
    }

    private EventPattern pattern(String text) {
        require(text.length() <= LENGTH_MAX, "a pattern has at most 4096 characters");
        try {
            return object(JSON.readTree(text), 1);
        } catch (JacksonException _) {
            throw new IllegalArgumentException("the pattern is not valid JSON");
        }
    }

    private EventPattern object(JsonNode node, int depth) {
        require(
                node.isObject() && (depth == 1 || !node.isEmpty()),
                "expected an object with members");
        require(depth <= NESTING_MAX, "a pattern has at most " + NESTING_MAX + " levels");
        List<EventPattern> parts = new ArrayList<>();
        for (Map.Entry<String, JsonNode> member : node.properties()) {
            String name = member.getKey();
            JsonNode value = member.getValue();
            if (name.equals("$or")) {
                require(
                        value.isArray() && value.size() > 1,
                        "$or takes an array of two or more objects");
                parts.add(
                        new Any(value.valueStream().map(each -> object(each, depth + 1)).toList()));
            } else {
                require(
                        value.isObject() || (value.isArray() && !value.isEmpty()),
                        "'"
                                + DisplayText.text(name)
                                + "' must be an object or an array with values");
                parts.add(
                        new MemberPattern(
                                name, value.isObject() ? object(value, depth + 1) : leaf(value)));
            }
        }
        return all(parts);
    }

    static All all(List<EventPattern> parts) {
        return new All(parts, parts.stream().allMatch(PatternReader::needsAbsenceOnly));
    }

    private static boolean needsAbsenceOnly(EventPattern pattern) {
        return switch (pattern) {
            case All all -> all.needsAbsenceOnly();
            case Any(var parts) -> parts.stream().allMatch(PatternReader::needsAbsenceOnly);
            case MemberPattern member -> needsAbsenceOnly(member.value());
            case Leaf leaf -> leaf.tests().isEmpty();
        };
    }

    private Leaf leaf(JsonNode values) {
        List<Predicate<Object>> tests = new ArrayList<>();
        boolean acceptsAbsence = false;
        for (JsonNode value : values) {
            if (!value.isObject()) {
                tests.add(equalTo(value));
                continue;
            }
            String operator = operatorOf(value);
            JsonNode operand = value.path(operator);
            switch (operator) {
                case "exists" -> {
                    require(operand.isBoolean(), "exists takes true or false");
                    if (operand.booleanValue()) {
                        tests.add(_ -> true);
                    } else {
                        acceptsAbsence = true;
                    }
                }
                case "numeric" -> tests.add(numeric(operand));
                case "anything-but" -> tests.add(anyOf(operand).negate());
                default -> tests.add(text(operator, operand));
            }
        }
        return new Leaf(tests, acceptsAbsence, values.toString().length());
    }

    private static String operatorOf(JsonNode node) {
        require(node.size() == 1, "expected exactly one operator in an object");
        return node.propertyNames().iterator().next();
    }

    /** No event has a null: DynamoDB's is {@code {"NULL":true}}. */
    private static Predicate<Object> equalTo(JsonNode value) {
        require(!value.isArray(), "an array of values cannot hold an array");
        if (value.isNumber()) {
            return compared("=", value);
        }
        if (value.isNull()) {
            return _ -> false;
        }
        Object wanted = value.isString() ? value.stringValue() : value.booleanValue();
        return wanted::equals;
    }

    private Predicate<Object> anyOf(JsonNode operand) {
        String operator = operand.isObject() ? operatorOf(operand) : "";
        JsonNode given = operand.isObject() ? operand.path(operator) : operand;
        List<JsonNode> values = given.isArray() ? List.copyOf(given.values()) : List.of(given);
        require(
                !values.isEmpty()
                        && (values.stream().allMatch(JsonNode::isString)
                                || values.stream().allMatch(JsonNode::isNumber)),
                "anything-but takes strings or numbers");
        require(
                !isStrict
                        || !operator.matches("prefix|suffix")
                        || values.stream().noneMatch(each -> each.asString().isEmpty()),
                "anything-but takes no empty prefix or suffix");
        List<Predicate<Object>> tests =
                values.stream()
                        .map(each -> operand.isObject() ? text(operator, each) : equalTo(each))
                        .toList();
        return leaf -> tests.stream().anyMatch(test -> test.test(leaf));
    }

    private static Predicate<Object> text(String operator, JsonNode operand) {
        BiPredicate<String, String> test = TEXT_TESTS.get(operator);
        if (test == null) {
            throw new IllegalArgumentException(
                    "the operator '" + DisplayText.text(operator) + "' is not supported");
        }
        JsonNode folded = operand.path("equals-ignore-case");
        if (folded.isString() && operand.size() == 1 && !operator.equals("equals-ignore-case")) {
            String part = folded.stringValue();
            boolean isPrefix = operator.equals("prefix");
            return leaf ->
                    leaf instanceof String text
                            && text.regionMatches(
                                    true,
                                    isPrefix ? 0 : text.length() - part.length(),
                                    part,
                                    0,
                                    part.length());
        }
        require(operand.isString(), operator + " takes a string");
        String part = operand.stringValue();
        return leaf -> leaf instanceof String text && test.test(text, part);
    }

    private static Predicate<Object> numeric(JsonNode terms) {
        require(
                terms.isArray() && (terms.size() == 2 || terms.size() == 4),
                "numeric takes one or two comparisons, each with a number");
        String first = terms.path(0).asString("");
        Predicate<Object> test = compared(first, terms.path(1));
        if (terms.size() == 2) {
            return test;
        }
        String second = terms.path(2).asString("");
        test = test.and(compared(second, terms.path(3)));
        require(
                first.startsWith(">")
                        && second.startsWith("<")
                        && numberOf(terms.path(1)) < numberOf(terms.path(3)),
                "a numeric range takes a lower bound, then a greater upper bound");
        return test;
    }

    private static Predicate<Object> compared(String comparison, JsonNode operand) {
        require(comparison.matches("=|[<>]=?"), "numeric takes =, <, <=, > and >=");
        double bound = numberOf(operand);
        return leaf ->
                leaf instanceof Double number
                        && comparison.contains(number < bound ? "<" : number > bound ? ">" : "=");
    }

    private static double numberOf(JsonNode operand) {
        require(operand.isNumber(), "numeric compares with numbers only");
        return operand.numberValue().doubleValue();
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(problem);
        }
    }
}
