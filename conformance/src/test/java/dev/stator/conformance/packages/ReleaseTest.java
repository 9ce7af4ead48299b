package dev.stator.conformance.packages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.conformance.clients.Installed;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs {@code bin/release} on a copy of the checkout, and installs and runs what it creates. {@code
 * -Dstator.release=DIRECTORY} tests an existing release instead.
 */
@Tag("soak")
class ReleaseTest {
    private static final String TEST_OF_AN_APPLICATION =
            """
            void main() {
                try (var stator = dev.stator.testing.Stator.start()) {
                    IO.println("endpoint " + stator.endpoint());
                    ProcessHandle.current().children().forEach(server -> server.onExit().join());
                }
            }
            """;

    @TempDir private static Path temporary;

    private static Path release;

    private OrdinaryUser user;

    @BeforeAll
    static void release() throws Exception {
        Installed.require(OrdinaryUser.IS_ROOT, "only root can enter the image's files");
        for (String tool : List.of("qemu-aarch64", "qemu-x86_64", "skopeo", "npm", "python3")) {
            Installed.require(
                    Installed.works(temporary, tool, "--version"), tool + " is not installed");
        }
        String existing = System.getProperty("stator.release");
        if (existing != null) {
            release = Checkout.ROOT.resolve(existing);
            return;
        }
        Path copy = Checkout.copyTo(temporary.resolve("the source"));
        Checkout.run(copy, copy + "/bin/release");
        release = copy.resolve("target/release");
    }

    @BeforeEach
    void createUser(@TempDir Path directory) throws IOException {
        user = new OrdinaryUser(directory);
    }

    @Test
    void everyFileHasItsChecksum() throws Exception {
        assertThat(Checkout.run(release, "sha256sum", "--check", "SHA256SUMS").lines())
                .hasSize(files("*").size() - 1);
        assertThat(file("RELEASE-NOTES.md"))
                .content()
                .startsWith("## " + Checkout.version())
                .doesNotContain("\n## ");
    }

    @Test
    void theBillOfMaterialsHasTheShippedJars() throws Exception {
        Path program = user.unpack(file("*-portable.tar.gz"), "stator");
        JsonNode bom = new JsonMapper().readTree(file("*.cdx.json"));
        String digests = Checkout.run(program, "sh", "-c", "sha256sum *.jar lib/*.jar | cut -c-64");
        assertThat(bom.findValuesAsString("content"))
                .containsExactlyInAnyOrderElementsOf(digests.lines().toList());
        assertThat(bom.findValuesAsString("purl"))
                .doesNotHaveDuplicates()
                .map(purl -> purl.replaceFirst("@[^?]*", ""))
                .contains(
                        "pkg:maven/org.rocksdb/rocksdbjni",
                        "pkg:npm/%40noble/hashes",
                        "pkg:generic/openjdk?arch=amd64",
                        "pkg:generic/openjdk?arch=arm64",
                        "pkg:deb/debian/libc6?arch=arm64&distro=debian-13");
    }

    @Test
    void theJavaLibrariesNeedNoCheckout() throws Exception {
        String repository = "-Dmaven.repo.local=" + user.home().resolve("repository");
        for (String library : List.of("testing", "reporter", "routing")) {
            String stem = release + "/stator-" + library + "-" + Checkout.version();
            assertThat(Path.of(stem + ".pom"))
                    .content()
                    .contains("Apache-2.0")
                    .doesNotContain("<parent>", "${");
            try (ZipFile classes = new ZipFile(stem + ".jar");
                    ZipFile sources = new ZipFile(stem + "-sources.jar");
                    ZipFile javadoc = new ZipFile(stem + "-javadoc.jar")) {
                assertThat(classes.getEntry("META-INF/LICENSE")).isNotNull();
                assertThat(sources.getEntry("META-INF/LICENSE")).isNotNull();
                assertThat(sources.getEntry("dev/stator/" + library + "/package-info.java"))
                        .isNotNull();
                assertThat(javadoc.getEntry("dev/stator/" + library + "/package-summary.html"))
                        .isNotNull();
            }
            Checkout.run(
                    user.home(),
                    "mvn",
                    "-B",
                    repository,
                    "install:install-file",
                    "-Dfile=" + stem + ".jar",
                    "-DpomFile=" + stem + ".pom");
        }
        String example = Checkout.ROOT + "/examples/java/";
        Checkout.run(user.home(), "cp", "-R", example + "pom.xml", example + "src", ".");
        assertThat(
                        Checkout.run(
                                user.home(),
                                "env",
                                "XDG_CACHE_HOME=" + user.home(),
                                "mvn",
                                "-B",
                                repository,
                                "test"))
                .containsPattern("Tests run: [1-9]")
                .doesNotContain("The POM for dev.stator");
    }

    @Test
    void theTestLibraryRestoresABackup() throws Exception {
        String jar = user.download(file("stator-testing-*[0-9].jar"));
        Files.writeString(user.home().resolve("Test.java"), TEST_OF_AN_APPLICATION);
        try (Program server =
                user.serve(
                        System.getProperty("java.home") + "/bin/java", "-cp", jar, "Test.java")) {
            server.serveOneItem();
            server.backUpAndRestore();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"linux-x64", "portable"})
    void npmInstallsTheCommandWithoutARegistry(String platform) throws Exception {
        List<Path> command =
                files("*.tgz").stream()
                        .filter(it -> !it.toString().matches(".*-(linux|portable)-[^/]*"))
                        .toList();
        Files.writeString(user.home().resolve("package.json"), "{}");
        user.run(
                "npm",
                "install",
                "--offline",
                "--no-save",
                user.download(command.getFirst()),
                user.download(file("*-" + platform + "-*.tgz")));
        expectJavaOf(platform);
        user.runTheExample(user.home().resolve("node_modules/.bin/stator"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"linux-x64", "portable"})
    void pipChoosesTheWheelWithoutARegistry(String platform) throws Exception {
        for (Path wheel : files(platform.equals("portable") ? "*{any,aarch64}.whl" : "*.whl")) {
            user.download(wheel);
        }
        String name = file("*-any.whl").getFileName().toString().split("-", 2)[0];
        user.run("python3", "-m", "venv", "venv");
        user.run("venv/bin/pip", "install", "--no-index", "--find-links", ".", name);
        expectJavaOf(platform);
        user.runTheExample(user.home().resolve("venv/bin/stator"));
    }

    private void expectJavaOf(String platform) {
        if (platform.equals("portable")) {
            user.useInstalledJava();
        } else {
            user.requireStartUpCache();
        }
    }

    @Test
    void theStartUpCacheRunsOnAProcessorWithoutAvx() throws Exception {
        Path program = user.unpack(file("*-linux-x64.tar.gz"), "stator");
        emulate(program, "qemu-x86_64 -cpu Nehalem");
        user.requireStartUpCache();
        user.runTheExample(program.resolve("bin/stator"));
    }

    @Test
    void noJavaTrustsWhatThisMachineHasAdded() throws Exception {
        String file = "runtime/lib/security/cacerts";
        Path original = user.unpack(file("*-linux-arm64.tar.gz"), "arm").resolve(file);
        assertThat(user.unpack(file("*-linux-x64.tar.gz"), "x64").resolve(file))
                .hasSameBinaryContentAs(original);
        try (var jar =
                        FileSystems.newFileSystem(
                                file("stator-testing-" + Checkout.version() + ".jar"));
                var program =
                        FileSystems.newFileSystem(jar.getPath("dev/stator/testing/program.zip"))) {
            assertThat(original).hasBinaryContent(Files.readAllBytes(program.getPath(file)));
        }
    }

    /** The emulator takes the system's libraries from the image. */
    @Test
    void theProgramForArmRunsAndIsTheSameInAllItsPackages() throws Exception {
        ImageFiles image = ImageFiles.unpack(file("*-image.tar"), "arm64", user.home());
        image.checkNotices();
        assertThat(image.root().resolve("usr/lib/locale/C.utf8/LC_CTYPE")).isNotEmptyFile();
        Path program = user.unpack(file("*-linux-arm64.tar.gz"), "stator");
        user.unpack(file("*-linux-arm64-*.tgz"), "npm");
        user.run("python3", "-m", "zipfile", "-e", user.download(file("*aarch64.whl")), "wheel");
        for (String other : List.of("rootfs/opt/stator", "npm", "wheel/stator_db/program")) {
            user.run("diff", "-r", "--exclude=package.json", "stator", other);
        }
        KeyStore authorities =
                KeyStore.getInstance(
                        program.resolve("runtime/lib/security/cacerts").toFile(), new char[0]);
        assertThat(Collections.list(authorities.aliases())).anyMatch(it -> it.contains("amazon"));

        user.set("QEMU_LD_PREFIX", image.root().toString());
        user.set("QEMU_CPU", "cortex-a72");
        assertThat(user.run("qemu-aarch64", "rootfs/bin/sh", "-c", "echo runs")).contains("runs");
        assertThat(user.run("qemu-aarch64", "rootfs/bin/getent", "ahosts", "127.0.0.1"))
                .startsWith("127.0.0.1 ");
        emulate(program, "qemu-aarch64");
        user.runTheExample(program.resolve("bin/stator"));
    }

    /** Puts a script in the place of the package's Java, and lets the launcher find no other. */
    private void emulate(Path program, String emulator) throws IOException {
        Path java = program.resolve("runtime/bin/java");
        Files.move(java, java.resolveSibling("java.emulated"));
        Files.writeString(java, "#!/bin/sh\nexec " + emulator + " \"$0.emulated\" \"$@\"\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
        user.set("STATOR_JAVA_HOME", "/nonexistent");
    }

    @Test
    void theImageRunsAsItsOwnUser() throws Exception {
        ImageFiles image = ImageFiles.unpack(file("*-image.tar"), "amd64", user.home());
        assertThat(image.configuration().toString())
                .contains("\"STATOR_DYNAMODB_LOCAL_HOST=0.0.0.0\"", " AND GPL-2.0-only AND ");
        image.checkNotices();
        try (Program server = image.serve("/data", "start --port 0")) {
            server.serveOneItem();
            image.run("/opt/stator/lib/healthy " + server.port());
            server.showTheManual();
        }
        try (Program again = image.serve("/data", "start --port 0")) {
            again.backUpAndRestore();
        }
        image.run("test -r /opt/stator/docs/README.md");
        // As the start script for Kubernetes does.
        image.run("getent ahosts 127.0.0.1 | grep -q '^127.0.0.1 '");

        Path volume = image.root().resolve("home/dynamodblocal/data");
        Path old = Files.createFile(volume.resolve("shared-local-instance.db"));
        String compose = "-jar DynamoDBLocal.jar -sharedDb -dbPath ./data -port 0";
        try (Program server = image.serve("/home/dynamodblocal", compose)) {
            assertThat(server.host()).isEqualTo(ImageFiles.OTHER_LOOPBACK);
            server.serveOneItem();
        }
        assertThat(volume).isDirectoryContaining(file -> !file.equals(old));
    }

    private static Path file(String glob) throws IOException {
        List<Path> found = files(glob);
        assertThat(found).as(glob).hasSize(1);
        return found.getFirst();
    }

    private static List<Path> files(String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        try (var files = Files.newDirectoryStream(release, glob)) {
            files.forEach(found::add);
        }
        return found;
    }
}
