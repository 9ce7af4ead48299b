package dev.stator.tools.cli;

import dev.stator.tools.poweroff.PowerOffPlan;
import dev.stator.tools.poweroff.PowerOffResult;
import dev.stator.tools.poweroff.PowerOffRun;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** {@code stator poweroff-test}. */
final class PowerOffCommand implements Callable<Integer> {
    private static final int SEEDS = 1_000_000;

    /** The highest value of the key zoneRoundTrip. */
    private static final int ROUND_TRIP_MILLIS_MAX = 200;

    private final PrintStream out;
    private final CommandSpec spec;
    private final OptionSpec cuts =
            OptionSpec.builder("--cuts")
                    .type(Integer.class)
                    .paramLabel("N")
                    .defaultValue("20")
                    .description("The number of power cuts.")
                    .build();
    private final OptionSpec seed =
            Flags.option(
                    "--seed",
                    Long.class,
                    "N",
                    "The seed of the faults and the load. Default: a random one.");
    private final OptionSpec roundTrip =
            OptionSpec.builder("--round-trip")
                    .type(Integer.class)
                    .paramLabel("MILLIS")
                    .defaultValue("0")
                    .description(
                            "Delay the messages between nodes to this round trip, from 0 to 200, as if the zones were regions. The nodes get it as their zoneRoundTrip.")
                    .build();
    private final ClusterDirectory directory = new ClusterDirectory();
    private final OptionSpec omitLogSync =
            Flags.flag(
                    "--omit-log-sync",
                    "Let the nodes acknowledge writes without a sync, to confirm that the test detects it.");

    PowerOffCommand(PrintStream out) {
        this.out = out;
        spec = CommandSpec.wrapWithoutInspection(this).name("poweroff-test");
    }

    CommandSpec spec() {
        spec.mixinStandardHelpOptions(true)
                .addOption(cuts)
                .addOption(seed)
                .addOption(roundTrip)
                .addOption(directory.option())
                .addOption(omitLogSync);
        spec.usageMessage()
                .description(
                        "It starts three nodes on this machine, at addresses in 127.0.0.0/8. It cuts the power of one, two or all of them, so that they lose what they have not synced. It also pauses nodes and cuts their network. Meanwhile nodes join, are drained and lose their disks, and partitions split.",
                        "It checks that every acknowledged write is kept, histories are linearizable, transactions are atomic and items expire. Replicas, a global index and a stream must match the table, and the cluster must become healthy.")
                .exitCodeList(ExitCodes.of("Nothing was found.", "A fault was found."));
        return spec;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        directory.check(spec.commandLine());
        if (cuts.<Integer>getValue() < 1) {
            throw new ParameterException(spec.commandLine(), "--cuts is at least 1");
        }
        int roundTripMillis = roundTrip.getValue();
        if (roundTripMillis < 0 || roundTripMillis > ROUND_TRIP_MILLIS_MAX) {
            throw new ParameterException(
                    spec.commandLine(), "--round-trip is from 0 to " + ROUND_TRIP_MILLIS_MAX);
        }
        List<String> program = ClusterDirectory.preparedProgram();
        Path used = directory.choose("stator-poweroff-");
        Long chosen = seed.getValue();
        PowerOffPlan plan =
                new PowerOffPlan(
                        program,
                        used,
                        chosen == null ? ThreadLocalRandom.current().nextInt(SEEDS) : chosen,
                        cuts.getValue(),
                        !omitLogSync.<Boolean>getValue(),
                        roundTripMillis);
        out.println("seed " + plan.seed() + ", data and logs in " + used);
        long begun = System.nanoTime();
        PowerOffResult result =
                PowerOffRun.run(
                        plan,
                        line ->
                                out.printf(
                                        "%7.1f s  %s%n", (System.nanoTime() - begun) / 1e9, line));
        out.println(result.coverage().summary());
        out.printf(
                "seed %d: %d power cuts of %d nodes together, %d calls checked, %d histories undecided: %s%n",
                plan.seed(),
                result.cuts(),
                result.nodesCut(),
                result.calls(),
                result.undecided(),
                result.violation().orElse("all is right"));
        if (result.violation().isPresent()) {
            return ToolsCommand.FAILED;
        }
        directory.deleteIfTemporary(used);
        return ToolsCommand.OK;
    }
}
