package dev.stator.router.routing;

import dev.stator.api.catalogue.IamAction;
import dev.stator.model.policy.Decision;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.RequestKeys;
import dev.stator.router.operations.context.TableReference;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An action on a resource, for which a request must be authorized. */
record AccessCheck(IamAction action, IamResource resource, RequestKeys keys) {
    /**
     * Returns the table of a resource that can have tags and a policy. An index has those of its
     * table, a stream has its own, and backups, exports and imports have none.
     */
    @Nullable TableReference table() {
        if (resource instanceof IamResource.SubResource part) {
            boolean hasPolicy =
                    part.kind() == IamResource.Kind.INDEX || part.kind() == IamResource.Kind.STREAM;
            return hasPolicy ? part.table() : null;
        }
        return resource instanceof TableReference table ? table : null;
    }

    AccessCheck with(RequestKeys other) {
        return new AccessCheck(action, resource, other);
    }

    boolean passes(Decision decision) {
        return action.needsAllow()
                ? decision.allows()
                : decision.effect() != Decision.Effect.EXPLICIT_DENY;
    }

    Optional<String> streamLabel() {
        return resource instanceof IamResource.SubResource part
                        && part.kind() == IamResource.Kind.STREAM
                ? Optional.of(part.name())
                : Optional.empty();
    }

    /** Returns whether this table's routing metadata covers the resource's policy. */
    boolean isDescribedBy(TableDescriptor found) {
        Optional<String> label = streamLabel();
        TableSettings.Stream stream = found.settings().stream();
        // Until a restored stream begins, only the control plane has its policy.
        return label.isEmpty()
                || (stream != null && stream.label().equals(label.get()) && !found.isRestoring());
    }
}
