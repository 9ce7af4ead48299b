package dev.stator.core.routing;

import dev.stator.core.operations.api.IamAction;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.IamResource;

/**
 * Decides whether a caller may perform an action on a resource. A router asks it for each resource
 * that a request binds, before it tells whether the resource exists and before any call to a
 * partition or to auto-admin. A request that starts again binds again.
 *
 * <p>It runs on the router's thread, and must not call back.
 */
public interface Authorizer {
    /** Keys may do everything in their account; the operations keep them out of other accounts. */
    Authorizer ALLOW_ALL = (_, _, _, _) -> {};

    /**
     * Returns if the action is allowed.
     *
     * @param operation that of the whole request, also for a member of a transaction
     * @throws dev.stator.model.error.ApiException if it is denied. The error is the answer to the
     *     request, or to that one statement of a BatchExecuteStatement
     */
    void authorize(Caller caller, Operation operation, IamAction action, IamResource resource);
}
