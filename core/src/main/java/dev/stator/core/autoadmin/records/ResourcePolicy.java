package dev.stator.core.autoadmin.records;

import dev.stator.core.wire.AdminResponse;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The resource-based policy of a table or a stream, as it was last changed.
 *
 * @param document null once it was deleted
 * @param revision the time of the change, milliseconds since 1970; rises with every change
 */
public record ResourcePolicy(@Nullable String document, long revision) {
    public static ResourcePolicy first(String document, long nowMillis) {
        return new ResourcePolicy(document, nowMillis);
    }

    public ResourcePolicy changedTo(@Nullable String newDocument, long nowMillis) {
        return new ResourcePolicy(newDocument, Math.max(nowMillis, revision + 1));
    }

    /** Returns what DescribePolicy answers; the policy is null where there never was one. */
    public static AdminResponse described(@Nullable ResourcePolicy policy) {
        return policy == null
                ? new AdminResponse.Policy(Optional.empty(), Optional.empty())
                : new AdminResponse.Policy(
                        Optional.ofNullable(policy.document), Optional.of(policy.revisionId()));
    }

    public String revisionId() {
        return Long.toString(revision);
    }

    /** Returns the policy's revision; empty if there is no policy, or it was deleted. */
    public static Optional<String> presentRevisionId(@Nullable ResourcePolicy policy) {
        return policy == null || policy.document == null
                ? Optional.empty()
                : Optional.of(policy.revisionId());
    }
}
