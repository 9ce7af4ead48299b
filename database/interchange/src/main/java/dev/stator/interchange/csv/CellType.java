package dev.stator.interchange.csv;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.Diagnostic;
import dev.stator.interchange.DisplayText;
import dev.stator.interchange.json.Documents;
import dev.stator.interchange.json.JsonWriter;
import dev.stator.interchange.json.TypedValues;
import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.error.ApiException;
import dev.stator.model.validation.Numbers;
import java.io.ByteArrayOutputStream;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JsonGenerator;

/** The type of a CSV column: one of the API's attribute types, or {@link #ANY}. */
public enum CellType {
    S,
    N,
    B,
    BOOL,
    NULL,
    SS,
    NS,
    BS,
    L,
    M,
    /** Each cell is DynamoDB JSON. This is for attributes whose type differs between items. */
    ANY;

    /** Thrown if a cell is not a valid value of its column's type. */
    public static final class BadCellException extends Exception {
        private static final long serialVersionUID = 1L;

        private final transient Diagnostic reason;

        BadCellException(String reason) {
            this(Diagnostic.of(reason));
        }

        BadCellException(Diagnostic reason) {
            super(reason.withFlags(), null, false, false);
            this.reason = reason;
        }

        Diagnostic reason() {
            return reason;
        }
    }

    public static Optional<CellType> of(String name) {
        for (CellType type : values()) {
            if (type.name().equals(name)) {
                return Optional.of(type);
            }
        }
        return Optional.empty();
    }

    /** The type of a value. */
    public static CellType of(AttributeValue value) {
        return valueOf(value.typeName());
    }

    /** Parses a cell. */
    AttributeValue read(String cell) throws BadCellException {
        try {
            return switch (this) {
                case S -> new AttributeValue.S(cell);
                case N -> new AttributeValue.N(Numbers.parse(cell.strip()));
                case B ->
                        new AttributeValue.B(Bytes.wrap(Base64.getDecoder().decode(cell.strip())));
                case BOOL -> bool(cell);
                case NULL -> AttributeValue.Null.INSTANCE;
                case ANY -> TypedValues.value(document(cell));
                case SS, NS, BS -> set(cell.strip());
                case L, M -> collection(document(cell));
            };
        } catch (ApiException e) {
            throw new BadCellException(e.error().message());
        } catch (IllegalArgumentException e) {
            throw new BadCellException("no Base64: " + e.getMessage());
        } catch (TypedValues.NotTypedException e) {
            throw new BadCellException(String.valueOf(e.getMessage()));
        }
    }

    static AttributeValue document(String cell) throws BadCellException {
        try {
            return Documents.readItem(cell.getBytes(UTF_8), Set.of());
        } catch (Documents.MalformedException e) {
            throw new BadCellException(String.valueOf(e.getMessage()));
        }
    }

    /** A set is an array, or is enclosed in braces, as the AWS console writes it. */
    private AttributeValue set(String cell) throws BadCellException, TypedValues.NotTypedException {
        boolean isBraced = cell.startsWith("{") && cell.endsWith("}");
        return TypedValues.value(
                name(),
                document(isBraced ? "[" + cell.substring(1, cell.length() - 1) + "]" : cell));
    }

    /** A list or map has members with types, or is plain JSON. */
    private AttributeValue collection(AttributeValue document)
            throws TypedValues.NotTypedException {
        boolean isPlain = ConsoleCells.members(document).stream().noneMatch(TypedValues::isTyped);
        return isPlain && of(document) == this ? document : TypedValues.value(name(), document);
    }

    private static AttributeValue bool(String cell) throws BadCellException {
        return switch (cell.strip().toLowerCase(Locale.ROOT)) {
            case "true" -> new AttributeValue.Bool(true);
            case "false" -> new AttributeValue.Bool(false);
            default ->
                    throw new BadCellException("neither true nor false: " + DisplayText.text(cell));
        };
    }

    /** Formats a value as a cell. The value must have this type, unless this is {@link #ANY}. */
    String write(AttributeValue value) {
        if (this == ANY) {
            return json(value);
        }
        return switch (value) {
            case AttributeValue.S(String text) -> text;
            case AttributeValue.N(DecimalNumber number) -> number.toString();
            case AttributeValue.B(Bytes bytes) ->
                    Base64.getEncoder().encodeToString(bytes.unsafeArray());
            case AttributeValue.Bool(boolean is) -> Boolean.toString(is);
            case AttributeValue.Null ignored -> Formulas.NULL;
            case AttributeValue.StringSet ignored -> content(value);
            case AttributeValue.NumberSet ignored -> content(value);
            case AttributeValue.BinarySet ignored -> content(value);
            case AttributeValue.L ignored -> content(value);
            case AttributeValue.M ignored -> content(value);
        };
    }

    private static String json(AttributeValue value) {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        try (JsonGenerator json = JsonWriter.to(target)) {
            JsonWriter.write(value, json);
        }
        return target.toString(UTF_8);
    }

    /** Returns a value's JSON without its type: the array of {@code {"SS":["a"]}}. */
    private static String content(AttributeValue value) {
        String json = json(value);
        return json.substring(json.indexOf(':') + 1, json.length() - 1);
    }
}
