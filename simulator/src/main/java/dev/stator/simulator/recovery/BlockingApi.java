package dev.stator.simulator.recovery;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.BackupResponse;
import dev.stator.api.shapes.DescribeContinuousBackupsResponse;
import dev.stator.api.shapes.DescribeContinuousBackupsResponse.PointInTimeRecovery;
import dev.stator.api.shapes.ListBackupsResponse;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.ScanResponse;
import dev.stator.model.Item;
import dev.stator.model.admin.ArchiveCall.DescribeArchive;
import dev.stator.model.admin.ArchiveCall.Loss;
import dev.stator.model.admin.ArchiveCall.LossKind;
import dev.stator.model.admin.ArchiveCall.Losses;
import dev.stator.model.admin.ControlCall.ListLosses;
import dev.stator.model.admin.ControlCall.LossListing;
import dev.stator.model.admin.JobCall.ListJobs;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.ForwardedRead;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.ArchiveListing;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.jobs.Job;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.backups.BackupRequest;
import dev.stator.router.operations.backups.DescribeContinuousBackupsRequest;
import dev.stator.router.operations.queries.ScanRequest;
import dev.stator.router.operations.tables.DescribeTableRequest;
import dev.stator.simulator.check.Descriptions;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.WallClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A client of one cluster. Except for {@link #send}, each call runs the simulation until its
 * answer.
 */
final class BlockingApi {
    private static final Duration STEP = Duration.ofMillis(5);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration CALL_MAX = Duration.ofSeconds(15);
    private static final Duration WAIT_MAX = Duration.ofMinutes(5);
    private static final int PAGE_MAX = 100;

    /** The outcome of a request. If both components are empty, its router has crashed. */
    record Answer(Optional<ApiResponse> response, Optional<ApiError> error) {
        <T> Optional<T> as(Class<T> kind) {
            return response.map(kind::cast);
        }

        boolean is(Class<? extends ApiError> kind) {
            return error.filter(kind::isInstance).isPresent();
        }

        boolean isUnknown() {
            return (response.isEmpty() && error.isEmpty())
                    || is(ApiError.InternalServerError.class);
        }

        boolean isRetryable() {
            return isUnknown()
                    || is(ApiError.ServiceUnavailable.class)
                    || is(ApiError.Throttling.class);
        }

        @Override
        public String toString() {
            return error.map(Descriptions::of)
                    .orElse(response.isPresent() ? "served" : "no answer");
        }
    }

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final SplittableRandom random;

    /** What the last call got: one answer, or none. */
    private List<?> lastAnswers = List.of();

    BlockingApi(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.random = simulation.split();
    }

    long nowMillis() {
        return WallClock.trueMillis(simulation);
    }

    void sleep(Duration time) {
        simulation.runFor(time.toNanos());
        if (simulation.stopped()) {
            throw new ViolationException(Property.INVARIANTS, "a node has failed");
        }
    }

    /** Returns the first result within a time. */
    <T> Optional<T> poll(Duration time, Supplier<Optional<T>> result) {
        long endNanos = simulation.nowNanos() + time.toNanos();
        Optional<T> found = result.get();
        while (found.isEmpty() && simulation.nowNanos() < endNanos) {
            sleep(POLL);
            found = result.get();
        }
        return found;
    }

    <T> T await(String what, Supplier<Optional<T>> result) {
        return poll(WAIT_MAX, result)
                .orElseThrow(() ->
                        new ViolationException(
                                Property.PROGRESS,
                                "timed out waiting for %s; the last answer: %s"
                                        .formatted(
                                                what,
                                                Descriptions.list(
                                                        lastAnswers, BlockingApi::describe))));
    }

    private static String describe(Object answer) {
        return switch (answer) {
            case Answer ofRouter -> ofRouter.toString();
            case AdminResponse.Failed(ApiError error) -> Descriptions.of(error);
            default -> Descriptions.kindOf(answer);
        };
    }

    static String describe(List<Loss> losses) {
        return Descriptions.list(
                losses,
                loss ->
                        "%s %s (%s)"
                                .formatted(Descriptions.of(loss.kind()), loss.id(), loss.detail()));
    }

    void until(String what, BooleanSupplier holds) {
        await(what, () -> Optional.of(what).filter(_ -> holds.getAsBoolean()));
    }

    private SimulatedNode anyNode() {
        return cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    }

    void send(ApiRequest request, Consumer<Answer> then) {
        ClientCall call =
                new ClientCall() {
                    @Override
                    public void answered(ApiResponse response) {
                        then.accept(new Answer(Optional.of(response), Optional.empty()));
                    }

                    @Override
                    public void failed(ApiError error) {
                        then.accept(new Answer(Optional.empty(), Optional.of(error)));
                    }

                    @Override
                    public void lost() {
                        then.accept(new Answer(Optional.empty(), Optional.empty()));
                    }
                };
        SimulatedNode node = anyNode();
        if (!node.isRunning() || !node.request(call, request)) {
            call.failed(new ApiError.ServiceUnavailable(node.name() + " is down"));
        }
    }

    private <T> Optional<T> answerOf(Consumer<Consumer<T>> call) {
        List<T> answers = new ArrayList<>();
        call.accept(answers::add);
        for (long left = CALL_MAX.dividedBy(STEP); answers.isEmpty() && left > 0; left--) {
            sleep(STEP);
        }
        lastAnswers = answers;
        return answers.stream().findFirst();
    }

    /** Retries as an SDK does, within a time. */
    Optional<Answer> attempt(ApiRequest request, Duration time) {
        return poll(
                time,
                () ->
                        this.<Answer>answerOf(then -> send(request, then))
                                .filter(answer -> !answer.isRetryable()));
    }

    /** Retries until the request is served or refused. */
    Answer ask(ApiRequest request) {
        return await(request.operation().wireName(), () -> attempt(request, Duration.ZERO));
    }

    /** Retries until the request is served. */
    <T> T get(ApiRequest request, Class<T> kind) {
        return await(request.operation().wireName(), () -> ask(request).as(kind));
    }

    /** Retries until auto-admin gives an answer of this kind. */
    <T> T administer(AdminRequest request, Class<T> kind) {
        return await(
                Descriptions.kindOf(request),
                () ->
                        Optional.of(anyNode())
                                .filter(SimulatedNode::isRunning)
                                .flatMap(node ->
                                        this.<AdminResponse>answerOf(
                                                then -> node.administer(request, then)))
                                .filter(kind::isInstance)
                                .map(kind::cast));
    }

    /** Returns empty if there is no such table. */
    Optional<TableStatus> statusOf(String table) {
        return ask(new DescribeTableRequest(table))
                .as(DescribeTableRequest.Response.class)
                .map(reply -> reply.table().tableStatus());
    }

    /** Returns empty while the table shows no latest restorable time. */
    Optional<PointInTimeRecovery> recoveryOf(String table) {
        return get(
                        new DescribeContinuousBackupsRequest(table),
                        DescribeContinuousBackupsResponse.class)
                .pointInTimeRecovery()
                .filter(PointInTimeRecovery::knowsLatest);
    }

    /** Returns all items of a table, by key. */
    Map<String, Item> scan(String table) {
        Map<String, Item> items = new TreeMap<>();
        Optional<Item> after = Optional.empty();
        do {
            RangeRead.Builder read = new RangeRead.Builder().consistentRead(true);
            after.ifPresent(read::exclusiveStartKey);
            ScanResponse page =
                    get(
                            new ScanRequest(
                                    table, OptionalInt.empty(), OptionalInt.empty(), read.build()),
                            ScanResponse.class);
            page.items().orElseThrow().forEach(item -> items.put(WriteLog.keyOf(item), item));
            after = page.lastEvaluatedKey();
        } while (after.isPresent());
        return items;
    }

    ArchiveListing archive() {
        return archive(false);
    }

    ArchiveListing archive(boolean checksObjects) {
        RawAdminRequest request =
                new RawAdminRequest(
                        Operation.DESCRIBE_ARCHIVE,
                        new ForwardedRead(new DescribeArchive(checksObjects)));
        return ((AdminResponse.Archive) get(request, RawAdminRequest.Response.class).response())
                .archive();
    }

    List<Job> jobs() {
        RawAdminRequest request =
                new RawAdminRequest(Operation.LIST_JOBS, new ForwardedRead(new ListJobs()));
        return ((AdminResponse.Jobs) get(request, RawAdminRequest.Response.class).response())
                .jobs();
    }

    /** Returns the losses that fail the health check, raise the alarm, and count in the metrics. */
    List<Loss> losses() {
        AdminRequest request = new AdminRequest.ForwardedRead(new ListLosses(ListLosses.LIMIT_MAX));
        Losses listing =
                await(
                                "the losses",
                                () ->
                                        Optional.of(
                                                        administer(
                                                                request,
                                                                AdminResponse.Answered.class))
                                                .map(reply -> (LossListing) reply.answer())
                                                .filter(LossListing::complete))
                        .losses();
        List<Loss> losses =
                listing.losses().stream()
                        .filter(loss -> loss.kind() != LossKind.SHORT_BACKUP)
                        .toList();
        if (losses.size() != listing.lostBackups() + listing.lostWindows()) {
            throw new ViolationException(
                    Property.LOSSES,
                    "%d backups and %d windows count as lost, but the list has: %s"
                            .formatted(
                                    listing.lostBackups(),
                                    listing.lostWindows(),
                                    describe(losses)));
        }
        return losses;
    }

    Optional<BackupResponse> backup(String arn) {
        return ask(new BackupRequest.Describe(arn)).as(BackupResponse.class);
    }

    List<BackupResponse> backups() {
        return get(
                        new BackupRequest.Listing(
                                Optional.empty(),
                                List.of(Backup.Type.values()),
                                0,
                                Long.MAX_VALUE,
                                Optional.empty(),
                                PAGE_MAX),
                        ListBackupsResponse.class)
                .backups();
    }
}
