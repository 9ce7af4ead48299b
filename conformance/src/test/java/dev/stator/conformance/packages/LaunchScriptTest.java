package dev.stator.conformance.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.stator.conformance.packages.StubCheckout.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The scripts that start Stator, in a {@link StubCheckout}, under each shell that is installed. */
@ParameterizedClass
@CsvSource({"dash, ''", "busybox, sh", "bash, --posix"})
class LaunchScriptTest {
    private static final String PROGRAM = "a checkout/database/server/target/stator-server";
    private static final String START = "STATOR_AOT=off ./stator start";
    private static final String BLOCKS = "read -r _ <\"$HOME/gate\"";

    private final String shell;
    private final StubCheckout checkout;

    LaunchScriptTest(String name, String option, @TempDir Path directory) throws IOException {
        shell = StubCheckout.which(name);
        checkout = new StubCheckout(directory, (shell + " " + option).strip());
    }

    @BeforeEach
    void makeTheGate() throws Exception {
        assumeFalse(shell.isEmpty(), "this shell is not installed");
        checkout.run("mkfifo ../gate");
    }

    @AfterEach
    void kill() {
        checkout.kill();
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1)).until(condition);
    }

    @Test
    void theFirstStartBuildsAndMakesACacheWithoutMachineCode() throws Exception {
        String noCode = "-XX:-AOTAdapterCaching";
        assertThat(checkout.run("./stator start 'a b' '' '*'"))
                .contains("[-XX:AOTCache=" + checkout.file(PROGRAM + ".aot]"), noCode)
                .endsWith(checkout.file(PROGRAM) + ".jar][start][a b][][*]\n")
                .hasLineCount(2);
        assertThat(checkout.file(PROGRAM + ".aot")).content().contains(noCode);
        checkout.run("cd; ln -s 'a checkout/stator' link; ln -s ~/link tools/stator");
        assertThat(checkout.run("cd /; stator node")).contains(noCode).hasLineCount(1);
        assertThat(checkout.run("./stator")).endsWith(".jar]\n");
        assertThat(checkout.runs()).containsExactly("build", "train");
    }

    @ParameterizedTest
    @CsvSource({
        "A=b, C.UTF-8",
        "LC_ALL=C, C.UTF-8",
        "LANG=xx_XX.utf8, C.UTF-8",
        "LANG=de_DE.ISO-8859-1, none"
    })
    void fileNamesAreUtf8UnlessTheLocaleHasAnotherCharacterSet(String variable, String locale)
            throws Exception {
        checkout.write("root/usr/lib/locale/C.utf8/LC_CTYPE", "");
        assertThat(checkout.run(variable + " ON_START='echo ${LC_ALL:-none}' " + START))
                .endsWith("\n" + locale + "\n");
    }

    @Test
    void aPathWithAColonIsRefused() throws Exception {
        checkout.run("mkdir lib; cp bin/programs lib; cp -R . ../a:b");
        assertThat(checkout.start("../a:b/stator").endsWith(1)).contains("has a colon");
        assertThat(checkout.start("../a:b/packaging/stator").endsWith(1)).contains("has a colon");
    }

    @Test
    void theOtherScriptsRunOrSayWhyNot() throws Exception {
        assertThat(checkout.run("./stator admin")).endsWith("stator-tools.jar][admin]\n");
        assertThat(checkout.run("./stator-simulator 1")).endsWith("stator-simulator.jar][1]\n");
        assertThat(checkout.run("bin/java-when-idle 'a b'")).endsWith("[a b]\n").hasLineCount(1);
        assertThat(checkout.start(StubCheckout.which("bash") + " bin/train").endsWith(1))
                .contains("only on Linux");
    }

    @Test
    void everyChangeOfContentRebuilds() throws Exception {
        checkout.run(START);
        for (String change :
                List.of(
                        "echo 2 >pom.xml",
                        "echo 1 >pom.xml; touch -t 200101010000 pom.xml",
                        "mv docs/a* docs/b",
                        "rm database/model/src/main/A")) {
            assertThat(checkout.run(START)).doesNotContain("building");
            assertThat(checkout.run(change + "; " + START)).as(change).contains("building");
        }
        assertThat(checkout.run("touch pom.xml; " + START)).doesNotContain("building");
    }

    @Test
    void aLaterStartReadsTheSourcesOnlyIfTheirListingHasChanged() throws Exception {
        checkout.run(START);
        // The clock is past the minute of the files.
        checkout.run("echo 'date() { echo 1234567890; }' >>bin/launch; " + START);
        checkout.run("echo 'find() { false; }' >>bin/launch; " + START);
        assertThat(checkout.start("echo more >>pom.xml; " + START).endsWith(1))
                .contains("cannot read the sources");
    }

    @Test
    void aCopyStartsAtOnceAndRenewsItsCacheMeanwhile() throws Exception {
        checkout.run("./stator start; cp -R . ../copy; touch -t 200101010000 ../copy/*/*/*/*.jar");
        assertThat(checkout.run("ON_TRAINING='" + BLOCKS + "' ../copy/stator start"))
                .doesNotContain("AOTCache")
                .hasLineCount(1);
        checkout.run("echo >../gate");
        until(() -> checkout.run("echo ../copy/*/*/*/*.lock.*").contains("*"));
        assertThat(checkout.run("../copy/stator start")).contains("AOTCache");
        assertThat(checkout.runs()).containsExactly("build", "train", "train");
    }

    @Test
    void aJarOfPlainMavenCountsIfItIsNewerThanTheSources() throws Exception {
        checkout.write(PROGRAM + ".jar", "newer");
        assertThat(checkout.run(START)).doesNotContain("building");
        checkout.write(PROGRAM + ".jar", "older");
        assertThat(checkout.run("touch -t 200101010000 */*/*/*.jar; " + START))
                .contains("building");
    }

    @Test
    void twoFirstStartsBuildOnce() throws Exception {
        String start = "ON_BUILD='" + BLOCKS + "' ./stator start";
        Running one = checkout.start(start);
        Running other = checkout.start(start);
        until(() -> (one.output() + other.output()).contains("waiting for process"));
        checkout.run("echo >../gate");
        assertThat(one.endsWith(0)).contains("AOTCache");
        assertThat(other.endsWith(0)).contains("AOTCache");
        assertThat(checkout.runs()).containsExactly("build", "train");
    }

    @Test
    void aKilledBuildLeavesNeitherALockNorAProgram() throws Exception {
        checkout.start("ON_BUILD='kill -s KILL $PPID' " + START + " || exit 1").endsWith(1);
        assertThat(checkout.file("a checkout/target")).isNotEmptyDirectory();
        // An old lock, whose PID another process has now.
        checkout.write("a checkout/target/build.lock." + ProcessHandle.current().pid(), "1\n");
        assertThat(checkout.run(START)).contains("building");
        assertThat(checkout.file("a checkout/target")).isEmptyDirectory();
    }

    @Test
    void aFailedBuildShowsItsOutputAndStartsNothing() throws Exception {
        assertThat(checkout.start("ON_BUILD='echo broken; exit 1' " + START).endsWith(1))
                .endsWith("broken\nstator: the build failed, see above\n");
    }

    @Test
    void theFirstTrainingHasThePriorityOfTheStart() throws Exception {
        checkout.stub("tools/nice", "exit 1");
        assertThat(checkout.run("./stator start")).contains("AOTCache");
    }

    @Test
    void aTrainingEndsAtItsLimitThoughItIgnoresTheSignalTerm() throws Exception {
        checkout.run("echo 'sleep() { until [ -e ../deaf ]; do :; done; }' >>bin/launch");
        assertThat(
                        checkout.run(
                                "ON_TRAINING='trap \"\" TERM; touch ../deaf; "
                                        + BLOCKS
                                        + "' ./stator start"))
                .contains("cache could not be made")
                .endsWith("[start]\n")
                .doesNotContain("AOTCache");
        assertThat(checkout.run("./stator start")).hasLineCount(1);
    }

    @Test
    void findsAJdkInTheUsualPlacesOrSaysHowToGetOne() throws Exception {
        checkout.installJdk("a jdk", "17.0.25");
        assertThat(checkout.start(START).endsWith(1)).contains("no JDK 25", "brew install");
        assertThat(checkout.start("STATOR_JAVA_HOME=$JAVA_HOME " + START).endsWith(2))
                .contains("a jdk, which holds no JDK 25");
        checkout.run("rm ../tools/java; ln -s ../linked/bin/java ../tools/java");
        for (String home :
                List.of(
                        "root/opt/homebrew/opt/openjdk/libexec/openjdk.jdk/Contents/Home",
                        "root/usr/local/opt/openjdk@25/libexec/openjdk.jdk/Contents/Home",
                        "root/Library/Java/JavaVirtualMachines/temurin-25.jdk/Contents/Home",
                        "Library/Java/JavaVirtualMachines/25/Contents/Home",
                        ".local/share/mise/installs/java/25",
                        ".asdf/installs/java/25",
                        ".sdkman/candidates/java/25-tem",
                        "conda/lib/jvm",
                        "linked")) {
            checkout.installJdk(home, "25");
            assertThat(checkout.run("CONDA_PREFIX=~/conda bin/java-when-idle"))
                    .contains(home + "/bin/java]");
        }
        assertThat(checkout.run("PATH=~/linked/bin/:$PATH bin/java-when-idle"))
                .contains("linked/bin/java]");
    }

    @Test
    void aPackageWithAJarThatIsNewerThanItsCacheStartsWithoutTheCache() throws Exception {
        checkout.write("a checkout/lib/a.jar", "jar");
        checkout.write("a checkout/lib/server.aot", "cache");
        checkout.installJdk("a checkout/runtime", "25");
        checkout.run("cp bin/programs lib; touch -t 202001010000 lib/a.jar lib/server.aot");
        assertThat(checkout.run("packaging/stator start")).contains("AOTCache");
        checkout.write("a checkout/lib/a.jar", "patched");
        assertThat(checkout.run("packaging/stator start")).doesNotContain("AOTCache");
    }

    @Test
    void aPackageWhoseJavaDoesNotRunUsesAnInstalledOne() throws Exception {
        checkout.write("a checkout/lib/server.aot", "cache");
        checkout.run("cp bin/programs lib; ln -s '../a checkout/packaging/stator' ../tools/stator");
        checkout.installJdk("a checkout/runtime", "25");
        assertThat(checkout.run("stator start"))
                .contains("runtime/bin/java]", "AOTCache", "-XX:-AOTAdapterCaching")
                .hasLineCount(1);
        checkout.stub("a checkout/runtime/bin/java", "echo GLIBC_2.38 is missing >&2; exit 1");
        Files.delete(checkout.file("a jdk/bin/javac"));
        assertThat(checkout.run("stator start"))
                .contains("GLIBC_2.38", "a jdk/bin/java]")
                .doesNotContain("AOTCache");
        checkout.write("a checkout/runtime/bin/java", "#!/missing/loader\n");
        assertThat(checkout.start("JAVA_HOME= stator start").endsWith(1))
                .contains("does not run here", "no Java 25 found");
    }

    @Test
    void aClusterEndsWithItsScriptAndNamesANodeThatFails() throws Exception {
        String cluster = "export ON_START='case $* in *--name*) %s ;; esac'; exec bin/cluster";
        Running running = checkout.start(cluster.formatted("echo Stator runs; " + BLOCKS));
        until(() -> running.output().contains("Ctrl-C"));
        List<ProcessHandle> nodes = running.process().children().toList();
        running.process().destroy();
        assertThat(running.endsWith(0)).contains("3 nodes run: a1 b1 c1.");
        assertThat(nodes).hasSize(3).noneMatch(ProcessHandle::isAlive);
        assertThat(checkout.file("a checkout/stator-cluster/cluster.yaml"))
                .content()
                .contains("name: c1, zone: c, rpc: \"127.0.0.1:7402\"");
        assertThat(checkout.start(cluster.formatted("echo port in use; exit 1")).endsWith(1))
                .contains("node a1 did not start", "port in use");
    }
}
