package dev.stator.benchmarks.peers;

import dev.stator.model.plot.Plot;
import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.Pacing;
import dev.stator.tools.load.ValueText;
import dev.stator.tools.load.Workload;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Measures latency over a range of loads, and through the events of a cluster's life. */
@Command(
        name = "bin/bench-latency",
        showDefaultValues = true,
        sortOptions = false,
        description = {
            "Offers three processes of Stator an open load, timed from when each request was due.",
            "%nThe first part goes from a twentieth to a half of the first system's maximum, and offers the others the same. The second holds the load of the first workload steady through events, and sends only to two nodes."
        },
        footer = {
            "%nmicromamba fetches PostgreSQL, unless POSTGRESQL names the program postgres.",
            "%nExit codes: 0 done; 1 failed, or a request had an error; 2 wrong flags."
        })
public final class LatencyCommand implements Callable<Integer> {
    private static final List<String> SYSTEMS = List.of("stator", "baseline", "postgresql", "bare");
    private static final int ITEM_BYTES = 900;
    private static final int CONNECTIONS = 96;
    private static final int MEMORY_MEBIBYTES = 2048;

    @Option(
            names = "--systems",
            split = ",",
            description = "Which take part, of stator, baseline, postgresql and bare.")
    private List<String> names = List.of("stator", "postgresql", "bare");

    @Option(
            names = "--baseline",
            paramLabel = "PROGRAM",
            description = "The stator command of another build.")
    private @Nullable Path baseline;

    @Option(names = "--keys", description = "Items in the table, of 900 bytes each.")
    private long keys = 2_000_000;

    @Option(
            names = "--workload",
            split = ",",
            description = "Of a (half reads), b (95 %% reads), write and get.")
    private List<String> workloads = List.of("a", "b");

    @Option(names = "--warm-up", description = "Longest warm-up of a system, in seconds.")
    private int warmUp = 120;

    @Option(
            names = "--seconds",
            description = "Seconds of each turn, and half of those between two events.")
    private int seconds = 5;

    @Option(
            names = "--rounds",
            description = "Turns of each system at each rate; 0 leaves out the first part.")
    private int rounds = 3;

    @Option(
            names = "--events",
            split = ",",
            arity = "0..1",
            description = "The events of the second part; none leaves it out.")
    private List<ClusterEvents.Event> events = List.of(ClusterEvents.Event.values());

    @Option(
            names = "--rate",
            description = "Requests a second in the second part; 0 for a tenth of the maximum.")
    private int rate;

    @Option(names = "--plots", paramLabel = "DIR", description = "Write the plots there, as SVG.")
    private @Nullable Path plots;

    @Option(
            names = "--dir",
            description =
                    "Keep the loaded clusters there for later runs, unless an event has changed them.")
    private @Nullable Path directory;

    @Option(names = "--help", usageHelp = true, description = "Shows this help.")
    @SuppressWarnings("UnusedVariable") // picocli reads it.
    private boolean help;

    private final PrintStream out;
    private final Consumer<String> notes;
    private final Programs programs;
    private boolean hasErrors;

    /**
     * @param environment BENCH_ROOT is the checkout of Stator
     */
    public LatencyCommand(PrintStream out, PrintStream errors, Map<String, String> environment) {
        this.out = out;
        this.notes = errors::println;
        this.programs =
                new Programs(
                        Path.of(environment.getOrDefault("BENCH_ROOT", ".")).toAbsolutePath(),
                        environment,
                        notes);
    }

    /** Returns the exit code. */
    public int execute(List<String> arguments) {
        return commandLine().execute(arguments.toArray(String[]::new));
    }

    private CommandLine commandLine() {
        return new CommandLine(this).setCaseInsensitiveEnumValuesAllowed(true);
    }

    @Override
    public Integer call() throws InterruptedException {
        checkFlags();
        List<Workload> mixes =
                workloads.stream().flatMap(label -> Workload.of(label).stream()).toList();
        List<LoadedSystem> systems = new ArrayList<>();
        try (Workspace workspace = new Workspace(Optional.ofNullable(directory))) {
            Runtime.getRuntime().addShutdownHook(new Thread(workspace::closeOnExit));
            try {
                for (String name : names.stream().distinct().toList()) {
                    systems.add(system(name, workspace));
                    systems.getLast().start(notes);
                    out.println(name + ": " + systems.getLast().database().description());
                }
                measure(systems, mixes, workspace);
            } finally {
                systems.forEach(system -> system.database().close());
            }
        } catch (IOException | BenchException e) {
            notes.accept("bench-latency: " + e.getMessage());
            return 1;
        }
        return hasErrors ? 1 : 0;
    }

    private void checkFlags() {
        check(SYSTEMS.containsAll(names), "--systems takes " + String.join(", ", SYSTEMS));
        check(
                names.contains("baseline") == (baseline != null),
                "--baseline and the system baseline need each other");
        check(
                List.of("a", "b", "write", "get").containsAll(workloads),
                "--workload takes a, b, write, get");
        check(keys >= 1 && seconds >= 1, "--keys and --seconds take 1 or more");
        check(
                warmUp >= 0 && rounds >= 0 && rate >= 0,
                "--warm-up, --rounds and --rate take 0 or more");
        check(
                events.isEmpty() || SYSTEMS.indexOf(names.getFirst()) <= 1,
                "events need stator or baseline as the first system");
        check(
                events.stream().sorted().distinct().toList().equals(events),
                "events come once each, in the order restart, split, backup, scrub, move");
    }

    private void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new ParameterException(commandLine(), otherwise);
        }
    }

    private LoadedSystem system(String name, Workspace workspace)
            throws IOException, InterruptedException, BenchException {
        var size =
                new PeersPlan.Size(
                        keys, ITEM_BYTES, ValueText.WORDS, CONNECTIONS, MEMORY_MEBIBYTES);
        SystemKind kind = name.equals("bare") ? SystemKind.STATOR : SystemKind.of(name);
        Programs.Program program = programs.of(kind, Optional.ofNullable(baseline));
        MemberProcesses members = workspace.members(name + "-" + keys);
        OpenLoadTarget database =
                switch (name) {
                    case "bare" -> new BareServer(program, members, size);
                    case "postgresql" -> new PostgresCluster(program, members, size);
                    default -> new StatorCluster(program, members, size, false).withArchive();
                };
        return new LoadedSystem(name, members, database, keys);
    }

    private void measure(List<LoadedSystem> systems, List<Workload> mixes, Workspace workspace)
            throws IOException, InterruptedException, BenchException {
        for (LoadedSystem system : systems) {
            notes.accept(system.name() + ": warming up");
            system.warmUp(mixes, Duration.ofSeconds(warmUp));
        }
        List<Double> maxima = new ArrayList<>();
        for (Workload mix : mixes) {
            LoadedSystem.awaitIdle(systems);
            maxima.add(systems.getFirst().maximum(mix, Duration.ofSeconds(2L * seconds)));
            out.printf(
                    Locale.ROOT,
                    "%n## %s: %s serves at most %.0f requests a second%n%n",
                    mix.description(),
                    names.getFirst(),
                    maxima.getLast());
            if (rounds > 0) {
                measureRange(new LoadRange(systems, mix, maxima.getLast()), mix);
            }
        }
        if (!events.isEmpty() && systems.getFirst().database() instanceof StatorCluster cluster) {
            LoadedSystem.awaitIdle(systems);
            long steadyRate = rate > 0 ? rate : Math.max(1, Math.round(maxima.getFirst() / 10));
            measureEvents(
                    cluster,
                    new ClusterEvents(cluster, systems.getFirst().members(), workspace),
                    mixes.getFirst(),
                    steadyRate);
        }
    }

    private void measureRange(LoadRange range, Workload mix)
            throws IOException, InterruptedException, BenchException {
        range.measure(rounds, Duration.ofSeconds(seconds), notes);
        range.table().forEach(out::println);
        hasErrors |= range.hasErrors();
        write("latency-" + mix.label() + "-p50", range.plot(50));
        write("latency-" + mix.label() + "-p99", range.plot(99));
    }

    private void measureEvents(
            StatorCluster cluster, ClusterEvents happening, Workload mix, long steadyRate)
            throws IOException, InterruptedException, BenchException {
        try (ApiLoad load = cluster.clientOfMembersBefore(ClusterEvents.CHANGED_MEMBER)) {
            load.connect();
            SteadyRun run = new SteadyRun(Duration.ofSeconds(2L * seconds));
            run.measure(
                    bySecond ->
                            load.offer(
                                    mix, keys, new Pacing.OpenLoop((double) steadyRate), bySecond),
                    happening,
                    events,
                    notes);
            String title = "%d requests a second: %s".formatted(steadyRate, mix.description());
            out.printf("%n## %s%n%n", title);
            run.table().forEach(out::println);
            hasErrors |= run.hasErrors();
            write("latency-events", run.plot(title));
        }
    }

    private void write(String name, Plot plot) throws IOException {
        if (plots != null) {
            Files.writeString(Files.createDirectories(plots).resolve(name + ".svg"), plot.toSvg());
        }
    }
}
