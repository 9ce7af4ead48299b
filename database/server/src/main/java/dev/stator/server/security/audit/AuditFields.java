package dev.stator.server.security.audit;

import dev.stator.interchange.json.Json;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object of a record. The last value of a name counts, and null or empty ones are left out.
 */
final class AuditFields {
    static final String EVENT_VERSION = "1.08";

    private static final int TEXT_LENGTH_MAX = 4_096;
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private final Map<String, Json> members = new LinkedHashMap<>();

    static Json text(String text) {
        return new Json.Text(
                wellFormed(
                        text.length() > TEXT_LENGTH_MAX
                                ? text.substring(0, TEXT_LENGTH_MAX) + "..."
                                : text));
    }

    /** Replaces each unpaired surrogate, which many JSON parsers refuse. */
    static String wellFormed(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    AuditFields put(String name, Json value) {
        members.put(text(name).text(), value);
        return this;
    }

    AuditFields put(String name, @Nullable String text) {
        return text == null || text.isEmpty() ? this : put(name, text(text));
    }

    AuditFields put(String name, Instant time) {
        return put(name, TIME.format(time));
    }

    AuditFields put(String name, boolean value) {
        return put(name, new Json.Raw(Boolean.toString(value)));
    }

    AuditFields put(String name, AuditFields object) {
        return object.members.isEmpty() ? this : put(name, object.json());
    }

    AuditFields put(String name, List<Json> elements) {
        return elements.isEmpty() ? this : put(name, new Json.Arr(elements));
    }

    List<Json.Member> members() {
        return members.entrySet().stream()
                .map(each -> new Json.Member(each.getKey(), each.getValue()))
                .toList();
    }

    /** Returns JSON's null for an object without members, as CloudTrail writes it. */
    Json json() {
        return members.isEmpty() ? new Json.Raw("null") : new Json.Obj(members());
    }

    /** Returns one line of printable ASCII, so that no text of a client acts on a terminal. */
    byte[] line() {
        String text = json().serialize();
        StringBuilder line = new StringBuilder(text.length() + 1);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c > '~') {
                line.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                line.append(c);
            }
        }
        return line.append('\n').toString().getBytes(StandardCharsets.US_ASCII);
    }
}
