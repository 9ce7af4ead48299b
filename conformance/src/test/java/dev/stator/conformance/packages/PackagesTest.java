package dev.stator.conformance.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The archives for this machine, of what the build has just built. {@link ReleaseTest} runs all
 * other packages.
 */
class PackagesTest {
    private static final Path ROOT = Checkout.ROOT;
    private static final String NOTICES = "THIRD-PARTY-NOTICES.txt";
    private static final String LINUX =
            "aarch64".equals(System.getProperty("os.arch")) ? "linux-arm64" : "linux-x64";

    @TempDir private static Path temporary;

    private static Path packages;

    private OrdinaryUser user;

    static List<String> kinds() {
        return OS.LINUX.isCurrentOs() ? List.of(LINUX, "portable") : List.of("portable");
    }

    @BeforeAll
    static void makePackages() throws IOException, InterruptedException {
        assumeTrue(
                Files.exists(ROOT.resolve("database/tools/target/stator-tools.jar")),
                "there are programs to pack: ./build makes them");
        Checkout.run(ROOT, ROOT.resolve("bin/package").toString());
        OrdinaryUser owner = new OrdinaryUser(temporary);
        for (String kind : kinds()) {
            owner.unpack(
                    ROOT.resolve("target/stator-" + Checkout.version() + "-" + kind + ".tar.gz"),
                    kind);
        }
        packages = owner.home();
    }

    @BeforeEach
    void createUser(@TempDir Path directory) throws IOException {
        user = new OrdinaryUser(directory);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theLinuxArchiveRunsForAnyUserWithNothingInstalled() throws Exception {
        Path stator = packages.resolve(LINUX + "/bin/stator");
        user.requireStartUpCache();
        user.runTheExample(stator);
        Path link = Files.createSymbolicLink(user.home().resolve("link"), stator);
        String version = user.run(stator + "", "--version");
        assertThat(version).contains(Checkout.version());
        for (Path command : List.of(stator, link)) {
            assertThat(user.run("env", "PATH=/nonexistent", command + "", "--version"))
                    .isEqualTo(version);
        }
        assertThat(user.run(stator + "", "certificates", "alpha")).contains("alpha.crt");
        assertThat(user.run(stator + "", "bench", "--help")).contains("--endpoint");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theStartUpCacheHasProfilesOfANodeOfACluster() throws Exception {
        String listsThem = "-XX:+UseG1GC -XX:+UnlockDiagnosticVMOptions -XX:+AOTPrintTrainingInfo";
        String counts = "\"$0\" node --version | grep -c '^  C dev/stator/server/network/rpc/'";
        String compilations =
                Program.run(
                        user.home(),
                        List.of("sh", "-c", counts, packages.resolve(LINUX + "/bin/stator") + ""),
                        Map.of("STATOR_JAVA_OPTS", listsThem, "PATH", "/usr/bin:/bin"));
        assertThat(Integer.parseInt(compilations.strip())).isPositive();
    }

    @ParameterizedTest
    @MethodSource("kinds")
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
    @MethodSource("kinds")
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
    void theProgramOfTheTestingJarHasTheNoticesAndTheLibrariesOfAllPlatforms() throws IOException {
        Path program =
                ROOT.resolve(
                        "client-libraries/testing/target/classes/dev/stator/testing/program.zip");
        try (ZipFile zip = new ZipFile(program.toFile())) {
            List<String> names = zip.stream().map(entry -> entry.getName()).toList();
            assertThat(names)
                    .contains(
                            NOTICES,
                            "licenses/netty-NOTICE.txt",
                            "lib/helm/stator/Chart.yaml",
                            "lib/helm/stator/files/rules.yaml",
                            "lib/native/librocksdbjni-linux64-musl.so",
                            "lib/native/librocksdbjni-linux-aarch64.so",
                            "lib/native/librocksdbjni-osx-arm64.dylib",
                            "lib/native/rocksdbjni-win64.dll");
            String zstd =
                    names.stream()
                            .filter(it -> it.startsWith("lib/zstd-jni"))
                            .findAny()
                            .orElseThrow();
            String stem = zstd.replace("lib/", "").replace(".jar", "-");
            assertThat(names).contains("lib/native/" + stem + "amd64.dll");
            for (String end : List.of("amd64.so", "aarch64.so", "aarch64.dylib", "x86_64.dylib")) {
                assertThat(names).contains("lib/native/lib" + stem + end);
                assertThat(ROOT.resolve("database/server/target/lib/native/lib" + stem + end))
                        .exists();
            }
            if (OS.LINUX.isCurrentOs()) {
                assertThat(names)
                        .contains(
                                "lib/server.aot",
                                "runtime/legal/java.base/LICENSE",
                                "runtime/legal/release");
                assertThat(program.resolveSibling("program.properties"))
                        .content()
                        .contains("platform=" + LINUX);
            }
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
    void thePortableArchiveServesWithoutNativeSocketsDirectFilesAndATemporaryDirectory()
            throws Exception {
        Path natives = packages.resolve("portable/lib/native");
        try (Stream<Path> libraries = Files.list(natives)) {
            for (Path library :
                    libraries.filter(file -> file.toString().contains("netty")).toList()) {
                Files.delete(library);
            }
        }
        user.useInstalledJava();
        user.set(
                "STATOR_JAVA_OPTS",
                "-XX:TieredStopAtLevel=1 -Dstator.directFiles=false -Djava.io.tmpdir=/");
        user.runTheExample(packages.resolve("portable/bin/stator"));
    }

    /** The shell makes and removes the names, since this process may lack a locale too. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void withoutALocaleTheDataIsInTheCurrentDirectoryOrTheStartIsRefused() throws Exception {
        String stator = packages + "/" + LINUX + "/bin/stator";
        String start =
                "d=$(printf \"$1\"); mkdir -p work/$d; cd work/$d; $2 \"$0\" start --port 0; echo status $?";
        try (Program server = user.serve("sh", "-c", start, stator, "b\\303\\274ro", "exec")) {
            server.serveOneItem();
        }
        assertThat(user.run("sh", "-c", start, stator, "b\\374ro", "timeout 60"))
                .contains("character set", "status 1");
        assertThat(user.run("sh", "-c", start, stator, "\\360\\237\\230\\200", "timeout 60"))
                .contains("emoji", "status 1");
        assertThat(user.run("sh", "-c", "ls -d work/*/*; rm -r work"))
                .isEqualTo("work/büro/stator-data\n");
    }

    @Test
    void inMemoryNeedsNoNativeLibrary() throws Exception {
        user.run("cp", "-R", packages.resolve("portable").toString(), "copy");
        user.run("rm", "-r", "copy/lib/native");
        user.useInstalledJava();
        try (Program server =
                user.serve(
                        user.home() + "/copy/bin/stator", "start", "--port", "0", "--in-memory")) {
            server.serveOneItem();
        }
    }
}
