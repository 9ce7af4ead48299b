package dev.stator.simulator.workload;

import dev.stator.api.shapes.PolicyDocument;
import dev.stator.model.error.ApiError;
import dev.stator.model.policy.Principal;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.tables.DeleteResourcePolicyRequest;
import dev.stator.router.operations.tables.GetResourcePolicyRequest;
import dev.stator.router.operations.tables.PutResourcePolicyRequest;
import dev.stator.simulator.check.Descriptions;
import dev.stator.simulator.check.PolicyChecker;
import dev.stator.simulator.check.ReferencePolicy;
import dev.stator.simulator.cluster.SignedRequest;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Puts, replaces, deletes and reads the policy of one table or stream.
 *
 * <p>It retries a change until it knows that the change is stored. Each attempt names the revision
 * that it replaces, so one that comes late changes nothing. Only the revision NO_POLICY can return:
 * after an attempt on it whose outcome is unknown, the owner deletes the policy no more.
 */
final class PolicyOwner {
    private static final String NO_POLICY = "NO_POLICY";
    private static final long MILLIS = 1_000_000;
    private static final long RETRY_NANOS = 100 * MILLIS;

    /** Some policies are replaced before all routers know them, and others last until they must. */
    private static final List<Long> PAUSES_NANOS_MAX =
            List.of(500 * MILLIS, 4_000 * MILLIS, 10_000 * MILLIS);

    private static final int DELETED_ONE_IN = 4;

    private final Workload workload;
    private final Simulation simulation;
    private final PolicyChecker checker;
    private final SplittableRandom random;
    private final Connection connection;
    private final Principal principal = PolicyUsers.declared(PolicyUsers.OWNER);
    private final String arn;
    private final BooleanSupplier isReleased;

    /** The revision of the last confirmed policy. */
    private String revision = NO_POLICY;

    private boolean mayDelete = true;
    private boolean isBusy;
    private int changes;

    /**
     * @param isReleased whether the table may have been deleted; the owner then gives up
     */
    PolicyOwner(Workload workload, String arn, BooleanSupplier isReleased) {
        this.workload = workload;
        this.simulation = workload.cluster().simulation();
        this.checker = workload.checkers().policies();
        this.random = simulation.split();
        this.connection = Connection.balanced(workload, random);
        this.arn = arn;
        this.isReleased = isReleased;
    }

    boolean isBusy() {
        return isBusy;
    }

    void start() {
        simulation.after(random.nextLong(PAUSES_NANOS_MAX.getFirst()), this::act);
    }

    private void act() {
        if (workload.isRunning()) {
            isBusy = true;
            read(_ -> change());
        }
    }

    /** Reads the policy once more, and is busy until it has. */
    void readLast() {
        isBusy = true;
        read(_ -> isBusy = false);
    }

    private void change() {
        boolean deletes =
                mayDelete && !revision.equals(NO_POLICY) && random.nextInt(DELETED_ONE_IN) == 0;
        ReferencePolicy policy =
                deletes
                        ? ReferencePolicy.NONE
                        : PolicyUsers.anyPolicy("v" + ++changes, arn, random);
        checker.changing(arn, policy);
        new PolicyChange(policy).attempt();
    }

    private void send(String kind, ApiRequest request, Consumer<Connection.Result> then) {
        connection.send(
                kind,
                request,
                Optional.of(new SignedRequest(principal, false)),
                result -> {
                    if (isReleased.getAsBoolean()) {
                        isBusy = false;
                    } else {
                        then.accept(result);
                    }
                });
    }

    private boolean readsAreCurrent() {
        return workload.checkers().guarantees().readsAreCurrent(simulation.nowNanos());
    }

    /**
     * What GetResourcePolicy has answered.
     *
     * @param isCurrent false if a wrong clock may have let a former leader answer
     */
    private record ReadPolicy(Optional<String> document, String revision, boolean isCurrent) {}

    private void read(Consumer<ReadPolicy> then) {
        long sentNanos = simulation.nowNanos();
        boolean isCurrent = readsAreCurrent();
        Consumer<ReadPolicy> checked =
                answer -> {
                    checker.checkRead(arn, answer.document(), sentNanos);
                    then.accept(answer);
                };
        send(
                "get policy",
                new GetResourcePolicyRequest(arn),
                result -> {
                    switch (result) {
                        case Connection.Result.Served(GetResourcePolicyRequest.Response found) ->
                                checked.accept(
                                        new ReadPolicy(
                                                Optional.of(found.policy()),
                                                found.revisionId(),
                                                isCurrent));
                        case Connection.Result.Refused(ApiError.PolicyNotFound _) ->
                                checked.accept(
                                        new ReadPolicy(Optional.empty(), NO_POLICY, isCurrent));
                        case Connection.Result.Refused(ApiError error) when isCurrent ->
                                checker.violated(
                                        "the owner may read the policy of "
                                                + arn
                                                + ", and gets "
                                                + Descriptions.of(error));
                        default -> simulation.after(RETRY_NANOS, () -> read(then));
                    }
                });
    }

    /** One change, from its first attempt to its confirmation. */
    private final class PolicyChange {
        private final ReferencePolicy policy;
        private boolean isOutcomeUnknown;

        PolicyChange(ReferencePolicy policy) {
            this.policy = policy;
        }

        private ApiRequest request() {
            Optional<String> expected = Optional.of(revision);
            return policy.json()
                    .<ApiRequest>map(json ->
                            new PutResourcePolicyRequest(
                                    arn,
                                    new PolicyDocument(json, policy.denies()),
                                    expected,
                                    false))
                    .orElseGet(() -> new DeleteResourcePolicyRequest(arn, expected));
        }

        void attempt() {
            boolean isCurrent = readsAreCurrent();
            send(
                    "change policy",
                    request(),
                    result -> {
                        switch (result) {
                            case Connection.Result.Served(PutResourcePolicyRequest.Response put) ->
                                    confirm(put.revisionId());
                            case Connection.Result.Served _ -> confirm(NO_POLICY);
                            case Connection.Result.Unknown() -> {
                                simulation.happened(RareEvent.POLICY_CHANGE_UNKNOWN);
                                isOutcomeUnknown = true;
                                mayDelete &= !revision.equals(NO_POLICY);
                                read(this::resolve);
                            }
                            case Connection.Result.Refused(ApiError.PolicyNotFound _)
                                    when isOutcomeUnknown ->
                                    read(this::resolve);
                            case Connection.Result.Refused(ApiError error) when isCurrent ->
                                    checker.violated(
                                            "the owner may replace revision %s of the policy of %s, and gets %s"
                                                    .formatted(
                                                            revision, arn, Descriptions.of(error)));
                            default -> simulation.after(RETRY_NANOS, this::attempt);
                        }
                    });
        }

        /** No two documents are equal, but an old answer may show an earlier deletion. */
        private void resolve(ReadPolicy answer) {
            if (answer.document().equals(policy.json())
                    && (answer.isCurrent() || answer.document().isPresent())) {
                confirm(answer.revision());
            } else {
                simulation.after(RETRY_NANOS, this::attempt);
            }
        }

        private void confirm(String stored) {
            simulation.note(
                    "%s has %s"
                            .formatted(
                                    arn,
                                    policy.rules().isEmpty()
                                            ? "no policy"
                                            : "policy " + policy.id()));
            revision = stored;
            checker.confirmed(arn);
            isBusy = false;
            long pauseNanosMax = PAUSES_NANOS_MAX.get(random.nextInt(PAUSES_NANOS_MAX.size()));
            simulation.after(random.nextLong(pauseNanosMax), PolicyOwner.this::act);
        }
    }
}
