package dev.stator.simulator.global;

import dev.stator.model.error.ApiError;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.messages.LinkCodec;
import dev.stator.router.admission.ThrottlingErrors;
import dev.stator.router.operations.context.RemoteRegions;
import dev.stator.router.operations.globaltables.RemoteRequest;
import dev.stator.router.operations.globaltables.RemoteResponse;
import dev.stator.simulator.check.Descriptions;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.cluster.ConsumerProcess;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.plant.PlantedBug;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Carries the calls between regions, and their answers, through the link's codec. It is cut in one
 * direction or in both, and it delays, loses and duplicates calls, or loses only large calls. Some
 * writes are replayed only when the history is over, and their tombstones are purged.
 */
final class SimulatedLink {
    private static final long TIMEOUT_NANOS = 5 * Script.SECOND;
    private static final long FAULT_INTERVAL_NANOS_MAX = 8 * Script.SECOND;
    private static final long CUT_NANOS_MAX = 6 * Script.SECOND;
    private static final long LATE_MICROS_MAX = 10_000_000;
    private static final int HELD_ONE_IN = 25;

    /** One in this many losses ends in a timeout. The others look like a connection reset. */
    private static final int TIMEOUT_ONE_IN = 4;

    private final Simulation simulation;
    private final SplittableRandom random;
    private final FaultPlan plan;
    private final Tap tap;
    private final Latency usualLatency;
    private final SortedMap<String, Region> regions = new TreeMap<>();
    private final List<Direction> cuts = new ArrayList<>();
    private final Set<String> isolated = new HashSet<>();
    private final Set<Direction> blocked = new HashSet<>();
    private final Set<String> duplicates = new HashSet<>();
    private final List<Runnable> held = new ArrayList<>();

    private double stormRate;
    private int callBytesMax = Integer.MAX_VALUE;
    private long faultsLeft;
    private long calls;

    /** Rises when faults begin or end. */
    private long phase;

    private record Direction(String from, String to) {}

    /** Intercepts the calls and answers between regions. */
    interface Tap {
        /** Returns what the region gets in place of the call. */
        RemoteCall<?> arriving(Region region, RemoteCall<?> call);

        /** Returns what the caller gets in place of the answer. */
        RemoteAnswer answered(Region region, RemoteCall<?> call, RemoteAnswer answer);

        /** A copy of the region, at another site, sends writes. */
        void secondClusterWrites(String region);
    }

    SimulatedLink(Simulation simulation, FaultPlan plan, Tap tap) {
        this.simulation = simulation;
        this.random = simulation.split();
        this.plan = plan;
        this.tap = tap;
        this.faultsLeft = plan.faultsMax();
        long micros = random.nextLong(500, 60_000);
        this.usualLatency = Latency.micros(micros, 2 * micros);
    }

    void connect(Region region) {
        regions.put(region.name, region);
    }

    long calls() {
        return calls;
    }

    // ---- Faults

    void setFaults(boolean on) {
        phase++;
        cuts.clear();
        stormRate = 0;
        if (on) {
            injectLater(phase);
        }
    }

    private void injectLater(long ofPhase) {
        simulation.after(
                random.nextLong(FAULT_INTERVAL_NANOS_MAX),
                () -> {
                    if (phase == ofPhase && faultsLeft-- > 0) {
                        inject();
                        injectLater(ofPhase);
                    }
                });
    }

    private void inject() {
        long nanos = random.nextLong(CUT_NANOS_MAX);
        if (random.nextBoolean() && plan.kinds().contains(Fault.STORM)) {
            stormRate = random.nextDouble() * 0.3;
            simulation.note(
                    "the link loses, repeats and delays %.0f %% for %d ms"
                            .formatted(100 * stormRate, nanos / Script.MILLIS));
            simulation.after(nanos, () -> stormRate = 0);
        } else if (plan.kinds().contains(Fault.PARTITION)) {
            List<String> names = new ArrayList<>(regions.keySet());
            Direction direction =
                    new Direction(
                            names.remove(random.nextInt(names.size())),
                            names.get(random.nextInt(names.size())));
            List<Direction> directions =
                    random.nextBoolean()
                            ? List.of(direction)
                            : List.of(direction, new Direction(direction.to(), direction.from()));
            simulation.note(
                    "the link is cut for %d ms: %s".formatted(nanos / Script.MILLIS, directions));
            simulation.happened(RareEvent.LINK_CUT);
            cuts.addAll(directions);
            simulation.after(nanos, () -> directions.forEach(cuts::remove));
        }
    }

    /** Cuts all links of a region until {@link #reconnect}. */
    void isolate(Region region) {
        simulation.note(region.name + " is cut off");
        isolated.add(region.name);
    }

    /** Lets no call of one region reach another until {@link #reconnect}. The other way works. */
    void block(Region from, Region to) {
        simulation.note(from.name + " cannot call " + to.name);
        blocked.add(new Direction(from.name, to.name));
    }

    /** Loses the calls above a size until {@link #reconnect}. */
    void loseCallsAbove(int bytes) {
        simulation.note("the link loses calls above " + bytes + " bytes");
        callBytesMax = bytes;
    }

    /** Returns whether a region has reported that two clusters claim to be the other one. */
    boolean hasReportedDuplicate(Region by, Region of) {
        return duplicates.contains(by.name + " of " + of.name);
    }

    boolean hasReportedAnyDuplicate() {
        return !duplicates.isEmpty();
    }

    void reconnect() {
        simulation.note("no region is cut off");
        isolated.clear();
        blocked.clear();
        callBytesMax = Integer.MAX_VALUE;
    }

    void replayHeldWrites() {
        simulation.note("the link repeats " + held.size() + " old calls");
        held.forEach(Runnable::run);
        held.clear();
    }

    // ---- Calls

    /** Returns the link as one process uses it. */
    RemoteRegions endOf(String own, String site, ConsumerProcess process) {
        return new RemoteRegions() {
            @Override
            public String site() {
                return site;
            }

            @Override
            public void noteDuplicate(String region) {
                duplicates.add(own + " of " + region);
            }

            @Override
            public List<String> regionsOf(String accountId) {
                return regions.keySet().stream().filter(name -> !name.equals(own)).toList();
            }

            @Override
            public <R extends RemoteAnswer> void call(
                    String region,
                    RemoteCall<R> call,
                    Consumer<R> answered,
                    Consumer<ApiError> failed) {
                if (!site.equals(own) && call instanceof RemoteCall.ApplyWrites) {
                    tap.secondClusterWrites(own);
                }
                boolean[] hasEnded = new boolean[1];
                Consumer<byte[]> end =
                        bytes ->
                                process.execute(() -> {
                                    if (!hasEnded[0]) {
                                        hasEnded[0] = true;
                                        LinkCodec.deliver(call, bytes, answered, failed);
                                    }
                                });
                Runnable unreachable = () -> end.accept(timeoutAnswer(region, call));
                process.after(TIMEOUT_NANOS, unreachable);
                send(new Direction(own, region), call, end, unreachable);
            }
        };
    }

    private byte[] timeoutAnswer(String region, RemoteCall<?> call) {
        return plan.bug() == PlantedBug.SILENCE_AS_REMOVAL
                        && call instanceof RemoteCall.DescribeReplica
                ? LinkCodec.encode(new RemoteAnswer.Removed())
                : LinkCodec.encode(
                        new ApiError.ServiceUnavailable(
                                "The region " + region + " is unreachable"));
    }

    private void send(
            Direction direction, RemoteCall<?> call, Consumer<byte[]> end, Runnable reset) {
        calls++;
        byte[] bytes = LinkCodec.encode(call);
        if (blocked.contains(direction)) {
            simulation.after(usualLatency.draw(random), reset);
            return;
        }
        if (bytes.length > callBytesMax) {
            simulation.happened(RareEvent.LARGE_CALL_LOST);
            return;
        }
        Direction back = new Direction(direction.to(), direction.from());
        carry(
                direction,
                () ->
                        serve(
                                direction,
                                bytes,
                                answer -> carry(back, () -> end.accept(answer), reset)),
                reset);
        if (call instanceof RemoteCall.ApplyWrites && random.nextInt(HELD_ONE_IN) == 0) {
            held.add(() -> serve(direction, bytes, _ -> {}));
        }
    }

    private void carry(Direction direction, Runnable arrive, Runnable reset) {
        Latency latency = usualLatency.withTail(stormRate, LATE_MICROS_MAX);
        boolean isCut =
                cuts.contains(direction)
                        || isolated.contains(direction.from())
                        || isolated.contains(direction.to());
        if (isCut || random.nextDouble() < stormRate) {
            if (random.nextInt(TIMEOUT_ONE_IN) != 0) {
                simulation.after(usualLatency.draw(random), reset);
            }
            return;
        }
        simulation.after(latency.draw(random), arrive);
        if (random.nextDouble() < stormRate) {
            simulation.after(usualLatency.withTail(1, LATE_MICROS_MAX).draw(random), arrive);
        }
    }

    private void serve(Direction direction, byte[] bytes, Consumer<byte[]> answer) {
        Region region = Objects.requireNonNull(regions.get(direction.to()));
        RemoteCall<?> call;
        try {
            call = tap.arriving(region, LinkCodec.decodeCall(bytes));
        } catch (LinkCodec.UnreadableCall e) {
            throw new IllegalStateException("the link's codec cannot read its own call", e);
        }
        region.send(
                new RemoteRequest(direction.from(), call),
                response -> {
                    RemoteAnswer given =
                            tap.answered(region, call, ((RemoteResponse) response).answer());
                    if (given
                                    instanceof
                                    RemoteAnswer.Admission(RemoteAnswer.Verdict verdict, long _)
                            && verdict == RemoteAnswer.Verdict.RESTORED) {
                        simulation.happened(RareEvent.RESTORE_TOLD);
                    }
                    if (region instanceof HomeRegion && call instanceof RemoteCall.ApplyWrites) {
                        simulation.happened(RareEvent.WRITES_REPLICATED);
                    }
                    answer.accept(LinkCodec.encode(given));
                },
                error -> {
                    if (!ThrottlingErrors.reasonsOf(error).isEmpty()) {
                        region.checkers()
                                .violations()
                                .add(
                                        Property.THROTTLING,
                                        "replicated writes are never throttled, but %s answers %s"
                                                .formatted(region.name, Descriptions.of(error)));
                    }
                    if (error.equals(RemoteCall.ApplyWrites.OUTDATED_ROUND)) {
                        simulation.happened(RareEvent.LATE_WRITES_FENCED);
                    }
                    answer.accept(LinkCodec.encode(error));
                });
    }
}
