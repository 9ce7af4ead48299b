package dev.stator.conformance.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The packages as {@code bin/package} makes them of what the build has just built. Run by root, as
 * in continuous integration, the programs run as other users.
 */
class PackagesTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final String NOTICES = "THIRD-PARTY-NOTICES.txt";
    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));
    private static final List<String> NOBODY =
            List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups");

    /** Stands for the image's 0.0.0.0, on which no test listens. */
    private static final String OTHER_LOOPBACK = "127.0.0.2";

    @TempDir private static Path packages;

    /** Writable for any user who runs the program. */
    @TempDir private Path home;

    @BeforeAll
    static void makePackages() throws IOException, InterruptedException {
        assumeTrue(
                Files.exists(ROOT.resolve("database/tools/target/stator-tools.jar")),
                "there are programs to pack: ./build makes them");
        open(packages);
        if (!isPackedAlready()) {
            bin("package", "linux-x64");
        }
        bin("package", "portable");
        for (String kind : List.of("linux-x64", "portable")) {
            try (Stream<Path> made = Files.list(ROOT.resolve("target"))) {
                Path archive =
                        made.filter(file -> file.toString().endsWith(kind + ".tar.gz"))
                                .findFirst()
                                .orElseThrow();
                Path into = Files.createDirectory(packages.resolve(kind));
                run("tar", "-xzf", archive.toString(), "--strip-components=1", "-C", into + "");
            }
        }
    }

    /** Whether the module testing has made the Linux archive since the programs were built. */
    private static boolean isPackedAlready() {
        File[] archives =
                ROOT.resolve("target").toFile().listFiles((_, name) -> name.endsWith("x64.tar.gz"));
        return archives != null
                && archives.length == 1
                && Stream.of(
                                "database/server/target/stator-server.jar",
                                "database/tools/target/stator-tools.jar")
                        .map(jar -> ROOT.resolve(jar).toFile())
                        .allMatch(jar -> jar.lastModified() < archives[0].lastModified());
    }

    @Test
    void theLinuxArchiveRunsForAnyUserWithNothingInstalled() throws Exception {
        Path stator = packages.resolve("linux-x64/bin/stator");
        open(home);
        // With this flag a start-up cache that does not fit is an error.
        String usesTheCache = "-XX:+UseG1GC -XX:AOTMode=on";
        String version =
                Program.run(
                        home,
                        asNobody(stator, "--version"),
                        Map.of("STATOR_JAVA_OPTS", usesTheCache));
        assertThat(version).contains("0.1.0");
        List<String> start = asNobody(stator, "start", "--port", "0");
        try (Program server = Program.serve(home, start, Map.of())) {
            server.serveOneItem();
        }
        Path link = Files.createSymbolicLink(home.resolve("link"), stator);
        for (Path command : List.of(stator, link)) {
            assertThat(
                            Program.run(
                                    home,
                                    List.of(command + "", "--version"),
                                    Map.of("PATH", "/nonexistent")))
                    .isEqualTo(version);
        }
        List<String> startWithMetrics =
                asNobody(stator, "start", "--port", "0", "--metrics-port", "0");
        try (Program again = Program.serve(home, startWithMetrics, Map.of())) {
            again.readTheItem();
            again.showTheManual();
        }
        assertThat(Program.run(home, asNobody(stator, "certificates", "alpha"), Map.of()))
                .contains("alpha.crt");
        assertThat(Program.run(home, asNobody(stator, "bench", "--help"), Map.of()))
                .contains("--endpoint");
    }

    @Test
    void theStartUpCacheHasProfilesOfANodeOfACluster() throws Exception {
        String listsThem = "-XX:+UseG1GC -XX:+UnlockDiagnosticVMOptions -XX:+AOTPrintTrainingInfo";
        String counts = "\"$0\" node --version | grep -c '^  C dev/stator/server/network/rpc/'";
        String compilations =
                Program.run(
                        home,
                        List.of("sh", "-c", counts, packages.resolve("linux-x64/bin/stator") + ""),
                        Map.of("STATOR_JAVA_OPTS", listsThem, "PATH", "/usr/bin:/bin"));
        assertThat(Integer.parseInt(compilations.strip())).isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"linux-x64", "portable"})
    void theNoticesNameExactlyTheBundledJars(String kind) throws IOException {
        Path archive = packages.resolve(kind);
        String notices = Files.readString(archive.resolve(NOTICES));
        List<String> named =
                matches("(?<=Jars:).*", notices).stream()
                        .flatMap(line -> matches("\\S+", line).stream())
                        .toList();
        List<String> bundled =
                names(archive.resolve("lib")).stream()
                        .filter(name -> name.endsWith(".jar") && !name.startsWith("stator-"))
                        .map(name -> name.replaceFirst("-\\d.*", ""))
                        .toList();
        assertThat(bundled).containsExactlyInAnyOrderElementsOf(named);
        assertThat(names(archive.resolve("licenses")))
                .hasSameElementsAs(matches("(?<=licenses/)[\\w.-]+\\.txt", notices));
    }

    @ParameterizedTest
    @ValueSource(strings = {"linux-x64", "portable"})
    void theManualIsThereAndItsLinksStayInside(String kind) throws IOException {
        Path docs = packages.resolve(kind).resolve("docs");
        try (Stream<Path> sources = Files.walk(ROOT.resolve("docs"))) {
            for (Path source : sources.filter(file -> file.toString().endsWith(".md")).toList()) {
                Path page = docs.resolve(ROOT.resolve("docs").relativize(source));
                for (String link :
                        matches("(?<=\\]\\()[\\w./-]+(?=[#)])", Files.readString(page))) {
                    assertThat(page.resolveSibling(link)).as("a link of %s", page).exists();
                }
            }
        }
    }

    @Test
    void theProgramOfTheTestingJarHasTheNotices() throws IOException {
        Path program =
                ROOT.resolve(
                        "client-libraries/testing/target/classes/dev/stator/testing/program.zip");
        try (ZipFile zip = new ZipFile(program.toFile())) {
            assertThat(zip.stream().map(entry -> entry.getName()))
                    .contains(
                            NOTICES,
                            "licenses/netty-NOTICE.txt",
                            "runtime/legal/java.base/LICENSE",
                            "runtime/legal/release");
        }
    }

    private static List<String> matches(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(MatchResult::group).toList();
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    @Test
    void thePortableArchiveServesWithoutNativeSocketsAndDirectFiles() throws Exception {
        Path natives = packages.resolve("portable/lib/native");
        try (Stream<Path> libraries = Files.list(natives)) {
            for (Path library :
                    libraries.filter(file -> file.toString().contains("netty")).toList()) {
                Files.delete(library);
            }
        }
        Map<String, String> environment =
                Map.of(
                        "STATOR_JAVA_HOME",
                        System.getProperty("java.home"),
                        "STATOR_JAVA_OPTS",
                        "-Dstator.directFiles=false");
        List<String> start =
                List.of(packages.resolve("portable/bin/stator") + "", "start", "--port", "0");
        try (Program server = Program.serve(home, start, environment)) {
            server.serveOneItem();
        }
        try (Program again = Program.serve(home, start, environment)) {
            again.readTheItem();
        }
    }

    @Test
    void inMemoryNeedsNoNativeLibrary() throws Exception {
        Path copy = home.resolve("copy");
        run("cp", "-r", packages.resolve("portable").toString(), copy.toString());
        run("rm", "-r", copy.resolve("lib/native").toString());
        List<String> start =
                List.of(copy.resolve("bin/stator") + "", "start", "--port", "0", "--in-memory");
        Map<String, String> java = Map.of("STATOR_JAVA_HOME", System.getProperty("java.home"));
        try (Program server = Program.serve(home, start, java)) {
            server.serveOneItem();
        }
    }

    /** The files of the image, as a container has them: no other file of this machine is seen. */
    @Test
    void theImageRunsAsItsOwnUser() throws Exception {
        assumeTrue(
                IS_ROOT && Files.exists(Path.of("/usr/bin/apt-get")), "root on Debian makes one");
        Path files = home.resolve("rootfs");
        try (Stream<Path> made = Files.list(ROOT.resolve("target"))) {
            Path archive =
                    made.filter(file -> file.toString().endsWith("linux-x64.tar.gz"))
                            .findFirst()
                            .orElseThrow();
            run(
                    ROOT.resolve("packaging/image").toString(),
                    "--rootfs",
                    files.toString(),
                    archive.toString(),
                    home.resolve("image.tar").toString());
        }
        assertThat(run("tar", "-tf", home.resolve("image.tar").toString()))
                .contains("oci-layout", "index.json", "manifest.json", "blobs/sha256/");
        assertThat(configurationOf(home.resolve("image.tar")))
                .contains("\"STATOR_DYNAMODB_LOCAL_HOST=0.0.0.0\"", " AND GPL-2.0-only AND ");
        checkNotices(files);
        try (Program server = serveInImage(files, "/data", "start --port 0")) {
            server.serveOneItem();
            runInImage(files, "/opt/stator/lib/healthy " + server.port());
            server.showTheManual();
            runInImage(files, "test -r /opt/stator/docs/README.md");
        }
        // As the start script for Kubernetes does.
        runInImage(files, "getent ahosts 127.0.0.1 | grep -q '^127.0.0.1 '");

        Path volume = files.resolve("home/dynamodblocal/data");
        Files.createFile(volume.resolve("shared-local-instance.db"));
        String compose = "-jar DynamoDBLocal.jar -sharedDb -dbPath ./data -port 0";
        try (Program server = serveInImage(files, "/home/dynamodblocal", compose)) {
            assertThat(server.host()).isEqualTo(OTHER_LOOPBACK);
            server.serveOneItem();
        }
        assertThat(names(volume)).hasSizeGreaterThan(1);
    }

    private static String configurationOf(Path image) throws Exception {
        String manifest = run("tar", "-xOf", image.toString(), "manifest.json");
        return run(
                "tar", "-xOf", image.toString(), matches("blobs/sha256/\\w+", manifest).getFirst());
    }

    private static void checkNotices(Path files) throws IOException {
        String notices = Files.readString(files.resolve("opt/stator").resolve(NOTICES));
        List<String> debian =
                matches("(?m)^\\S+", Files.readString(files.resolve("usr/share/doc/sources.txt")));
        assertThat(debian).contains("busybox-static", "libc6");
        for (String name : debian) {
            assertThat(files.resolve("usr/share/doc/" + name + "/copyright")).isNotEmptyFile();
            // The package gcc-N-base holds nothing but notices.
            if (!name.endsWith("-base")) {
                assertThat(notices).contains(name);
            }
        }
        assertThat(names(files.resolve("usr/share/common-licenses")))
                .contains("GPL-2", "GPL-3", "LGPL-2.1");
    }

    private Program serveInImage(Path files, String directory, String arguments)
            throws IOException {
        String enter =
                "mkdir -p \"$0/proc\" \"$0/dev\" && mount -t proc proc \"$0/proc\" && mount --bind /dev"
                        + " \"$0/dev\" && exec chroot --userspec=10001:10001 \"$0\" /bin/sh -c \"$1\"";
        List<String> start =
                List.of(
                        "unshare",
                        "--mount",
                        "--pid",
                        "--fork",
                        "--kill-child=TERM",
                        "sh",
                        "-c",
                        enter,
                        files.toString(),
                        "cd " + directory + " && exec /opt/stator/bin/stator " + arguments);
        return Program.serve(home, start, Map.of("STATOR_DYNAMODB_LOCAL_HOST", OTHER_LOOPBACK));
    }

    private static void runInImage(Path files, String script) throws Exception {
        String enter =
                "mount --bind /dev \"$0/dev\" && exec chroot --userspec=10001:10001 \"$0\" /bin/sh -c \"$1\"";
        run("unshare", "--mount", "sh", "-c", enter, files.toString(), script);
    }

    private static List<String> asNobody(Path program, String... arguments) {
        List<String> command = new ArrayList<>(IS_ROOT ? NOBODY : List.of());
        command.add(program.toString());
        command.addAll(List.of(arguments));
        return command;
    }

    private static void bin(String name, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(ROOT.resolve("bin").resolve(name) + ""));
        command.addAll(List.of(arguments));
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.put("TRAINING_REQUESTS", "1");
        Program.run(ROOT, command, environment);
    }

    private static String run(String... command) throws IOException, InterruptedException {
        return Program.run(ROOT, List.of(command), Map.of());
    }

    private static void open(Path directory) throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
    }
}
