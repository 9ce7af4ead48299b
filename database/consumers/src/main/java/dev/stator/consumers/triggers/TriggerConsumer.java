package dev.stator.consumers.triggers;

import dev.stator.consumers.streams.ConsumerPort;
import dev.stator.consumers.streams.Leases;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.consumertable.MappingStore;
import dev.stator.router.consumertable.RequestPort;
import dev.stator.router.consumertable.StoredMapping;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the records of streams to functions. A process with a router has one, owned by one
 * thread. It needs no ticks, and stays idle below the feature level of triggers.
 *
 * <p>It runs the mappings of the functions whose {@linkplain Leases lease} it holds. Once a second
 * it looks for changed mappings, sends its heartbeat, and saves the cursors that have moved. It
 * {@linkplain LeaseTransfers transfers} the lease of a function that it cannot reach.
 */
public final class TriggerConsumer {
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int BUCKET_WRITES_MAX = 16;

    /** A mapping that no process has run for this long is reported as falling behind. */
    private static final long UNSERVED_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ConsumerContext context;
    private final MappingMonitor monitor;
    private final Leases leases;
    private final LeaseTransfers transfers;
    private final SortedMap<String, MappingRun> runs = new TreeMap<>();
    private final SortedMap<String, LeasedFunction> functions = new TreeMap<>();

    /** The concurrency of the functions that have mappings; zero if one is not known here. */
    private final SortedMap<String, Integer> concurrencies = new TreeMap<>();

    /** Since when no process is known to run a mapping, by its UUID. */
    private final SortedMap<String, Long> unservedSinceNanos = new TreeMap<>();

    private boolean isInRound;
    private boolean needsRound;

    /** Null until {@link #stop} is called. */
    private @Nullable Runnable stopped;

    private boolean hasStopped;

    /**
     * @param incarnationId differs for each incarnation of each process, such as a random UUID
     * @param node the node's name, for the mappings' results; empty if the process is the whole
     *     cluster
     */
    public record Identity(String incarnationId, Optional<String> node) {}

    /**
     * @param memoryBytes bounds the encoded records that wait or are being sent. One mapping takes
     *     a third at most, so events of 6 MB need 18 MiB. The calls take as much again
     */
    public TriggerConsumer(
            ConsumerPort port,
            RequestPort requests,
            FunctionPort functions,
            Identity identity,
            long memoryBytes) {
        CallLimiter.Memory calls = new CallLimiter.Memory(memoryBytes);
        context =
                new ConsumerContext(
                        identity.node(),
                        port,
                        requests,
                        functions,
                        new DeliveryMemory(port, memoryBytes),
                        calls,
                        new CallLimiter(() -> BUCKET_WRITES_MAX, calls, () -> {}),
                        new FilterBudget(port));
        ConsumerTable table = new ConsumerTable(requests);
        monitor = new MappingMonitor(port, new MappingStore(table), this::changed);
        leases = new Leases(port, table, identity.incarnationId());
        transfers = new LeaseTransfers(port, leases);
    }

    public void start() {
        tick();
    }

    /** Looks for changed mappings now, rather than within a second. */
    public void refresh() {
        if (stopped == null && context.port().featureLevel() >= FeatureLevel.TRIGGERS) {
            monitor.poll();
        }
    }

    /**
     * Awaits the running invocations, saves the cursors and gives up the leases. The ports must
     * work until {@code stopped} is called. The caller bounds its wait: an invocation may take 15
     * minutes, and a cluster without a quorum saves nothing.
     */
    public void stop(Runnable stopped) {
        this.stopped = stopped;
        changed();
    }

    /** Returns the mappings that this process runs, and those that none has run for a minute. */
    public List<MappingStatus> status() {
        SortedMap<String, MappingStatus> all = new TreeMap<>();
        runs.forEach((uuid, run) -> run.status().ifPresent(status -> all.put(uuid, status)));
        unservedSinceNanos.forEach((uuid, sinceNanos) -> {
            StoredMapping stored = monitor.mappings().get(uuid);
            long nanos = context.port().nowNanos() - sinceNanos;
            long ageMillis = TimeUnit.NANOSECONDS.toMillis(nanos);
            MappingStatus ofRun = all.get(uuid);
            if (stored != null
                    && nanos >= UNSERVED_NANOS
                    && (ofRun == null || ofRun.oldestAgeMillis() < ageMillis)) {
                all.put(
                        uuid,
                        new DeliveryTotals(stored.progress())
                                .status(stored.mapping(), ageMillis, context.port().wallMillis()));
            }
        });
        return List.copyOf(all.values());
    }

    private void noteServed() {
        unservedSinceNanos.keySet().retainAll(monitor.mappings().keySet());
        monitor.mappings()
                .forEach((uuid, stored) -> {
                    MappingRun run = runs.get(uuid);
                    if ((run != null && run.isRunning())
                            || leases.isHeldByAnother(functionOf(stored.mapping()))
                            || stored.isDeleting()
                            || stored.state() == StoredMapping.State.DISABLED) {
                        unservedSinceNanos.remove(uuid);
                    } else {
                        unservedSinceNanos.putIfAbsent(uuid, context.port().nowNanos());
                    }
                });
    }

    /** Returns how much of the memory for records is in use. */
    public long heldBytes() {
        return context.memory().heldBytes();
    }

    /** Returns how much memory the running calls hold, apart from their records. */
    public long callBytes() {
        return context.calls().heldBytes();
    }

    private void tick() {
        if (hasStopped) {
            return;
        }
        context.port().after(TICK_NANOS, this::tick);
        refresh();
        List.copyOf(runs.values()).forEach(MappingRun::tick);
        noteServed();
        startRound();
    }

    private void changed() {
        assign();
        startRound();
    }

    private void startRound() {
        needsRound = isInRound;
        if (isInRound || hasStopped) {
            return;
        }
        isInRound = true;
        leases.refresh(
                this::wantedLeases,
                () -> {
                    isInRound = false;
                    transfers.review(functions);
                    assign();
                    if (stopped != null && runs.isEmpty() && leases.id().isEmpty()) {
                        hasStopped = true;
                        stopped.run();
                    } else if (needsRound) {
                        startRound();
                    }
                });
    }

    /** A lease is kept until the function's last call has ended and its cursors are saved. */
    private Map<String, Boolean> wantedLeases() {
        Map<String, Boolean> wanted = new TreeMap<>();
        concurrencies.forEach((function, calls) -> wanted.put(function, calls > 0));
        for (MappingRun run : runs.values()) {
            boolean knows = context.concurrency(run.mapping()) > 0;
            wanted.merge(functionOf(run.mapping()), knows, Boolean::logicalOr);
        }
        functions
                .entrySet()
                .removeIf(each ->
                        each.getValue().limiter.isIdle() && !wanted.containsKey(each.getKey()));
        functions.forEach((name, function) ->
                wanted.merge(name, !function.limiter.isIdle(), Boolean::logicalOr));
        return wanted;
    }

    /** Makes the runs match the mappings and the leases. */
    private void assign() {
        Map<String, StoredMapping> mappings = stopped == null ? monitor.mappings() : Map.of();
        concurrencies.clear();
        for (StoredMapping stored : mappings.values()) {
            Mapping mapping = stored.mapping();
            concurrencies.merge(functionOf(mapping), context.concurrency(mapping), Math::max);
        }
        for (MappingRun run : List.copyOf(runs.values())) {
            StoredMapping latest = mappings.get(run.mapping().uuid());
            String function = functionOf(run.mapping());
            if (latest != null
                    && functionOf(latest.mapping()).equals(function)
                    && mayRun(function)
                    && leases.id().equals(run.holder())) {
                run.follow(latest);
            } else {
                run.leave();
            }
        }
        functions.forEach(this::transferIfDrained);
        mappings.forEach((uuid, stored) -> {
            if (!runs.containsKey(uuid) && mayRun(functionOf(stored.mapping()))) {
                begin(stored);
            }
        });
        context.memory().divideAmong(runs.size());
        functions.values().forEach(function -> function.limiter.grant());
    }

    /**
     * The mappings of a function that leaves run until its last call has ended: it may yet stay.
     */
    private boolean mayRun(String name) {
        LeasedFunction function = functions.get(name);
        boolean isCalled = function != null && !function.limiter.isIdle();
        return leases.holds(name) && (isCalled || !transfers.isLeaving(name));
    }

    private void transferIfDrained(String name, LeasedFunction function) {
        if (isDrained(name) && function.limiter.isIdle()) {
            transfers.takeSuccessor(name).ifPresent(successor -> leases.transfer(name, successor));
            context.port().after(0, this::startRound);
        }
        if (!leases.holds(name)) {
            function.resetFailures();
        }
    }

    private boolean isDrained(String function) {
        return transfers.isLeaving(function)
                && runs.values().stream()
                        .noneMatch(run -> functionOf(run.mapping()).equals(function));
    }

    private void begin(StoredMapping stored) {
        String uuid = stored.mapping().uuid();
        LeasedFunction function =
                functions.computeIfAbsent(functionOf(stored.mapping()), this::newLeasedFunction);
        MappingRun run = new MappingRun(context, stored, leases.id(), function, () -> ended(uuid));
        runs.put(uuid, run);
        run.follow(stored);
    }

    private LeasedFunction newLeasedFunction(String function) {
        Runnable whenIdle =
                () -> {
                    if (transfers.isLeaving(function)) {
                        context.port().after(0, this::assign);
                    }
                };
        // The review comes before the call's permit is free, so that no new call delays a move.
        return new LeasedFunction(
                new CallLimiter(() -> callsMax(function), context.calls(), whenIdle),
                () -> transfers.review(functions));
    }

    private int callsMax(String function) {
        return leases.mayInvoke(function) && !transfers.isLeaving(function)
                ? concurrencies.getOrDefault(function, 0)
                : 0;
    }

    private void ended(String uuid) {
        MappingRun run = runs.remove(uuid);
        if (stopped != null) {
            context.port().after(0, this::startRound);
        } else if (run != null && isDrained(functionOf(run.mapping()))) {
            context.port().after(0, this::assign);
        }
    }

    private static String functionOf(Mapping mapping) {
        return mapping.settings().functionName();
    }
}
