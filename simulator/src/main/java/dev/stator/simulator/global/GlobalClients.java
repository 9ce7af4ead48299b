package dev.stator.simulator.global;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.BatchWriteItemResponse;
import dev.stator.api.shapes.OnDemandThroughput;
import dev.stator.api.shapes.ReplicaUpdate;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.Messages;
import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.router.admission.ThrottlingErrors;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.tables.UpdateTableRequest;
import dev.stator.router.operations.tables.UpdateTimeToLiveRequest;
import dev.stator.simulator.check.Descriptions;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.check.Violations;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.WallClock;
import dev.stator.simulator.workload.ApiCalls;
import dev.stator.simulator.workload.Embeddings;
import dev.stator.simulator.workload.IndexClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * The clients of all regions. They write the same keys: a few always, and a window that moves on,
 * so that later writes do not hide a lost one, and tombstones get old. One more client changes
 * shared settings and an index in any region.
 */
final class GlobalClients {
    private static final int CLIENTS_OF_REGION = 2;
    private static final long PAUSE_NANOS_MAX = 300 * Script.MILLIS;
    private static final long CHANGE_NANOS_MAX = 12 * Script.SECOND;
    private static final long MOVE_NANOS = Script.SECOND;
    private static final int HOT_KEYS = 3;
    private static final int WINDOW_KEYS = 5;
    private static final int COLLECTIONS = 16;
    private static final int OLD_KEY_ONE_IN = 30;

    /**
     * No client deletes one in this many keys, so each tombstone of such a key must come from an
     * expiry.
     */
    private static final int UNDELETED_ONE_IN = 4;

    private final Simulation simulation;
    private final Violations violations;
    private final SplittableRandom random;
    private final KeySchema schema;
    private final boolean hasVectors;
    private final Map<ItemKey, ApiCalls.Write> lastPuts = new HashMap<>();

    private boolean isRunning = true;
    private int inFlight;
    private long lastId;
    private long served;

    GlobalClients(Script script, KeySchema schema, boolean hasVectors) {
        this.hasVectors = hasVectors;
        this.simulation = script.simulation();
        this.violations = script.violations();
        this.random = simulation.split();
        this.schema = schema;
    }

    void start(List<Region> regions) {
        for (int i = 0; i < CLIENTS_OF_REGION; i++) {
            regions.forEach(this::actLater);
        }
        changeLater(regions);
    }

    void stop() {
        isRunning = false;
    }

    boolean areIdle() {
        return inFlight == 0;
    }

    long served() {
        return served;
    }

    PlacementKey placementOf(ItemKey key) {
        return schema.placementKey(WorkloadItems.keyItem(key));
    }

    private void actLater(Region region) {
        simulation.after(
                random.nextLong(PAUSE_NANOS_MAX),
                () -> {
                    if (isRunning) {
                        act(region);
                    }
                });
    }

    private void act(Region region) {
        int first = anyKey();
        switch (random.nextInt(10)) {
            case 0 -> {
                List<ApiCalls.Write> writes = List.of(putOrDelete(first), putOrDelete(first + 1));
                send(region, ApiCalls.batch(writes, ReturnConsumedCapacity.NONE), writes);
            }
            case 1, 2 -> {
                List<ApiCalls.Write> writes = List.of(anyWrite(first), putOrDelete(first + 1));
                ItemKey checked = key(first + 2);
                Guard guard =
                        region.replica.log().rows.entrySet().stream()
                                .filter(row -> row.getKey().equals(placementOf(checked)))
                                .flatMap(row -> row.getValue().item().stream())
                                .<Guard>map(item ->
                                        new Guard.TokenIs(
                                                WorkloadItems.image(item).token().orElse(0)))
                                .findFirst()
                                .orElse(Guard.ABSENT);
                send(
                        region,
                        ApiCalls.transaction(
                                writes,
                                List.of(new ApiCalls.ItemCheck(checked, guard)),
                                Optional.empty()),
                        writes);
            }
            case 3 -> send(region, ApiCalls.get(key(first), true), List.of());
            default -> {
                ApiCalls.Write write = anyWrite(first);
                send(region, ApiCalls.write(write, ReturnValue.NONE, 0), List.of(write));
            }
        }
    }

    private int anyKey() {
        int windowStart = HOT_KEYS + (int) (simulation.nowNanos() / MOVE_NANOS);
        if (random.nextInt(OLD_KEY_ONE_IN) == 0) {
            return random.nextInt(windowStart);
        }
        return random.nextInt(4) == 0
                ? random.nextInt(HOT_KEYS)
                : windowStart + random.nextInt(WINDOW_KEYS);
    }

    private static ItemKey key(int number) {
        return new ItemKey(Region.TABLE, "p" + number % COLLECTIONS, "s" + number);
    }

    private ApiCalls.Write anyWrite(int number) {
        OptionalLong token = OptionalLong.of(++lastId);
        return switch (random.nextInt(6)) {
            case 0 ->
                    new ApiCalls.Write(
                            key(number),
                            new ItemCall.Update(
                                    token, OptionalLong.of(random.nextInt(4)), Guard.NONE),
                            lastId);
            case 1 ->
                    new ApiCalls.Write(
                            key(number),
                            new ItemCall.Put(ItemImage.of(token, anyTime()), Guard.ABSENT),
                            lastId);
            default -> putOrDelete(number);
        };
    }

    /** Some puts repeat the key's last one, and so change nothing. */
    private ApiCalls.Write putOrDelete(int number) {
        ItemKey key = key(number);
        if (number % UNDELETED_ONE_IN != 0 && random.nextInt(5) < 2) {
            return new ApiCalls.Write(key, new ItemCall.Delete(Guard.NONE), 0);
        }
        if (random.nextInt(4) != 0) {
            lastPuts.remove(key);
        }
        return lastPuts.computeIfAbsent(key, _ -> put(key, anyTime()));
    }

    ApiCalls.Write put(ItemKey key, OptionalLong expirySeconds) {
        ItemImage image = ItemImage.of(OptionalLong.of(++lastId), expirySeconds);
        return new ApiCalls.Write(key, new ItemCall.Put(image, Guard.NONE), lastId);
    }

    private OptionalLong anyTime() {
        long nowSeconds = WallClock.trueMillis(simulation) / 1_000;
        return switch (random.nextInt(3)) {
            case 0 -> OptionalLong.empty();
            case 1 -> OptionalLong.of(nowSeconds + TimeUnit.DAYS.toSeconds(2));
            default -> OptionalLong.of(nowSeconds + random.nextInt(-2, 3));
        };
    }

    VersionChecker.SentWrite sending(Region region, ApiCalls.Write write) {
        return region.replica.sending(
                new VersionChecker.ClientWrite(placementOf(write.key()), write.id()));
    }

    private void send(Region region, ApiRequest request, List<ApiCalls.Write> writes) {
        List<VersionChecker.SentWrite> sent =
                writes.stream().map(write -> sending(region, write)).toList();
        long calledNanos = simulation.nowNanos();
        boolean hadTable = region.keepsTable();
        inFlight++;
        Runnable ended =
                () -> {
                    inFlight--;
                    actLater(region);
                };
        region.send(
                hasVectors ? Embeddings.addedTo(request) : request,
                response -> {
                    served++;
                    if (!(response instanceof BatchWriteItemResponse batch)
                            || batch.unprocessedItems().isEmpty()) {
                        sent.forEach(region.replica::acknowledged);
                    }
                    ended.run();
                },
                (router, error) -> {
                    if (isThrottled(region, error)) {
                        region.checkers()
                                .throttling()
                                .throttled(
                                        request.operation() + " of the global table", calledNanos);
                        sent.forEach(region.replica::refused);
                    } else if (error instanceof ApiError.ConditionalCheckFailed
                            || error instanceof ApiError.TransactionCanceled) {
                        sent.forEach(region.replica::refused);
                    } else if (hadTable && region.keepsTable()) {
                        checkFailure(region, router, request.operation(), calledNanos, error);
                    }
                    ended.run();
                });
    }

    private static boolean isThrottled(Region region, ApiError error) {
        return region.checkers().throttling().isOn()
                && !ThrottlingErrors.reasonsOf(error).isEmpty();
    }

    /** Only the region's own faults excuse a failure; no other region and no link does. */
    private void checkFailure(
            Region region,
            SimulatedNode router,
            Operation operation,
            long calledNanos,
            ApiError error) {
        switch (error) {
            case ApiError.TransactionConflict _ -> {}
            case ApiError.ServiceUnavailable(String message)
                    when message.contains(Messages.AHEAD_OF_THE_CLOCK)
                            && region.aheadMillisMax() > TimeUnit.MINUTES.toMillis(1) -> {}
            case ApiError.ServiceUnavailable _, ApiError.InternalServerError _ ->
                    region.checkers().requestFailed(router, operation, calledNanos, error);
            case ApiError.ResourceNotFound _ when !region.leasesHold() -> {}
            default ->
                    violations.add(
                            Property.ANSWERS,
                            operation
                                    + " in "
                                    + region.name
                                    + " was answered with "
                                    + Descriptions.of(error));
        }
    }

    // ---- Shared settings

    private void changeLater(List<Region> regions) {
        simulation.after(
                random.nextLong(CHANGE_NANOS_MAX),
                () -> {
                    if (isRunning) {
                        change(regions.get(random.nextInt(regions.size())));
                        changeLater(regions);
                    }
                });
    }

    private void change(Region region) {
        Optional<TableDescriptor> table = region.cluster().findTable(Region.TABLE);
        if (table.isEmpty()) {
            return;
        }
        ApiRequest request =
                switch (random.nextInt(4)) {
                    case 0 ->
                            new UpdateTimeToLiveRequest(
                                    Region.TABLE, !expires(table.get()), WorkloadItems.COUNT);
                    case 1 ->
                            hasVectors && random.nextBoolean()
                                    ? Embeddings.indexCreation(Region.TABLE, 1)
                                    : writeLimit(random.nextLong(10_000, 20_000));
                    default ->
                            IndexClient.change(
                                    Region.TABLE,
                                    table.get()
                                            .schema()
                                            .index(IndexClient.BY_SORT_KEY)
                                            .isPresent());
                };
        simulation.note("a client changes a setting in " + region.name);
        inFlight++;
        region.send(
                request,
                _ -> {
                    simulation.happened(RareEvent.SHARED_SETTING_CHANGED);
                    inFlight--;
                },
                _ -> inFlight--);
    }

    static boolean expires(TableDescriptor table) {
        return Optional.ofNullable(table.settings().timeToLive())
                .filter(TableSettings.TimeToLive::enabled)
                .isPresent();
    }

    static ApiRequest writeLimit(long units) {
        OnDemandThroughput limit =
                new OnDemandThroughput(OptionalLong.empty(), OptionalLong.of(units));
        return update(
                new ThroughputSettings(Optional.empty(), Optional.of(limit), Optional.empty()),
                TableOptions.NONE,
                List.of());
    }

    static ApiRequest update(
            ThroughputSettings throughput, TableOptions options, List<ReplicaUpdate> replicas) {
        return new UpdateTableRequest(
                Region.TABLE,
                Optional.empty(),
                Optional.empty(),
                throughput,
                Optional.empty(),
                options,
                replicas,
                List.of(),
                Optional.empty());
    }
}
