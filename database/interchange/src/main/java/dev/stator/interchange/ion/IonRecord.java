package dev.stator.interchange.ion;

import com.amazon.ion.IonException;
import com.amazon.ion.IonReader;
import com.amazon.ion.IonType;
import com.amazon.ion.system.IonReaderBuilder;
import dev.stator.interchange.BadRecordException;
import dev.stator.interchange.Change;
import dev.stator.interchange.Diagnostic;
import dev.stator.interchange.DisplayText;
import dev.stator.interchange.FilePosition;
import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.text.TextFile;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.Utf8;
import dev.stator.model.error.ApiException;
import dev.stator.model.validation.Numbers;
import dev.stator.model.validation.ValueRules;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;

/**
 * A struct that is an item: {@code {Item:{…}}} of a full export, {@code {Record:{Keys:…,
 * NewImage:…}}} of an incremental one, or the attributes alone. Numbers are decimals, binaries are
 * blobs, and sets are lists with an annotation such as {@code $dynamodb_SS} ("DynamoDB table export
 * output format", developer guide).
 *
 * @param symbols the text of the local symbol tables that are in force
 */
record IonRecord(FilePosition position, byte[] text, byte[] symbols) implements ItemRecord {
    private static final IonReaderBuilder READERS = IonReaderBuilder.standard().immutable();

    /** The nesting levels of an item, plus those of the structs around it. */
    private static final int NESTING_MAX = ValueRules.MAX_LEVELS + 4;

    /** Each value, and each character of a name, takes at least a byte of the 400 KB of an item. */
    private static final int VALUES_MAX = 410_000;

    /**
     * The parser needs quadratic time for a number's digits. DynamoDB's largest has 419 in binary.
     */
    private static final int DIGITS_MAX = 1_000;

    @Override
    public int sizeBytes() {
        return symbols.length + text.length;
    }

    /** Returns the symbol tables, followed by the record's own text. */
    byte[] withSymbols() {
        byte[] all = Arrays.copyOf(symbols, sizeBytes());
        System.arraycopy(text, 0, all, symbols.length, text.length);
        return all;
    }

    /**
     * Returns whether a text is well-formed and has nothing but symbol tables and version markers.
     */
    static boolean hasNoValue(byte[] text) {
        try (IonReader reader = open(text)) {
            return reader.next() == null;
        } catch (ApiException
                | IonException
                | IOException
                | IllegalArgumentException
                | ArithmeticException _) {
            return false;
        }
    }

    @Override
    public Change change() throws BadRecordException {
        if (!TextFile.isUtf8(text)) {
            throw new BadRecordException(position, TextFile.notUtf8(text));
        }
        try (IonReader reader = open(withSymbols())) {
            if (reader.next() != IonType.STRUCT
                    || !(new ValueParser(reader).value()
                            instanceof AttributeValue.M(var members))) {
                throw new BadRecordException(position, "an item is a struct, in {}");
            }
            if (reader.next() != null) {
                throw BadRecordException.malformed(
                        position, Diagnostic.of("no Ion: there is more after the end of the item"));
            }
            if (members.size() == 1 && members.get("Item") instanceof AttributeValue.M(var item)) {
                return new Change.Put(new Item(item));
            }
            if (members.size() == 1
                    && members.get("Record") instanceof AttributeValue.M(var parts)
                    && parts.get("Keys") instanceof AttributeValue.M(var keys)) {
                return parts.get("NewImage") instanceof AttributeValue.M(var image)
                        ? new Change.Put(new Item(image), true)
                        : new Change.Delete(new Item(keys));
            }
            return new Change.Put(new Item(members));
        } catch (ApiException e) {
            throw new BadRecordException(position, e.error().message());
        } catch (IonException | IOException | IllegalArgumentException | ArithmeticException e) {
            throw BadRecordException.malformed(
                    position,
                    Diagnostic.of(
                            "no Ion: a malformed value, an undefined symbol, or an open quote or bracket in "
                                    + DisplayText.text(new String(text, StandardCharsets.UTF_8))));
        }
    }

    /**
     * Opens a text unless it has an overlong number. Only the parser knows whether a run of digits
     * is a number, so it first reads a copy with a letter in each long run. That letter is valid in
     * strings, blobs and comments.
     */
    private static IonReader open(byte[] text) throws IOException {
        byte[] marked = null;
        int run = 0;
        for (int i = 0; i < text.length; i++) {
            run = HexFormat.isHexDigit(text[i]) || text[i] == '_' || text[i] == '.' ? run + 1 : 0;
            if (run == DIGITS_MAX) {
                marked = marked == null ? text.clone() : marked;
                marked[i] = 'z';
            }
        }
        if (marked != null) {
            try (IonReader reader = READERS.build(marked)) {
                parseNumbers(reader);
            } catch (IonException _) {
                throw ApiException.validation(
                        "a number of " + DIGITS_MAX + " digits or more, or no Ion");
            }
        }
        return READERS.build(text);
    }

    private static void parseNumbers(IonReader reader) {
        for (IonType type = reader.next(); type != null; type = reader.next()) {
            if (type == IonType.INT || type == IonType.DECIMAL) {
                var _ = reader.bigDecimalValue();
            } else if (IonType.isContainer(type) && !reader.isNullValue()) {
                checkDepth(reader);
                reader.stepIn();
                parseNumbers(reader);
                reader.stepOut();
            }
        }
    }

    private static void checkDepth(IonReader reader) {
        if (reader.getDepth() > NESTING_MAX) {
            throw ApiException.validation(
                    "Nested deeper than " + ValueRules.MAX_LEVELS + " levels");
        }
    }

    private static ApiException tooLarge() {
        return ApiException.validation("more than an item of 400 KB can hold");
    }

    private static final class ValueParser {
        private final IonReader reader;
        private int count;
        private int nameChars;

        ValueParser(IonReader reader) {
            this.reader = reader;
        }

        /** Reads the value at the reader's position. */
        AttributeValue value() {
            count++;
            // An incremental record has two images and their keys.
            if (count > VALUES_MAX || nameChars > 3 * VALUES_MAX) {
                throw tooLarge();
            }
            checkDepth(reader);
            IonType type = reader.getType();
            if (reader.isNullValue()) {
                return AttributeValue.Null.INSTANCE;
            }
            return switch (type) {
                case BOOL -> new AttributeValue.Bool(reader.booleanValue());
                case INT -> number(reader.bigIntegerValue().toString());
                case DECIMAL -> number(reader.bigDecimalValue().toString());
                case STRING -> new AttributeValue.S(wellFormed(reader.stringValue()));
                case BLOB -> new AttributeValue.B(Bytes.wrap(reader.newBytes()));
                case LIST -> list();
                case STRUCT -> struct();
                case NULL, FLOAT, TIMESTAMP, SYMBOL, CLOB, SEXP, DATAGRAM ->
                        throw ApiException.validation(
                                "DynamoDB has no type for the Ion type " + type);
            };
        }

        private static AttributeValue number(String text) {
            return new AttributeValue.N(Numbers.parse(text));
        }

        private static String wellFormed(String text) {
            if (!Utf8.isWellFormed(text)) {
                throw ApiException.validation("half of a surrogate pair, which is no character");
            }
            return text;
        }

        private AttributeValue struct() {
            AttributesBuilder entries = new AttributesBuilder();
            reader.stepIn();
            while (reader.next() != null) {
                String name = wellFormed(reader.getFieldName());
                nameChars += name.length(); // A short symbol may stand for a long name.
                if (!entries.put(name, value())) {
                    throw ApiException.validation(
                            "\"" + DisplayText.text(name) + "\" comes twice in one struct");
                }
            }
            reader.stepOut();
            return entries.toMap();
        }

        private AttributeValue list() {
            List<String> annotations = List.of(reader.getTypeAnnotations());
            List<AttributeValue> elements = new ArrayList<>();
            reader.stepIn();
            while (reader.next() != null) {
                elements.add(value());
            }
            reader.stepOut();
            if (annotations.contains("$dynamodb_SS")) {
                return ValueRules.stringSet(
                        members(elements, AttributeValue.S.class, AttributeValue.S::value));
            }
            if (annotations.contains("$dynamodb_NS")) {
                return ValueRules.numberSet(
                        members(elements, AttributeValue.N.class, AttributeValue.N::value));
            }
            if (annotations.contains("$dynamodb_BS")) {
                return ValueRules.binarySet(
                        members(elements, AttributeValue.B.class, AttributeValue.B::value));
            }
            return new AttributeValue.L(elements);
        }

        private static <V, T> List<T> members(
                List<AttributeValue> elements, Class<V> type, Function<V, T> content) {
            if (!elements.stream().allMatch(type::isInstance)) {
                throw ApiException.validation(
                        "a set of " + type.getSimpleName() + " has a member of another type");
            }
            return elements.stream().map(type::cast).map(content).toList();
        }
    }
}
