package dev.stator.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramTest {
    @TempDir private Path directory;

    @Test
    void theServerGetsTheOptionsOfTheTestsExceptThoseThatWouldStopIt() {
        Map<String, String> environment = new HashMap<>();
        environment.put(
                "JAVA_TOOL_OPTIONS",
                "-XX:+UseSerialGC -Xmx1g -Xshare:off -javaagent:a.jar=b -Da=-Xshare:on");
        Program.removeConflictingOptions(environment);
        assertThat(environment).containsOnlyKeys("JAVA_TOOL_OPTIONS");
        assertThat(environment.get("JAVA_TOOL_OPTIONS"))
                .isEqualToNormalizingWhitespace("-Xmx1g -Da=-Xshare:on");
    }

    @Test
    void usesTheBundledJavaAndItsCacheOnlyIfItRuns() throws IOException {
        Path java = Files.createDirectories(directory.resolve("runtime/bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\n");
        assertThat(Program.command(directory, Program.TUNING))
                .startsWith(java.toString())
                .contains("-XX:-AOTAdapterCaching");
        for (String broken : List.of("#!/bin/sh\nexit 1\n", "#!/missing/loader\n")) {
            Files.writeString(java, broken);
            assertThat(Program.command(directory, Program.TUNING))
                    .startsWith(InstalledJava.find().toString())
                    .noneMatch(argument -> argument.startsWith("-XX:AOTCache"));
        }
    }

    @Test
    void theServerHasTheFlagsOfItsOwnCommand() throws IOException {
        assertThat(Files.readString(Path.of("../../bin/programs")))
                .contains("tuning=${STATOR_JAVA_OPTS:-" + Program.TUNING + "$(large_pages)}")
                .contains("tuning=${STATOR_JAVA_OPTS:-" + Program.TUNING_FOR_TESTS + "}")
                .contains("no_cached_code='" + Program.NO_CACHED_CODE + "'")
                .contains("jvm_flags='" + Program.JVM_FLAGS + "'");
    }

    @Test
    void windowsRunsTheSameProgramForEachSubcommand() throws IOException {
        Matcher tools =
                Pattern.compile("\\n +(\\w+ \\| .*)\\) module=tools")
                        .matcher(Files.readString(Path.of("../../bin/programs")));
        assertThat(tools.find()).isTrue();
        assertThat(Files.readString(Path.of("../../packaging/stator.cmd")))
                .contains("in (" + tools.group(1).replace(" | ", " ") + ")");
    }
}
