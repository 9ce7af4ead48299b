package dev.stator.benchmarks;

import dev.stator.benchmarks.metadata.MemDsCommand;
import dev.stator.benchmarks.micro.MicroCommand;
import dev.stator.benchmarks.peers.LatencyCommand;
import dev.stator.benchmarks.peers.PeersCommand;
import dev.stator.benchmarks.peers.TestServersCommand;
import dev.stator.benchmarks.peers.VectorsCommand;
import dev.stator.benchmarks.replicated.ArchiverCommand;
import dev.stator.benchmarks.replicated.StorageCommand;
import dev.stator.benchmarks.scale.ScaleCommand;
import java.util.List;
import picocli.CommandLine;

/** The entry point of bin/microbench and the scripts bin/bench-*. */
public final class Main {
    private static final int USAGE = 2;

    private Main() {}

    /** Ends the process with the exit code of the program that the first argument names. */
    public static void main(String[] arguments) {
        List<String> all = List.of(arguments);
        String program = all.isEmpty() ? "" : all.getFirst();
        List<String> rest = all.isEmpty() ? all : all.subList(1, all.size());
        System.exit(
                switch (program) {
                    case "micro" -> MicroCommand.execute(rest, System.err);
                    case "storage" -> new StorageCommand(System.out, System.err).execute(rest);
                    case "memds" -> new MemDsCommand(System.out, System.err).execute(rest);
                    case "peers" ->
                            new PeersCommand(System.out, System.err, System.getenv()).execute(rest);
                    case "latency" ->
                            new LatencyCommand(System.out, System.err, System.getenv())
                                    .execute(rest);
                    case "scale" ->
                            new CommandLine(new ScaleCommand())
                                    .execute(rest.toArray(String[]::new));
                    case "archiver" ->
                            new CommandLine(new ArchiverCommand())
                                    .execute(rest.toArray(String[]::new));
                    case "tests" ->
                            new CommandLine(new TestServersCommand())
                                    .execute(rest.toArray(String[]::new));
                    case "vectors" ->
                            new CommandLine(new VectorsCommand())
                                    .execute(rest.toArray(String[]::new));
                    default -> {
                        System.err.println(
                                "usage: micro | storage | memds | archiver | peers | latency | scale | tests | vectors [ARGUMENT...]");
                        yield USAGE;
                    }
                });
    }
}
