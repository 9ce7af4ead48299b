package dev.stator.server.cli;

import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.EnvironmentVariable;
import dev.stator.server.config.SeedConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.launch.ServerLauncher;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailure;
import java.nio.file.Path;
import java.util.concurrent.Callable;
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
        spec.usageMessage()
                .description(
                        "The process runs three storage nodes, in the zones a, b and c. A write is acknowledged once two of them have it on disk, so you may kill the process at any time. All three use the same disk. Ctrl-C stops it.")
                .footer(
                        SettingFlags.keysOf(Setting.Command.START),
                        "A configuration file:",
                        "  port: 8000",
                        "  dataDir: /var/lib/stator",
                        "  credentials:                    # without this key, every access key is accepted",
                        "    - {accessKeyId: AKIDEXAMPLE, secretAccessKey: choose-your-own}",
                        "  tls: {certificate: cert.pem, key: key.pem}",
                        "  metrics: 10.0.0.1:9464          # Prometheus scrapes /metrics here",
                        "The flags of DynamoDB Local work too: -inMemory, -port, -dbPath (as --data-dir) and -cors (as --allowed-origins). -sharedDb, -delayTransientStatuses, -optimizeDbBeforeStartup and -disableTelemetry have no effect.",
                        "With the command line of DynamoDB Local, GET / answers 400 as it does there. With 'stator start' it answers 200.",
                        "Examples:",
                        "  stator start                             # port 8000, data in ./stator-data",
                        "  stator start --port 0 --in-memory        # a temporary server on a free port",
                        "  stator start --data-dir /var/lib/stator --config /etc/stator.yaml");
        return spec;
    }

    @Override
    public Integer call() throws StartException, InterruptedException {
        Settings given = EnvironmentVariable.withFaultSeed(flags.given());
        LogSetup.setLevel(given.get(Setting.START_LOG_LEVEL));
        ConfigFile file =
                given.get(Setting.START_CONFIG).map(ConfigFile::read).orElseGet(ConfigFile::empty);
        EmbeddedConfig config =
                file.embedded(given).withSeed(given.get(Setting.SEED).map(this::seedAt));
        if (given.get(Setting.SEED_EACH_ACCOUNT)
                && (config.seed().isEmpty() || !config.isInMemory())) {
            throw new StartException(
                    new StartFailure.WrongSetting(
                            "--seed-each-account needs --seed and --in-memory"));
        }
        return ServerLifecycle.run(
                        () -> launcher.start(config),
                        server -> announce(config, server),
                        console,
                        given.get(Setting.STOP_ON_EOF))
                .number();
    }

    private void announce(EmbeddedConfig config, RunningServer server) {
        if (config.settings().get(Setting.JSON)) {
            StartupBanner.warnings(config, server).forEach(console::note);
            console.out().println(StartupBanner.json(config, server));
        } else {
            StartupBanner.embedded(config, server).forEach(console.out()::println);
        }
    }

    private SeedConfig seedAt(Path path) {
        return new SeedConfig(path, line -> console.note("seed: " + line));
    }
}
