package dev.stator.benchmarks.peers;

import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.BenchResult;
import dev.stator.tools.load.ProcessClock;
import dev.stator.tools.load.Tables;
import dev.stator.tools.load.Tally;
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
 * The comparison. Each system gets one cluster, whose table grows through the sizes: a size is
 * measured before the next is loaded. In loads and measurements the systems take turns, every other
 * round in reverse, so that a machine whose speed drifts hurts their ratios little. A turn begins
 * when all servers are idle. They are not frozen meanwhile, since a cluster that wakes up holds
 * elections.
 */
final class Contest {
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

    /** The warm-up for one workload may take this part of the first one's limit. */
    private static final int WORKLOAD_WARM_UP_DIVISOR = 4;

    private final Plan plan;
    private final Plan.Size size;
    private final Workspace workspace;
    private final Consumer<String> notes;
    private final Consumer<String> report;
    private final ProcessClock client = ProcessClock.self();
    private final List<Entrant> entrants = new ArrayList<>();
    private final Map<Entrant, List<Workload>> workloadsOfWarm = new LinkedHashMap<>();
    private boolean isSound = true;
    private int unsettled;

    /** Makes the client of a system, which is not started yet. */
    interface Databases {
        Database of(Kind kind, Members members, Plan.Size size);
    }

    private interface Work {
        Tally run() throws InterruptedException, BenchException;
    }

    Contest(
            Plan plan,
            Plan.Size size,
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
     * Returns false if Stator could not be loaded, a member ended, or a workload had no right
     * answer.
     */
    boolean run(Databases databases) throws IOException, InterruptedException, BenchException {
        report.accept(
                "items of "
                        + size.itemBytes()
                        + " bytes ("
                        + size.values().label()
                        + "), "
                        + size.connections()
                        + " connections");
        try {
            for (Kind kind : plan.kinds()) {
                Members members = workspace.members(kind, size);
                enter(new Entrant(kind, members, databases.of(kind, members, size)));
            }
            for (long keys : plan.keys()) {
                report.accept("\n## " + keys + " items");
                load(keys);
                measure(keys);
            }
            return isSound;
        } finally {
            for (Entrant entrant : List.copyOf(entrants)) {
                dismiss(entrant);
            }
        }
    }

    private void enter(Entrant entrant) throws IOException, InterruptedException, BenchException {
        entrants.add(entrant);
        String name = entrant.kind().label();
        notes.accept(name + ": starting in " + entrant.members().directory());
        entrant.database().start();
        report.accept(name + ": " + entrant.database().description());
        if (Workspace.isLoaded(entrant.members())) {
            report.accept(name + ": loaded in an earlier run, so it has the largest size only");
            entrant.keeps(size.keys());
        }
    }

    private void dismiss(Entrant entrant) throws IOException {
        entrants.remove(entrant);
        entrant.database().close();
        workspace.release(entrant.members());
    }

    private static List<Entrant> inTurn(Map<Entrant, Figures> figures, int round) {
        List<Entrant> all = List.copyOf(figures.keySet());
        return round % 2 == 0 ? all : all.reversed();
    }

    private static Figures figures(Entrant entrant, Workload workload, long keys) {
        return new Figures(
                new BenchResult.Series(workload, entrant.endpoint(), keys, new ArrayList<>()));
    }

    private void load(long keys) throws IOException, InterruptedException {
        Map<Entrant, Figures> all = new LinkedHashMap<>();
        entrants.stream()
                .filter(entrant -> entrant.loadedItems() < keys)
                .forEach(entrant -> all.put(entrant, figures(entrant, Workload.WRITE, keys)));
        long from = all.keySet().stream().mapToLong(Entrant::loadedItems).min().orElse(keys);
        int slices = keys - from < ITEMS_IN_SLICES_MIN ? 1 : LOAD_SLICES;
        Duration settleLimit = plan.timing().settleLimit().multipliedBy(LOAD_SETTLE_FACTOR);
        settle(settleLimit);
        for (int slice = 0; slice < slices; slice++) {
            long to = from + (keys - from) * (slice + 1) / slices;
            for (Entrant entrant : inTurn(all, slice)) {
                try {
                    Figures.Turn turn =
                            turn(
                                    entrant,
                                    () -> entrant.load(to, plan.timing().loadLimit()),
                                    settleLimit);
                    Objects.requireNonNull(all.get(entrant)).add(turn);
                    notes.accept(
                            String.format(
                                    Locale.ROOT,
                                    "%s: loaded %d of %d items; this slice took %.1f s, and left work for %.1f s",
                                    entrant.kind().label(),
                                    to,
                                    keys,
                                    turn.measured().tally().elapsedNanos() / 1e9,
                                    turn.backgroundNanos() / 1e9));
                    if (to == size.keys()) {
                        Workspace.markLoaded(entrant.members());
                    }
                } catch (BenchException e) {
                    report.accept(
                            entrant.kind().label()
                                    + " is left out from this size on: "
                                    + e.getMessage()
                                    + entrant.members()
                                            .death()
                                            .map(death -> "; " + death)
                                            .orElse(""));
                    isSound &= entrant.kind() != Kind.STATOR;
                    all.remove(entrant);
                    dismiss(entrant);
                }
            }
        }
        report.accept("\n" + Figures.LOAD_HEADER);
        all.values()
                .forEach(each ->
                        report.accept(each.loadRow(keys - from, all.values().iterator().next())));
    }

    private void measure(long keys) throws IOException, InterruptedException, BenchException {
        List<Entrant> present =
                entrants.stream().filter(entrant -> entrant.loadedItems() == keys).toList();
        List<Workload> workloads =
                plan.workloads().stream()
                        .filter(each ->
                                each.form() == Tables.Form.ITEMS || keys == plan.keys().getFirst())
                        .toList();
        for (Entrant entrant : present) {
            if (!workloadsOfWarm.containsKey(entrant)) {
                workloadsOfWarm.put(entrant, warmUp(entrant, workloads, keys));
            }
        }
        report.accept("\n" + Figures.HEADER);
        for (Workload workload : workloads) {
            measure(
                    present.stream()
                            .filter(entrant ->
                                    workloadsOfWarm
                                            .getOrDefault(entrant, List.of())
                                            .contains(workload))
                            .toList(),
                    workload,
                    keys);
        }
        report.accept("");
        for (Entrant entrant : present) {
            Optional<String> death = entrant.members().death();
            String name = entrant.kind().label();
            report.accept(
                    death.isPresent()
                            ? "the figures of " + name + " do not hold: " + death.get()
                            : name + ": " + entrant.database().leaders());
            isSound &= death.isEmpty();
        }
        if (unsettled > 0) {
            report.accept("background work outlasted --settle " + unsettled + " times");
            unsettled = 0;
        }
    }

    /**
     * Returns the workloads that the system has. They alternate, so that compilers have seen all
     * paths before any is measured.
     */
    private List<Workload> warmUp(Entrant entrant, List<Workload> workloads, long keys)
            throws IOException, InterruptedException, BenchException {
        List<Workload> own = new ArrayList<>();
        for (Workload workload : workloads) {
            if (entrant.database().prepare(workload, keys)) {
                own.add(workload);
            }
        }
        List<Workload> slices = new ArrayList<>();
        while (!own.isEmpty() && slices.size() < WARM_UP_SLICES_MIN) {
            slices.addAll(own);
        }
        runUntilWarm(entrant, slices, keys, plan.timing().warmUpLimit());
        return own;
    }

    /**
     * Repeats the slices until the compilers are nearly idle. Those of the client count too, since
     * they take the processors from the servers.
     */
    private void runUntilWarm(Entrant entrant, List<Workload> slices, long keys, Duration limit)
            throws InterruptedException, BenchException {
        Members members = entrant.members();
        double share = 1;
        for (int done = 0;
                share > BenchResult.WARM_COMPILER_SHARE_MAX
                        && !slices.isEmpty()
                        && done < limit.dividedBy(WARM_UP_SLICE);
                done += slices.size()) {
            long serversBefore = members.processorNanos();
            long compilersBefore = compilerNanos(members);
            Tally tally = new Tally();
            for (Workload workload : slices) {
                tally.addLater(entrant.database().run(workload, keys, WARM_UP_SLICE.toNanos()));
            }
            share =
                    (compilerNanos(members) - compilersBefore)
                            / (double) Math.max(1, members.processorNanos() - serversBefore);
            notes.accept(
                    String.format(
                            Locale.ROOT,
                            "warming up %s, %d s: %.0f requests/s, compilers %.1f %%",
                            entrant.kind().label(),
                            done + slices.size(),
                            tally.requestsPerSecond(),
                            100 * share));
        }
        settle(plan.timing().settleLimit().multipliedBy(LOAD_SETTLE_FACTOR));
    }

    private long compilerNanos(Members members) {
        return members.compilerNanos().orElse(0L) + client.compilerNanos().orElse(0L);
    }

    private void measure(List<Entrant> present, Workload workload, long keys)
            throws InterruptedException, BenchException {
        Plan.Timing timing = plan.timing();
        Map<Entrant, Figures> all = new LinkedHashMap<>();
        for (Entrant entrant : present) {
            all.put(entrant, figures(entrant, workload, keys));
            // The caches also come to hold the keys that this workload favours.
            runUntilWarm(
                    entrant,
                    List.of(workload, workload),
                    keys,
                    timing.warmUpLimit().dividedBy(WORKLOAD_WARM_UP_DIVISOR));
        }
        for (int round = 0; round < timing.rounds(); round++) {
            for (Entrant entrant : inTurn(all, round)) {
                System.gc(); // So that collections within the turn find little to copy.
                Figures.Turn turn =
                        turn(
                                entrant,
                                () ->
                                        entrant.database()
                                                .run(workload, keys, timing.turn().toNanos()),
                                timing.settleLimit());
                Objects.requireNonNull(all.get(entrant)).add(turn);
                notes.accept(
                        String.format(
                                Locale.ROOT,
                                "round %d of %d, %s %s: %.0f requests/s",
                                round + 1,
                                timing.rounds(),
                                entrant.kind().label(),
                                workload.label(),
                                turn.measured().tally().requestsPerSecond()));
            }
        }
        for (Figures each : all.values()) {
            report.accept(each.row(all.values().iterator().next()));
            isSound &= each.hasAnswers();
        }
    }

    /**
     * Measures one turn. The servers' processor time counts until they have settled, so that work
     * which a system puts off is part of its cost.
     */
    private Figures.Turn turn(Entrant entrant, Work work, Duration settleLimit)
            throws InterruptedException, BenchException {
        Members members = entrant.members();
        long serversBefore = members.processorNanos();
        long compilersBefore = members.compilerNanos().orElse(0L);
        long othersBefore = othersNanos(entrant);
        long readBefore = members.diskReadBytes();
        long clientBefore = client.nanos().orElse(0L);
        Tally tally = work.run();
        long clientNanos = client.nanos().orElse(0L) - clientBefore;
        long othersNanos = othersNanos(entrant) - othersBefore;
        long readBytes = members.diskReadBytes() - readBefore;
        long backgroundNanos =
                SETTLE_WINDOW.toNanos() * Collections.frequency(settle(settleLimit), entrant);
        return new Figures.Turn(
                new BenchResult.Measured(
                        tally,
                        clientNanos,
                        Optional.of(members.processorNanos() - serversBefore),
                        members.compilerNanos().map(now -> now - compilersBefore)),
                backgroundNanos,
                othersNanos,
                readBytes);
    }

    private long othersNanos(Entrant entrant) {
        return entrants.stream()
                .filter(each -> !each.equals(entrant))
                .mapToLong(each -> each.members().processorNanos())
                .sum();
    }

    /**
     * Waits until all servers are idle, at most for that time. Returns each system once for every
     * window in which it was busy.
     */
    private List<Entrant> settle(Duration limit) throws InterruptedException {
        List<Entrant> busy = new ArrayList<>();
        long windows = limit.dividedBy(SETTLE_WINDOW);
        for (long window = 0; window < windows; window++) {
            long[] before =
                    entrants.stream().mapToLong(each -> each.members().processorNanos()).toArray();
            Thread.sleep(SETTLE_WINDOW);
            List<Entrant> now =
                    IntStream.range(0, before.length)
                            .filter(i ->
                                    entrants.get(i).members().processorNanos() - before[i]
                                            > IDLE_SHARE * SETTLE_WINDOW.toNanos())
                            .mapToObj(entrants::get)
                            .toList();
            if (!busy.addAll(now)) {
                return busy;
            }
        }
        unsettled += windows > 0 ? 1 : 0;
        return busy;
    }
}
