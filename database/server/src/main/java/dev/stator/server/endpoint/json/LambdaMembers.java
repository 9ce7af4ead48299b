package dev.stator.server.endpoint.json;

import dev.stator.interchange.json.Json;
import dev.stator.model.error.ApiException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The members of a structure in a request of Lambda's API. Each can be read once, and those that
 * stay unread are refused.
 */
final class LambdaMembers {
    private static final int SHOWN_CHARS_MAX = 128;

    private final Map<String, Json> unread = new LinkedHashMap<>();

    /** Of two members with one name, the later counts. */
    LambdaMembers(List<Json.Member> members) {
        members.forEach(member -> unread.put(member.name(), member.value()));
    }

    /** Reads a structure, and refuses the members that the reader has left. */
    static <T> T structure(String name, Json value, Function<LambdaMembers, T> reader) {
        LambdaMembers members = new LambdaMembers(entries(name, value));
        T read = reader.apply(members);
        members.refuseRest();
        return read;
    }

    /**
     * Refuses the unread members, except empty ones: clients send those to turn off features that
     * this server lacks anyway.
     */
    void refuseRest() {
        unread.forEach((name, value) -> {
            if (!isEmpty(value)) {
                throw unsupported(name.length() > SHOWN_CHARS_MAX ? "A member" : name);
            }
        });
    }

    private static boolean isEmpty(Json value) {
        return switch (value) {
            case Json.Obj(var members) -> members.stream().allMatch(it -> isEmpty(it.value()));
            case Json.Arr(var elements) -> elements.isEmpty();
            case Json.Text _, Json.Raw _ -> value.text().isEmpty();
        };
    }

    Optional<Json> take(String name) {
        return Optional.ofNullable(unread.remove(name))
                .filter(it -> !it.equals(new Json.Raw("null")));
    }

    Optional<String> text(String name, int charsMax) {
        return take(name).map(value -> text(name, value, charsMax));
    }

    static String text(String name, Json value, int charsMax) {
        if (value instanceof Json.Text(String text)
                && text.codePointCount(0, text.length()) <= charsMax) {
            return text;
        }
        throw mustBe(name, "a string of at most " + charsMax + " characters");
    }

    Optional<Boolean> bool(String name) {
        return take(name)
                .map(value ->
                        switch (value instanceof Json.Raw(String literal) ? literal : "") {
                            case "true" -> true;
                            case "false" -> false;
                            default -> throw mustBe(name, "true or false");
                        });
    }

    Optional<Integer> integer(String name, int min, int max) {
        Optional<Json> given = take(name);
        if (given.isEmpty()) {
            return Optional.empty();
        }
        if (given.get() instanceof Json.Raw(String literal) && literal.matches("-?\\d{1,9}")) {
            int number = Integer.parseInt(literal);
            if (number >= min && number <= max) {
                return Optional.of(number);
            }
        }
        throw mustBe(name, "an integer from " + min + " to " + max);
    }

    Optional<List<Json>> list(String name, int countMax) {
        return take(name)
                .map(value -> {
                    if (value instanceof Json.Arr(var elements) && elements.size() <= countMax) {
                        return elements;
                    }
                    throw mustBe(name, "a list of at most " + countMax);
                });
    }

    static List<Json.Member> entries(String name, Json value) {
        if (value instanceof Json.Obj(List<Json.Member> members)) {
            return members;
        }
        throw mustBe(name, "an object");
    }

    static ApiException mustBe(String name, String what) {
        return ApiException.validation(name + " must be " + what);
    }

    static ApiException unsupported(String what) {
        return ApiException.validation(what + " is not supported by this server");
    }
}
