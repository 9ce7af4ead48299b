package dev.stator.server.cli;

import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.SeedConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.launch.ServerLauncher;
import dev.stator.server.launch.StartException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;

/** {@code stator start}: the embedded cluster. */
final class StartCommand implements Callable<Integer> {
    private final ServerLauncher launcher;
    private final Console console;

    private final SettingFlags flags = new SettingFlags(Setting.of(Setting.Command.START));

    StartCommand(ServerLauncher launcher, Console console) {
        this.launcher = launcher;
        this.console = console;
    }

    CommandSpec spec() {
        CommandSpec spec = SharedOptions.withHelp(CommandSpec.wrapWithoutInspection(this));
        flags.addTo(spec.name("start"));
        String keys =
                Setting.of(Setting.Command.START).stream()
                        .map(Setting::key)
                        .filter(key -> !key.isEmpty())
                        .collect(Collectors.joining(", "));
        spec.usageMessage()
                .header("Runs a whole cluster in this process.", "")
                .description(
                        "Three storage nodes in the zones a, b and c, a request router, MemDS and"
                                + " auto-admin, all in one process. A write is answered when it is on"
                                + " disk in two of the three zones, so the process may be killed at any"
                                + " time. Ctrl-C stops it.")
                .footer(
                        "",
                        "Flags win over the configuration file, whose keys are " + keys + ":",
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
        Settings given = flags.given();
        LogSetup.setLevel(given.get(Setting.START_LOG_LEVEL));
        ConfigFile file =
                given.get(Setting.START_CONFIG).map(ConfigFile::read).orElseGet(ConfigFile::empty);
        EmbeddedConfig read =
                file.embedded(given).withSeed(given.get(Setting.SEED).map(this::seedAt));
        return ServerRun.run(
                        () -> launcher.start(read),
                        server ->
                                Announcement.embedded(read, server).forEach(console.out()::println),
                        console)
                .number();
    }

    private SeedConfig seedAt(Path path) {
        return new SeedConfig(path, line -> console.note("seed: " + line));
    }
}
