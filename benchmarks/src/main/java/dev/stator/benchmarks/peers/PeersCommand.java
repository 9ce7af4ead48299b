package dev.stator.benchmarks.peers;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.stator.tools.load.BenchException;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/** Reads the command line, compares the systems at each size, and prints the reports. */
public final class PeersCommand {
    private static final int FAILED = 1;
    private static final int USAGE = 2;

    private final PrintStream out;
    private final PrintStream errors;
    private final Map<String, String> environment;
    private final PeersOptions options = new PeersOptions();
    private final Map<SystemKind, Programs.Program> programs = new EnumMap<>(SystemKind.class);

    private @Nullable StatorCluster stator;

    /** Set by Ctrl-C. What fails afterwards fails for that reason, and is not reported. */
    private volatile boolean isStopped;

    /**
     * @param environment BENCH_ROOT is the checkout of Stator; PATH and their own variables lead to
     *     the peers
     */
    public PeersCommand(PrintStream out, PrintStream errors, Map<String, String> environment) {
        this.out = out;
        this.errors = errors;
        this.environment = environment;
    }

    /** Returns the exit code. */
    public int execute(List<String> arguments) {
        CommandLine commandLine = new CommandLine(options.spec());
        commandLine.setOut(new PrintWriter(out, true, UTF_8));
        commandLine.setErr(new PrintWriter(errors, true, UTF_8));
        commandLine.setExecutionStrategy(this::measure);
        return commandLine.execute(arguments.toArray(new String[0]));
    }

    private int measure(ParseResult parsed) {
        Integer help = CommandLine.executeHelpRequest(parsed);
        if (help != null) {
            return help;
        }
        PeersPlan plan;
        PeersPlan.Size size;
        try {
            plan = options.plan();
            size = options.size();
        } catch (IllegalArgumentException e) {
            note("bench-peers: " + e.getMessage());
            return USAGE;
        }
        try {
            return compare(plan, size) ? 0 : FAILED;
        } catch (BenchException e) {
            note("bench-peers: " + e.getMessage());
        } catch (IOException e) {
            note("bench-peers: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return FAILED;
    }

    private void note(String line) {
        if (!isStopped) {
            errors.println(line);
        }
    }

    private boolean compare(PeersPlan plan, PeersPlan.Size size)
            throws IOException, InterruptedException, BenchException {
        Path root = Path.of(environment.getOrDefault("BENCH_ROOT", ".")).toAbsolutePath();
        for (SystemKind kind : plan.kinds()) {
            programs.put(
                    kind, new Programs(root, environment, this::note).of(kind, options.baseline()));
        }
        // The driver logs every connection, and every member that is not up yet.
        if (LoggerFactory.getLogger("org.mongodb.driver") instanceof Logger driver) {
            driver.setLevel(Level.OFF);
        }
        // gRPC logs what it finds out about the platform.
        java.util.logging.Logger.getLogger("").setLevel(java.util.logging.Level.WARNING);
        try (Workspace workspace = new Workspace(options.directory())) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(workspace)));
            return new PeerComparison(plan, size, workspace, this::note, this::report)
                    .run(this::database);
        }
    }

    private void report(String line) {
        if (!isStopped) {
            out.println(line);
        }
    }

    private void stop(Workspace workspace) {
        isStopped = true;
        workspace.closeOnExit();
    }

    private Database database(SystemKind kind, MemberProcesses members, PeersPlan.Size size) {
        Programs.Program program = Objects.requireNonNull(programs.get(kind));
        return switch (kind) {
            case STATOR -> {
                stator = new StatorCluster(program, members, size, true);
                yield stator;
            }
            case STATOR_ROUTED -> Objects.requireNonNull(stator).routed();
            case BASELINE -> new StatorCluster(program, members, size, false);
            case POSTGRESQL -> new PostgresCluster(program, members, size);
            case VALKEY -> new ValkeyCluster(program, members, size);
            case ETCD -> new EtcdCluster(program, members, size);
            case MONGODB -> new MongoCluster(program, members, size);
        };
    }
}
