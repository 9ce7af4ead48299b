package dev.stator.server.cli;

import dev.stator.server.config.ConfigException;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.launch.ServerLauncher;
import dev.stator.server.startup.launch.StartException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.slf4j.event.Level;
import picocli.CommandLine.Model.CommandSpec;

/**
 * {@code stator test-host}: runs in-memory clusters for the tests of another process, which starts
 * this one and sends it one command a line. It exits at the end of its standard input, so it never
 * outlives the tests.
 *
 * <ul>
 *   <li>{@code start}, alone, with a Lambda endpoint or with {@code --regions=NAMES}, is answered
 *       by {@code started URL} or {@code failed REASON}.
 *   <li>{@code stop URL} is answered by {@code stopped URL}, even if no cluster has that URL.
 * </ul>
 */
final class TestHostCommand implements Callable<Integer> {
    private static final String START = "start ";
    private static final String REGIONS = Setting.REGIONS.flag() + "=";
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
        if (line.equals("start")) {
            return start(flags.given());
        }
        if (line.startsWith(START)) {
            try {
                String rest = line.substring(START.length());
                return start(
                        rest.startsWith(REGIONS)
                                ? flags.given()
                                        .with(Setting.REGIONS, rest.substring(REGIONS.length()))
                                : flags.given().with(Setting.LAMBDA_ENDPOINT, rest));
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

    private String start(Settings given) throws InterruptedException {
        Settings settings =
                given.with(Setting.HOST, "127.0.0.1")
                        .with(Setting.PORT, "0")
                        .with(Setting.IN_MEMORY, "true");
        try {
            RunningServer server = launcher.start(ConfigFile.empty().embedded(settings));
            String url = "http://127.0.0.1:" + server.httpAddress().getPort();
            running.put(url, server);
            return "started " + url;
        } catch (StartException e) {
            return "failed " + e.failure();
        }
    }
}
