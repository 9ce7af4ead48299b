package dev.stator.benchmarks.scale;

import dev.stator.benchmarks.peers.Workspace;
import dev.stator.controlplane.autoadmin.records.ClusterRecords;
import dev.stator.model.table.InitialPartitions;
import dev.stator.server.startup.launch.StartException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Grows one cluster from a small size to a large one, and measures its control plane at both. */
@Command(
        name = "bin/bench-scale",
        showDefaultValues = true,
        sortOptions = false,
        description =
                "Measures the control plane of a large cluster, in one process. Three nodes are real, with the system group, auto-admin, MemDS and the archiver. The other storage nodes are stand-ins without data.",
        footer = {
            "%nEach row also has the most processor time that auto-admin or MemDS took for one event, and the largest message. A million groups need 12 GiB of heap.",
            "%nExit codes: 0 done; 1 a wrong result, or a failed node or request; 2 wrong flags."
        })
public final class ScaleCommand implements Callable<Integer> {
    /** Each zone needs a second stub node, which takes the replicas of the lost one. */
    private static final int NODES_MIN = 3 * ScaleCluster.REAL_NODES;

    private static final int IDLE_SECONDS = 10;

    @Option(names = "--groups", description = "Partitions of all tables.")
    private int groups = 1_000_000;

    @Option(names = "--baseline", description = "The smaller number that is measured first.")
    private int baseline = 10_000;

    @Option(names = "--nodes", description = "From 9 to 300.")
    private int nodes = ClusterRecords.NODES_MAX;

    @Option(names = "--partitions", description = "Of each table, from 1 to 64.")
    private int partitions = InitialPartitions.MAX_COUNT;

    @Option(names = "--rounds", description = "Tables and splits that are timed at each size.")
    private int rounds = 31;

    @Option(names = "--pages", description = "The most pages of each listing.")
    private int pages = 10_000;

    @Option(
            names = "--port",
            description = "Of the API and the console on 127.0.0.1; 0 takes a free one.")
    private int port;

    @Option(
            names = "--hold",
            description = "Seconds to wait after the listings, for your own calls.")
    private int holdSeconds;

    @Option(names = "--help", usageHelp = true, description = "Shows this help.")
    @SuppressWarnings("UnusedVariable") // picocli reads it.
    private boolean help;

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(nodes >= NODES_MIN && nodes <= ClusterRecords.NODES_MAX, "--nodes takes 9 to 300");
        require(
                partitions >= 1 && partitions <= InitialPartitions.MAX_COUNT,
                "--partitions takes 1 to 64");
        require(
                Math.min(Math.min(groups, baseline), Math.min(rounds, pages)) >= 1,
                "--groups, --baseline, --rounds and --pages take 1 or more");
        require(port >= 0 && port <= Character.MAX_VALUE, "--port takes 0 to 65535");
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        Path directory = Files.createTempDirectory("bench-scale-");
        try (ScaleCluster cluster = new ScaleCluster(directory, nodes, port)) {
            out.printf("%d nodes at %s%n%n", nodes, cluster.url());
            measure(new ScaleRun(cluster, partitions, out), out);
            return 0;
        } catch (IOException | StartException e) {
            System.err.println("bin/bench-scale: " + e.getMessage());
            return 1;
        } finally {
            Workspace.delete(directory);
        }
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new CommandLine.ParameterException(
                    new CommandLine(new ScaleCommand()), otherwise);
        }
    }

    private void measure(ScaleRun run, PrintWriter out) throws IOException, InterruptedException {
        run.grow(Math.min(baseline, groups) - (long) rounds * partitions);
        run.changes("warm-up", rounds);
        run.idle(IDLE_SECONDS);
        ScaleTables.Times small = run.changes("changes", rounds);
        run.grow(groups);
        run.archive();
        run.idle(IDLE_SECONDS);
        ScaleTables.Times large = run.changes("changes", rounds);
        run.listings(pages);
        run.backup();
        if (holdSeconds > 0) {
            run.idle(holdSeconds);
        }
        run.loseNode(true);
        run.takeover();
        run.archive();
        run.heap();
        out.printf(
                Locale.ROOT,
                "%nAt the larger size CreateTable takes %.2f times as long, a split %.2f times, and its record %.2f times.%n",
                large.createMillis() / small.createMillis(),
                large.splitMillis() / small.splitMillis(),
                large.recordMillis() / small.recordMillis());
    }
}
