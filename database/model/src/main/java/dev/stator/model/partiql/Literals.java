package dev.stator.model.partiql;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.validation.Numbers;
import dev.stator.model.validation.ValueRules;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * Converts literals and parameters to attribute values. Messages say where within a literal
 * something is wrong: {@code root.x[1]}. A parameter can be a value, but not part of one.
 */
final class Literals {
    private static final String ROOT = "root";

    private final List<AttributeValue> parameters;

    Literals(List<AttributeValue> parameters) {
        this.parameters = List.copyOf(parameters);
    }

    /** Returns whether a term is a literal or a parameter. */
    static boolean isValue(Term term) {
        return switch (term) {
            case Term.Text _, Term.Numeral _, Term.BooleanLiteral _, Term.Null _, Term.Ion _ ->
                    true;
            case Term.Parameter _, Term.Sequence _, Term.Bag _, Term.Tuple _ -> true;
            default -> false;
        };
    }

    /**
     * Returns the value of a literal or parameter.
     *
     * @throws ApiException (validation) if the term is not a valid attribute value
     */
    AttributeValue value(Term term) {
        if (term instanceof Term.Parameter parameter) {
            requireParameters(parameter.index() + 1);
            return parameters.get(parameter.index());
        }
        return value(term, ROOT, 0);
    }

    /**
     * Refuses a statement that has more question marks than there are parameters. More parameters
     * do no harm.
     *
     * @throws ApiException (validation)
     */
    void requireParameters(int number) {
        if (number > parameters.size()) {
            throw ApiException.validation(
                    "Number of parameters in request and statement don't match.");
        }
    }

    /**
     * The item that a tuple stands for.
     *
     * @throws ApiException (validation) if this is no tuple, or not one of attributes
     */
    Item item(Term term) {
        if (!(term instanceof Term.Tuple tuple)) {
            throw ApiException.validation(
                    "Unsupported format in item expression. Please use struct format {...} to"
                            + " express item values for insert statement.");
        }
        AttributesBuilder attributes = new AttributesBuilder();
        for (Term.Entry entry : tuple.entries()) {
            String name = key(entry, ROOT);
            if (name.isEmpty()) {
                throw ApiException.validation("Empty attribute name");
            }
            if (!attributes.put(name, value(entry.value()))) {
                throw repeated(name, ROOT);
            }
        }
        return attributes.toItem();
    }

    private static String key(Term.Entry entry, String path) {
        if (entry.key() instanceof Term.Text(String name, Position _)) {
            return name;
        }
        throw ApiException.validation(
                "Tuple keys must be of type String. Actual type: "
                        + entry.key().kind()
                        + " under "
                        + path);
    }

    private static ApiException repeated(String name, String path) {
        return ApiException.validation("Duplicate keys in tuple. Key: " + name + " under " + path);
    }

    /**
     * @param level how many lists and maps the term is in
     */
    private AttributeValue value(Term term, String path, int level) {
        if (level >= ValueRules.MAX_LEVELS) {
            throw ApiException.validation(
                    "Nesting Levels have exceeded supported limits under " + path);
        }
        return switch (term) {
            case Term.Text(String text, Position _) -> new AttributeValue.S(text);
            case Term.Numeral numeral -> new AttributeValue.N(number(numeral, path));
            case Term.BooleanLiteral(boolean value, Position _) -> new AttributeValue.Bool(value);
            case Term.Null _ -> AttributeValue.Null.INSTANCE;
            case Term.Missing _ ->
                    throw ApiException.validation("MISSING must be compared using IS operator");
            case Term.Ion(String type, Position position) ->
                    throw ApiException.validation(
                            "Ion Literals are not supported: "
                                    + type
                                    + " under key "
                                    + path
                                    + " at "
                                    + position);
            case Term.Sequence(List<Term> elements, Position _) -> list(elements, path, level);
            case Term.Tuple(List<Term.Entry> entries, Position _) -> map(entries, path, level);
            case Term.Bag(List<Term> members, Position _) -> set(members, path);
            default ->
                    throw ApiException.validation(
                            "Unsupported data type: "
                                    + found(term, level)
                                    + " under key "
                                    + path
                                    + " at "
                                    + term.position());
        };
    }

    /**
     * Describes a term that stands where a value is expected: by its name at the top level, and
     * else by its kind.
     */
    private static String found(Term term, int level) {
        return switch (term) {
            case Term.Call call -> level == 0 ? call.function() : "Call";
            case Term.Path(String name, var steps, Position _) when level == 0 && steps.isEmpty() ->
                    name;
            default -> term.kind();
        };
    }

    private static DecimalNumber number(Term.Numeral numeral, String path) {
        if (numeral.isNegativeZero()) {
            throw ApiException.validation(
                    "Negative zero decimal is not supported under key "
                            + path
                            + " at "
                            + numeral.position());
        }
        try {
            return Numbers.parse(numeral.text());
        } catch (ApiException refused) {
            throw ApiException.validation(refused.error().message() + " under " + path);
        }
    }

    private AttributeValue list(List<Term> elements, String path, int level) {
        List<AttributeValue> values = new ArrayList<>(elements.size());
        for (int i = 0; i < elements.size(); i++) {
            values.add(value(elements.get(i), path + '[' + i + ']', level + 1));
        }
        return new AttributeValue.L(values);
    }

    private AttributeValue map(List<Term.Entry> entries, String path, int level) {
        AttributesBuilder values = new AttributesBuilder(entries.size());
        for (Term.Entry entry : entries) {
            String name = key(entry, path);
            if (!values.put(name, value(entry.value(), path + '.' + name, level + 1))) {
                throw repeated(name, path);
            }
        }
        return values.toMap();
    }

    private AttributeValue set(List<Term> members, String path) {
        if (members.isEmpty()) {
            throw ApiException.validation("Empty bags are not supported");
        }
        return members.getFirst() instanceof Term.Numeral
                ? numberSet(members, path)
                : stringSet(members, path);
    }

    private AttributeValue stringSet(List<Term> members, String path) {
        List<String> texts = new ArrayList<>(members.size());
        for (Term member : members) {
            if (!(member instanceof Term.Text(String text, Position _))) {
                if (!texts.isEmpty()) {
                    value(member, path, 1);
                }
                throw notInBag(" at " + member.position());
            }
            texts.add(text);
        }
        return ValueRules.stringSet(texts);
    }

    private AttributeValue numberSet(List<Term> members, String path) {
        List<String> written = new ArrayList<>(members.size());
        SequencedSet<DecimalNumber> numbers = new LinkedHashSet<>();
        for (Term member : members) {
            if (!(member instanceof Term.Numeral numeral)) {
                throw value(member, path, 1).equals(AttributeValue.Null.INSTANCE)
                        ? ApiException.validation(
                                Messages.INVALID_PARAMETERS
                                        + "Numeric sets may not contain null under "
                                        + path)
                        : notInBag("");
            }
            written.add(numeral.text());
            numbers.add(number(numeral, path));
        }
        if (numbers.size() < members.size()) {
            throw ApiException.validation(
                    Messages.INVALID_PARAMETERS
                            + ("Input collection " + written + " contains duplicates!")
                            + (" under " + path));
        }
        return new AttributeValue.NumberSet(numbers);
    }

    /**
     * Returns the error for a bag's member of the wrong type. For all members but the first, errors
     * in the value take precedence.
     */
    private static ApiException notInBag(String where) {
        return ApiException.validation(
                "Unsupported data type in Bag. DynamoDB only supports either numbers or strings in"
                        + " bags"
                        + where);
    }
}
