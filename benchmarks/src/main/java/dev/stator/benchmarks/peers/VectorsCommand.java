package dev.stator.benchmarks.peers;

import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.ProcessClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Loads each case into all systems, checks their answers, and measures them in turns. */
@Command(
        name = "bin/bench-vectors",
        showDefaultValues = true,
        sortOptions = false,
        description = "Exact search for the 10 nearest vectors by cosine distance.",
        footer = {
            "%nnpm and micromamba fetch the peers, unless DYNOXIDE and PGVECTOR name the programs dynoxide and postgres. STATOR_MEMORY is Stator's budget. dynoxide may take half an hour to load 100,000 vectors.",
            "%nExit codes: 0 done, also where a peer does not run; 1 a wrong answer, or Stator failed; 2 wrong flags."
        })
public final class VectorsCommand implements Callable<Integer> {
    private static final int CHECKED_QUERIES = 12;
    private static final int SETTLE_POLLS_MAX = 120;
    private static final Duration SETTLE_POLL = Duration.ofMillis(500);
    private static final int BANDWIDTH_BYTES = 1 << 30;
    private static final int BANDWIDTH_PASSES = 20;

    @Option(names = "--systems", split = ",", description = "Which take part.")
    private List<String> systems = List.of("stator", "dynoxide", "pgvector");

    @Option(names = "--cases", split = ",", description = "Each is VECTORS or TENANTSxVECTORS.")
    private List<String> cases = List.of("10000", "100000", "100x1000");

    @Option(names = "--dimensions", description = "Length of a vector.")
    private int dimensions = 768;

    @Option(names = "--seed", description = "Seed of the vectors and queries.")
    private long seed = 1;

    @Option(names = "--warm-up", description = "Seconds of warm-up for each system and case.")
    private int warmUp = 20;

    @Option(names = "--seconds", description = "Seconds of each turn.")
    private int seconds = 4;

    @Option(names = "--rounds", description = "Turns of each system, with 4 clients and with 1.")
    private int rounds = 3;

    @Option(names = "--help", usageHelp = true, description = "Shows this help.")
    @SuppressWarnings("UnusedVariable") // picocli reads it.
    private boolean help;

    private boolean hasFailed;

    private interface RunnerAction {
        void apply(Runner runner) throws IOException, InterruptedException, BenchException;
    }

    @Override
    public Integer call() throws IOException, InterruptedException, BenchException {
        if (!List.of("stator", "dynoxide", "pgvector").containsAll(systems)
                || !cases.stream().allMatch(size -> size.matches("([1-9]\\d{0,3}x)?[1-9]\\d{0,6}"))
                || Math.min(dimensions, Math.min(seconds, rounds)) < 1) {
            throw new ParameterException(
                    new CommandLine(new VectorsCommand()),
                    "Unknown system, malformed case, or number below 1.");
        }
        double bandwidth = readBytesPerSecond();
        print(
                "Seed %d, %d dimensions. Memory is read at %.1f GB/s.%n",
                seed, dimensions, bandwidth / 1e9);
        print("| vectors | system | searches/s, 4 clients | p50 ms, 1 client | client's µs |");
        print("|---|---|---|---|---|");
        try (Workspace workspace = new Workspace(Optional.empty())) {
            Runtime.getRuntime().addShutdownHook(new Thread(workspace::closeOnExit));
            for (String size : cases) {
                String[] parts = (size.contains("x") ? size : "1x" + size).split("x", -1);
                int perTenant = Integer.parseInt(parts[1]);
                Vectors data = Vectors.of(Integer.parseInt(parts[0]), perTenant, dimensions, seed);
                compare(size, data, workspace);
                double bound = bandwidth / perTenant / dimensions / Float.BYTES;
                print("| %s | memory bandwidth, 4 bytes a dimension | %,.1f | | |", size, bound);
            }
        }
        return hasFailed ? 1 : 0;
    }

    private void compare(String size, Vectors data, Workspace workspace)
            throws IOException, InterruptedException, BenchException {
        List<Runner> runners = new ArrayList<>();
        for (String name : systems.stream().distinct().toList()) {
            runners.add(new Runner(name, workspace.members(name), data));
        }
        inTurn(runners, Runner::load);
        inTurn(runners, Runner::check);
        inTurn(runners, runner -> runner.drive(VectorStore.CLIENTS, warmUp, _ -> {}));
        for (int round = 0; round < rounds; round++) {
            inTurn(round % 2 == 0 ? runners : runners.reversed(), Runner::measure);
        }
        inTurn(runners, Runner::check); // Warm caches may answer by another path.
        for (Runner runner : runners) {
            print("| %s | %s | %s |", size, runner.name, runner.figures());
            runner.store.close();
            workspace.release(runner.members);
        }
    }

    private void inTurn(List<Runner> runners, RunnerAction action) throws InterruptedException {
        for (Runner runner : runners.stream().filter(each -> each.failure.isEmpty()).toList()) {
            try {
                action.apply(runner);
                runner.awaitIdle();
            } catch (IOException | BenchException e) {
                runner.failure =
                        "does not run: " + runner.members.exitReport().orElse(e.getMessage());
                hasFailed |= runner.name.equals("stator");
            }
        }
    }

    /** Returns the best pass of all processors over a buffer that no cache holds. */
    private static double readBytesPerSecond() throws IOException, InterruptedException {
        int threads = Runtime.getRuntime().availableProcessors();
        long[][] buffers = new long[threads][BANDWIDTH_BYTES / Long.BYTES / threads];
        Parallel.run(threads, i -> Arrays.setAll(buffers[i], at -> at));
        double best = Double.MAX_VALUE;
        for (int pass = 0; pass < BANDWIDTH_PASSES; pass++) {
            best = Math.min(best, Parallel.run(threads, i -> buffers[i][0] = sum(buffers[i])));
        }
        return BANDWIDTH_BYTES / best;
    }

    /** Reads four streams, since one does not keep the prefetcher busy. */
    private static long sum(long[] words) {
        int quarter = words.length / 4;
        long sum = 0;
        for (int i = 0; i < quarter; i++) {
            sum += words[i] + words[i + quarter] + words[i + 2 * quarter] + words[i + 3 * quarter];
        }
        return sum;
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }

    /** One system in one case. */
    private final class Runner {
        final String name;
        final MemberProcesses members;
        final Vectors data;
        final VectorStore store;
        final AtomicInteger sent = new AtomicInteger();
        final DoubleSummaryStatistics rates = new DoubleSummaryStatistics();
        final DoubleSummaryStatistics clientNanos = new DoubleSummaryStatistics();
        final Histogram latencyNanos = new Histogram(3);
        String failure = "";

        Runner(String name, MemberProcesses members, Vectors data) {
            this.name = name;
            this.members = members;
            this.data = data;
            store =
                    name.equals("pgvector")
                            ? new PgVectorStore(members, data)
                            : new ApiVectorStore(name.equals("stator"), members, data);
        }

        void load() throws IOException, InterruptedException, BenchException {
            Path root = Path.of(System.getenv().getOrDefault("BENCH_ROOT", ".")).toAbsolutePath();
            long began = System.nanoTime();
            String version = store.load(new Programs(root, System.getenv(), System.err::println));
            System.err.printf("%s: loaded in %.0f s%n", version, (System.nanoTime() - began) / 1e9);
        }

        void check() throws IOException, InterruptedException {
            try {
                for (int i = 0; i < CHECKED_QUERIES; i++) {
                    int query =
                            (sent.get() + i * data.tenants() / CHECKED_QUERIES + i)
                                    % data.queries().length;
                    data.check(query, store.search(0, query));
                }
            } catch (BenchException wrong) {
                failure = "FAILED: " + wrong.getMessage();
                hasFailed = true;
            }
        }

        /** Waits for background work, which would slow the next system down. */
        void awaitIdle() throws InterruptedException {
            for (int poll = 0; poll < SETTLE_POLLS_MAX; poll++) {
                long before = members.processorNanos();
                Thread.sleep(SETTLE_POLL);
                if (members.processorNanos() - before < SETTLE_POLL.toNanos() / 10) {
                    return;
                }
            }
            System.err.println(name + " stays busy without requests");
        }

        void measure() throws IOException, InterruptedException {
            int sentBefore = sent.get();
            long nanosBefore = ProcessClock.self().nanos().orElse(0L);
            double elapsed = drive(VectorStore.CLIENTS, seconds, _ -> {});
            double searches = sent.get() - sentBefore;
            rates.accept(searches / elapsed);
            clientNanos.accept((ProcessClock.self().nanos().orElse(0L) - nanosBefore) / searches);
            drive(1, seconds, latencyNanos::recordValue);
        }

        /** Returns the seconds until the last answer. */
        double drive(int clients, int turnSeconds, LongConsumer latencies)
                throws IOException, InterruptedException {
            store.tuneFor(clients);
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(turnSeconds);
            return Parallel.run(
                    clients,
                    client -> {
                        for (long now = System.nanoTime(); now < end; now = System.nanoTime()) {
                            store.search(client, sent.getAndIncrement() % data.queries().length);
                            latencies.accept(System.nanoTime() - now);
                        }
                    });
        }

        String figures() {
            if (!failure.isEmpty()) {
                return failure.replace('\n', ' ') + " | |";
            }
            return String.format(
                    Locale.ROOT,
                    "%,.1f (%,.1f to %,.1f) | %,.2f | %,.0f",
                    rates.getAverage(),
                    rates.getMin(),
                    rates.getMax(),
                    latencyNanos.getValueAtPercentile(50) / 1e6,
                    clientNanos.getAverage() / 1e3);
        }
    }
}
