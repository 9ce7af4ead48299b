package dev.stator.router.routing;

import dev.stator.api.catalogue.IamAction;
import dev.stator.api.catalogue.Operation;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Principal;
import dev.stator.model.table.CanaryAccount;
import dev.stator.model.table.PolicyRevisions;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.throttling.Quotas;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.router.operations.context.BindingContext;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.RequestKeys;
import dev.stator.router.operations.context.TableReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of a request's context that knows the caller, and whether the caller may go on. Nothing
 * is called and nothing answered while a binding is undecided: see {@link #checkAllowed}.
 *
 * <p>A request gets a {@link Gate} only if a policy may apply. A key without policies that uses a
 * table without one allocates nothing here.
 */
abstract class GatedContext extends BindingContext {
    final RouterCore core;
    private final PolicyCache policies;
    private final Caller caller;
    private final Operation operation;
    private final boolean isDryRun;

    /** Whether every binding has to be evaluated, whatever its resource. */
    private final boolean isRestricted;

    private IamAction firstAction = IamAction.OF_MEMBERS;
    private @Nullable IamResource firstResource;
    private RequestKeys firstKeys = RequestKeys.NONE;
    private List<Binding> later = List.of();

    /** Whether a table was found that has a policy, or for which MemDS could not vouch. */
    private boolean mayMeetPolicy;

    /** Whether no policy applies to the bindings so far. */
    private boolean isClear = true;

    private @Nullable Gate gate;

    GatedContext(
            RouterCore core,
            PolicyCache policies,
            Caller caller,
            Operation operation,
            boolean isDryRun) {
        this.core = core;
        this.policies = policies;
        this.caller = caller;
        this.operation = operation;
        this.isDryRun = isDryRun;
        Principal declared = caller.declared();
        isRestricted =
                isDryRun
                        || (declared != null
                                && (declared.policies() != null || declared.session() != null));
    }

    /** Runs a step of the operation, unless the request has ended. */
    abstract void step(Runnable step);

    abstract boolean hasEnded();

    /** Ends the request with an error that needs no decision. */
    abstract void refuse(ApiError error);

    abstract void decided(AccessRequest request, Decision decision, boolean isEnforced);

    @Override
    protected final void noteBound(IamAction action, IamResource resource, RequestKeys keys) {
        isClear = false;
        if (gate != null) {
            gate.add(new Binding(action, resource, keys));
        }
        if (firstResource == null) {
            firstAction = action;
            firstResource = resource;
            firstKeys = keys;
        } else if (gate == null) {
            later = later.isEmpty() ? new ArrayList<>() : later;
            later.add(new Binding(action, resource, keys));
        }
    }

    /** Returns whether a call or the answer has to be given to {@link #hold}. */
    final boolean isHeld() {
        return stopsDryRun() || !(needsNoGate() || gate().decide());
    }

    /** An operation may have to read before it knows what to bind. */
    private boolean stopsDryRun() {
        return isDryRun && firstResource != null;
    }

    /** Makes a call when all bindings are allowed. A dry run ends in its place. */
    final void hold(Runnable call) {
        gate().whenOpen(isDryRun ? () -> refuse(Failures.DRY_RUN_ENDED) : call);
    }

    /** Stops a call or an answer that has bypassed {@link #isHeld}. */
    final void checkAllowed() {
        boolean isAllowed = !stopsDryRun() && (gate == null ? isClear : gate.isOpen());
        Invariants.check(
                isAllowed, "a decision precedes each call and answer", operation, firstAction);
    }

    /**
     * Gives the operation the result of a look-up. A key without policies may know of any table
     * that has no policy, whatever else it has bound.
     */
    final void deliver(
            String tableName,
            Optional<TableDescriptor> found,
            boolean isSure,
            Consumer<Optional<TableDescriptor>> then) {
        if (found.isPresent()) {
            PolicyRevisions revisions = found.get().settings().policies();
            mayMeetPolicy |=
                    !isSure
                            || revisions.ofTable() != 0
                            || (revisions.ofStream() != 0
                                    && !operation.metering().consumesCapacity());
        }
        if (gate == null && !isRestricted && (!mayMeetPolicy || isExempt())) {
            then.accept(found);
        } else {
            gate().found(tableName, found, isSure);
            gate().whenDecided(() -> then.accept(found));
        }
    }

    @Override
    public final void takeDenials(Consumer<List<Denial>> then) {
        if (needsNoGate()) {
            then.accept(List.of());
        } else {
            gate().whenDecided(() -> then.accept(gate().takeDenials()));
        }
    }

    /** A denial comes before the operation's own error, which could tell what exists. */
    @Override
    public final void fail(ApiError error) {
        if (isRestricted || gate != null) {
            gate().whenOpen(() -> refuse(error));
        } else {
            refuse(error);
        }
    }

    @Override
    public final void tryPolicy(String document, boolean isNew, Consumer<Boolean> then) {
        if (isExempt()) {
            then.accept(true);
        } else {
            gate().whenOpen(() -> then.accept(gate().allowsFirstUnder(document, isNew)));
        }
    }

    @Override
    public final boolean wouldRefuse(IamAction action, IamResource.Bucket objects) {
        return isRestricted && gate().wouldRefuse(new Binding(action, objects, RequestKeys.NONE));
    }

    final boolean awaitsPolicy() {
        return gate != null && gate.isWaiting();
    }

    private boolean needsNoGate() {
        if (gate != null || isRestricted) {
            return false;
        }
        isClear = isClear || (!mayMeetPolicy && areAllFound()) || isExempt();
        return isClear;
    }

    /** The door has checked that a key without policies may make an operator's call. */
    private boolean isExempt() {
        return !isRestricted
                && (caller.accessKeyId().equals(Caller.INTERNAL_KEY)
                        || caller.accountId().equals(CanaryAccount.ID)
                        || operation.isOfPeers()
                        || operation.isForOperators());
    }

    private boolean areAllFound() {
        if (later.isEmpty() && firstResource instanceof TableReference) {
            return foundCount() == 1; // The look-up has compared the name.
        }
        boolean areAll = isFound(first());
        for (int i = 0; areAll && i < later.size(); i++) {
            areAll = isFound(later.get(i));
        }
        return areAll;
    }

    private boolean isFound(Binding binding) {
        TableReference table = binding.table();
        for (int i = 0; table != null && i < foundCount(); i++) {
            if (found(i).name().equals(table.name())) {
                return binding.isDescribedBy(found(i));
            }
        }
        return table == null;
    }

    private Binding first() {
        return new Binding(firstAction, Objects.requireNonNull(firstResource), firstKeys);
    }

    private Gate gate() {
        if (gate == null) {
            Gate made = new Gate(this, core, policies, caller.principal());
            if (firstResource != null) {
                made.add(first());
            }
            later.forEach(made::add);
            for (int i = 0; i < foundCount(); i++) {
                made.found(found(i).name(), Optional.of(found(i)), true);
            }
            gate = made;
        }
        return gate;
    }

    final Caller caller() {
        return caller;
    }

    final boolean isDryRun() {
        return isDryRun;
    }

    @Override
    public final Operation operation() {
        return operation;
    }

    @Override
    public final String accountId() {
        return caller.accountId();
    }

    @Override
    public final String callerArn() {
        return caller.declared() == null ? super.callerArn() : caller.principal().arn();
    }

    @Override
    public final String region() {
        return caller.region();
    }

    @Override
    public final Optional<String> fixedRegion() {
        return policies.authorizer().isAnyRegion() ? Optional.empty() : Optional.of(region());
    }

    @Override
    public final String principalArn() {
        return caller.principal().iamArn();
    }

    @Override
    public final Quotas quotas() {
        return core.throttling().setting().quotasOf(accountId());
    }

    @Override
    public final boolean leadersCountIndexes() {
        return core.throttling().isAvailable();
    }

    @Override
    public final long roundTripNanos() {
        return core.roundTripNanos();
    }

    @Override
    public final int featureLevel() {
        return core.featureLevel();
    }

    @Override
    public final Optional<GroupId> knownGroup(TableDescriptor table, PlacementKey key) {
        return core.directory().cachedGroup(table.id(), key);
    }

    @Override
    public final void after(long nanos, Runnable then) {
        core.agenda().after(nanos, () -> step(then));
    }
}
