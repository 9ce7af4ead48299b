package dev.stator.interchange.json;

import dev.stator.generator.JsonApi;
import dev.stator.model.admin.OperatorCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;

/**
 * Reads the members of one object, for the generated {@code OperatorCallJson}. A null counts as
 * missing, and unknown members are ignored. A missing member that is required is a
 * ValidationException, and a wrong type a SerializationException.
 */
@JsonApi(OperatorCall.class)
final class JsonMembers {
    private static final Json NULL = new Json.Raw("null");

    private final SequencedMap<String, Json> unread = new LinkedHashMap<>();

    private JsonMembers() {}

    static JsonMembers of(Json json) {
        if (!(json instanceof Json.Obj(List<Json.Member> members))) {
            throw malformed("An object is expected");
        }
        JsonMembers in = new JsonMembers();
        for (Json.Member member : members) {
            if (!member.value().equals(NULL)
                    && in.unread.put(member.name(), member.value()) != null) {
                throw malformed("Duplicate key found in payload");
            }
        }
        return in;
    }

    <T> Optional<T> optional(String name, Function<Json, T> reader) {
        try {
            return Optional.ofNullable(unread.remove(name)).map(reader);
        } catch (IllegalArgumentException | DateTimeException e) {
            throw malformed(name + " has the wrong type or form");
        }
    }

    <T> T required(String name, Function<Json, T> reader) {
        return optional(name, reader)
                .orElseThrow(() -> ApiException.validation(name + " is missing"));
    }

    <T> T orDefault(String name, Function<Json, T> reader, String defaultJson) {
        return optional(name, reader).orElseGet(() -> reader.apply(Json.parse(defaultJson)));
    }

    /** Reads a record from this object, if one of its members is there. */
    <T> Optional<T> inline(Function<JsonMembers, T> reader, String... names) {
        return Arrays.stream(names).anyMatch(unread::containsKey)
                ? Optional.of(reader.apply(this))
                : Optional.empty();
    }

    /** Reads all members that are not read yet. */
    <T> SequencedMap<String, T> rest(Function<Json, T> reader) {
        SequencedMap<String, T> rest = new LinkedHashMap<>();
        List.copyOf(unread.keySet()).forEach(name -> rest.put(name, required(name, reader)));
        return rest;
    }

    static <T> List<T> list(Json json, Function<Json, T> reader) {
        return as(Json.Arr.class, json).elements().stream().map(reader).toList();
    }

    /** Reads a map. Here a null does not count as missing, but as a value of the wrong type. */
    static <T> SequencedMap<String, T> map(Json json, Function<Json, T> reader) {
        JsonMembers entries = of(json);
        if (entries.unread.size() < as(Json.Obj.class, json).members().size()) {
            throw new IllegalArgumentException();
        }
        return entries.rest(reader);
    }

    static String string(Json json) {
        return as(Json.Text.class, json).value();
    }

    static Instant instant(Json json) {
        return Instant.parse(string(json));
    }

    static boolean bool(Json json) {
        if (json instanceof Json.Text(String word)) {
            return BooleanStrings.valueOf(word).orElseThrow(IllegalArgumentException::new);
        }
        return switch (as(Json.Raw.class, json).literal()) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException();
        };
    }

    static int integer(Json json) {
        return Math.clamp(longInteger(json), Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /**
     * As in the DynamoDB API, a fraction is cut off, and too large a number becomes the nearest.
     */
    static long longInteger(Json json) {
        try {
            return Long.parseLong(as(Json.Raw.class, json).literal());
        } catch (NumberFormatException e) {
            return (long) real(json);
        }
    }

    static double real(Json json) {
        return Double.parseDouble(as(Json.Raw.class, json).literal());
    }

    static BigDecimal decimal(Json json) {
        return new BigDecimal(as(Json.Raw.class, json).literal());
    }

    static <T> Json.Arr array(List<T> elements, Function<T, Json> writer) {
        return new Json.Arr(elements.stream().map(writer).toList());
    }

    static <T> Json.Obj object(SequencedMap<String, T> entries, Function<T, Json> writer) {
        return new Json.Obj(
                entries.entrySet().stream()
                        .map(entry ->
                                new Json.Member(entry.getKey(), writer.apply(entry.getValue())))
                        .toList());
    }

    private static <J extends Json> J as(Class<J> kind, Json json) {
        if (!kind.isInstance(json)) {
            throw new IllegalArgumentException();
        }
        return kind.cast(json);
    }

    private static ApiException malformed(String message) {
        return new ApiException(new ApiError.Serialization(message));
    }
}
