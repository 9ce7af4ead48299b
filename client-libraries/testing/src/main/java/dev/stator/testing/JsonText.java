package dev.stator.testing;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The JSON of the calls to the server, as maps, lists, strings, numbers and booleans. It reads only
 * what the server writes, which has no blanks and no null.
 */
final class JsonText {
    private static final int HEX_DIGITS = 4;

    private final String text;
    private int at;

    private JsonText(String text) {
        this.text = text;
    }

    static String write(Object value) {
        if (value instanceof Map<?, ?> members) {
            return members.entrySet().stream()
                    .map(member -> write(member.getKey()) + ":" + write(member.getValue()))
                    .collect(Collectors.joining(",", "{", "}"));
        }
        if (value instanceof List<?> elements) {
            return elements.stream()
                    .map(JsonText::write)
                    .collect(Collectors.joining(",", "[", "]"));
        }
        if (value instanceof String string) {
            return string.chars()
                    .mapToObj(c ->
                            c < ' ' || c == '"' || c == '\\'
                                    ? "\\u%04x".formatted(c)
                                    : String.valueOf((char) c))
                    .collect(Collectors.joining("", "\"", "\""));
        }
        return value.toString();
    }

    static Map<?, ?> readObject(String text) {
        return (Map<?, ?>) new JsonText(text).value();
    }

    static <T> T member(Map<?, ?> object, String name, Class<T> type) {
        return Objects.requireNonNull(type.cast(object.get(name)), name);
    }

    private Object value() {
        if (takes('{')) {
            Map<Object, Object> members = new LinkedHashMap<>();
            while (continuesUpTo('}')) {
                Object name = value();
                takes(':');
                members.put(name, value());
            }
            return members;
        }
        if (takes('[')) {
            List<Object> elements = new ArrayList<>();
            while (continuesUpTo(']')) {
                elements.add(value());
            }
            return elements;
        }
        return takes('"') ? string() : literal();
    }

    private boolean continuesUpTo(char end) {
        return takes(',') || !takes(end);
    }

    private boolean takes(char expected) {
        boolean isNext = text.charAt(at) == expected;
        at += isNext ? 1 : 0;
        return isNext;
    }

    private String string() {
        StringBuilder string = new StringBuilder();
        while (!takes('"')) {
            if (!takes('\\')) {
                string.append(text.charAt(at++));
            } else if (takes('u')) {
                string.append((char) HexFormat.fromHexDigits(text, at, at + HEX_DIGITS));
                at += HEX_DIGITS;
            } else {
                string.append("\b\f\n\r\t\"\\/".charAt("bfnrt\"\\/".indexOf(text.charAt(at++))));
            }
        }
        return string.toString();
    }

    private Object literal() {
        int from = at;
        while (",]}".indexOf(text.charAt(at)) < 0) {
            at++;
        }
        String word = text.substring(from, at);
        return word.equals("true") || word.equals("false")
                ? Boolean.valueOf(word)
                : new BigDecimal(word);
    }
}
