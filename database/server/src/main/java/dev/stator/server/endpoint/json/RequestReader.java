package dev.stator.server.endpoint.json;

import dev.stator.interchange.json.BooleanStrings;
import dev.stator.interchange.json.Json;
import dev.stator.model.Bytes;
import dev.stator.model.NumberList;
import dev.stator.model.Utf8;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;

/**
 * Reads the members of one request from a streaming parser. It refuses a member of the wrong JSON
 * type with DynamoDB's message. A member whose value is null counts as absent, and members that the
 * service model lacks are skipped.
 *
 * <p>The reader is a cursor. {@link #nextMember}, {@link #nextKey} and {@link #nextElement} move it
 * to a value, which the caller must then consume, by reading or skipping it.
 *
 * <p>Parsed objects can be much larger than their text, so the reader reserves {@link ParseMemory}
 * for members and elements as it goes.
 */
final class RequestReader {
    /**
     * The position of an expected structure, which determines DynamoDB's message if a scalar is
     * there instead.
     */
    enum Position {
        /** The member of another structure. */
        MEMBER("Unexpected field type"),
        /** The element of a list, the value of a map, or the request itself. */
        VALUE("Unexpected value type in payload");

        private final String notAStructure;

        Position(String notAStructure) {
            this.notAStructure = notAStructure;
        }
    }

    private static final String UNEXPECTED_STRUCTURE =
            "Start of structure or map found where not expected";

    /**
     * In a body of at least this length, strings are copied directly from the bytes; see {@link
     * #text}.
     */
    private static final int LONG_BODY_BYTES = 4_096;

    /** What a member or an element takes in memory besides its text: objects and references. */
    private static final int ENTRY_BYTES = 96;

    /** Memory is reserved for this many members and elements at a time. */
    private static final int ENTRIES_PER_RESERVATION = 64;

    private final JsonParser parser;
    private final ParseMemory memory;
    private final byte[] body;
    private final int offset;
    private final int length;
    private final boolean isPlain;
    private final ValueErrors valueErrors = new ValueErrors();
    private final SizeLimit size = new SizeLimit();
    private final AttributeValueReader values;
    private final MembersSeen membersSeen = new MembersSeen();
    private boolean requiresPadding;
    private int entriesLeft = ENTRIES_PER_RESERVATION;

    RequestReader(JsonParser parser, byte[] body, int offset, int length, ParseMemory memory) {
        memory.reserve((long) length + ENTRIES_PER_RESERVATION * ENTRY_BYTES);
        this.memory = memory;
        this.parser = parser;
        this.body = body;
        this.offset = offset;
        this.length = length;
        isPlain = JsonEscapes.isPlain(body, offset, length);
        values = new AttributeValueReader(this, valueErrors);
    }

    /** The SerializationException of a member that has the wrong type. */
    static ApiException typeError(String message) {
        return new ApiException(new ApiError.Serialization(message));
    }

    /**
     * Returns the SerializationException for invalid JSON or an unexpected list. DynamoDB gives it
     * no message.
     */
    static ApiException malformed() {
        return typeError("");
    }

    /** Adds an entry to a map, and refuses a duplicate key. */
    static <T> void putOnce(Map<String, T> map, String key, T value) {
        if (map.put(key, value) != null) {
            throw duplicateKey();
        }
    }

    /** The SerializationException of a map or structure that has a key twice. */
    static ApiException duplicateKey() {
        return typeError("Duplicate key found in payload");
    }

    /** Returns the reader of attribute values and items. */
    AttributeValueReader values() {
        return values;
    }

    SizeLimit size() {
        return size;
    }

    ValueErrors valueErrors() {
        return valueErrors;
    }

    /** Begins the request itself. */
    void beginRequest() {
        if (parser.nextToken() == JsonToken.VALUE_NULL) {
            throw typeError("Request payload does not contain the input model");
        }
        beginStructure(Position.VALUE);
    }

    /** Refuses any text after the request's closing brace. */
    void endRequest() {
        if (parser.nextToken() != null) {
            throw malformed();
        }
    }

    /** Begins a structure, which is then read to its end by {@link #nextMember}. */
    void beginStructure(Position position) {
        beginValue(position);
        membersSeen.beginStructure();
    }

    /** Begins an attribute value, which is a structure that may have only one member. */
    void beginValue(Position position) {
        switch (parser.currentToken()) {
            case START_OBJECT -> {}
            case START_ARRAY -> throw malformed();
            case null -> throw malformed();
            default -> throw typeError(position.notAStructure);
        }
    }

    /**
     * Moves to a structure's next non-null member, and returns its name, or null after the last
     * one.
     */
    @Nullable String nextMember() {
        String name;
        do {
            name = parser.nextName();
        } while (name != null && parser.nextToken() == JsonToken.VALUE_NULL);
        if (name == null) {
            membersSeen.endStructure();
        } else if (!membersSeen.add(name)) {
            throw duplicateKey();
        } else {
            countEntry();
        }
        return name;
    }

    /** Reserves the memory for the objects of a member or an element. */
    void countEntry() {
        if (--entriesLeft == 0) {
            entriesLeft = ENTRIES_PER_RESERVATION;
            memory.reserve(ENTRIES_PER_RESERVATION * ENTRY_BYTES);
        }
    }

    void beginMap() {
        switch (parser.currentToken()) {
            case START_OBJECT -> {}
            case START_ARRAY -> throw malformed();
            default -> throw typeError("Unexpected field type");
        }
    }

    /** Begins a map that is the element of a list. */
    void beginNestedMap() {
        if (parser.currentToken() != JsonToken.START_OBJECT) {
            throw malformed();
        }
    }

    /**
     * Moves to a map's next value, which may be null. Returns its key, or null after the last one.
     */
    @Nullable String nextKey() {
        String key = nextType();
        if (key != null) {
            countEntry();
        }
        return key;
    }

    /**
     * Returns the next type key of an attribute value. It reserves no memory, since the enclosing
     * entry or element has done so.
     */
    @Nullable String nextType() {
        String key = parser.nextName();
        if (key != null) {
            checkWellFormed(key);
            parser.nextToken();
        }
        return key;
    }

    boolean isNull() {
        return parser.currentToken() == JsonToken.VALUE_NULL;
    }

    void beginList() {
        beginList("Unexpected field type");
    }

    /** Begins a list that is the value of a map. */
    void beginNestedList() {
        beginList("");
    }

    private void beginList(String notAList) {
        switch (parser.currentToken()) {
            case START_ARRAY -> {}
            case START_OBJECT -> throw typeError(UNEXPECTED_STRUCTURE);
            default -> throw typeError(notAList);
        }
    }

    /** Moves to the next element of a list, which may be null; false after the last one. */
    boolean nextElement() {
        countEntry();
        return nextUncountedElement();
    }

    /**
     * Moves like {@link #nextElement}, but reserves no memory. It is for elements that create no
     * object.
     */
    boolean nextUncountedElement() {
        return parser.nextToken() != JsonToken.END_ARRAY;
    }

    /** See {@link RequestParser#nextNumber}. */
    boolean nextNumber(NumberList.Builder numbers) {
        return parser instanceof RequestParser own && own.nextNumber(numbers);
    }

    String string() {
        JsonToken token = parser.currentToken();
        if (token != JsonToken.VALUE_STRING) {
            throw notConvertible(token, "String");
        }
        String text = text();
        checkWellFormed(text);
        return text;
    }

    /**
     * Returns the current string. The parser would collect it char by char, which for a long one
     * creates garbage of six times its length. So an ASCII string without escapes is copied
     * directly from the body.
     */
    private String text() {
        if (isPlain && length >= LONG_BODY_BYTES) {
            int from = offset + (int) parser.currentTokenLocation().getByteOffset() + 1;
            int end = JsonEscapes.endOfString(body, from, offset + length);
            if (end - from > SizeLimit.STRING_LENGTH_MAX) {
                throw size.exceeded();
            }
            if (end >= 0) {
                return new String(body, from, end - from, StandardCharsets.ISO_8859_1);
            }
        }
        try {
            return parser.getString();
        } catch (StreamConstraintsException tooLong) {
            throw size.exceeded();
        }
    }

    /** Reads a boolean. DynamoDB also accepts a few strings for one, ignoring case. */
    boolean bool() {
        JsonToken token = parser.currentToken();
        return switch (token) {
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_STRING -> boolWord(text());
            default -> throw notConvertible(token, "Boolean");
        };
    }

    private boolean boolWord(String word) {
        return BooleanStrings.valueOf(word)
                .orElseThrow(() -> typeError("Unexpected token received from parser"));
    }

    /** Reads an int. A fraction is truncated, and a value out of range is clamped. */
    int integer() {
        return Math.clamp(number("Integer"), Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /** Reads a long. A fraction is truncated, and a value out of range is clamped. */
    long longInteger() {
        return number("Long");
    }

    /** Returns whether the value is a number with a fraction or an exponent. */
    boolean isFraction() {
        return parser.currentToken() == JsonToken.VALUE_NUMBER_FLOAT;
    }

    /** Returns the text of a number, a boolean or a null. */
    String literal() {
        return parser.getString();
    }

    /**
     * Returns where the current literal or closing brace ends, in the form of SearchVectors' error
     * messages.
     */
    String location() {
        TokenStreamLocation start = parser.currentTokenLocation();
        return " at line %s column %s"
                .formatted(start.getLineNr(), start.getColumnNr() + literal().length() - 1);
    }

    /**
     * Reads a time in seconds since 1970, with an optional fraction. Returns milliseconds, rounded
     * half up.
     */
    long timeMillis() {
        return Math.round(seconds() * 1_000);
    }

    /** Reads a time, and returns the millisecond in which it lies. */
    long timeMillisRoundedDown() {
        return Math.floorDiv(Math.round(seconds() * 1_000_000), 1_000);
    }

    private double seconds() {
        JsonToken token = parser.currentToken();
        if (!token.isNumeric()) {
            throw notConvertible(token, "Date");
        }
        return parser.getDoubleValue();
    }

    private long number(String type) {
        JsonToken token = parser.currentToken();
        if (!token.isNumeric()) {
            throw notConvertible(token, type);
        }
        boolean fitsLong =
                token == JsonToken.VALUE_NUMBER_INT
                        && parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER;
        return fitsLong ? parser.getLongValue() : (long) parser.getDoubleValue();
    }

    /** From now on, refuses binary values whose Base64 lacks its padding. */
    void requirePadding() {
        requiresPadding = true;
    }

    Bytes blob() {
        JsonToken token = parser.currentToken();
        return switch (token) {
            case VALUE_STRING ->
                    requiresPadding ? Base64Text.decodePadded(text()) : Base64Text.decode(text());
            case START_ARRAY -> throw malformed();
            case START_OBJECT -> throw typeError(UNEXPECTED_STRUCTURE);
            default -> throw typeError("only base-64-encoded strings are convertible to bytes");
        };
    }

    /** Reads the whole request, and counts its memory as for any other. */
    Json requestAsTree() {
        beginRequest();
        List<Json.Member> members = new ArrayList<>();
        for (String name = nextMember(); name != null; name = nextMember()) {
            members.add(new Json.Member(name, tree()));
        }
        endRequest();
        return new Json.Obj(members);
    }

    private Json tree() {
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_OBJECT) {
            List<Json.Member> members = new ArrayList<>();
            for (String key = nextKey(); key != null; key = nextKey()) {
                members.add(new Json.Member(key, tree()));
            }
            return new Json.Obj(members);
        } else if (token == JsonToken.START_ARRAY) {
            List<Json> elements = new ArrayList<>();
            while (nextElement()) {
                elements.add(tree());
            }
            return new Json.Arr(elements);
        }
        return token == JsonToken.VALUE_STRING
                ? new Json.Text(string())
                : new Json.Raw(parser.getString());
    }

    /** Skips the current value, whatever its type. */
    void skip() {
        parser.skipChildren();
    }

    private static ApiException notConvertible(JsonToken token, String type) {
        return typeError(
                switch (token) {
                    case START_OBJECT -> UNEXPECTED_STRUCTURE;
                    case START_ARRAY -> "";
                    case VALUE_STRING -> "STRING_VALUE cannot be converted to " + type;
                    case VALUE_TRUE -> "TRUE_VALUE cannot be converted to " + type;
                    case VALUE_FALSE -> "FALSE_VALUE cannot be converted to " + type;
                    case VALUE_NUMBER_INT -> "NUMBER_VALUE cannot be converted to " + type;
                    case VALUE_NUMBER_FLOAT -> "DECIMAL_VALUE cannot be converted to " + type;
                    default -> "Unexpected token received from parser";
                });
    }

    /** Refuses an unpaired surrogate, which has no UTF-8 form and so cannot be stored. */
    private void checkWellFormed(String text) {
        if (!isPlain && !Utf8.isWellFormed(text)) {
            throw malformed();
        }
    }
}
