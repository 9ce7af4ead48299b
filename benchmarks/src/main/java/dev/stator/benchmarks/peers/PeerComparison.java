package dev.stator.benchmarks.peers;

import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.BenchResult;
import dev.stator.tools.load.ProcessClock;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.TableSpec;
import dev.stator.tools.load.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Compares Stator with other databases on one machine.
 *
 * <p>Each system gets one cluster, whose table grows through the sizes: a size is measured before
 * the next is loaded. In loads and measurements the systems take turns, every other round in
 * reverse, so that a machine whose speed drifts hurts their ratios little. A turn begins when all
 * servers are idle. They are not frozen meanwhile, since a cluster that wakes up holds elections.
 */
final class PeerComparison {
    private static final Duration SETTLE_WINDOW = Duration.ofMillis(500);

    /** The share of one processor below which the servers of a system count as idle. */
    private static final double IDLE_SHARE = 0.2;

    /** Background work after a load is waited for this many times as long as after a turn. */
    private static final int LOAD_SETTLE_FACTOR = 4;

    /** An even number, so that no system is later than another on average. */
    private static final int LOAD_SLICES = 6;

    /** Fewer items are loaded in one slice: a part of them does not keep all connections busy. */
    private static final long ITEMS_IN_SLICES_MIN = 50_000;

    private static final Duration WARM_UP_SLICE = Duration.ofSeconds(1);

    /** The first warm-up is judged by this many slices at least, since compilers work in bursts. */
    private static final int WARM_UP_SLICES_MIN = 4;

    /** The warm-up limit for one workload is that of the first warm-up divided by this. */
    private static final int WORKLOAD_WARM_UP_DIVISOR = 4;

    private final PeersPlan plan;
    private final PeersPlan.Size size;
    private final Workspace workspace;
    private final Consumer<String> notes;
    private final Consumer<String> report;
    private final ProcessClock client = ProcessClock.self();
    private final List<SystemUnderTest> systems = new ArrayList<>();
    private final Map<SystemUnderTest, List<Workload>> warmedWorkloads = new LinkedHashMap<>();
    private boolean isValid = true;
    private int settleTimeouts;

    /** Creates the client of a system that is not started yet. */
    interface DatabaseFactory {
        Database of(SystemKind kind, MemberProcesses members, PeersPlan.Size size);
    }

    private interface TurnTask {
        RequestStats run() throws InterruptedException, BenchException;
    }

    PeerComparison(
            PeersPlan plan,
            PeersPlan.Size size,
            Workspace workspace,
            Consumer<String> notes,
            Consumer<String> report) {
        this.plan = plan;
        this.size = size;
        this.workspace = workspace;
        this.notes = notes;
        this.report = report;
    }

    /**
     * Returns false if Stator could not be loaded, a member ended, or a workload had no correct
     * answer.
     */
    boolean run(DatabaseFactory databases)
            throws IOException, InterruptedException, BenchException {
        report.accept(
                "items of "
                        + size.itemBytes()
                        + " bytes ("
                        + size.values().label()
                        + "), "
                        + size.connections()
                        + " connections");
        try {
            for (SystemKind kind : plan.kinds()) {
                MemberProcesses members =
                        kind == SystemKind.STATOR_ROUTED
                                ? systems.getFirst().members()
                                : workspace.members(kind, size);
                start(new SystemUnderTest(kind, members, databases.of(kind, members, size)));
            }
            for (long keys : plan.keys()) {
                report.accept("\n## " + keys + " items");
                load(keys);
                measure(keys);
            }
            return isValid;
        } finally {
            for (SystemUnderTest system : List.copyOf(systems)) {
                stop(system);
            }
        }
    }

    private void start(SystemUnderTest system)
            throws IOException, InterruptedException, BenchException {
        systems.add(system);
        String name = system.kind().label();
        notes.accept(name + ": starting in " + system.members().directory());
        system.database().start();
        report.accept(name + ": " + system.database().description());
        if (Workspace.isLoaded(system.members())) {
            report.accept(name + ": loaded in an earlier run, so it has the largest size only");
            system.markLoaded(size.keys());
        }
    }

    private static boolean isSecondClient(SystemUnderTest system) {
        return system.kind() == SystemKind.STATOR_ROUTED;
    }

    private void stop(SystemUnderTest system) throws IOException {
        systems.removeIf(each -> each.members().equals(system.members()));
        system.database().close();
        workspace.release(system.members());
    }

    private static List<SystemUnderTest> inTurn(Map<SystemUnderTest, ResultRow> rows, int round) {
        List<SystemUnderTest> all = List.copyOf(rows.keySet());
        return round % 2 == 0 ? all : all.reversed();
    }

    private static ResultRow newRow(SystemUnderTest system, Workload workload, long keys) {
        return new ResultRow(
                new BenchResult.Series(workload, system.endpoint(), keys, new ArrayList<>()));
    }

    private void load(long keys) throws IOException, InterruptedException {
        Map<SystemUnderTest, ResultRow> all = new LinkedHashMap<>();
        systems.stream()
                .filter(system -> system.loadedItems() < keys && !isSecondClient(system))
                .forEach(system -> all.put(system, newRow(system, Workload.WRITE, keys)));
        long from =
                all.keySet().stream().mapToLong(SystemUnderTest::loadedItems).min().orElse(keys);
        int slices = keys - from < ITEMS_IN_SLICES_MIN ? 1 : LOAD_SLICES;
        Duration settleLimit = plan.timing().settleLimit().multipliedBy(LOAD_SETTLE_FACTOR);
        awaitIdle(settleLimit);
        for (int slice = 0; slice < slices; slice++) {
            long to = from + (keys - from) * (slice + 1) / slices;
            for (SystemUnderTest system : inTurn(all, slice)) {
                try {
                    ResultRow.Turn turn =
                            turn(
                                    system,
                                    () -> system.load(to, plan.timing().loadLimit()),
                                    settleLimit);
                    Objects.requireNonNull(all.get(system)).add(turn);
                    notes.accept(
                            String.format(
                                    Locale.ROOT,
                                    "%s: loaded %d of %d items; this slice took %.1f s, and left work for %.1f s",
                                    system.kind().label(),
                                    to,
                                    keys,
                                    turn.measured().stats().elapsedNanos() / 1e9,
                                    turn.backgroundNanos() / 1e9));
                    if (to == size.keys()) {
                        Workspace.markLoaded(system.members());
                    }
                } catch (BenchException e) {
                    report.accept(
                            system.kind().label()
                                    + " is left out from this size on: "
                                    + e.getMessage()
                                    + system.members()
                                            .exitReport()
                                            .map(death -> "; " + death)
                                            .orElse(""));
                    isValid &= system.kind() != SystemKind.STATOR;
                    all.remove(system);
                    stop(system);
                }
            }
        }
        systems.stream()
                .filter(PeerComparison::isSecondClient)
                .forEach(routed -> routed.markLoaded(systems.getFirst().loadedItems()));
        report.accept("\n" + ResultRow.LOAD_HEADER);
        all.values()
                .forEach(each ->
                        report.accept(each.loadRow(keys - from, all.values().iterator().next())));
    }

    private void measure(long keys) throws IOException, InterruptedException, BenchException {
        List<SystemUnderTest> present =
                systems.stream().filter(system -> system.loadedItems() == keys).toList();
        List<Workload> workloads =
                plan.workloads().stream()
                        .filter(each ->
                                each.form() == TableSpec.Form.ITEMS
                                        || keys == plan.keys().getFirst())
                        .toList();
        for (SystemUnderTest system : present) {
            if (!warmedWorkloads.containsKey(system)) {
                warmedWorkloads.put(system, warmUp(system, workloads, keys));
            }
        }
        report.accept("\n" + ResultRow.HEADER);
        for (Workload workload : workloads) {
            measure(
                    present.stream()
                            .filter(system ->
                                    warmedWorkloads
                                            .getOrDefault(system, List.of())
                                            .contains(workload))
                            .toList(),
                    workload,
                    keys);
        }
        report.accept("");
        for (SystemUnderTest system : present) {
            Optional<String> death = system.members().exitReport();
            String name = system.kind().label();
            report.accept(
                    death.isPresent()
                            ? "the figures of " + name + " do not hold: " + death.get()
                            : name + ": " + system.database().leaders());
            isValid &= death.isEmpty();
        }
        if (settleTimeouts > 0) {
            report.accept("background work outlasted --settle " + settleTimeouts + " times");
            settleTimeouts = 0;
        }
    }

    /**
     * Warms a system up, and returns the workloads that it supports. They alternate, so that the
     * JIT compilers see all paths before any is measured.
     */
    private List<Workload> warmUp(SystemUnderTest system, List<Workload> workloads, long keys)
            throws IOException, InterruptedException, BenchException {
        List<Workload> own = new ArrayList<>();
        for (Workload workload : workloads) {
            if (system.database().prepare(workload, keys)) {
                own.add(workload);
            }
        }
        List<Workload> slices = new ArrayList<>();
        while (!own.isEmpty() && slices.size() < WARM_UP_SLICES_MIN) {
            slices.addAll(own);
        }
        runUntilWarm(system, slices, keys, plan.timing().warmUpLimit());
        return own;
    }

    /**
     * Repeats the slices until the compilers are nearly idle. Those of the client count too, since
     * they take the processors from the servers.
     */
    private void runUntilWarm(
            SystemUnderTest system, List<Workload> slices, long keys, Duration limit)
            throws InterruptedException, BenchException {
        MemberProcesses members = system.members();
        double share = 1;
        for (int done = 0;
                share > BenchResult.WARM_COMPILER_SHARE_MAX
                        && !slices.isEmpty()
                        && done < limit.dividedBy(WARM_UP_SLICE);
                done += slices.size()) {
            long serversBefore = members.processorNanos();
            long compilersBefore = compilerNanos(members);
            RequestStats stats = new RequestStats();
            for (Workload workload : slices) {
                stats.addLater(system.database().run(workload, keys, WARM_UP_SLICE.toNanos()));
            }
            share =
                    (compilerNanos(members) - compilersBefore)
                            / (double) Math.max(1, members.processorNanos() - serversBefore);
            notes.accept(
                    String.format(
                            Locale.ROOT,
                            "warming up %s, %d s: %.0f requests/s, compilers %.1f %%",
                            system.kind().label(),
                            done + slices.size(),
                            stats.requestsPerSecond(),
                            100 * share));
        }
        awaitIdle(plan.timing().settleLimit().multipliedBy(LOAD_SETTLE_FACTOR));
    }

    private long compilerNanos(MemberProcesses members) {
        return members.compilerNanos().orElse(0L) + client.compilerNanos().orElse(0L);
    }

    private void measure(List<SystemUnderTest> present, Workload workload, long keys)
            throws InterruptedException, BenchException {
        if (present.isEmpty()) {
            report.accept(
                    "| " + workload.label() + " | none of the systems runs it at this size |");
            return;
        }
        PeersPlan.Timing timing = plan.timing();
        Map<SystemUnderTest, ResultRow> all = new LinkedHashMap<>();
        for (SystemUnderTest system : present) {
            all.put(system, newRow(system, workload, keys));
            // The caches also come to hold the keys that this workload favours.
            runUntilWarm(
                    system,
                    List.of(workload, workload),
                    keys,
                    timing.warmUpLimit().dividedBy(WORKLOAD_WARM_UP_DIVISOR));
        }
        for (int round = 0; round < timing.rounds(); round++) {
            for (SystemUnderTest system : inTurn(all, round)) {
                System.gc(); // Collections within the turn then have little to copy.
                ResultRow.Turn turn =
                        turn(
                                system,
                                () ->
                                        system.database()
                                                .run(workload, keys, timing.turn().toNanos()),
                                timing.settleLimit());
                Objects.requireNonNull(all.get(system)).add(turn);
                notes.accept(
                        String.format(
                                Locale.ROOT,
                                "round %d of %d, %s %s: %.0f requests/s",
                                round + 1,
                                timing.rounds(),
                                system.kind().label(),
                                workload.label(),
                                turn.measured().stats().requestsPerSecond()));
            }
        }
        for (ResultRow each : all.values()) {
            report.accept(each.row(all.values().iterator().next()));
            isValid &= each.hasAnswers();
        }
    }

    /**
     * Measures one turn. The servers' processor time counts until they have settled, so that work
     * which a system puts off is part of its cost.
     */
    private ResultRow.Turn turn(SystemUnderTest system, TurnTask work, Duration settleLimit)
            throws InterruptedException, BenchException {
        MemberProcesses members = system.members();
        long serversBefore = members.processorNanos();
        long compilersBefore = members.compilerNanos().orElse(0L);
        long othersBefore = othersNanos(system);
        long readBefore = members.diskReadBytes();
        long clientBefore = client.nanos().orElse(0L);
        RequestStats stats = work.run();
        long clientNanos = client.nanos().orElse(0L) - clientBefore;
        long othersNanos = othersNanos(system) - othersBefore;
        long readBytes = members.diskReadBytes() - readBefore;
        long backgroundNanos =
                SETTLE_WINDOW.toNanos() * Collections.frequency(awaitIdle(settleLimit), system);
        return new ResultRow.Turn(
                new BenchResult.SliceResult(
                        stats,
                        clientNanos,
                        Optional.of(members.processorNanos() - serversBefore),
                        members.compilerNanos().map(now -> now - compilersBefore)),
                backgroundNanos,
                othersNanos,
                readBytes);
    }

    private long othersNanos(SystemUnderTest system) {
        return systems.stream()
                .filter(each -> !each.members().equals(system.members()) && !isSecondClient(each))
                .mapToLong(each -> each.members().processorNanos())
                .sum();
    }

    /**
     * Waits until all servers are idle, at most for that time. Returns each system once for every
     * window in which it was busy.
     */
    private List<SystemUnderTest> awaitIdle(Duration limit) throws InterruptedException {
        List<SystemUnderTest> busy = new ArrayList<>();
        long windows = limit.dividedBy(SETTLE_WINDOW);
        for (long window = 0; window < windows; window++) {
            long[] before =
                    systems.stream().mapToLong(each -> each.members().processorNanos()).toArray();
            Thread.sleep(SETTLE_WINDOW);
            List<SystemUnderTest> now =
                    IntStream.range(0, before.length)
                            .filter(i ->
                                    systems.get(i).members().processorNanos() - before[i]
                                            > IDLE_SHARE * SETTLE_WINDOW.toNanos())
                            .mapToObj(systems::get)
                            .toList();
            if (!busy.addAll(now)) {
                return busy;
            }
        }
        settleTimeouts += windows > 0 ? 1 : 0;
        return busy;
    }
}
