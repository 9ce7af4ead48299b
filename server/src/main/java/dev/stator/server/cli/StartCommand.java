package dev.stator.server.cli;

import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.EmbeddedFlags;
import dev.stator.server.config.Folder;
import dev.stator.server.config.SeedConfig;
import dev.stator.server.launch.ServerLauncher;
import dev.stator.server.launch.StartException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** {@code stator start}: the embedded cluster. */
final class StartCommand implements Callable<Integer> {
    private final ServerLauncher launcher;
    private final Console console;

    private final OptionSpec port =
            SharedOptions.option(
                    "--port",
                    Integer.class,
                    "PORT",
                    "Serve clients on this TCP port; 0 takes any free one. Default: "
                            + EmbeddedFlags.DEFAULT_PORT
                            + ".");
    private final OptionSpec host =
            SharedOptions.option(
                    "--host",
                    String.class,
                    "HOST",
                    "Listen on this address. Default: "
                            + EmbeddedFlags.DEFAULT_HOST
                            + ", which is 127.0.0.1 and ::1: only this machine reaches it. With 0.0.0.0 other"
                            + " machines reach it too: configure credentials then.");
    private final OptionSpec dataDir =
            OptionSpec.builder("--data-dir")
                    .type(Path.class)
                    .converters(SharedOptions.converter(Folder.DATA::parse))
                    .paramLabel("DIR")
                    .description(
                            "Keep the data here; made where missing. Default: ./"
                                    + EmbeddedFlags.DEFAULT_DATA_DIR
                                    + ".")
                    .build();
    private final OptionSpec throttling = SharedOptions.throttling();
    private final ScrubOptions scrub = new ScrubOptions();
    private final ArchiveOptions archive = new ArchiveOptions();
    private final OptionSpec inMemory =
            SharedOptions.flag(
                    "--in-memory",
                    "Write nothing to disk. Everything is gone when the process ends: for"
                            + " tests.");
    private final OptionSpec seed =
            SharedOptions.option(
                    "--seed",
                    Path.class,
                    "DIR",
                    "Create the tables of this directory: CreateTable requests, CloudFormation"
                            + " templates, dynamodump folders, NoSQL Workbench models, and"
                            + " files with items named after the tables. Each is loaded once.");
    private final OptionSpec cors = SharedOptions.cors();
    private final OptionSpec asLocal =
            OptionSpec.builder(DynamoDbLocalFlags.AS_LOCAL)
                    .type(boolean.class)
                    .defaultValue("false")
                    .hidden(true)
                    .build();
    private final OptionSpec config = SharedOptions.config(false);
    private final OptionSpec metricsPort = SharedOptions.metricsPort();
    private final OptionSpec logLevel = SharedOptions.logLevel("warn");

    StartCommand(ServerLauncher launcher, Console console) {
        this.launcher = launcher;
        this.console = console;
    }

    CommandSpec spec() {
        CommandSpec spec =
                SharedOptions.withHelp(CommandSpec.wrapWithoutInspection(this))
                        .name("start")
                        .addOption(port)
                        .addOption(host)
                        .addOption(dataDir)
                        .addOption(inMemory)
                        .addOption(seed)
                        .addOption(cors)
                        .addOption(asLocal)
                        .addOption(config)
                        .addOption(metricsPort)
                        .addOption(throttling)
                        .addOption(logLevel);
        scrub.addTo(spec);
        archive.addToStart(spec);
        spec.usageMessage()
                .header("Runs a whole cluster in this process.", "")
                .description(
                        "Three storage nodes in the zones a, b and c, a request router, MemDS and"
                                + " auto-admin, all in one process. A write is answered when it is on"
                                + " disk in two of the three zones, so the process may be killed at any"
                                + " time. Ctrl-C stops it.")
                .footer(
                        "",
                        "Flags win over the configuration file, whose keys are host, port, dataDir,"
                                + " inMemory,",
                        "region, tls, console, metrics, scrubPeriod, scrubRate, archive, archiveEndpoint,",
                        "archiveKeyFile, archiveSpool, archiveSize, bucketStore, buckets, alarmWebhooks, cors,",
                        "throttling, and credentials or credentialsFile:",
                        "",
                        "  port: 8000",
                        "  dataDir: /var/lib/stator        # relative paths start at the file's"
                                + " directory",
                        "  credentials:                    # without any, every access key is"
                                + " accepted",
                        "    - accessKeyId: AKIDEXAMPLE",
                        "      secretAccessKey: choose-your-own",
                        "      account: \"000000000001\"     # whose tables these are; default"
                                + " 123456789012",
                        "  tls: {certificate: cert.pem, key: key.pem}   # speak HTTPS; renewed"
                                + " files are taken while it runs",
                        "  metrics: 10.0.0.1:9464          # where Prometheus finds /metrics",
                        "",
                        "credentialsFile names a file with such a list, which is read again"
                                + " whenever it changes.",
                        "",
                        "The flags of DynamoDB Local work too: -inMemory, -dbPath DIR, -port PORT, -sharedDb, -cors.",
                        "",
                        "Examples:",
                        "  stator start                             port 8000, data in"
                                + " ./stator-data",
                        "  stator start --port 0 --in-memory        a throw-away server on a free"
                                + " port",
                        "  stator start --data-dir /var/lib/stator --config /etc/stator.yaml",
                        "");
        return spec;
    }

    @Override
    public Integer call() throws StartException, InterruptedException {
        LogSetup.setLevel(logLevel.getValue());
        EmbeddedConfig read = readConfig();
        return ServerRun.run(
                        () -> launcher.start(read),
                        server ->
                                Announcement.embedded(read, server).forEach(console.out()::println),
                        console)
                .number();
    }

    private EmbeddedConfig readConfig() {
        boolean withoutDisk = inMemory.getValue();
        EmbeddedFlags flags =
                new EmbeddedFlags(
                        Optional.ofNullable(host.getValue()),
                        Optional.ofNullable(port.getValue()),
                        Optional.ofNullable(dataDir.getValue()),
                        withoutDisk,
                        Optional.ofNullable(metricsPort.getValue()));
        Optional<Path> file = Optional.ofNullable(config.getValue());
        EmbeddedConfig read =
                file.map(ConfigFile::read)
                        .orElseGet(ConfigFile::empty)
                        .withCors(cors.getValue())
                        .embedded(flags);
        return new EmbeddedConfig(
                read.http(),
                read.data(),
                read.access(),
                read.metrics(),
                Optional.<Path>ofNullable(seed.getValue())
                        .map(path -> new SeedConfig(path, line -> console.note("seed: " + line))),
                asLocal.getValue(),
                scrub.over(read.scrub()),
                archive.over(read.archive()).checked(),
                archive.over(read.buckets()),
                Objects.requireNonNullElse(throttling.getValue(), read.throttling()),
                read.alarms());
    }
}
