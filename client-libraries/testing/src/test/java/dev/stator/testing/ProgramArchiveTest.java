package dev.stator.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramArchiveTest {
    private static final String VERSION = "0.1.0-0123456789abcdef-linux-x64";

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
        ProgramArchive.unpack(
                new ByteArrayInputStream(archive.toByteArray()),
                program,
                FileTime.fromMillis(0),
                entry -> ProgramArchive.isNeeded(entry, platform, bundled));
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
        Path program = directory.resolve("program");
        FileTime time = FileTime.fromMillis(0);
        unpack(new ByteArrayInputStream(archive()), program);
        assertThat(ProgramArchive.isWhole(program)).isTrue();
        if (isDeleted) {
            Files.delete(program.resolve(name));
        } else {
            Files.writeString(program.resolve(name), "");
        }
        assertThat(ProgramArchive.isWhole(program)).isFalse();

        unpack(new ByteArrayInputStream(archive()), program);

        assertThat(ProgramArchive.isWhole(program)).isTrue();
        assertThat(program.resolve("lib/a.jar")).hasContent("a");
        assertThat(Files.getLastModifiedTime(program.resolve("lib/a.jar"))).isEqualTo(time);
        assertThat(directory.toFile().list()).containsExactly("program");
    }

    @Test
    void aFailureLeavesNothing() throws IOException {
        InputStream failing =
                new SequenceInputStream(
                        new ByteArrayInputStream(archive(), 0, 50),
                        new InputStream() {
                            @Override
                            public int read() throws IOException {
                                throw new IOException("planted");
                            }

                            @Override
                            public int read(byte[] into, int offset, int length)
                                    throws IOException {
                                return read();
                            }
                        });
        assertThatThrownBy(() -> unpack(failing, directory.resolve("program")))
                .hasMessage("planted");
        assertThat(directory).isEmptyDirectory();

        Path dangling =
                Files.createSymbolicLink(directory.resolve("program"), directory.resolve("gone"));
        assertThatThrownBy(() -> unpack(new ByteArrayInputStream(archive()), dangling))
                .isInstanceOf(IOException.class);
        assertThat(directory.toFile().list()).containsExactly("program");
    }

    @Test
    void ofSeveralProcessesOneRepairs() throws Exception {
        unpack(new ByteArrayInputStream(archive()), directory.resolve(VERSION));
        Files.delete(directory.resolve(VERSION).resolve("lib/a.jar"));
        List<Process> users = new ArrayList<>();
        new UnpackedVersions(directory)
                .exclusively(() -> {
                    for (int i = 0; i < 3; i++) {
                        users.add(User.start(directory));
                    }
                    for (Process user : users) {
                        assertThat(user.getInputStream().read()).isEqualTo('>');
                    }
                });
        StringBuilder printed = new StringBuilder();
        for (Process user : users) {
            printed.append(
                    new String(user.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            assertThat(user.waitFor()).as("%s", printed).isZero();
        }
        assertThat(printed.toString()).containsOnlyOnce("unpacked");
        assertThat(directory.resolve(VERSION).resolve("lib/a.jar")).hasContent("a");
    }

    /** A process that needs the program. */
    static final class User {
        private User() {}

        static Process start(Path cache) throws IOException {
            return new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                            "-cp",
                            System.getProperty("java.class.path"),
                            User.class.getName(),
                            cache.toString())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        }

        public static void main(String[] arguments) throws IOException {
            byte[] archive = archive();
            System.out.print('>');
            System.out.flush();
            ProgramArchive.provide(
                    Path.of(arguments[0]),
                    VERSION,
                    program -> {
                        System.out.println("unpacked");
                        unpack(new ByteArrayInputStream(archive), program);
                    });
        }
    }

    private static void unpack(InputStream archive, Path program) throws IOException {
        ProgramArchive.unpack(archive, program, FileTime.fromMillis(0), it -> true);
    }

    private static byte[] archive() throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            zip.putNextEntry(new ZipEntry("lib/a.jar"));
            zip.write('a');
        }
        return archive.toByteArray();
    }
}
