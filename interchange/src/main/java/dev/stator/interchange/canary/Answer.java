package dev.stator.interchange.canary;

import dev.stator.interchange.Shown;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** The values of a reply, by their JSON pointers. A body that is not JSON has none. */
final class Answer {
    private static final JsonFactory FACTORY = new JsonFactory();
    private static final int OK = 200;
    private static final int MESSAGE_CHARS_MAX = 160;

    private final int status;
    private final Map<String, String> values = new HashMap<>();

    Answer(Connection.Reply reply) {
        status = reply.status();
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), reply.body())) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token.isScalarValue() && token != JsonToken.VALUE_NULL) {
                    values.put(
                            parser.streamReadContext().pathAsPointer().toString(),
                            parser.getString());
                }
            }
        } catch (JacksonException notJson) {
            values.clear();
        }
    }

    boolean isSuccess() {
        return status == OK;
    }

    /** Returns the value, or an empty text. */
    String at(String pointer) {
        return values.getOrDefault(pointer, "");
    }

    /** Returns whether there is any value below the pointer. */
    boolean has(String pointer) {
        return values.keySet().stream().anyMatch(each -> each.startsWith(pointer + "/"));
    }

    /** Returns one member of each element of an array, up to the first element that lacks it. */
    List<String> each(String array, String member) {
        List<String> all = new ArrayList<>();
        while (values.containsKey(array + "/" + all.size() + member)) {
            all.add(at(array + "/" + all.size() + member));
        }
        return all;
    }

    String errorType() {
        String type = at("/__type");
        return type.substring(type.indexOf('#') + 1);
    }

    /** Describes an error in one line. */
    String error() {
        String message = at("/message") + at("/Message");
        return errorType().isEmpty()
                ? "HTTP status " + status
                : Shown.text(
                        errorType() + (message.isEmpty() ? "" : ": " + message), MESSAGE_CHARS_MAX);
    }
}
