package dev.stator.benchmarks.peers;

import dev.stator.tools.load.BenchException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Measures what a server costs an application's tests. The systems run one at a time, in turns. */
@Command(
        name = "bin/bench-tests",
        showDefaultValues = true,
        sortOptions = false,
        description = "Start, reset, memory and idle processor time of servers in memory.",
        footer = {
            "%nnpm fetches the peers, unless DYNALITE and DYNOXIDE name their programs. STATOR_MEMORY is Stator's budget.",
            "%nExit codes: 0 done; 1 a wrong answer, or a server failed; 2 wrong flags."
        })
public final class TestServersCommand implements Callable<Integer> {
    private static final List<String> SYSTEMS = List.of("stator", "dynalite", "dynoxide");
    private static final double MIB = 1 << 20;

    @Option(names = "--systems", split = ",", description = "Which take part.")
    private List<String> systems = SYSTEMS;

    @Option(names = "--starts", description = "Starts of each system.")
    private int starts = 7;

    @Option(names = "--tests", description = "Tests in a row, on one server.")
    private int tests = 200;

    @Option(
            names = "--idle",
            description = "Seconds without requests. The second half is measured.")
    private int idleSeconds = 60;

    @Option(names = "--help", usageHelp = true, description = "Shows this help.")
    @SuppressWarnings("UnusedVariable") // picocli reads it.
    private boolean help;

    private interface Step {
        void run() throws IOException, InterruptedException, BenchException;
    }

    private record Entrant(
            String name, List<String> command, List<Double> startMillis, List<Double> startMib) {
        boolean isStator() {
            return name.equals("stator");
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!SYSTEMS.containsAll(systems) || Math.min(starts, Math.min(tests, idleSeconds)) < 1) {
            throw new ParameterException(
                    new CommandLine(new TestServersCommand()),
                    "Unknown system, or number below 1.");
        }
        try (Workspace workspace = new Workspace(Optional.empty())) {
            Runtime.getRuntime().addShutdownHook(new Thread(workspace::closeOnExit));
            compare(workspace);
            return 0;
        } catch (BenchException e) {
            System.err.println(e.getMessage());
            return 1;
        }
    }

    private void compare(Workspace workspace)
            throws IOException, InterruptedException, BenchException {
        List<Entrant> entrants = new ArrayList<>();
        for (String name : systems) {
            entrants.add(new Entrant(name, commandOf(name), new ArrayList<>(), new ArrayList<>()));
        }
        for (int round = 0; round < starts; round++) {
            for (Entrant entrant : entrants) {
                measureStart(entrant, workspace);
            }
        }
        System.out.println(
                "| system | first answer, ms | create, ms | drop, ms | processor time of a test, ms | MiB at start | MiB after the tests | MiB after idling | idle, percent of a core |");
        System.out.println("|---|---|---|---|---|---|---|---|---|");
        for (Entrant entrant : entrants) {
            measureTests(entrant, workspace);
        }
    }

    private static List<String> commandOf(String name)
            throws IOException, InterruptedException, BenchException {
        Path root = Path.of(System.getenv().getOrDefault("BENCH_ROOT", "."));
        Programs programs = new Programs(root, System.getenv(), System.err::println);
        return switch (name) {
            case "stator" ->
                    List.of(
                            programs.of(SystemKind.STATOR, Optional.empty()).path().toString(),
                            "start",
                            "--in-memory");
            case "dynalite" ->
                    List.of(
                            programs.dynalite().toString(),
                            "--createTableMs=0",
                            "--deleteTableMs=0");
            default -> List.of(programs.dynoxide().path().toString());
        };
    }

    private static void measureStart(Entrant entrant, Workspace workspace)
            throws IOException, InterruptedException, BenchException {
        MemberProcesses members = workspace.members(entrant.name);
        try (TestServer server = new TestServer(entrant.isStator(), members)) {
            entrant.startMillis.add(
                    millisOf(() -> server.start(entrant.command, /* isSeeded= */ false)));
            entrant.startMib.add(members.residentBytes() / MIB);
        }
        workspace.release(members);
    }

    private void measureTests(Entrant entrant, Workspace workspace)
            throws IOException, InterruptedException, BenchException {
        MemberProcesses members = workspace.members(entrant.name);
        try (TestServer server = new TestServer(entrant.isStator(), members)) {
            server.start(entrant.command, /* isSeeded= */ true);
            server.drop();
            List<Double> creates = new ArrayList<>();
            List<Double> drops = new ArrayList<>();
            long before = members.processorNanos();
            for (int test = 0; test < tests; test++) {
                creates.add(millisOf(server::create));
                server.runTest();
                drops.add(millisOf(server::drop));
            }
            double testMillis = (members.processorNanos() - before) / 1e6 / tests;
            double testedMib = members.residentBytes() / MIB;
            server.create();
            double idlePercent = idlePercent(members);
            server.runTest();
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %,.0f | %.1f | %.1f | %.0f | %.0f | %.0f | %.0f | %.1f |%n",
                    entrant.name,
                    median(entrant.startMillis),
                    median(creates),
                    median(drops),
                    testMillis,
                    median(entrant.startMib),
                    testedMib,
                    members.residentBytes() / MIB,
                    idlePercent);
        }
        workspace.release(members);
    }

    private double idlePercent(MemberProcesses members) throws InterruptedException {
        Duration half = Duration.ofSeconds(idleSeconds).dividedBy(2);
        Thread.sleep(half);
        long before = members.processorNanos();
        Thread.sleep(half);
        return 100.0 * (members.processorNanos() - before) / half.toNanos();
    }

    private static double millisOf(Step step)
            throws IOException, InterruptedException, BenchException {
        long began = System.nanoTime();
        step.run();
        return (System.nanoTime() - began) / 1e6;
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
