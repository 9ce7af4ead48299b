package dev.stator.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({
        "Linux, amd64, false, linux-x64, a.so java server.aot",
        "Linux, aarch64, false, linux-arm64, aarch64.so java server.aot",
        "Linux, aarch64, false, linux-x64, aarch64.so",
        "Linux, amd64, true, linux-x64, a.so a-musl.so",
        "Linux, amd64, false, '', a.so",
        "Mac OS X, x86_64, false, linux-x64, a.dylib",
        "Windows 11, amd64, false, linux-x64, a.dll"
    })
    void unpacksOnlyWhatThePlatformUses(
            String system, String processor, boolean usesMusl, String bundled, String expected)
            throws IOException {
        List<String> entries =
                List.of(
                        "lib/a.jar",
                        "lib/native/a.so",
                        "lib/native/a-musl.so",
                        "lib/native/aarch64.so",
                        "lib/native/a.dylib",
                        "lib/native/a.dll",
                        "runtime/bin/java",
                        "lib/server.aot");
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            for (String entry : entries) {
                zip.putNextEntry(new ZipEntry(entry));
            }
        }
        Platform platform = Platform.of(system, processor, usesMusl);
        Path program = directory.resolve("program");
        Program.unpack(
                new ByteArrayInputStream(archive.toByteArray()),
                program,
                FileTime.fromMillis(0),
                entry -> Program.isNeeded(entry, platform, bundled));
        assertThat(
                        entries.stream()
                                .map(program::resolve)
                                .filter(Files::exists)
                                .map(file -> file.getFileName().toString()))
                .containsExactly(("a.jar " + expected).split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource({"lib/a.jar, true", "lib/a.jar, false", "contents, true", "contents, false"})
    void repairsAFileThatIsMissingOrCutShort(String name, boolean isDeleted) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            zip.putNextEntry(new ZipEntry("lib/a.jar"));
            zip.write('a');
        }
        Path program = directory.resolve("program");
        FileTime time = FileTime.fromMillis(0);
        Program.unpack(new ByteArrayInputStream(archive.toByteArray()), program, time, it -> true);
        assertThat(Program.isWhole(program)).isTrue();
        if (isDeleted) {
            Files.delete(program.resolve(name));
        } else {
            Files.writeString(program.resolve(name), "");
        }
        assertThat(Program.isWhole(program)).isFalse();

        Program.unpack(new ByteArrayInputStream(archive.toByteArray()), program, time, it -> true);

        assertThat(Program.isWhole(program)).isTrue();
        assertThat(program.resolve("lib/a.jar")).hasContent("a");
        assertThat(Files.getLastModifiedTime(program.resolve("lib/a.jar"))).isEqualTo(time);
        assertThat(directory.toFile().list()).containsExactly("program");
    }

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
        assertThat(java.toFile().setExecutable(true)).isTrue();
        assertThat(Program.command(directory))
                .startsWith(java.toString())
                .contains("-XX:-AOTAdapterCaching");
        for (String broken : List.of("#!/bin/sh\nexit 1\n", "#!/missing/loader\n")) {
            Files.writeString(java, broken);
            assertThat(Program.command(directory))
                    .startsWith(InstalledJava.find().toString())
                    .noneMatch(argument -> argument.startsWith("-XX:AOTCache"));
        }
    }

    @Test
    void theServerHasTheFlagsOfItsOwnCommand() throws IOException {
        assertThat(Files.readString(Path.of("../../bin/programs")))
                .contains("tuning=${STATOR_JAVA_OPTS:-" + Program.TUNING + "$(large_pages)}")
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
