package dev.stator.interchange.json;

import dev.stator.model.AttributeValue;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds a value's type in the variants of DynamoDB JSON that result from serialising an SDK's
 * classes.
 *
 * <ul>
 *   <li>Data Pipeline, the EMR connector and Java change the case: {@code {"bOOL":true}}, {@code
 *       {"nULLValue":true}}.
 *   <li>Go (SDK 1) writes all types, the unused ones as null.
 *   <li>.NET writes the unused ones as null, false or empty, and flags such as {@code IsBOOLSet}.
 * </ul>
 */
final class TypeSpelling {
    static final Set<String> TYPES =
            Set.of("S", "N", "B", "BOOL", "NULL", "SS", "NS", "BS", "L", "M");

    private static final Map<String, String> SYNONYMS = Map.of("NULLVALUE", "NULL", "NUL", "NULL");
    private static final AttributeValue TRUE = new AttributeValue.Bool(true);

    private TypeSpelling() {}

    /** Returns the type as the API names it, with its content; null unless there is exactly one. */
    static Map.@Nullable Entry<String, AttributeValue> resolve(
            Map<String, AttributeValue> members) {
        if (members.size() == 1) {
            Map.Entry<String, AttributeValue> only = members.entrySet().iterator().next();
            if (TYPES.contains(only.getKey())) {
                return only;
            }
        }
        Map<String, AttributeValue> given = new HashMap<>();
        Map<String, Boolean> flags = new HashMap<>();
        for (Map.Entry<String, AttributeValue> member : members.entrySet()) {
            String upper = member.getKey().toUpperCase(Locale.ROOT);
            String name = SYNONYMS.getOrDefault(upper, upper);
            if (name.startsWith("IS") && name.endsWith("SET")) {
                flags.put(name.substring(2, name.length() - 3), member.getValue().equals(TRUE));
            } else if (!TYPES.contains(name)) {
                return null;
            } else if (!(member.getValue() instanceof AttributeValue.Null)
                    && given.put(name, member.getValue()) != null) {
                return null;
            }
        }
        if (given.size() > 1) {
            Map<String, AttributeValue> used = new HashMap<>(given);
            used.entrySet()
                    .removeIf(each ->
                            isUnused(each.getValue()) && !flags.getOrDefault(each.getKey(), false));
            given = used;
        }
        return given.size() == 1 ? given.entrySet().iterator().next() : null;
    }

    private static boolean isUnused(AttributeValue content) {
        return (content instanceof AttributeValue.Bool(boolean is) && !is)
                || (content instanceof AttributeValue.L(List<AttributeValue> all) && all.isEmpty())
                || (content instanceof AttributeValue.M(var entries) && entries.isEmpty());
    }
}
