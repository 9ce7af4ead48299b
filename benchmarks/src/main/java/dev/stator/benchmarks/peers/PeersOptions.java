package dev.stator.benchmarks.peers;

import dev.stator.tools.load.TableSpec;
import dev.stator.tools.load.ValueText;
import dev.stator.tools.load.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The command line of bin/bench-peers. A wrong value is an IllegalArgumentException. */
final class PeersOptions {
    private static final int SECONDS_MAX = 86_400;
    private static final int ROUNDS_MAX = 1_000;
    private static final int CONNECTIONS_MAX = 4_096;

    /** The smallest cache that MongoDB takes. */
    private static final int MEMORY_MEBIBYTES_MIN = 256;

    private static final int MEMORY_MEBIBYTES_MAX = 1 << 20;

    private final CommandSpec spec =
            CommandSpec.create().name("bin/bench-peers").mixinStandardHelpOptions(true);
    private final OptionSpec systems =
            option(
                    "--systems",
                    "LIST",
                    "Which take part, of stator, stator-routed (its cluster, with a client that asks the leaders), baseline, postgresql, valkey, etcd and mongodb.",
                    "stator,stator-routed,postgresql,valkey,etcd,mongodb");
    private final OptionSpec keys =
            option(
                    "--keys",
                    "LIST",
                    "Sizes that the table grows through. Each is measured before the next is loaded.",
                    "3000,2000000");
    private final OptionSpec workload =
            option(
                    "--workload",
                    "LIST",
                    "Of write, get, get-eventual, update (uniform keys) and a, b, c (YCSB, Zipfian keys). For Stator also transact, and at the smallest size query and write-indexed.",
                    "write,get,a,b");
    private final OptionSpec itemBytes = option("--item-bytes", "N", "Size of an item.", "900");
    private final OptionSpec values =
            option(
                    "--values",
                    "KIND",
                    "What items hold: words, which compress as JSON does, or random.",
                    "words");
    private final OptionSpec connections =
            option("--connections", "N", "Requests under way at a time.", "32");
    private final OptionSpec memory =
            option(
                    "--memory",
                    "MIB",
                    "Memory of each process of Stator and Valkey, and cache of each of MongoDB. PostgreSQL gets half as shared buffers. etcd uses the page cache.",
                    "2048");
    private final OptionSpec warmUp =
            option(
                    "--warm-up",
                    "S",
                    "Longest warm-up of a system; a quarter of that before each workload. It ends when the JIT compilers take under 5 %% of the servers' time.",
                    "180");
    private final OptionSpec duration = option("--duration", "S", "Seconds of each turn.", "4");
    private final OptionSpec rounds =
            option("--rounds", "N", "Turns of each system and workload.", "3");
    private final OptionSpec loadLimit =
            option(
                    "--load-limit",
                    "S",
                    "A system whose load takes longer is left out from that size on.",
                    "600");
    private final OptionSpec settle =
            option(
                    "--settle",
                    "S",
                    "Longest wait for background work after a turn; four times that after a load or warm-up.",
                    "15");
    private final OptionSpec directory =
            OptionSpec.builder("--dir")
                    .type(Path.class)
                    .paramLabel("DIR")
                    .description(
                            "Keep the loaded clusters there, and use those of earlier runs for the largest size. Default: a temporary directory. Under root, PostgreSQL runs as nobody, so all users get the right to enter it.")
                    .build();

    private final OptionSpec baseline =
            OptionSpec.builder("--baseline")
                    .type(Path.class)
                    .paramLabel("PROGRAM")
                    .description("The stator command of another build, for the system baseline.")
                    .build();

    PeersOptions() {
        spec.addOption(baseline);
        spec.addOption(directory);
        spec.usageMessage()
                .sortOptions(false)
                .description(
                        "Three processes of Stator beside three members each of PostgreSQL, Valkey, etcd and MongoDB, all durable on a majority.")
                .footer(
                        "",
                        "The variables POSTGRESQL, VALKEY_SERVER, ETCD and MONGOD name the servers' programs.",
                        "Without them they are fetched from conda-forge by micromamba, unless the PATH has",
                        "valkey-server, etcd or mongod.",
                        "",
                        "With PEERS=\"dynoxide dynalite bare\", or some of these, it compares stator start",
                        "with them instead, and takes the options of stator bench.",
                        "",
                        "Exit codes: 0 done, also without a peer that cannot hold a size; 1 failed;",
                        "2 wrong flags.");
    }

    private OptionSpec option(String name, String label, String description, String value) {
        OptionSpec option =
                OptionSpec.builder(name)
                        .type(String.class)
                        .paramLabel(label)
                        .description(description + " Default: " + value + ".")
                        .defaultValue(value)
                        .build();
        spec.addOption(option);
        return option;
    }

    CommandSpec spec() {
        return spec;
    }

    Optional<Path> directory() {
        return Optional.ofNullable(directory.getValue());
    }

    Optional<Path> baseline() {
        return Optional.ofNullable(baseline.getValue());
    }

    PeersPlan plan() {
        List<SystemKind> kinds = list(systems).stream().map(SystemKind::of).sorted().toList();
        if (kinds.contains(SystemKind.BASELINE) != baseline().isPresent()) {
            throw new IllegalArgumentException(
                    "--baseline and the system baseline need each other");
        }
        if (kinds.contains(SystemKind.STATOR_ROUTED) && !kinds.contains(SystemKind.STATOR)) {
            throw new IllegalArgumentException("the system stator-routed needs stator");
        }
        return new PeersPlan(
                kinds,
                keys(),
                list(workload).stream().map(PeersOptions::workload).toList(),
                new PeersPlan.Timing(
                        seconds(warmUp, 0),
                        seconds(duration, 1),
                        number(rounds, 1, ROUNDS_MAX),
                        seconds(loadLimit, 1),
                        seconds(settle, 0)));
    }

    private List<Long> keys() {
        return list(keys).stream()
                .map(count -> (long) number(keys, count, 1, Integer.MAX_VALUE))
                .distinct()
                .sorted()
                .toList();
    }

    PeersPlan.Size size() {
        return new PeersPlan.Size(
                keys().getLast(),
                number(itemBytes, TableSpec.ITEM_BYTES_MIN, TableSpec.ITEM_BYTES_MAX),
                ValueText.of(values.getValue()),
                number(connections, 1, CONNECTIONS_MAX),
                number(memory, MEMORY_MEBIBYTES_MIN, MEMORY_MEBIBYTES_MAX));
    }

    private static Workload workload(String label) {
        return Workload.of(label)
                .orElseThrow(
                        () -> new IllegalArgumentException("there is no workload '" + label + "'"));
    }

    private static List<String> list(OptionSpec option) {
        return Arrays.stream(option.<String>getValue().split(",", -1)).distinct().toList();
    }

    private static Duration seconds(OptionSpec option, int min) {
        return Duration.ofSeconds(number(option, min, SECONDS_MAX));
    }

    private static int number(OptionSpec option, int min, int max) {
        return number(option, option.getValue(), min, max);
    }

    private static int number(OptionSpec option, String text, int min, int max) {
        long value = text.matches("[0-9]{1,10}") ? Long.parseLong(text) : -1;
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    option.longestName()
                            + " takes a number from "
                            + min
                            + " to "
                            + max
                            + ", not '"
                            + text
                            + "'");
        }
        return (int) value;
    }
}
