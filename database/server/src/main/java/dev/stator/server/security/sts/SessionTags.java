package dev.stator.server.security.sts;

import java.util.Collection;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The tags of a session (IAM user guide, "Pass session tags in AWS STS"). Keys ignore case.
 *
 * @param transitiveKeys the keys of the tags that a chained session inherits
 */
record SessionTags(Map<String, String> values, Set<String> transitiveKeys) {
    static final SessionTags NONE = new SessionTags(Map.of(), Set.of());
    static final int TAGS_MAX = 50;
    static final Pattern KEY = Pattern.compile("[\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]{1,128}");
    static final Pattern VALUE = Pattern.compile("[\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]{0,256}");

    SessionTags {
        transitiveKeys = lowerCase(transitiveKeys);
    }

    /** Returns the tags that a caller passes. */
    static SessionTags passed(Map<String, String> values, Set<String> transitiveKeys) {
        if (values.isEmpty()) {
            return NONE;
        }
        if (!lowerCase(values.keySet()).containsAll(lowerCase(transitiveKeys))) {
            throw invalid(
                    "The specified transitive tag key must be included in the requested tags.");
        }
        return new SessionTags(values, transitiveKeys);
    }

    private static Set<String> lowerCase(Collection<String> keys) {
        return keys.stream().map(key -> key.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
    }

    boolean isTransitive(String key) {
        return transitiveKeys.contains(key.toLowerCase(Locale.ROOT));
    }

    /**
     * @param allowed in lower case
     */
    boolean haveOnly(Set<String> allowed) {
        return allowed.containsAll(lowerCase(values.keySet()));
    }

    /** Returns these tags, and the transitive ones of the calling session. */
    SessionTags inheriting(SessionTags callerTags) {
        if (values.keySet().stream().anyMatch(callerTags::isTransitive)) {
            throw invalid(
                    "One of the specified transitive tag keys can't be set because it conflicts with a transitive tag key from the calling session.");
        }
        Map<String, String> all = new TreeMap<>(callerTags.values);
        all.keySet().removeIf(key -> !callerTags.isTransitive(key));
        all.putAll(values);
        if (all.size() > TAGS_MAX) {
            throw invalid("A session has at most " + TAGS_MAX + " tags, with the inherited ones.");
        }
        Set<String> transitive = new HashSet<>(transitiveKeys);
        transitive.addAll(callerTags.transitiveKeys);
        return new SessionTags(all, transitive);
    }

    SessionTags withoutValues() {
        return new SessionTags(
                values.keySet().stream().collect(Collectors.toMap(key -> key, _ -> "")), Set.of());
    }

    private static StsException invalid(String message) {
        return new StsException("InvalidParameterValue", message);
    }
}
