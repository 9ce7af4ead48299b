package dev.stator.controlplane.autoadmin.context;

import dev.stator.controlplane.autoadmin.records.ResourcePolicy;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What PutResourcePolicy or DeleteResourcePolicy asks of the policy of a table or a stream. The
 * current policy is null where the resource never had one.
 *
 * @param wanted empty to delete the policy
 * @param expectedRevisionId the revision of the policy that is to be changed, or NO_POLICY
 */
public record PolicyChange(Optional<String> wanted, Optional<String> expectedRevisionId) {
    private static final String NO_POLICY = "NO_POLICY";

    /**
     * Compares the current revision with the expected one.
     *
     * @param resource as messages name it, such as "table orders"
     * @throws ApiException if they differ
     */
    public void check(@Nullable ResourcePolicy current, String resource) {
        Optional<String> revisionId = ResourcePolicy.presentRevisionId(current);
        if (expectedRevisionId.isPresent()
                && !expectedRevisionId.get().equals(revisionId.orElse(NO_POLICY))) {
            throw new ApiException(
                    AdminErrors.policyRevisionMismatch(
                            resource, expectedRevisionId.get(), revisionId));
        }
    }

    /** Returns the policy after the change; empty if the current one is already as requested. */
    public Optional<ResourcePolicy> appliedTo(
            @Nullable ResourcePolicy current, long nowMillis, int level) {
        boolean isEvaluated = level >= FeatureLevel.POLICIES;
        if (Objects.equals(current == null ? null : current.document(), wanted.orElse(null))
                && !(isEvaluated && ResourcePolicy.isIgnored(current))) {
            return Optional.empty();
        }
        long revision = Math.max(nowMillis, current == null ? 1 : current.revision() + 1);
        return Optional.of(new ResourcePolicy(wanted.orElse(null), revision, isEvaluated));
    }

    /**
     * Returns the answer, which has the revision of the policy that was put or deleted.
     *
     * @param changed the result of {@link #appliedTo}
     */
    public AdminResponse answer(
            @Nullable ResourcePolicy current, Optional<ResourcePolicy> changed) {
        ResourcePolicy reported =
                wanted.isPresent() && changed.isPresent() ? changed.get() : current;
        return new AdminResponse.Policy(
                wanted, Optional.ofNullable(reported).map(ResourcePolicy::revisionId));
    }
}
