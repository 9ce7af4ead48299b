package dev.stator.tools.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Reads answers that are a list of objects without nested objects. */
final class FlatObjects {
    private static final JsonFactory FACTORY = new JsonFactory();

    private FlatObjects() {}

    /**
     * Returns the objects; the texts of a list within one are joined by commas. What follows the
     * list of objects comes as one object more.
     */
    static List<Map<String, String>> of(String json) {
        List<Map<String, String>> objects = new ArrayList<>();
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), json)) {
            Map<String, String> object = new TreeMap<>();
            String name = "";
            JsonToken token = parser.nextToken();
            while (token != null) {
                if (token == JsonToken.START_OBJECT) {
                    object = new TreeMap<>();
                } else if (token == JsonToken.PROPERTY_NAME) {
                    name = parser.currentName();
                } else if (token.isScalarValue()) {
                    object.merge(name, parser.getString(), (before, next) -> before + ", " + next);
                } else if (token == JsonToken.END_OBJECT && !object.isEmpty()) {
                    objects.add(object);
                    object = new TreeMap<>();
                }
                token = parser.nextToken();
            }
        }
        return objects;
    }
}
