package dev.stator.router.operations.context;

import dev.stator.api.shapes.Tag;
import dev.stator.model.policy.ConditionKey;
import dev.stator.model.table.TableDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The condition keys that come from a request's own members, for one of its resources. They are
 * computed only if a policy names them.
 */
public interface RequestKeys {
    RequestKeys NONE = (_, _, _) -> null;

    /**
     * Returns null if the request has no such key.
     *
     * @param tag what follows the slash of the key's name; else empty
     * @param table that of the resource; null if there is none
     */
    @Nullable List<String> valuesOf(ConditionKey key, String tag, @Nullable TableDescriptor table);

    /**
     * Returns the parts that are authorized each alone, in place of the whole. The denial of a part
     * goes to {@link OperationContext#takeDenials}. With no parts, a denial ends the request.
     */
    default List<? extends RequestKeys> parts(@Nullable TableDescriptor table) {
        return List.of();
    }

    /**
     * Returns a second set of keys that only Deny statements are tested against, or null. Stored
     * policies may rely on these keys.
     */
    default @Nullable RequestKeys forDenies() {
        return null;
    }

    /** Returns these keys with one value for a key. */
    default RequestKeys with(ConditionKey changed, String value) {
        return (key, tag, table) -> key == changed ? List.of(value) : valuesOf(key, tag, table);
    }

    /** Returns the keys of a request that sets tags. IAM ignores the case of a tag's key. */
    static RequestKeys ofTags(List<Tag> tags) {
        return (key, tag, _) -> {
            List<String> values = new ArrayList<>();
            for (Tag each : tags) {
                if (key == ConditionKey.TAG_KEYS) {
                    values.add(Objects.requireNonNullElse(each.key(), ""));
                } else if (key == ConditionKey.REQUEST_TAG && tag.equalsIgnoreCase(each.key())) {
                    values.add(Objects.requireNonNullElse(each.value(), ""));
                }
            }
            return values.isEmpty() ? null : values;
        };
    }

    static RequestKeys ofRemovedTags(List<String> keys) {
        return (key, _, _) -> key == ConditionKey.TAG_KEYS && !keys.isEmpty() ? keys : null;
    }
}
