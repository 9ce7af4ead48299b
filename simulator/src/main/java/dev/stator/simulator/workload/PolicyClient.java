package dev.stator.simulator.workload;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.BatchExecuteStatementResponse;
import dev.stator.api.shapes.BatchExecuteStatementResponse.Failure;
import dev.stator.api.shapes.BatchWriteItemResponse;
import dev.stator.api.shapes.TableDescription;
import dev.stator.model.error.ApiError;
import dev.stator.model.policy.Principal;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest.DescribeAccess;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.router.operations.statements.BatchExecuteStatementRequest;
import dev.stator.router.operations.tables.DescribeTableRequest;
import dev.stator.router.routing.Router;
import dev.stator.simulator.check.Descriptions;
import dev.stator.simulator.check.Permission;
import dev.stator.simulator.check.PolicyChecker;
import dev.stator.simulator.check.ReferencePolicy.User;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.SignedRequest;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.workload.UserRequests.DrawnRequest;
import dev.stator.simulator.workload.UserRequests.RequestPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Users with keys of their own, who use the workload's tables and streams while a {@link
 * PolicyOwner} changes the policy of each. The other clients have the internal key, as triggers and
 * replicators do, so their checkers show that no policy stops the cluster's own work.
 *
 * <p>A user does not wait for its last request, so a router that is cut off delays no other.
 */
public final class PolicyClient {
    private static final long MILLIS = 1_000_000;
    private static final long PAUSE_NANOS_MAX = 100 * MILLIS;
    private static final long POLL_NANOS = 300 * MILLIS;
    private static final long READING_NANOS_MAX = 20_000 * MILLIS;
    private static final int DRY_RUN_ONE_IN = 12;

    private final Workload workload;
    private final Simulation simulation;
    private final PolicyChecker checker;
    private final SplittableRandom random;
    private final Connection connection;
    private final UserRequests requests;
    private final List<PolicyOwner> owners = new ArrayList<>();
    private Optional<String> globalName = Optional.empty();
    private int inFlight;

    public PolicyClient(Workload workload) {
        this.workload = workload;
        this.simulation = workload.cluster().simulation();
        this.checker = workload.checkers().policies();
        this.random = simulation.split();
        this.connection = Connection.balanced(workload, random);
        this.requests = new UserRequests(workload, random);
    }

    /** To be called once the workload runs. */
    public void start() {
        for (SimulatedTable table : workload.allTables()) {
            if (!ManyPartitions.includes(table) && !workload.bulkTables().contains(table)) {
                find(table.name(), workload.tables().contains(table));
            }
        }
        awaitGlobalTable();
        PolicyUsers.USERS.forEach(user -> repeat(user, PolicyUsers.declared(user)));
    }

    public boolean isBusy() {
        return inFlight > 0 || owners.stream().anyMatch(PolicyOwner::isBusy);
    }

    /** Runs the simulation until each policy was read once more. All clients must have stopped. */
    public void checkAtRest() {
        simulation.runUntil(() -> !isBusy(), READING_NANOS_MAX);
        if (!isBusy()) {
            owners.forEach(PolicyOwner::readLast);
            simulation.runUntil(() -> !isBusy(), READING_NANOS_MAX);
        }
        if (!simulation.stopped() && isBusy()) {
            checker.violated("the faults have ended, but a policy cannot be changed or read");
        }
        checker.checkForbiddenWrites();
    }

    // ---- Tables and streams

    private void awaitGlobalTable() {
        globalName = workload.globalTable().map(SimulatedTable::name);
        if (globalName.isPresent()) {
            find(globalName.get(), false);
        } else if (workload.isRunning()) {
            simulation.after(POLL_NANOS, this::awaitGlobalTable);
        }
    }

    /** Returns whether the ARN is of a replica that may be deleted, and its policies with it. */
    private boolean isReleased(String arn) {
        return workload.globalTable().isEmpty()
                && globalName.filter(name -> arn.contains(":table/" + name)).isPresent();
    }

    private void find(String name, boolean isWritable) {
        describe(
                name,
                _ -> true,
                table -> {
                    String arn = table.tableArn().orElseThrow();
                    own(arn, new DescribeAccess(ClientCall.ACCOUNT, name, Optional.empty()));
                    requests.add(
                            new UserRequests.TargetTable(
                                    name, arn, table.keySchema().size() > 1, isWritable));
                    findStream(name);
                });
    }

    /** In an upgrade, a stream may be enabled later. */
    private void findStream(String name) {
        describe(
                name,
                table ->
                        table.latestStreamArn().isPresent()
                                || workload.createsStreams() == workload.streamed(),
                table ->
                        table.latestStreamArn()
                                .ifPresent(arn -> {
                                    own(
                                            arn,
                                            new DescribeAccess(
                                                    ClientCall.ACCOUNT,
                                                    name,
                                                    table.latestStreamLabel()));
                                    requests.addStream(arn);
                                }));
    }

    /** Waits until policies are evaluated, and the table is ACTIVE and as wanted. */
    private void describe(
            String name, Predicate<TableDescription> isWanted, Consumer<TableDescription> then) {
        Runnable later = () -> simulation.after(POLL_NANOS, () -> describe(name, isWanted, then));
        if (!workload.isRunning()) {
            return;
        }
        if (!workload.cluster().versions().isInForce(FeatureLevel.POLICIES)) {
            later.run();
            return;
        }
        connection.send(
                "describe table",
                new DescribeTableRequest(name),
                result -> {
                    if (result
                                    instanceof
                                    Connection.Result.Served(DescribeTableRequest.Response found)
                            && found.table().tableStatus() == TableStatus.ACTIVE
                            && isWanted.test(found.table())) {
                        then.accept(found.table());
                    } else {
                        later.run();
                    }
                });
    }

    private void own(String arn, DescribeAccess resource) {
        checker.monitor(arn, resource);
        PolicyOwner owner = new PolicyOwner(workload, arn, () -> isReleased(arn));
        owners.add(owner);
        owner.start();
    }

    // ---- Requests

    private void repeat(User user, Principal principal) {
        simulation.after(
                random.nextLong(PAUSE_NANOS_MAX),
                () -> {
                    if (workload.isRunning()) {
                        requests.removeIf(this::isReleased);
                        requests.draw(user)
                                .ifPresent(drawn -> new SentRequest(user, principal, drawn).send());
                        repeat(user, principal);
                    }
                });
    }

    /** One request of a user. */
    private final class SentRequest {
        private final User user;
        private final DrawnRequest drawn;
        private final SignedRequest signed;
        private final long sentNanos = simulation.nowNanos();

        SentRequest(User user, Principal principal, DrawnRequest drawn) {
            this.user = user;
            this.drawn = drawn;
            boolean isDeniedAsWhole = !(drawn.request() instanceof BatchExecuteStatementRequest);
            this.signed =
                    new SignedRequest(
                            principal, isDeniedAsWhole && random.nextInt(DRY_RUN_ONE_IN) == 0);
        }

        void send() {
            inFlight++;
            if (signed.isDryRun()) {
                drawn.parts().forEach(this::forbidWrites);
            }
            connection.send("guarded request", drawn.request(), Optional.of(signed), this::ended);
        }

        private void ended(Connection.Result result) {
            inFlight--;
            RequestPart whole = drawn.parts().getFirst();
            if (whole.needs().stream()
                    .map(Permission::resource)
                    .anyMatch(PolicyClient.this::isReleased)) {
                return;
            }
            switch (result) {
                case Connection.Result.Served(BatchExecuteStatementResponse batch) ->
                        checkStatements(batch);
                case Connection.Result.Served(ApiResponse response) -> {
                    checker.decided(callOf(whole), true);
                    requests.take(drawn, response);
                    whole.writes().stream()
                            .filter(write ->
                                    !(response instanceof BatchWriteItemResponse batch
                                            && ApiCalls.isUnprocessed(write, batch)))
                            .forEach(this::written);
                }
                case Connection.Result.Refused(ApiError.AccessDenied _) -> denied(whole);
                case Connection.Result.Refused(ApiError error)
                        when signed.isDryRun() && error.equals(Router.DRY_RUN_ENDED) ->
                        checker.decided(callOf(whole), true);
                case Connection.Result.Refused(ApiError error) ->
                        refused(Descriptions.kindOf(error), error.message());
                case Connection.Result.Canceled _,
                        Connection.Result.ConditionFailed(),
                        Connection.Result.NothingDone(),
                        Connection.Result.Unknown() -> {}
            }
        }

        private void checkStatements(BatchExecuteStatementResponse batch) {
            List<String> codes =
                    batch.responses().stream()
                            .map(it -> it.error().map(Failure::code).orElse(""))
                            .toList();
            if (codes.contains("") && codes.contains("AccessDenied")) {
                simulation.happened(RareEvent.STATEMENT_DENIED_ALONE);
            }
            for (int i = 0; i < codes.size(); i++) {
                RequestPart part = drawn.parts().get(i);
                switch (codes.get(i)) {
                    case "" -> {
                        checker.decided(callOf(part), true);
                        part.writes().forEach(this::written);
                    }
                    case "AccessDenied" -> denied(part);
                    case "ValidationError", "ResourceNotFound", "DuplicateItem" ->
                            refused(
                                    codes.get(i),
                                    batch.responses().get(i).error().orElseThrow().message());
                    default -> {}
                }
            }
        }

        private PolicyChecker.UserCall callOf(RequestPart part) {
            return new PolicyChecker.UserCall(user, part.needs(), signed, sentNanos);
        }

        private void denied(RequestPart part) {
            checker.decided(callOf(part), false);
            if (!signed.isDryRun()) {
                forbidWrites(part);
            }
        }

        private void forbidWrites(RequestPart part) {
            part.writes().forEach(write -> checker.forbid(write.id(), callOf(part)));
        }

        private void written(ApiCalls.Write write) {
            workload.written(write);
            workload.checkers().acknowledged().inserted(write.key(), simulation.nowNanos());
        }

        private void refused(String code, String message) {
            if (!drawn.mayBeInvalid()
                    && workload.checkers().guarantees().tablesAreKnown(sentNanos)) {
                workload.checkers()
                        .unexpectedAnswer(
                                user.name() + "'s " + drawn.request().operation().wireName(),
                                "%s (%s)".formatted(code, message));
            }
        }
    }
}
