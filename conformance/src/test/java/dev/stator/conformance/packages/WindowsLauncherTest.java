package dev.stator.conformance.packages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.conformance.clients.Installed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs stator.cmd under Wine. A batch file stands in for Java, and prints its arguments. */
@Tag("soak")
@Execution(ExecutionMode.SAME_THREAD)
class WindowsLauncherTest {
    private static final String HOME = "C:\\My Programs (x86)";
    private static final Pattern HEAP_FLAG =
            Pattern.compile("-XX:(MaxRAMPercentage|ErgoHeapSizeLimit)=\\S+");
    private static final int JAVA_EXIT_CODE = 7;

    @TempDir static Path directory;

    private record Result(int exitCode, String output) {}

    @BeforeAll
    static void install() throws Exception {
        Installed.require(Installed.works(directory, "wine", "--version"), "Wine is not installed");
        Files.createDirectory(directory.resolve("wine"));
        assertThat(run(Map.of(), "wineserver", "--persistent=60").exitCode()).isZero();
        Result boot = run(Map.of(), "wine", "wineboot");
        assertThat(boot.exitCode()).as(boot.output()).isZero();
        Path home = directory.resolve("wine/drive_c/My Programs (x86)");
        Files.copy(
                Path.of("../packaging/stator.cmd"),
                Files.createDirectories(home.resolve("bin")).resolve("stator.cmd"));
        for (String version : List.of("17.0.9", "25.0.3", "26-ea")) {
            Files.writeString(
                    Files.createDirectories(home.resolve(version + "/bin")).resolve("java.cmd"),
                    """
                    @echo off
                    echo openjdk %s+9 %%*
                    exit %d
                    """
                            .formatted(version, JAVA_EXIT_CODE));
        }
        Files.writeString(directory.resolve("memory.yaml"), "port: 8000\ninMemory: true # fast\n");
        Files.writeString(directory.resolve("disk.yaml"), "# inMemory: true\ninMemory: false\n");
    }

    /** Ends only the server of this test's WINEPREFIX. */
    @AfterAll
    static void stopWine() throws Exception {
        if (Files.exists(directory.resolve("wine"))) {
            run(Map.of(), "wineserver", "--kill");
            run(Map.of(), "wineserver", "--wait");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', start",
        "'', '', node",
        "'', '', -inMemory",
        "4g, '', start --in-memory",
        "512MiB, '', node",
        "33%, '', start",
        "1m, '', start",
        "9999999G, '', node",
        "101%, '', start",
        "2gb, '', start",
        "much, '', start",
        "0g, '', start",
        "512, '', start",
        "4g, -Xmx1g, start",
        "1g, '', start --config=memory.yaml",
        "1g, '', start --config disk.yaml",
        "1g, '', start --config memory.yaml --data-dir data"
    })
    void theHeapIsThatOfOtherSystems(String memory, String options, String line) throws Exception {
        var variables = Map.of("STATOR_MEMORY", memory, "STATOR_JAVA_OPTS", options);
        Result posix =
                run(
                        variables,
                        "sh",
                        "-c",
                        ". \"$0\"; heap_of " + line + "; echo \"$heap\"",
                        Path.of("../bin/programs").toAbsolutePath().toString());

        String output = stator(variables, line).output();

        assertThat(output)
                .startsWith("openjdk")
                .contains(options)
                .endsWith("stator-server.jar\" " + line);
        assertThat(
                        HEAP_FLAG
                                .matcher(output)
                                .results()
                                .map(MatchResult::group)
                                .collect(Collectors.joining(" ")))
                .isEqualTo(posix.output());
    }

    @ParameterizedTest
    @CsvSource({
        "start --stop-on-eof --in-memory, Serial",
        "start --config memory.yaml --seed-each-account, Serial",
        "start --in-memory, G1",
        "start --stop-on-eof, G1"
    })
    void onlyAServerForTestsHasTheSerialCollector(String line, String collector) throws Exception {
        assertThat(stator(Map.of(), line).output()).containsOnlyOnce("-XX:+Use" + collector + "GC");
    }

    @ParameterizedTest
    @CsvSource({"tools, export", "tools, help admin", "server, check"})
    void argumentsArriveUnchanged(String module, String command) throws Exception {
        String line = command + " \"{\\\"a\\\": [\\\"f(*)!\\\", 1]}\" \"\" \"a < b & c\"";

        Result result = stator(Map.of(), line);

        assertThat(result.output()).startsWith("openjdk").endsWith(module + ".jar\" " + line);
        assertThat(result.exitCode()).isEqualTo(JAVA_EXIT_CODE);
    }

    @ParameterizedTest
    @CsvSource({
        "STATOR_JAVA_HOME, 26-ea, 25.0.3, 7, openjdk 26",
        "STATOR_JAVA_HOME, 17.0.9, 25.0.3, 2, holds no Java 25",
        "STATOR_JAVA_HOME, missing, 25.0.3, 2, holds no Java 25",
        "JAVA_HOME, 26-ea, 25.0.3, 7, openjdk 26",
        "JAVA_HOME, 17.0.9, 25.0.3, 7, openjdk 25",
        "JAVA_HOME, missing, 17.0.9, 1, no Java 25 found"
    })
    void javaMustBeNewEnough(
            String variable, String named, String onPath, int exitCode, String said)
            throws Exception {
        Result result =
                stator(
                        Map.of(
                                variable,
                                HOME + "\\" + named,
                                "WINEPATH",
                                HOME + "\\" + onPath + "\\bin"),
                        "start");

        assertThat(result.output()).contains(said);
        assertThat(result.exitCode()).isEqualTo(exitCode);
    }

    /** The line goes through a file, because Wine would quote the arguments of a command. */
    private static Result stator(Map<String, String> variables, String line) throws Exception {
        Files.writeString(
                directory.resolve("typed.cmd"),
                "@\"" + HOME + "\\bin\\stator.cmd\" " + line + "\r\n");
        return run(variables, "wine", "cmd", "/c", "typed.cmd");
    }

    private static Result run(Map<String, String> variables, String... command) throws Exception {
        Path log = Files.createTempFile(directory, "output", ".log");
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().retainAll(List.of("PATH"));
        environment.put("HOME", directory.toString());
        environment.put("WINEPREFIX", directory.resolve("wine").toString());
        environment.put("WINEPATH", HOME + "\\25.0.3\\bin");
        environment.put("WINEDEBUG", "-all");
        environment.put("WINEDLLOVERRIDES", "mscoree,mshtml="); // Wine would download them.
        environment.putAll(variables);
        environment.values().removeIf(String::isEmpty); // cmd has no empty variables.
        Process process = builder.start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES)).as("%s ends", command[0]).isTrue();
            return new Result(process.exitValue(), Files.readString(log).strip());
        } finally {
            process.destroyForcibly();
        }
    }
}
