package dev.stator.server.cli;

import dev.stator.server.config.ConfigException;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.EnvironmentVariable;
import dev.stator.server.config.SeedConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.launch.ServerLauncher;
import dev.stator.server.startup.launch.StartException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.slf4j.event.Level;
import picocli.CommandLine.Model.CommandSpec;

/**
 * {@code stator test-host}: runs in-memory clusters for the tests of another process, which starts
 * this one and sends it one command a line. It exits at the end of its standard input, so it never
 * outlives the tests.
 *
 * <ul>
 *   <li>{@code start}, with flags such as {@code --regions=NAMES} that each follow a tab, is
 *       answered by {@code started URL} or {@code failed REASON}.
 *   <li>{@code stop URL} is answered by {@code stopped URL}, even if no cluster has that URL.
 * </ul>
 */
final class TestHostCommand implements Callable<Integer> {
    private static final List<Setting<?>> OF_A_CLUSTER =
            List.of(Setting.REGIONS, Setting.LAMBDA_ENDPOINT, Setting.SEED);
    private static final String STOP = "stop ";

    private final ServerLauncher launcher;
    private final Console console;
    private final SettingFlags flags =
            new SettingFlags(List.of(Setting.ALLOWED_ORIGINS, Setting.ALLOWED_HOSTS));
    private final Map<String, RunningServer> running = new HashMap<>();

    TestHostCommand(ServerLauncher launcher, Console console) {
        this.launcher = launcher;
        this.console = console;
    }

    CommandSpec spec() {
        CommandSpec spec = flags.addTo(CommandSpec.wrapWithoutInspection(this).name("test-host"));
        spec.usageMessage().hidden(true);
        return spec;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        LogSetup.setLevel(Level.WARN);
        GarbageBound.start();
        BufferedReader commands =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            console.out().println(answer(line));
            console.out().flush();
        }
        running.values().forEach(RunningServer::close);
        return ExitCode.OK.number();
    }

    private String answer(String line) throws InterruptedException {
        List<String> words = List.of(line.split("\t", -1));
        if (words.getFirst().equals("start")) {
            try {
                return start(settingsOf(words.subList(1, words.size())));
            } catch (ConfigException e) {
                return "failed " + e.line();
            }
        }
        if (line.startsWith(STOP)) {
            String url = line.substring(STOP.length());
            RunningServer server = running.remove(url);
            if (server != null) {
                server.close();
            }
            return "stopped " + url;
        }
        return "failed no such command: " + line;
    }

    private Settings settingsOf(List<String> words) {
        Settings settings = EnvironmentVariable.withFaultSeed(flags.given());
        for (String word : words) {
            String[] parts = word.split("=", 2);
            Setting<?> setting =
                    OF_A_CLUSTER.stream()
                            .filter(each -> parts.length == 2 && each.flag().equals(parts[0]))
                            .findFirst()
                            .orElseThrow(() -> new ConfigException("no such flag: " + word));
            settings = settings.with(setting, parts[1]);
        }
        return settings;
    }

    private String start(Settings given) throws InterruptedException {
        Settings settings =
                given.with(Setting.HOST, "127.0.0.1")
                        .with(Setting.PORT, "0")
                        .with(Setting.IN_MEMORY, "true")
                        .with(Setting.SEED_EACH_ACCOUNT, Boolean.toString(given.has(Setting.SEED)));
        Optional<SeedConfig> seed =
                given.get(Setting.SEED).map(path -> new SeedConfig(path, _ -> {}));
        try {
            RunningServer server =
                    launcher.start(ConfigFile.empty().embedded(settings).withSeed(seed));
            String url = "http://127.0.0.1:" + server.httpAddress().getPort();
            running.put(url, server);
            return "started " + url;
        } catch (StartException e) {
            String line = FailureLine.of(e.failure(), new PortHolder(Path.of("/proc"))).text();
            return "failed " + line.replaceAll("\\R", " ");
        }
    }
}
