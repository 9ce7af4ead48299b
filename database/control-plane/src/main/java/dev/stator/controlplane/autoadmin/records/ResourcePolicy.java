package dev.stator.controlplane.autoadmin.records;

import dev.stator.protocol.admin.AdminResponse;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The resource-based policy of a table or a stream, as it was last changed.
 *
 * @param document null once it was deleted
 * @param revision the time of the change, milliseconds since 1970; rises with every change
 * @param isEvaluated false if it was stored below feature level 10, when policies had no effect
 */
public record ResourcePolicy(@Nullable String document, long revision, boolean isEvaluated) {

    /** Returns the document if routers are to evaluate it. */
    public static Optional<String> inEffect(@Nullable ResourcePolicy policy) {
        return policy == null || !policy.isEvaluated
                ? Optional.empty()
                : Optional.ofNullable(policy.document);
    }

    /** Returns the revision of {@link #inEffect}, or zero. */
    static long revisionInEffect(@Nullable ResourcePolicy policy) {
        return policy == null || inEffect(policy).isEmpty() ? 0 : policy.revision;
    }

    /** Returns whether there is a document that has no effect until it is put again. */
    public static boolean isIgnored(@Nullable ResourcePolicy policy) {
        return policy != null && policy.document != null && !policy.isEvaluated;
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
