package dev.stator.simulator.workload;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.streams.StreamName;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.FailureDestination;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.consumertable.Mapping.StartingPosition;
import dev.stator.router.consumertable.MappingProgress;
import dev.stator.router.consumertable.MappingSettings;
import dev.stator.router.consumertable.MappingStore;
import dev.stator.router.consumertable.StoredMapping;
import dev.stator.router.consumertable.StoredMapping.State;
import dev.stator.router.operations.ApiRequest;
import dev.stator.simulator.check.Descriptions;
import dev.stator.simulator.check.TriggerChecker;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Creates a mapping for each of two tables, and for a global one, and changes their settings and
 * functions while faults come. At the end it enables them, awaits their last records, and deletes
 * them.
 */
public final class TriggerClient {
    private static final List<String> TABLES = List.of("accounts", "orders");
    private static final long MILLIS = 1_000_000;
    private static final long POLL_NANOS = 300 * MILLIS;
    private static final long STEP_NANOS_MAX = 60_000 * MILLIS;
    private static final int CHANGED_ONE_IN = 12;
    private static final int DISABLED_ONE_IN = 5;

    private enum Phase {
        CHANGING,
        ENABLING,
        DELETING
    }

    private final Workload workload;
    private final Simulation simulation;
    private final TriggerChecker checker;
    private final SplittableRandom random;
    private final SimulatedFunctions functions;
    private final ConsumerTable table = new ConsumerTable(this::run);
    private final MappingStore store = new MappingStore(table);
    private final List<MappingOwner> owners = new ArrayList<>();
    private Phase phase = Phase.CHANGING;

    /** To be created before the nodes start. */
    public TriggerClient(Workload workload) {
        this.workload = workload;
        this.simulation = workload.cluster().simulation();
        this.checker = workload.checkers().triggers();
        this.random = simulation.split();
        this.functions = new SimulatedFunctions(workload, random.split());
        workload.cluster().addConsumer(functions);
    }

    /** To be called before clients write. Unless an upgrade comes first, it awaits the mappings. */
    public void start() {
        for (SimulatedTable each : workload.tables()) {
            if (TABLES.contains(each.name())) {
                owners.add(new MappingOwner(each));
            }
        }
        owners.forEach(MappingOwner::awaitStream);
        awaitGlobalTable();
        if (workload.cluster().versions().isInForce(FeatureLevel.TRIGGERS)) {
            await(() -> all(owner -> owner.progress.appliedRevision() > 0), "no mapping starts");
        }
    }

    private void awaitGlobalTable() {
        if (workload.globalTable().isPresent()) {
            owners.add(new MappingOwner(workload.globalTable().get()));
            owners.getLast().mapFromItsStart();
        } else if (phase != Phase.DELETING) {
            simulation.after(POLL_NANOS, this::awaitGlobalTable);
        }
    }

    public void stopFaults() {
        functions.faultsStopped();
        phase = Phase.ENABLING;
    }

    /** Waits until all mappings are enabled for good. The streams must still be enabled. */
    public void awaitEnabled() {
        await(
                () -> all(owner -> owner.isEnabled || owner.hasEndedWithItsTable()),
                "the mappings are not enabled");
    }

    /** Checks the end, once nothing is written any more. */
    public void finish() {
        simulation.runUntil(() -> checker.anyPending().isEmpty(), STEP_NANOS_MAX);
        if (!simulation.stopped()) {
            checker.anyPending().ifPresent(checker::violated);
        }
        await(
                () -> all(owner -> checker.isCounted(owner.uuid, owner.progress)),
                "the counts of records that are given up or trimmed are wrong");
        phase = Phase.DELETING;
        await(() -> all(owner -> owner.isGone) && functions.areIdle(), "the mappings stay");
    }

    /** Runs {@link LostRecords}, which ends the history. */
    public void loseRecords(BooleanSupplier isHealthy) {
        new LostRecords(workload, store, isHealthy).run();
    }

    private boolean all(Predicate<MappingOwner> holds) {
        return owners.stream().allMatch(holds);
    }

    private void await(BooleanSupplier reached, String otherwise) {
        simulation.runUntil(reached, STEP_NANOS_MAX);
        if (!simulation.stopped() && !reached.getAsBoolean()) {
            checker.violated(
                    otherwise
                            + ": "
                            + Descriptions.list(owners, it -> Descriptions.of(it.progress)));
        }
    }

    private void run(
            String accountId,
            ApiRequest request,
            Consumer<ApiResponse> answered,
            Consumer<ApiError> failed) {
        List<SimulatedNode> nodes = workload.cluster().nodes();
        ClientCall call = ClientCall.of(accountId, answered, failed);
        int first = random.nextInt(nodes.size());
        for (int i = 0; i < nodes.size(); i++) {
            if (nodes.get((first + i) % nodes.size()).request(call, request)) {
                return;
            }
        }
        simulation.after(MILLIS, call::lost);
    }

    /** Manages the mapping of one table. The mapping has the table's name. */
    private final class MappingOwner {
        private final String uuid;
        private final SimulatedTable source;
        private StartingPosition start =
                random.nextBoolean() ? StartingPosition.LATEST : StartingPosition.TRIM_HORIZON;
        private MappingProgress progress = MappingProgress.NONE;
        private String label = "";

        /** The revision that was saved after the faults, which no late write can follow. */
        private long lastRevision = Long.MAX_VALUE;

        private boolean isEnabled;
        private boolean isGone;

        MappingOwner(SimulatedTable of) {
            uuid = of.name();
            source = of;
            checker.monitor(uuid, of.descriptor().id());
        }

        /**
         * Maps a table that has had a stream since its creation, and may be deleted while it is
         * read.
         */
        void mapFromItsStart() {
            start = StartingPosition.TRIM_HORIZON;
            checker.requireAll(uuid);
            label = Objects.requireNonNull(source.descriptor().settings().stream()).label();
            poll();
        }

        boolean hasEndedWithItsTable() {
            return !TABLES.contains(uuid)
                    && workload.globalTable().isEmpty()
                    && progress.stopReason().isPresent();
        }

        void awaitStream() {
            if (!workload.createsStreams()) {
                simulation.after(POLL_NANOS, this::awaitStream);
                return;
            }
            if (start == StartingPosition.TRIM_HORIZON) {
                checker.requireFromNow(uuid);
            }
            Optional<TableSettings.Stream> stream =
                    workload.cluster().findTable(uuid).map(found -> found.settings().stream());
            if (stream.isEmpty()
                    || !workload.cluster().versions().isInForce(FeatureLevel.TRIGGERS)) {
                simulation.after(POLL_NANOS, this::awaitStream);
                return;
            }
            label = stream.get().label();
            poll();
        }

        private void poll() {
            store.get(
                    ClientCall.ACCOUNT,
                    uuid,
                    found -> found.ifPresentOrElse(this::found, this::missing),
                    _ -> later());
        }

        private void later() {
            simulation.after(POLL_NANOS, this::poll);
        }

        private void missing() {
            if (phase == Phase.DELETING) {
                isGone = true;
                return;
            }
            StreamName stream = new StreamName(uuid, label);
            Mapping mapping =
                    new Mapping(uuid, ClientCall.ACCOUNT, "local", stream, start, settings(), 1);
            StoredMapping created = StoredMapping.created(mapping, new TreeMap<>(), 0);
            store.save(
                    Optional.empty(),
                    created,
                    _ -> later(),
                    error -> {
                        if (error instanceof ApiError.ResourceNotFound) {
                            table.create(this::later, _ -> later());
                        } else {
                            later();
                        }
                    });
        }

        private void found(StoredMapping stored) {
            progress = stored.progress();
            if (stored.state() == State.ENABLED) {
                checker.requireFromNow(uuid);
                isEnabled |= stored.mapping().revision() == lastRevision;
            }
            boolean changes =
                    switch (phase) {
                        case CHANGING -> random.nextInt(CHANGED_ONE_IN) == 0;
                        case ENABLING -> lastRevision == Long.MAX_VALUE;
                        case DELETING -> !stored.isDeleting();
                    };
            if (changes) {
                change(stored);
            } else {
                later();
            }
        }

        private void change(StoredMapping stored) {
            Phase now = phase;
            State state = now == Phase.DELETING ? State.DELETING : State.UPDATING;
            StoredMapping next =
                    stored.revised(
                            now == Phase.DELETING ? stored.mapping().settings() : settings(),
                            state,
                            0);
            store.save(
                    Optional.of(stored),
                    next,
                    outcome -> {
                        if (now == Phase.ENABLING
                                && outcome instanceof MappingStore.SaveResult.Saved) {
                            lastRevision = next.mapping().revision();
                        }
                        later();
                    },
                    _ -> later());
        }

        private MappingSettings settings() {
            return new MappingSettings(
                    any(SimulatedFunctions.NAMES),
                    phase != Phase.CHANGING || random.nextInt(DISABLED_ONE_IN) != 0,
                    any(List.of(4, 30, 100, 2_000)),
                    any(List.of(0, 0, 0, 1)),
                    any(List.of(1, 1, 3, 10)),
                    MappingSettings.UNLIMITED,
                    any(List.of(MappingSettings.UNLIMITED, 0, 1)),
                    random.nextBoolean(),
                    random.nextBoolean(),
                    List.of(),
                    Optional.of(new FailureDestination.Bucket("failures")),
                    false);
        }

        private <T> T any(List<T> values) {
            return values.get(random.nextInt(values.size()));
        }
    }
}
