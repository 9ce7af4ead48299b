package dev.stator.server.endpoint.json;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.NumberList;
import dev.stator.model.error.Messages;
import dev.stator.model.table.VectorSchema;
import dev.stator.model.validation.ValueRules;
import dev.stator.server.endpoint.json.RequestReader.Position;
import dev.stator.server.endpoint.json.SizeLimit.RequestPart;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads attribute values. An invalid value with the right JSON types is recorded in {@link
 * ValueErrors} and replaced by NULL, and the request is refused after it has been read to its end.
 * Only the {@link SizeLimit} refuses it at once.
 */
final class AttributeValueReader {
    /**
     * A list's numbers beyond this count reserve memory, because the arrays of such a list take
     * much of it while they grow.
     */
    private static final int UNCOUNTED_NUMBERS_MAX = VectorSchema.DIMENSIONS_MAX;

    private final RequestReader in;
    private final ValueErrors errors;
    private final SetReader sets;

    /** Collects the original text of numbers during {@link #keyInList}; otherwise null. */
    private @Nullable StringBuilder numerals;

    AttributeValueReader(RequestReader in, ValueErrors errors) {
        this.in = in;
        this.errors = errors;
        sets = new SetReader(in, errors);
    }

    /** Reads an item or a key that is a member of a structure. */
    Item item() {
        in.beginMap();
        return attributes();
    }

    /**
     * Reads a key that is an element of a list.
     *
     * @param written receives the original text of its numbers
     */
    Item keyInList(StringBuilder written) {
        in.beginNestedMap();
        numerals = written;
        try {
            return attributes();
        } finally {
            numerals = null;
        }
    }

    private Item attributes() {
        in.size().begin(RequestPart.ITEM);
        AttributesBuilder attributes = new AttributesBuilder();
        String name;
        while ((name = in.nextKey()) != null) {
            put(name, 1, attributes);
        }
        return in.size().end(attributes.toItem());
    }

    /** Reads the next value into the attributes. The error for a JSON null names the attribute. */
    private void put(String name, int level, AttributesBuilder attributes) {
        errors.checkName(name);
        in.size().count(name.length());
        if (in.isNull()) {
            errors.addUntyped(Messages.NULL_VALUE + ": " + name + " is null");
        } else if (!attributes.put(name, value(Position.VALUE, level)) && level == 1) {
            throw RequestReader.duplicateKey();
        }
    }

    /** Reads a value that is a member of a structure. */
    AttributeValue member() {
        in.size().begin(RequestPart.VALUES);
        return in.size().end(value(Position.MEMBER, 1));
    }

    /**
     * Reads the values of ExpressionAttributeValues, which may be a level deeper than an item can
     * hold.
     */
    SequencedMap<String, AttributeValue> expressionValues() {
        in.beginMap();
        in.size().begin(RequestPart.EXPRESSION_VALUES);
        SequencedMap<String, AttributeValue> values = new LinkedHashMap<>();
        String name;
        while ((name = in.nextKey()) != null) {
            in.size().count(name.length());
            errors.inValueOf(name);
            RequestReader.putOnce(values, name, value(Position.VALUE, 0));
        }
        errors.inValueOf(null);
        return in.size().end(values);
    }

    /** Reads the parameters of a statement, which may be a level deeper than an item can hold. */
    List<AttributeValue> parameters() {
        in.size().begin(RequestPart.VALUES);
        return in.size().end(elements(0));
    }

    /** Reads the values of an AttributeValueList. */
    List<AttributeValue> list() {
        in.size().begin(RequestPart.VALUES);
        return in.size().end(elements(1));
    }

    private AttributeValue value(Position position, int level) {
        if (in.isNull()) {
            errors.addUntyped(Messages.NULL_VALUE);
            return AttributeValue.Null.INSTANCE;
        }
        in.beginValue(position);
        if (level > ValueRules.MAX_LEVELS) {
            errors.add(Messages.NESTED_TOO_DEEP);
            in.skip();
            return AttributeValue.Null.INSTANCE;
        }
        AttributeValue value = AttributeValue.Null.INSTANCE;
        String typeSeen = null;
        boolean several = false;
        String type;
        while ((type = in.nextType()) != null) {
            if (in.isNull()) {
                continue;
            }
            switch (type) {
                case "S" -> value = new AttributeValue.S(string());
                case "N" -> value = number();
                case "B" -> value = new AttributeValue.B(blob());
                case "BOOL" -> value = new AttributeValue.Bool(in.bool());
                case "NULL" -> value = nullValue();
                case "SS" -> value = sets.strings();
                case "NS" -> value = sets.numbers();
                case "BS" -> value = sets.binaries();
                case "L" -> value = new AttributeValue.L(elements(level + 1));
                case "M" -> value = map(level + 1);
                default -> {
                    in.skip();
                    continue;
                }
            }
            if (type.equals(typeSeen)) {
                throw RequestReader.duplicateKey();
            }
            several |= typeSeen != null;
            typeSeen = type;
        }
        if (typeSeen == null || several) {
            errors.addUntyped(typeSeen == null ? Messages.NO_DATATYPE : Messages.SEVERAL_DATATYPES);
        }
        return value;
    }

    private String string() {
        String text = in.string();
        in.size().count(text.length());
        return text;
    }

    private Bytes blob() {
        Bytes bytes = in.blob();
        in.size().count(bytes.size());
        return bytes;
    }

    private AttributeValue number() {
        in.size().count(1);
        String written = in.string();
        if (numerals != null) {
            numerals.append(written).append(' ');
        }
        return new AttributeValue.N(errors.number(written));
    }

    private AttributeValue nullValue() {
        if (!in.bool()) {
            errors.add(Messages.INVALID_PARAMETERS + Messages.NULL_MUST_BE_TRUE);
        }
        return AttributeValue.Null.INSTANCE;
    }

    private List<AttributeValue> elements(int level) {
        in.beginList();
        List<AttributeValue> elements = new ArrayList<>();
        while (in.nextElement()) {
            in.size().count(1);
            elements.add(value(Position.VALUE, level));
            if (elements.size() == NumberList.SIZE_MIN) {
                NumberList numbers = asNumbers(elements, level);
                if (numbers != null) {
                    return numbers;
                }
            }
        }
        return elements;
    }

    /**
     * Reads the rest of a list as numbers, or returns null at the first element that does not fit.
     * The numbers take less memory than their text, which is already counted.
     *
     * @param elements the elements read so far; if the result is null, all further ones that were
     *     read are added
     */
    private @Nullable NumberList asNumbers(List<AttributeValue> elements, int level) {
        NumberList.Builder numbers = new NumberList.Builder(elements.size());
        for (AttributeValue element : elements) {
            if (!numbers.tryAdd(element)) {
                return null;
            }
        }
        for (int count = elements.size(); ; count++) {
            if (count >= UNCOUNTED_NUMBERS_MAX) {
                in.countEntry();
            }
            if (numerals == null && in.nextNumber(numbers)) {
                in.size().count(2); // The element and its number.
                continue;
            }
            if (!in.nextUncountedElement()) {
                return numbers.build();
            }
            in.size().count(1);
            AttributeValue element = value(Position.VALUE, level);
            if (!numbers.tryAdd(element)) {
                for (int i = elements.size(); i < Math.min(count + 1, UNCOUNTED_NUMBERS_MAX); i++) {
                    in.countEntry();
                }
                elements.addAll(numbers.build().subList(elements.size(), count));
                elements.add(element);
                return null;
            }
        }
    }

    private AttributeValue map(int level) {
        in.beginMap();
        AttributesBuilder entries = new AttributesBuilder();
        String name;
        while ((name = in.nextKey()) != null) {
            put(name, level, entries);
        }
        return entries.toMap();
    }
}
