package dev.stator.interchange.json;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import dev.stator.model.validation.Numbers;
import dev.stator.model.validation.ValueRules;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Converts documents in DynamoDB JSON, such as {@code {"N":"1"}}, to attribute values. */
public final class TypedValues {
    private TypedValues() {}

    /** Thrown if a document is not valid DynamoDB JSON. */
    public static final class NotTypedException extends Exception {
        private static final long serialVersionUID = 1L;

        NotTypedException(String reason) {
            super(reason, null, false, false);
        }
    }

    /**
     * Returns whether an object is an item in DynamoDB JSON. A plain item never matches, since its
     * key attribute is a string or a number, not an object.
     */
    static boolean isTypedItem(Map<String, AttributeValue> attributes) {
        boolean some = false;
        for (AttributeValue value : attributes.values()) {
            if (!(value instanceof AttributeValue.M(var entries))) {
                return false;
            }
            some = some || TypeSpelling.resolve(entries) != null || isOfGo(entries);
        }
        return some;
    }

    /** Go's SDK 2 serialises a value without its type, so that strings and numbers look alike. */
    private static boolean isOfGo(Map<String, AttributeValue> entries) {
        return entries.size() == 1 && entries.containsKey("Value");
    }

    /** Whether a document is a typed value in the API's own spelling. */
    public static boolean isTyped(AttributeValue document) {
        return document instanceof AttributeValue.M(var entries)
                && entries.size() == 1
                && TypeSpelling.TYPES.contains(entries.firstEntry().getKey());
    }

    /** Converts attributes in DynamoDB JSON to an item. */
    public static Item item(Map<String, AttributeValue> attributes) throws NotTypedException {
        return entries(attributes).toItem();
    }

    private static AttributesBuilder entries(Map<String, AttributeValue> typed)
            throws NotTypedException {
        AttributesBuilder entries = new AttributesBuilder(typed.size());
        for (Map.Entry<String, AttributeValue> entry : typed.entrySet()) {
            try {
                entries.put(entry.getKey(), value(entry.getValue()));
            } catch (NotTypedException | ApiException e) {
                throw new NotTypedException(entry.getKey() + ": " + e.getMessage());
            }
        }
        return entries;
    }

    /** Converts one value in DynamoDB JSON. */
    public static AttributeValue value(AttributeValue typed) throws NotTypedException {
        Map.Entry<String, AttributeValue> resolved =
                typed instanceof AttributeValue.M(var entries)
                        ? TypeSpelling.resolve(entries)
                        : null;
        if (resolved == null) {
            throw new NotTypedException(whyNotTyped(typed));
        }
        return value(resolved.getKey(), resolved.getValue());
    }

    private static String whyNotTyped(AttributeValue document) {
        if (!(document instanceof AttributeValue.M(var entries)) || entries.size() != 1) {
            return "no value with its type, such as {\"S\":\"text\"}";
        }
        return isOfGo(entries)
                ? "{\"Value\":...} of Go's SDK 2 does not state its type; write the items with"
                        + " attributevalue.UnmarshalMap as plain JSON"
                : "there is no type " + entries.firstEntry().getKey();
    }

    /** Converts the content of a typed value, such as the array of a set. */
    public static AttributeValue value(String type, AttributeValue content)
            throws NotTypedException {
        return switch (type) {
            case "S" -> new AttributeValue.S(text(type, content));
            case "N" -> new AttributeValue.N(number(type, content));
            case "B" -> new AttributeValue.B(bytes(type, content));
            case "BOOL" -> {
                if (content instanceof AttributeValue.Bool) {
                    yield content;
                }
                throw new NotTypedException("BOOL is true or false");
            }
            case "NULL" -> {
                if (content instanceof AttributeValue.Bool(boolean isNull) && isNull) {
                    yield AttributeValue.Null.INSTANCE;
                }
                throw new NotTypedException("NULL is true");
            }
            case "SS" -> ValueRules.stringSet(all(type, content, TypedValues::text));
            case "NS" -> ValueRules.numberSet(all(type, content, TypedValues::number));
            case "BS" -> ValueRules.binarySet(all(type, content, TypedValues::bytes));
            case "L" -> new AttributeValue.L(all(type, content, (of, each) -> value(each)));
            case "M" -> {
                if (content instanceof AttributeValue.M(var members)) {
                    yield entries(members).toMap();
                }
                throw new NotTypedException("M is an object");
            }
            default -> throw new NotTypedException("there is no type " + type);
        };
    }

    private interface ElementParser<T> {
        T read(String type, AttributeValue value) throws NotTypedException;
    }

    private static <T> List<T> all(String type, AttributeValue content, ElementParser<T> parser)
            throws NotTypedException {
        if (!(content instanceof AttributeValue.L(List<AttributeValue> elements))) {
            throw new NotTypedException(type + " is an array");
        }
        List<T> read = new ArrayList<>(elements.size());
        for (AttributeValue element : elements) {
            read.add(parser.read(type, element));
        }
        return read;
    }

    private static String text(String type, AttributeValue content) throws NotTypedException {
        if (content instanceof AttributeValue.S(String text)) {
            return text;
        }
        throw new NotTypedException(type + " holds strings");
    }

    /** Accepts a JSON number as well as the API's string. */
    private static DecimalNumber number(String type, AttributeValue content)
            throws NotTypedException {
        return content instanceof AttributeValue.N(DecimalNumber number)
                ? number
                : Numbers.parse(text(type, content));
    }

    private static Bytes bytes(String type, AttributeValue content) throws NotTypedException {
        try {
            return Bytes.wrap(Base64.getDecoder().decode(text(type, content)));
        } catch (IllegalArgumentException e) {
            throw new NotTypedException(type + " is Base64, and this is not");
        }
    }
}
