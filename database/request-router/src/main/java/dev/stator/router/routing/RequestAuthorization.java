package dev.stator.router.routing;

import dev.stator.api.catalogue.IamAction;
import dev.stator.model.error.ApiError;
import dev.stator.model.policy.Principal;
import dev.stator.model.table.CanaryAccount;
import dev.stator.model.table.PolicyRevisions;
import dev.stator.model.table.TableDescriptor;
import dev.stator.replication.Invariants;
import dev.stator.router.operations.context.DeclaredResources;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Denial;
import dev.stator.router.operations.context.RequestKeys;
import dev.stator.router.operations.context.TableReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the caller of one request may proceed. Most requests meet no policy, and must not
 * pay for the evaluation of one. So this class only collects the actions and resources, and creates
 * a {@link PolicyGate} to decide on them once a policy may apply.
 *
 * <p>A request is <i>undecided</i> after each new action. It becomes <i>clear</i> if its caller has
 * no policies and all its tables were found without one, or if it is exempt. Otherwise it becomes
 * <i>gated</i>, and stays so: the gate takes over all actions, and makes every further decision.
 *
 * <p>Invariant: apart from look-ups, the operation makes no call and returns no success unless the
 * request is clear or its gate is open. {@link #checkAllowed} checks that.
 */
final class RequestAuthorization {
    private final GatedRequest request;
    private final RouterCore core;
    private final PolicyCache policies;
    private final DeclaredResources resources;

    /** Whether every access check has to be evaluated, whatever its resource. */
    private final boolean isRestricted;

    private IamAction firstAction = IamAction.OF_MEMBERS;
    private @Nullable IamResource firstResource;
    private RequestKeys firstKeys = RequestKeys.NONE;
    private List<AccessCheck> later = List.of();

    /** Whether a table was found that has a policy, or that MemDS could not confirm. */
    private boolean mayMeetPolicy;

    /** Whether no policy applies to the access checks so far. */
    private boolean isClear = true;

    private @Nullable PolicyGate gate;

    RequestAuthorization(
            GatedRequest request,
            Arrival arrival,
            RouterCore core,
            PolicyCache policies,
            DeclaredResources resources) {
        this.request = request;
        this.core = core;
        this.policies = policies;
        this.resources = resources;
        Principal declared = arrival.caller().declared();
        isRestricted =
                arrival.requester().isDryRun()
                        || (declared != null
                                && (declared.policies() != null || declared.session() != null));
    }

    /** Adds an action on a resource, which is yet to be authorized. */
    void add(IamAction action, IamResource resource, RequestKeys keys) {
        isClear = false;
        if (gate != null) {
            gate.add(new AccessCheck(action, resource, keys));
        }
        if (firstResource == null) {
            firstAction = action;
            firstResource = resource;
            firstKeys = keys;
        } else if (gate == null) {
            later = later.isEmpty() ? new ArrayList<>() : later;
            later.add(new AccessCheck(action, resource, keys));
        }
    }

    /** Returns whether a call or the answer has to be given to {@link #hold}. */
    boolean isHeld() {
        return stopsDryRun() || !(needsNoGate() || gate().decide());
    }

    /**
     * A dry run may make calls until its first access check, since an operation may have to read
     * before it knows its resources.
     */
    private boolean stopsDryRun() {
        return request.isDryRun() && firstResource != null;
    }

    /** Makes a call when all access checks are allowed. A dry run ends in its place. */
    void hold(Runnable call) {
        gate().whenOpen(
                        request.isDryRun()
                                ? () -> request.refuse(RouterErrors.DRY_RUN_ENDED)
                                : call);
    }

    /** Stops a call or an answer that has bypassed {@link #isHeld}. */
    void checkAllowed() {
        boolean isAllowed = !stopsDryRun() && (gate == null ? isClear : gate.isOpen());
        Invariants.check(
                isAllowed,
                "a decision precedes each call and answer",
                request.operation(),
                firstAction);
    }

    /**
     * Gives the operation the result of a look-up. A key without policies may know of any table
     * that has no policy, regardless of the request's other resources.
     */
    void deliver(
            String tableName,
            Optional<TableDescriptor> found,
            boolean isConfirmed,
            Consumer<Optional<TableDescriptor>> then) {
        if (found.isPresent()) {
            PolicyRevisions revisions = found.get().settings().policies();
            mayMeetPolicy |=
                    !isConfirmed
                            || revisions.ofTable() != 0
                            || (revisions.ofStream() != 0
                                    && !request.operation().metering().consumesCapacity());
        }
        if (gate == null && !isRestricted && (!mayMeetPolicy || isExempt())) {
            then.accept(found);
        } else {
            gate().found(tableName, found, isConfirmed);
            gate().whenDecided(() -> then.accept(found));
        }
    }

    /** See {@link OperationContext#takeDenials}. */
    void takeDenials(Consumer<List<Denial>> then) {
        if (needsNoGate()) {
            then.accept(List.of());
        } else {
            gate().whenDecided(() -> then.accept(gate().takeDenials()));
        }
    }

    /** A denial comes before the operation's own error, which could reveal what exists. */
    void fail(ApiError error) {
        if (isRestricted || gate != null) {
            gate().whenOpen(() -> request.refuse(error));
        } else {
            request.refuse(error);
        }
    }

    /** See {@link OperationContext#tryPolicy}. */
    void tryPolicy(String document, boolean isNew, Consumer<Boolean> then) {
        if (isExempt()) {
            then.accept(true);
        } else {
            gate().whenOpen(() -> then.accept(gate().allowsFirstUnder(document, isNew)));
        }
    }

    /** See {@link OperationContext#wouldRefuse}. */
    boolean wouldRefuse(IamAction action, IamResource.Bucket objects) {
        return isRestricted
                && gate().wouldRefuse(new AccessCheck(action, objects, RequestKeys.NONE));
    }

    boolean awaitsPolicy() {
        return gate != null && gate.isWaiting();
    }

    private boolean needsNoGate() {
        if (gate != null || isRestricted) {
            return false;
        }
        isClear = isClear || (!mayMeetPolicy && areAllFound()) || isExempt();
        return isClear;
    }

    /**
     * Returns whether no policy can apply. For an operator's call, the API front door has already
     * checked a key without policies.
     */
    private boolean isExempt() {
        return !isRestricted
                && (request.caller().accessKeyId().equals(Caller.INTERNAL_KEY)
                        || request.caller().accountId().equals(CanaryAccount.ID)
                        || request.operation().isForReplicators()
                        || request.operation().isForOperators());
    }

    private boolean areAllFound() {
        if (later.isEmpty() && firstResource instanceof TableReference) {
            return resources.foundCount() == 1; // The look-up has compared the name.
        }
        boolean areAll = isFound(first());
        for (int i = 0; areAll && i < later.size(); i++) {
            areAll = isFound(later.get(i));
        }
        return areAll;
    }

    private boolean isFound(AccessCheck check) {
        TableReference table = check.table();
        for (int i = 0; table != null && i < resources.foundCount(); i++) {
            if (resources.found(i).name().equals(table.name())) {
                return check.isDescribedBy(resources.found(i));
            }
        }
        return table == null;
    }

    private AccessCheck first() {
        return new AccessCheck(firstAction, Objects.requireNonNull(firstResource), firstKeys);
    }

    private PolicyGate gate() {
        if (gate == null) {
            PolicyGate created =
                    new PolicyGate(request, core, policies, request.caller().principal());
            if (firstResource != null) {
                created.add(first());
            }
            later.forEach(created::add);
            for (int i = 0; i < resources.foundCount(); i++) {
                created.found(resources.found(i).name(), Optional.of(resources.found(i)), true);
            }
            gate = created;
        }
        return gate;
    }
}
