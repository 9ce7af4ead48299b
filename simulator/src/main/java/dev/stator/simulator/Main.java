package dev.stator.simulator;

import dev.stator.interchange.command.VersionLines;
import dev.stator.simulator.capacity.CapacityCommand;
import dev.stator.simulator.cluster.NodeVersions;
import dev.stator.simulator.engine.Trace;
import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.feature.Feature;
import dev.stator.simulator.feature.FeatureFlags;
import dev.stator.simulator.global.GlobalHistory;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.simulator.recovery.RecoveryIncident;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code stator-simulator}. */
@Command(
        name = "stator-simulator",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        subcommands = CapacityCommand.class,
        description = {
            "Runs a whole cluster in one process: one seed, one history.",
            "",
            "Machines, disks, network and clocks are simulated; shards, log, store, routers, MemDS"
                    + " and auto-admin are those of the server. Clients use several tables through the"
                    + " API while things go wrong, and checkers compare what they were told with what"
                    + " can be. The same seed prints the same history, to the byte.",
            ""
        },
        footer = {
            "",
            "Exit code: 0 if nothing was violated, 1 if something was or an event that was asked"
                    + " for never happened, 2 if the arguments are wrong, 3 if the heap is too small.",
            "",
            "Examples:",
            "  stator-simulator --seed 17                  one history, line by line",
            "  stator-simulator --seeds 1..200             the verdicts of two hundred",
            "  stator-simulator --minutes 10               seed after seed, for ten minutes",
            "  stator-simulator --minutes 120 --jobs 2 --every-event",
            "                                              the long run of docs/internals/simulation.md",
            "  stator-simulator --seed 1 --faults crash,partition",
            "  stator-simulator --seeds 1..20 --with regions,triggers --without scrub",
            "  stator-simulator --seed 1 --nodes 50 --partitions 10000 --clients 50",
            "                                              the large cluster of docs/internals/simulation.md",
            "  stator-simulator --seeds 1..5 --plant ACKNOWLEDGE_BEFORE_SYNC"
        })
public final class Main implements Callable<Integer> {
    private static final int LINES_MAX = 2_000;
    private static final int OUT_OF_MEMORY = 3;
    private static final int MIB_SHIFT = 20;
    private static final long NANOS_PER_MINUTE = 60_000_000_000L;

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Runs the history of this seed and prints it.")
    private @Nullable Long seed;

    @Option(
            names = "--seeds",
            paramLabel = "A..B",
            description = "Runs the histories of these seeds and prints their verdicts.")
    private @Nullable String seeds;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            description = {
                "Runs seed after seed for so long, from that of --seed or --seeds on, or from one"
                        + " that follows from the time. A violation does not end it."
            })
    private @Nullable Integer minutes;

    @Option(
            names = "--with",
            paramLabel = "FEATURES",
            description =
                    "Features that every history has, separated by commas: ${COMPLETION-CANDIDATES}. The seed draws the others.",
            completionCandidates = FeatureNames.class)
    private String with = "";

    @Option(
            names = "--without",
            paramLabel = "FEATURES",
            description = "Features that no history has; all for those that --with does not name.")
    private String without = "";

    @Option(
            names = "--incident",
            paramLabel = "NAME",
            description =
                    "The incident of several regions, or the first of a recovery history: ${COMPLETION-CANDIDATES}.",
            completionCandidates = IncidentNames.class)
    private @Nullable String incident;

    @Option(
            names = "--faults",
            paramLabel = "KINDS",
            description = {
                "What may go wrong, separated by commas: all (the default), none, or any of crash,"
                        + " partition, hunt, storm, sieve, corrupt, pause, clock, slow, disk, damage,"
                        + " drift, full, jump."
            })
    private String faults = "all";

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "Simulated time in which things go wrong; ${DEFAULT-VALUE} by default.")
    private int seconds = RunOptions.DEFAULT.faultSeconds();

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "Clients at a time; ${DEFAULT-VALUE} by default.")
    private int clients = RunOptions.DEFAULT.clients();

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = {
                "A cluster of so many nodes, "
                        + ClusterSize.NODES_MIN
                        + " to "
                        + ClusterSize.NODES_MAX
                        + ", in the place of the few that the seed draws. The fault 'damage' takes one of them for good, and the others must take over its replicas."
            })
    private @Nullable Integer nodes;

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = {
                "With --nodes: so many partitions more, "
                        + ClusterSize.PARTITIONS_MIN
                        + " to "
                        + ClusterSize.PARTITIONS_MAX
                        + ", each with an item."
            })
    private @Nullable Integer partitions;

    @Option(
            names = "--upgrade-from",
            paramLabel = "LEVEL",
            description =
                    "Every history is an upgrade from this released feature level, 1, 8, 9 or 10.")
    private @Nullable Integer upgradeFrom;

    @Option(
            names = "--jobs",
            paramLabel = "N",
            description = "Histories at a time, of --seeds and --minutes; one by default.")
    private int jobs = 1;

    @Option(
            names = "--every-event",
            description =
                    "Fails if in all histories a rare event never happened, or two features never met.")
    private boolean everyEvent;

    @Option(
            names = "--strikes",
            paramLabel = "N",
            description =
                    "Faults at most, apart from those of formation, gray-failure and slow-nodes; as many as come by default.")
    private long faultsMax = RunOptions.UNLIMITED_FAULTS;

    @Option(
            names = "--plant",
            paramLabel = "BUG",
            description = {
                "Makes the cluster make a mistake, to see it caught: ${COMPLETION-CANDIDATES}."
            })
    private PlantedBug bug = PlantedBug.NONE;

    static final class FeatureNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Arrays.stream(Feature.values()).map(Feature::optionName).iterator();
        }
    }

    static final class IncidentNames implements Iterable<String> {
        static List<String> all() {
            return Stream.<Enum<?>>concat(
                            Arrays.stream(GlobalHistory.RegionIncident.values()),
                            Arrays.stream(RecoveryIncident.values()))
                    .map(Enum::name)
                    .toList();
        }

        @Override
        public Iterator<String> iterator() {
            return all().iterator();
        }
    }

    public static void main(String[] args) {
        System.setProperty("slf4j.internal.verbosity", "ERROR"); // A history has no log.
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        CommandLine line = new CommandLine(new Main());
        line.getCommandSpec().versionProvider(new VersionLines("stator-simulator", Main.class));
        return line.setParameterExceptionHandler((wrong, arguments) -> {
            CommandLine command = wrong.getCommandLine();
            command.getErr().println("stator-simulator: " + wrong.getMessage() + " Try --help.");
            command.getErr().flush();
            return command.getCommandSpec().exitCodeOnInvalidInput();
        });
    }

    /** A range of seeds. It is unbounded if the run has a time limit. */
    private record SeedRange(long first, long last) {}

    @Override
    public Integer call() {
        RunOptions options = options();
        PrintWriter out = spec().commandLine().getOut();
        Long only = seed;
        try {
            boolean passed =
                    (only != null && seeds == null && minutes == null)
                            ? runOne(only, options, out)
                            : runMany(range(), options, out);
            return passed ? 0 : 1;
        } catch (HeapExhaustedException e) {
            spec().commandLine().getErr().println("stator-simulator: " + e.getMessage());
            return OUT_OF_MEMORY;
        } finally {
            out.flush();
        }
    }

    private CommandSpec spec() {
        CommandSpec known = spec;
        if (known == null) {
            throw new IllegalStateException("not run as a command");
        }
        return known;
    }

    private ParameterException usageError(String message) {
        return new ParameterException(spec().commandLine(), message);
    }

    private RunOptions options() {
        if (seconds < 0 || faultsMax < 0 || clients < 1 || jobs < 1) {
            throw usageError(
                    "--seconds and --strikes must not be negative, --clients and --jobs at least"
                            + " 1.");
        }
        if (minutes != null && minutes < 1) {
            throw usageError("--minutes must be at least 1.");
        }
        if (seed != null && seeds != null) {
            throw usageError("--seed and --seeds exclude each other.");
        }
        if (everyEvent && seeds == null && minutes == null) {
            throw usageError("--every-event needs --seeds or --minutes.");
        }
        if (incident != null && !IncidentNames.all().contains(incident)) {
            throw usageError("--incident knows no '" + incident + "'.");
        }
        try {
            boolean drawsOthers = !without.equals("all");
            FeatureFlags flags =
                    new FeatureFlags(
                            features("--with", with),
                            features("--without", drawsOthers ? without : ""),
                            drawsOthers);
            RunOptions options =
                    new RunOptions(
                            seconds,
                            clients,
                            faultKinds(),
                            faultsMax,
                            bug,
                            size(),
                            upgradeFrom(),
                            flags,
                            Optional.ofNullable(incident));
            var _ = options.featuresOf(0);
            return options;
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    private Set<Feature> features(String option, String names) {
        return names.isEmpty()
                ? Set.of()
                : Set.copyOf(named(option, names, Feature.values(), Feature::optionName));
    }

    private <T> List<T> named(String option, String names, T[] known, Function<T, String> nameOf) {
        return Arrays.stream(names.split(",", -1))
                .map(name ->
                        Arrays.stream(known)
                                .filter(each -> nameOf.apply(each).equals(name))
                                .findFirst()
                                .orElseThrow(
                                        () -> usageError(option + " knows no '" + name + "'.")))
                .toList();
    }

    private OptionalInt upgradeFrom() {
        if (upgradeFrom == null) {
            return OptionalInt.empty();
        }
        if (!NodeVersions.RELEASED.contains(upgradeFrom)) {
            throw usageError(
                    "--upgrade-from must be one of the released levels "
                            + NodeVersions.RELEASED
                            + ".");
        }

        return OptionalInt.of(upgradeFrom);
    }

    private Optional<ClusterSize> size() {
        if (nodes == null && partitions == null) {
            return Optional.empty();
        }
        if (nodes == null || partitions == null) {
            throw usageError("--nodes and --partitions go together.");
        }
        ClusterSize size;
        try {
            size = new ClusterSize(nodes, partitions);
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
        long neededMiB = (jobs * size.heapBytes()) >> MIB_SHIFT;
        long heapMiB = Runtime.getRuntime().maxMemory() >> MIB_SHIFT;
        if (neededMiB > heapMiB) {
            throw usageError(
                    "That needs about %d MiB of heap, and there are %d: set -Xmx in STATOR_JAVA_OPTS."
                            .formatted(neededMiB, heapMiB));
        }
        return Optional.of(size);
    }

    private List<Fault> faultKinds() {
        return switch (faults) {
            case "all" -> List.of(Fault.values());
            case "none" -> List.of();
            default -> named("--faults", faults, Fault.values(), Fault::optionName);
        };
    }

    private SeedRange range() {
        String given = seeds;
        if (given != null) {
            int dots = given.indexOf("..");
            try {
                long first = Long.parseLong(dots < 0 ? given : given.substring(0, dots));
                long last = dots < 0 ? first : Long.parseLong(given.substring(dots + 2));
                if (last < first) {
                    throw usageError("--seeds " + given + " has no seed.");
                }
                return new SeedRange(first, minutes == null ? last : Long.MAX_VALUE);
            } catch (NumberFormatException e) {
                throw usageError("--seeds must be like 1..100, not '" + given + "'.");
            }
        }
        if (minutes == null) {
            throw usageError("One of --seed, --seeds and --minutes is needed.");
        }
        return new SeedRange(seed == null ? System.currentTimeMillis() : seed, Long.MAX_VALUE);
    }

    private boolean runOne(long theSeed, RunOptions options, PrintWriter out) {
        Trace trace = new Trace(LINES_MAX, out::println);
        if (options.size().isPresent()) {
            trace.omitGroups();
        }
        Verdict verdict;
        try {
            verdict = SimulationRun.verdictOf(theSeed, options, trace);
        } catch (OutOfMemoryError e) {
            throw new HeapExhaustedException(theSeed, e);
        }
        if (trace.linesOmitted() > 0) {
            out.println("… and " + trace.linesOmitted() + " lines more");
        }
        out.println();
        verdict.summary().forEach(out::println);
        report(verdict, out);
        return verdict.passed();
    }

    /** Stops at the first violation, unless the run has a time limit. */
    private boolean runMany(SeedRange range, RunOptions options, PrintWriter out) {
        long begunNanos = System.nanoTime();
        Integer limit = minutes;
        SeedRunner runner =
                new SeedRunner(options, jobs, limit == null, verdict -> report(verdict, out));
        Optional<Verdict> failed =
                runner.run(
                        range.first(),
                        range.last(),
                        () ->
                                limit == null
                                        || System.nanoTime() - begunNanos
                                                < limit * NANOS_PER_MINUTE);
        out.println();
        runner.totals().lines().forEach(out::println);
        if (options.size().isEmpty()) { // A hundred large histories would take hours.
            failed.ifPresent(verdict -> explain(verdict, options, out));
        }
        return failed.isEmpty() && (!everyEvent || runner.totals().hasFullCoverage());
    }

    private void report(Verdict verdict, PrintWriter out) {
        String outcome = verdict.passed() ? "nothing violated" : "VIOLATED";
        out.println("seed " + verdict.seed() + "  digest " + verdict.digest() + "  " + outcome);
        verdict.violations().forEach(violation -> out.println("  " + violation));
        if (!verdict.passed()) {
            out.println("  commit: " + System.getenv().getOrDefault("STATOR_COMMIT", "unknown"));
            out.println("  replay: " + options().command(verdict.seed()));
        }
        out.flush();
    }

    /** Looks for the shortest prefix that still fails. */
    private void explain(Verdict verdict, RunOptions options, PrintWriter out) {
        out.println();
        out.println("looking for the shortest prefix of seed " + verdict.seed() + " that fails …");
        out.flush();
        RunOptions shortest =
                new Shrinker(verdict.seed(), options).run(verdict.statistics().faultCount());
        out.println(
                "  %d of %d faults, within %d s"
                        .formatted(
                                Math.min(shortest.faultsMax(), verdict.statistics().faultCount()),
                                verdict.statistics().faultCount(),
                                shortest.faultSeconds()));
        out.println("  replay: " + shortest.command(verdict.seed()));
    }
}
