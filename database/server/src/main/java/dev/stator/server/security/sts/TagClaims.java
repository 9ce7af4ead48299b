package dev.stator.server.security.sts;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the session tags of a web token, in the nested and the flattened form. A token with
 * malformed tags is refused, since a Deny may depend on them.
 */
final class TagClaims {
    private static final String CLAIM = "https://aws.amazon.com/tags";
    private static final String TAGS = "principal_tags";
    private static final String TRANSITIVE = "transitive_tag_keys";

    private final Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final Set<String> transitiveKeys = new HashSet<>();

    private TagClaims() {}

    static SessionTags in(Map<String, Object> claims) {
        TagClaims read = new TagClaims();
        claims.forEach((name, value) -> {
            if (name.equals(CLAIM)) {
                members(value).forEach((member, inner) -> read.add(member.toString(), inner));
            } else if (name.startsWith(CLAIM + "/")) {
                read.add(name.substring(CLAIM.length() + 1), value);
            }
        });
        return SessionTags.passed(read.values, read.transitiveKeys);
    }

    private void add(String member, @Nullable Object value) {
        if (member.equals(TAGS)) {
            members(value).forEach((key, inner) -> addTag(key.toString(), inner));
        } else if (member.startsWith(TAGS + "/")) {
            addTag(member.substring(TAGS.length() + 1), value);
        } else if (member.equals(TRANSITIVE)) {
            transitiveKeys.addAll(texts(value));
        } else {
            throw invalid("may have only " + TAGS + " and " + TRANSITIVE);
        }
    }

    private void addTag(String key, @Nullable Object value) {
        List<String> texts = texts(value);
        if (texts.size() != 1) {
            throw invalid("must give each tag exactly one value");
        }
        if (!SessionTags.KEY.matcher(key).matches()
                || !SessionTags.VALUE.matcher(texts.getFirst()).matches()) {
            throw invalid(
                    "must have keys of the form %s, and values of the form %s"
                            .formatted(SessionTags.KEY, SessionTags.VALUE));
        }
        if (values.put(key, texts.getFirst()) != null) {
            throw invalid("has the tag '" + key + "' twice; tag keys ignore case");
        }
        if (values.size() > SessionTags.TAGS_MAX) {
            throw invalid("has more than " + SessionTags.TAGS_MAX + " tags");
        }
    }

    private static Map<?, ?> members(@Nullable Object value) {
        if (value instanceof Map<?, ?> members) {
            return members;
        }
        throw invalid("and its " + TAGS + " must be JSON objects");
    }

    private static List<String> texts(@Nullable Object value) {
        if (value instanceof String text) {
            return List.of(text);
        }
        if (value instanceof List<?> list && list.stream().allMatch(String.class::isInstance)) {
            return list.stream().map(String.class::cast).toList();
        }
        throw invalid("must have strings, or lists of strings, as values");
    }

    private static StsException invalid(String problem) {
        return StsException.invalidToken("The token's claim " + CLAIM + " " + problem);
    }
}
