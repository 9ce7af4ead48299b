package dev.stator.interchange.json;

import dev.stator.interchange.DisplayText;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Utf8;
import dev.stator.model.error.ApiException;
import dev.stator.model.validation.Numbers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/**
 * Parses any JSON into an untyped <em>document</em>: an attribute value in which objects are maps
 * and arrays are lists.
 */
public final class Documents {
    /**
     * An item has up to 32 levels. DynamoDB JSON doubles that, and a request around the item adds
     * more.
     */
    static final int NESTING_MAX = 100;

    /** Each value takes at least a byte of the 400 KB of an item. */
    private static final int ITEM_VALUES_MAX = 410_000;

    private static final int SHOWN_BYTES = 24;
    private static final int NAME_LENGTH_MAX = 1 << 20;

    private static final JsonParsers PARSERS =
            new JsonParsers(() ->
                    JsonFactory.builder()
                            .streamReadConstraints(
                                    StreamReadConstraints.builder()
                                            .maxNestingDepth(NESTING_MAX)
                                            .maxNameLength(NAME_LENGTH_MAX)
                                            .build())
                            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
                            .build());

    private final JsonParser parser;
    private final Set<String> skipped;
    private long valuesLeft;

    private Documents(JsonParser parser, Set<String> skipped, long valuesMax) {
        this.parser = parser;
        this.skipped = skipped;
        valuesLeft = valuesMax;
    }

    /** Thrown if the text is not JSON, or has a value that no attribute can hold. */
    public static final class MalformedException extends Exception {
        private static final long serialVersionUID = 1L;

        private final int offset;

        private MalformedException(int offset, String reason) {
            super(reason, null, false, false);
            this.offset = offset;
        }

        /** Returns the byte offset of the error. */
        public int offset() {
            return offset;
        }
    }

    /** Reads a text that holds one value and nothing else. */
    public static AttributeValue read(byte[] text) throws MalformedException {
        return read(text, Set.of(), Set.of(), Long.MAX_VALUE);
    }

    /**
     * Reads an item or a part of one, and stops at more values than an item can have.
     *
     * @param asText members of the outermost object whose numbers are kept as they are written
     */
    public static AttributeValue readItem(byte[] text, Set<String> asText)
            throws MalformedException {
        return read(text, asText, Set.of(), ITEM_VALUES_MAX);
    }

    /** Reads a document with the same limit, leaving out some members at any depth. */
    static AttributeValue readWithout(byte[] text, Set<String> skipped) throws MalformedException {
        return read(text, Set.of(), skipped, ITEM_VALUES_MAX);
    }

    /** Returns a member of a document; null if it has none, or is no object. */
    public static @Nullable AttributeValue member(@Nullable AttributeValue object, String name) {
        return object instanceof AttributeValue.M(var members) ? members.get(name) : null;
    }

    /** Returns a member that is a string, or the empty string. */
    public static String text(@Nullable AttributeValue object, String name) {
        return member(object, name) instanceof AttributeValue.S(String text) ? text : "";
    }

    /** Returns the elements of a member that is an array, or none. */
    public static List<AttributeValue> elements(@Nullable AttributeValue object, String name) {
        return member(object, name) instanceof AttributeValue.L(var all) ? all : List.of();
    }

    static JsonParser parser(byte[] text) {
        return PARSERS.of(text, 0, text.length);
    }

    private static AttributeValue read(
            byte[] text, Set<String> asText, Set<String> skipped, long valuesMax)
            throws MalformedException {
        try (JsonParser parser = parser(text)) {
            Documents reading = new Documents(parser, skipped, valuesMax);
            JsonToken first = parser.nextToken();
            if (first == null) {
                throw new MalformedException(0, "there is nothing");
            }
            AttributeValue value =
                    first == JsonToken.START_OBJECT
                            ? reading.object(asText, true)
                            : reading.value(first, false);
            if (parser.nextToken() != null) {
                throw reading.malformed("there is more after the end of the value");
            }
            return value;
        } catch (JacksonException e) {
            int at = e.getLocation() == null ? 0 : (int) e.getLocation().getByteOffset();
            throw new MalformedException(Math.max(0, at), "no JSON: " + reasonOf(e, text, at));
        }
    }

    /** Rewords Jackson's error, whose message names its own classes and options. */
    private static String reasonOf(JacksonException failure, byte[] text, int offset) {
        if (failure instanceof StreamConstraintsException) {
            return "it is nested too deep, or a name or value is too long";
        }
        if (failure instanceof UnexpectedEndOfInputException) {
            return "it ends before its quotes and brackets are closed";
        }
        int from = Math.clamp(offset - SHOWN_BYTES / 2, 0, text.length);
        int length = Math.min(SHOWN_BYTES, text.length - from);
        return "unexpected text in '"
                + DisplayText.text(new String(text, from, length, StandardCharsets.UTF_8))
                + "'";
    }

    /**
     * @param isTagged whether the value is the first member of a counted object, as in {@code
     *     {"S":"a"}}; the two count as one
     */
    private AttributeValue value(JsonToken token, boolean isTagged) throws MalformedException {
        valuesLeft -= isTagged ? 0 : 1;
        if (valuesLeft < 0) {
            throw malformed("more values than an item of 400 KB can hold");
        }
        return switch (token) {
            case START_OBJECT -> object(Set.of(), isTagged);
            case START_ARRAY -> {
                List<AttributeValue> elements = new ArrayList<>();
                for (JsonToken next = parser.nextToken();
                        next != JsonToken.END_ARRAY;
                        next = parser.nextToken()) {
                    elements.add(value(next, false));
                }
                yield new AttributeValue.L(elements);
            }
            case VALUE_STRING -> new AttributeValue.S(wellFormed(parser.getString()));
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number();
            case VALUE_TRUE -> new AttributeValue.Bool(true);
            case VALUE_FALSE -> new AttributeValue.Bool(false);
            case VALUE_NULL -> AttributeValue.Null.INSTANCE;
            case END_OBJECT, END_ARRAY, PROPERTY_NAME, VALUE_EMBEDDED_OBJECT, NOT_AVAILABLE ->
                    throw malformed("no JSON: " + token + " where a value should be");
        };
    }

    private AttributeValue object(Set<String> asText, boolean isTagged) throws MalformedException {
        AttributesBuilder entries = new AttributesBuilder();
        boolean isFirst = true;
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = wellFormed(parser.currentName());
            JsonToken token = parser.nextToken();
            if (skipped.contains(name)) {
                parser.skipChildren();
                continue;
            }
            AttributeValue value =
                    token.isNumeric() && asText.contains(name)
                            ? new AttributeValue.S(parser.getString())
                            : value(token, isFirst && !isTagged);
            isFirst = false;
            if (!entries.put(name, value)) {
                throw malformed("\"" + name + "\" comes twice in one object");
            }
        }
        return entries.toMap();
    }

    private AttributeValue number() throws MalformedException {
        try {
            return new AttributeValue.N(Numbers.parse(parser.getString()));
        } catch (ApiException e) {
            throw malformed(e.error().message());
        }
    }

    private String wellFormed(String text) throws MalformedException {
        if (!Utf8.isWellFormed(text)) {
            throw malformed("half of a surrogate pair, which is no character");
        }
        return text;
    }

    private MalformedException malformed(String reason) {
        return new MalformedException(
                (int) Math.max(0, parser.currentTokenLocation().getByteOffset()), reason);
    }
}
