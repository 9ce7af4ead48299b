package dev.stator.router.routing;

import dev.stator.api.catalogue.Metering;
import dev.stator.api.catalogue.Operation;
import dev.stator.api.catalogue.Trait;
import dev.stator.api.rules.Refusal;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.ConditionKey;
import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Policy;
import dev.stator.model.policy.Principal;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest.DescribeAccess;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext.Denial;
import dev.stator.router.operations.context.RequestKeys;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.routing.PolicyCache.AccessMetadata;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the policies for one request's access checks, in order, and holds the request's steps
 * back meanwhile.
 *
 * <p>A decision needs the resource's table, tags and policy. For calls about items and stream
 * records, these come from MemDS and the {@link PolicyCache}. Auto-admin is asked about tables and
 * streams that MemDS does not know, because it serves those too.
 *
 * <p>The gate is <i>waiting</i> during such a fetch. It is <i>decided</i> once all checks are
 * evaluated, and none is denied as a whole. It is <i>open</i> if the operation has also taken all
 * denials of parts, such as single statements of a batch. Any other denial ends the request. Calls
 * and answers pass only an open gate.
 */
final class PolicyGate {
    /** Bounds how long the policies of one request hold the router's thread, to about 0.2 s. */
    private static final int STEPS_MAX = 20_000_000;

    private static final ApiError TOO_MANY_STEPS =
            new ApiError.AccessDenied(
                    "The policies take more than "
                            + STEPS_MAX
                            + " steps to evaluate for this request. Send fewer or shorter keys and attribute names, or simplify the conditions.");

    private final GatedRequest request;
    private final RouterCore core;
    private final PolicyCache policies;
    private final Principal principal;
    private final List<AccessCheck> checks = new ArrayList<>(2);
    private final List<Runnable> held = new ArrayList<>(0);

    /** The answers of MemDS and auto-admin. The maps are never iterated. */
    private final Map<String, Optional<TableDescriptor>> tables = new HashMap<>(2);

    private final Map<DescribeAccess, AccessMetadata> fetched = new HashMap<>(2);
    private final Map<IamResource.Replica, AccessMetadata> replicas = new HashMap<>(0);

    /** Whether MemDS confirmed all those tables. */
    private boolean isConfirmed = true;

    private int decided;
    private long spentSteps;

    /** The resource of the first access check, once that is decided. */
    private AccessMetadata first = AccessMetadata.NONE;

    /** How often the next access check has waited for the same thing. */
    private int retries;

    /** Numbers the waits, so that each ends once. */
    private int waits;

    private boolean isWaiting;

    /** The first denial. Only a dry run decides further checks after it. */
    private @Nullable ApiError denial;

    /** The denials of parts that the operation has not taken. */
    private final List<Denial> partDenials = new ArrayList<>(0);

    PolicyGate(GatedRequest request, RouterCore core, PolicyCache policies, Principal principal) {
        this.request = request;
        this.core = core;
        this.policies = policies;
        this.principal = principal;
    }

    void add(AccessCheck check) {
        checks.add(check);
    }

    /**
     * Records the result of a look-up. If the name now belongs to another table, or the indexes
     * differ, all checks are decided again.
     */
    void found(String tableName, Optional<TableDescriptor> table, boolean isTableConfirmed) {
        isConfirmed &= isTableConfirmed;
        Optional<TableDescriptor> before = tables.putIfAbsent(tableName, table);
        if (before != null
                && table.isPresent()
                && (before.isEmpty() || differ(before.get(), table.get()))) {
            tables.put(tableName, table);
            fetched.clear();
            partDenials.clear();
            decided = 0;
        }
    }

    private static boolean differ(TableDescriptor one, TableDescriptor other) {
        return !one.id().equals(other.id()) || !one.schema().equals(other.schema());
    }

    boolean isOpen() {
        return isDecided() && partDenials.isEmpty();
    }

    private boolean isDecided() {
        return !isWaiting && denial == null && decided == checks.size();
    }

    boolean isWaiting() {
        return isWaiting;
    }

    /** Decides as far as possible without waiting, and returns whether all is allowed. */
    boolean decide() {
        while (!isWaiting && decided < checks.size() && !request.hasEnded()) {
            AccessCheck check = checks.get(decided);
            AccessMetadata resource = resourceOf(check);
            if (resource == null) {
                isWaiting = true;
                return false;
            }
            first = decided == 0 ? resource : first;
            decide(check, resource);
            decided++;
            retries = 0;
            if (denial != null && (!request.isDryRun() || decided == checks.size())) {
                request.refuse(denial);
            }
        }
        return isOpen();
    }

    /** Runs the step when all access checks are allowed, which may be now or never. */
    void whenOpen(Runnable step) {
        whenDecided(() -> {
            if (partDenials.isEmpty()) {
                step.run();
            } else {
                request.refuse(partDenials.getFirst().error());
            }
        });
    }

    /** Like {@link #whenOpen}, but parts may be denied. The step must not call or answer. */
    void whenDecided(Runnable step) {
        decide();
        if (isDecided()) {
            request.step(step);
        } else {
            held.add(step);
        }
    }

    List<Denial> takeDenials() {
        List<Denial> taken = List.copyOf(partDenials);
        partDenials.clear();
        return taken;
    }

    /** A decision, and the request that it is about. */
    private record Evaluation(AccessRequest accessRequest, Decision decision) {
        boolean isExplicitDeny() {
            return decision.effect() == Decision.Effect.EXPLICIT_DENY;
        }

        Evaluation unless(@Nullable Evaluation deny) {
            return deny == null || isExplicitDeny() ? this : deny;
        }
    }

    private void decide(AccessCheck check, AccessMetadata resource) {
        try {
            List<? extends RequestKeys> parts = check.keys().parts(resource.table());
            Evaluation deny = denyByOtherKeys(check, resource);
            if (parts.isEmpty()) {
                Evaluation evaluation = evaluate(check, resource).unless(deny);
                if (report(check, evaluation) && denial == null) {
                    denial = errorOf(check, evaluation);
                }
            }
            for (RequestKeys part : parts) {
                Evaluation evaluation = evaluate(check.with(part), resource).unless(deny);
                if (report(check, evaluation)) {
                    partDenials.add(new Denial(part, errorOf(check, evaluation)));
                }
            }
        } catch (ApiException invalid) {
            denial = denial == null ? invalid.error() : denial;
        }
    }

    private Evaluation evaluate(AccessCheck check, AccessMetadata resource) {
        // As in DynamoDB for an account's root, so that no policy locks a table for good.
        boolean mayUnlock =
                request.operation().has(Trait.UNLOCKS_RESOURCE) && principal.isOperator();
        AccessRequest accessRequest = accessRequestOf(check, resource);
        return new Evaluation(
                accessRequest, accessRequest.decide(mayUnlock ? null : resource.policy()));
    }

    /** Returns null unless a Deny matches {@link RequestKeys#forDenies}. */
    private @Nullable Evaluation denyByOtherKeys(AccessCheck check, AccessMetadata resource) {
        RequestKeys keys = check.keys().forDenies();
        Evaluation evaluation = keys == null ? null : evaluate(check.with(keys), resource);
        return evaluation != null && evaluation.isExplicitDeny() ? evaluation : null;
    }

    /**
     * Notifies the requester of a decision, and returns whether it is a denial that is enforced.
     */
    private boolean report(AccessCheck check, Evaluation evaluation) {
        Decision decision = evaluation.decision();
        if (!decision.allows() && check.passes(decision)) {
            return false; // No statement matched, and the action needs no Allow.
        }
        boolean isEnforced = decision.allows() || enforces();
        request.decided(evaluation.accessRequest(), decision, isEnforced);
        return !decision.allows() && isEnforced;
    }

    private boolean enforces() {
        return request.operation().isForOperators()
                || principal.session() != null
                || !policies.authorizer().onlyLogs().test(request.caller().accessKeyId());
    }

    /** See {@link RequestAuthorization#wouldRefuse}. */
    boolean wouldRefuse(AccessCheck check) {
        return enforces() && !evaluate(check, AccessMetadata.NONE).decision().allows();
    }

    /**
     * Builds the denial's error. A caller who would also be denied on a missing table gets that
     * message, which hides that the table exists.
     */
    private ApiError errorOf(AccessCheck check, Evaluation denied) {
        Evaluation ifMissing =
                evaluate(check, AccessMetadata.NONE)
                        .unless(denyByOtherKeys(check, AccessMetadata.NONE));
        Evaluation reported = check.passes(ifMissing.decision()) ? denied : ifMissing;
        return new ApiError.AccessDenied(reported.decision().denial(denied.accessRequest()));
    }

    /**
     * See {@link RequestAuthorization#tryPolicy}. A missing resource has no access to lose, nor has
     * a caller whose denial is only logged.
     */
    boolean allowsFirstUnder(String document, boolean isNew) {
        AccessCheck check = checks.getFirst();
        String tableName = Objects.requireNonNull(check.table()).name();
        Policy policy =
                policies.compile(
                        new DescribeAccess(request.accountId(), tableName, check.streamLabel()),
                        document);
        AccessRequest accessRequest = accessRequestOf(check, first);
        policies.authorizer()
                .review()
                .refusalOf(document)
                .filter(_ -> isNew)
                .ifPresent(why -> {
                    throw Refusal.invalid("Invalid policy document: " + why);
                });
        if (policy.deniesElsewhere(accessRequest)) {
            throw Refusal.invalid(
                    "Invalid policy document: the Resource of a Deny must match "
                            + accessRequest.resource()
                            + " or an index of it");
        }
        return first.table() == null
                || accessRequest.decide(policy).allows()
                || !accessRequest.decide(first.policy()).allows();
    }

    private AccessRequest accessRequestOf(AccessCheck check, AccessMetadata resource) {
        String arn = check.resource().toArn(request.region(), request.accountId());
        return new AccessRequest(
                principal, check.action().name(), arn, new ConditionValues(check, resource));
    }

    /** Returns null for a resource whose tags and policy do not count, or that has none. */
    private @Nullable DescribeAccess nameOf(AccessCheck check) {
        TableReference table = check.table();
        Operation operation = request.operation();
        if (table == null
                || isForeign(table)
                || operation.isForOperators()
                || operation.has(Trait.NAMES_NEW_TABLE)) {
            return null;
        }
        return new DescribeAccess(request.accountId(), table.name(), check.streamLabel());
    }

    private boolean isForeign(TableReference table) {
        return !table.accountId().isEmpty() && !table.accountId().equals(request.accountId());
    }

    /** Returns the resource's table, tags and policy; null if they must be fetched first. */
    private @Nullable AccessMetadata resourceOf(AccessCheck check) {
        if (check.resource() instanceof IamResource.Replica replica && !replica.isNew()) {
            return resourceOf(replica);
        }
        DescribeAccess name = nameOf(check);
        if (name == null) {
            return AccessMetadata.NONE;
        }
        Optional<TableDescriptor> found = tables.get(name.tableName());
        if (found == null) {
            lookUp(name.tableName());
            return null;
        }
        TableDescriptor table = found.orElse(null);
        boolean isData = request.operation().metering() != Metering.NONE;
        if (table != null
                && check.isDescribedBy(table)
                && (isData || !mayAskAdmin() || isConfirmed)) {
            return policies.find(name, table, isConfirmed, wakeUp());
        }
        AccessMetadata known = mayAskAdmin() ? fetched.get(name) : AccessMetadata.NONE;
        if (known == null) {
            Runnable wakeUp = wakeUp();
            policies.fetch(
                    name,
                    answer -> {
                        answer.ifPresent(resource -> fetched.put(name, resource));
                        wakeUp.run();
                    });
        }
        return known;
    }

    private @Nullable AccessMetadata resourceOf(IamResource.Replica replica) {
        AccessMetadata known = replicas.get(replica);
        if (known == null) {
            Runnable wakeUp = wakeUp();
            policies.fetch(
                    request.accountId(),
                    replica,
                    answer -> {
                        replicas.put(replica, answer);
                        wakeUp.run();
                    },
                    request::refuse);
        }
        return known;
    }

    /** Calls about items reach only tables that MemDS knows. */
    private boolean mayAskAdmin() {
        return core.featureLevel() >= FeatureLevel.POLICIES
                && !request.operation().metering().consumesCapacity();
    }

    private void lookUp(String tableName) {
        Runnable wakeUp = wakeUp();
        core.metadataCache()
                .findTable(
                        request.accountId(),
                        tableName,
                        new MetadataCache.Callback<>() {
                            @Override
                            public void found(Optional<TableDescriptor> table) {
                                isConfirmed &=
                                        table.isEmpty()
                                                || core.metadataCache().isConfirmed(table.get());
                                tables.putIfAbsent(tableName, table);
                                retries = -1;
                                wakeUp.run();
                            }

                            @Override
                            public void unavailable() {
                                if (mayAskAdmin()) {
                                    found(Optional.empty());
                                } else {
                                    wakeUp.run();
                                }
                            }
                        });
    }

    /** Returns a one-shot callback that ends the next wait. A check that waits again backs off. */
    private Runnable wakeUp() {
        int wait = ++waits;
        return () -> {
            if (wait != waits) {
                return;
            }
            waits++;
            Runnable resume = () -> request.step(this::resume);
            if (++retries <= 1) {
                core.taskQueue().next(resume);
            } else {
                core.backOff(retries - 2, resume);
            }
        };
    }

    private void resume() {
        isWaiting = false;
        decide();
        if (isDecided()) {
            List<Runnable> released = List.copyOf(held);
            held.clear();
            released.forEach(this::whenDecided);
        }
    }

    /** The condition keys of one access check. */
    private final class ConditionValues implements AccessRequest.Context {
        private final AccessCheck check;
        private final AccessMetadata resource;

        /**
         * Caches the values, since many conditions may name a key that takes a pass over the
         * request.
         */
        private final Map<ConditionKey, Optional<List<String>>> known =
                new EnumMap<>(ConditionKey.class);

        ConditionValues(AccessCheck check, AccessMetadata resource) {
            this.check = check;
            this.resource = resource;
        }

        @Override
        public void spend(int steps) {
            spentSteps += steps;
            if (spentSteps > STEPS_MAX) {
                throw new ApiException(TOO_MANY_STEPS);
            }
        }

        @Override
        public @Nullable List<String> valuesOf(ConditionKey key, String tag) {
            return tag.isEmpty()
                    ? known.computeIfAbsent(key, _ -> Optional.ofNullable(find(key, tag)))
                            .orElse(null)
                    : find(key, tag);
        }

        private @Nullable List<String> find(ConditionKey key, String tag) {
            List<String> own = check.keys().valuesOf(key, tag, resource.table());
            if (own != null) {
                return own;
            }
            return switch (key) {
                case RESOURCE_TAG -> AccessRequest.Context.valuesIn(resource.tags(), tag);
                case RESOURCE_ACCOUNT -> {
                    TableReference table = check.table();
                    yield List.of(
                            table != null && isForeign(table)
                                    ? table.accountId()
                                    : request.accountId());
                }
                case ENCLOSING_OPERATION ->
                        request.operation().has(Trait.ENCLOSING)
                                ? List.of(request.operation().wireName())
                                : null;
                default ->
                        new CallerKeys(request.caller(), request.arrivedAtMillis())
                                .valuesOf(key, tag);
            };
        }

        @Override
        public boolean isAnyRegion() {
            return policies.authorizer().isAnyRegion();
        }

        @Override
        public @Nullable Policy resourcePolicy() {
            return resource.policy();
        }
    }
}
