package dev.stator.conformance.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** bin/soak in a small repository, with a script in the place of the build and the simulator. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "bin/soak is for Linux")
class SoakScriptTest {
    /** Notes its part, and runs the script of that name, if there is one. */
    private static final String STUB =
            """
            #!/bin/sh
            part=${2:-package}
            for word; do case $word in -Dtest=*) part=${word#*=} ;; esac; done
            echo "$part" >>target/calls
            [ ! -e "target/$part.sh" ] || . "./target/$part.sh"
            echo "never met: ${unmet:-none}"
            echo "[INFO] Tests run: 1, Failures: 0, Errors: 0, Skipped: 0"
            """;

    private static final String WAITS = "mkfifo target/gate; read -r _ <target/gate";

    @TempDir private Path root;
    private final List<Process> started = new ArrayList<>();

    @BeforeEach
    void createRepository() throws Exception {
        Files.createDirectory(root.resolve("target"));
        Files.copy(
                Path.of("../bin/soak"),
                Files.createDirectory(root.resolve("bin")).resolve("soak"),
                StandardCopyOption.COPY_ATTRIBUTES);
        for (String program : List.of("build", "stator-simulator")) {
            Path file = Files.writeString(root.resolve(program), STUB);
            assertThat(file.toFile().setExecutable(true)).isTrue();
        }
        Files.writeString(root.resolve(".gitignore"), "target/");
        Path tests = Files.createDirectories(root.resolve("module/src/test/java"));
        Files.writeString(tests.resolve("ATest.java"), "@Tag(\"soak\")\nclass ATest {}");
        Files.writeString(
                tests.resolve("BTest.java"), "class BTest {\n    @Test @Tag(\"soak\")\n}");
        Files.writeString(tests.resolve("QuickTest.java"), "// No @Tag(\"soak\")");
        shell("git init -q");
        commit();
    }

    @AfterEach
    void stop() {
        started.forEach(SoakScriptTest::kill);
    }

    private static void kill(Process process) {
        List<ProcessHandle> below = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        below.forEach(ProcessHandle::destroyForcibly);
    }

    private String shell(String script) throws IOException, InterruptedException {
        return Program.run(
                root, List.of("sh", "-c", script), Map.of("PATH", System.getenv("PATH")));
    }

    private void commit() throws IOException, InterruptedException {
        shell(
                "git add -A && git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m a");
    }

    private void let(String part, String script) throws IOException {
        Files.writeString(root.resolve("target/" + part + ".sh"), script);
    }

    private Process start(String arguments) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder("sh", "-c", "exec bin/soak " + arguments)
                        .directory(root.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(root.resolve("target/output").toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        started.add(builder.start());
        return started.getLast();
    }

    private String soak(int exitCode, String arguments) throws IOException, InterruptedException {
        int actual = start(arguments).waitFor();
        String output = Files.readString(root.resolve("target/output"));
        assertThat(actual).as(output).isEqualTo(exitCode);
        return output;
    }

    /** Returns the parts that were begun, and "package" for each build. */
    private List<String> calls() throws IOException {
        return Files.readAllLines(root.resolve("target/calls"));
    }

    private void awaitGate() {
        await().until(() -> Files.exists(root.resolve("target/gate")));
    }

    private static LongStream seedsOf(String range) {
        String[] ends = range.split("\\.\\.", 2);
        return LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[1]));
    }

    @Test
    void everySeedAndEveryTaggedClassRunsOnce() throws Exception {
        soak(0, "");
        soak(0, "");
        assertThat(calls()).doesNotHaveDuplicates();
        assertThat(calls())
                .filteredOn(call -> !call.contains(".."))
                .containsExactly("package", "ATest", "BTest");
        assertThat(
                        calls().stream()
                                .filter(call -> call.contains(".."))
                                .flatMapToLong(SoakScriptTest::seedsOf)
                                .toArray())
                .isEqualTo(seedsOf("1..640").toArray());
        assertThat(soak(0, "status"))
                .contains("6 of 6 parts have passed at " + shell("git rev-parse --short=12 HEAD"));
    }

    @Test
    void aPairOfFeaturesThatMeetsInNoPartFails() throws Exception {
        assertThat(soak(1, "pairs")).contains("cannot be counted before the seeds 1..160");
        let("1..160", "unmet='a+b a+c'");
        let("161..320", "unmet=a+c");
        assertThat(soak(1, "simulator"))
                .contains("never met under faults: a+c\n", "failed: pairs\n");
        let("161..320", "echo \"$*\"");
        let("321..640", "echo \"$*\"");
        assertThat(soak(0, "161..320 recovery:321..640 pairs --again"))
                .containsOnlyOnce("--with recovery");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "exit 1",
                "exit 0",
                "echo 'Tests run: 2, Failures: 0, Errors: 0, Skipped: 1'; exit"
            })
    void aClassThatFailsOrLeavesTestsOutRunsAgain(String script) throws Exception {
        let("ATest", script);
        assertThat(soak(1, "tests")).contains("failed: ATest\n");
        assertThat(soak(1, "status"))
                .contains("failed   ATest", "passed   BTest", "not run  1..160");
        let("ATest", "");
        soak(0, "tests");
        assertThat(calls()).containsExactly("package", "ATest", "BTest", "ATest");
        assertThat(soak(0, "status ATest")).contains("earlier failures: 1");
    }

    @Test
    void aFailureReplacesAPass() throws Exception {
        soak(0, "1..160");
        let("1..160", "exit 1");
        soak(1, "1..160 --again");
        assertThat(soak(1, "status 1..160")).contains("failed   1..160");
    }

    @Test
    void aKilledRunGoesOnWithThePartThatItHadBegun() throws Exception {
        let("ATest", WAITS);
        Process first = start("1..160 tests");
        awaitGate();
        kill(first);
        assertThat(soak(1, "status")).contains("passed   1..160", "not run  ATest");
        let("ATest", "");
        soak(0, "1..160 tests");
        assertThat(calls()).containsExactly("package", "1..160", "ATest", "ATest", "BTest");
    }

    @Test
    void anInterruptedPartHasNotFailed() throws Exception {
        let("ATest", WAITS + "; exit 1");
        Process first = start("tests");
        awaitGate();
        shell("kill " + first.pid() + "; echo >target/gate");
        assertThat(first.waitFor()).isEqualTo(130);
        assertThat(soak(1, "status")).contains("not run  ATest", "not run  BTest");
    }

    @Test
    void runsSideBySideShareTheParts() throws Exception {
        let("ATest", WAITS);
        Process first = start("tests");
        awaitGate();
        Process second = start("tests");
        await().until(() -> calls().contains("BTest"));
        assertThat(second.isAlive()).isTrue();
        shell("echo >target/gate");
        assertThat(List.of(first.waitFor(), second.waitFor())).containsOnly(0);
        assertThat(calls()).containsExactly("package", "ATest", "BTest");
        soak(0, "status tests");
    }

    @Test
    void aPassCountsOnlyForItsCommit() throws Exception {
        soak(0, "ATest");
        String former = shell("git rev-parse --short=12 HEAD");
        commit();
        assertThat(soak(1, "status ATest")).contains("not run  ATest", "last pass: " + former);
        soak(0, "ATest");
        assertThat(calls()).containsExactly("package", "ATest", "package", "ATest");
    }

    @ParameterizedTest
    @ValueSource(strings = {"echo >>build", "echo >untracked"})
    void nothingCountsWithUncommittedChanges(String change) throws Exception {
        soak(0, "ATest");
        shell(change);
        assertThat(soak(1, "status ATest")).contains("not run  ATest", "uncommitted changes");
        soak(0, "tests");
        shell("git checkout -q . && git clean -qf");
        assertThat(soak(1, "status")).contains("passed   ATest", "not run  BTest");
        assertThat(calls()).containsExactly("package", "ATest", "package", "ATest", "BTest");
    }

    @Test
    void aChangeDuringAPartEndsTheRun() throws Exception {
        let("ATest", "echo >untracked");
        assertThat(soak(1, "tests")).contains("the checkout has changed");
        shell("rm untracked");
        assertThat(soak(1, "status")).contains("0 of 6");
    }

    @Test
    void propertiesAndOtherSeedsCountForNoPart() throws Exception {
        let("ATest", "echo \"$*\"");
        assertThat(soak(0, "tests --test ATest -Dstator.items=1")).contains("-Dstator.items=1");
        soak(0, "simulator --seeds 1..19");
        assertThat(calls()).containsExactly("package", "ATest", "1..19");
        assertThat(soak(1, "status")).contains("0 of 6");
    }

    @Test
    void classesThatWereCompiledMeanwhileAreBuiltAgainAndAFailedBuildRunsNothing()
            throws Exception {
        soak(0, "ATest");
        shell("touch -d '1 minute ago' target/soak/built; mkdir -p module/target/classes");
        let("package", "exit 1");
        assertThat(soak(1, "BTest")).contains("the build has failed");
        assertThat(calls()).containsExactly("package", "ATest", "package");
    }

    @ParameterizedTest
    @ValueSource(strings = {"QuickTest", "--test", "--seeds", "5", "9..1", "everything"})
    void wrongArgumentsAreRefused(String argument) throws Exception {
        assertThat(soak(2, argument)).contains("see bin/soak --help").hasLineCount(1);
    }
}
