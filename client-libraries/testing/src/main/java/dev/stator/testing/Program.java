package dev.stator.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The command line of the server, once {@link ProgramArchive} has unpacked it. */
final class Program {
    static final String AOT_CACHE = "lib/server.aot";

    private static final List<String> OPTION_VARIABLES =
            List.of("JDK_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS");

    /** Options that are meant for the tests' JVM, and with which the server's would not start. */
    private static final Pattern CONFLICTING_OPTION =
            Pattern.compile("(?<!\\S)(-XX:\\+Use\\w+GC|-Xshare:\\w+|-javaagent:\\S+)(?!\\S)");

    /** The same flags as in {@code bin/programs}. */
    static final String TUNING =
            "-XX:+UseG1GC -XX:MaxTenuringThreshold=1 -XX:MinHeapFreeRatio=65 -XX:MaxHeapFreeRatio=100"
                    + " -XX:+ExplicitGCInvokesConcurrent -XX:-ClassUnloadingWithConcurrentMark -XX:MaxInlineLevel=9";

    static final String TUNING_FOR_TESTS =
            "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xms96m -Xmn32m -XX:MarkSweepDeadRatio=0"
                    + " -XX:-ShrinkHeapInSteps";

    static final String JVM_FLAGS =
            "-XX:+ExitOnOutOfMemoryError --enable-native-access=ALL-UNNAMED"
                    + " --sun-misc-unsafe-memory-access=allow"
                    + " -Dio.netty.leakDetection.samplingInterval=8192";

    static final String NO_CACHED_CODE =
            "-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching";

    private Program() {}

    /** Returns the builder of the process, whose environment is the tests' own. */
    static ProcessBuilder process(Path program, String tuning, String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(command(program, tuning, arguments));
        removeConflictingOptions(builder.environment());
        return builder;
    }

    static void removeConflictingOptions(Map<String, String> environment) {
        for (String variable : OPTION_VARIABLES) {
            environment.computeIfPresent(
                    variable,
                    (name, options) -> CONFLICTING_OPTION.matcher(options).replaceAll(""));
        }
    }

    /**
     * Returns the command that runs the program: on the bundled Java if that runs here, else on an
     * installed one.
     */
    static List<String> command(Path program, String tuning, String... arguments) {
        Path ownJava = program.resolve("runtime/bin/java");
        // Neither a zip file nor a cache of CI keeps the modes of files.
        ownJava.toFile().setExecutable(true);
        program.resolve("runtime/lib/jspawnhelper").toFile().setExecutable(true);
        boolean runsHere = runs(ownJava);
        List<String> command = new ArrayList<>();
        command.add((runsHere ? ownJava : InstalledJava.find()).toString());
        if (runsHere) {
            command.add("-XX:AOTCache=" + program.resolve(AOT_CACHE));
            command.addAll(List.of("-Xlog:aot=off", "-Xlog:cds=off"));
            command.addAll(List.of(NO_CACHED_CODE.split(" ")));
            // The cache's method profiles were recorded on a cluster node.
            command.add("-XX:-AOTReplayTraining");
        }
        command.addAll(List.of((tuning + " " + JVM_FLAGS).split(" ")));
        command.add("-XX:+DisplayVMOutputToStderr"); // The standard output carries the answers.
        if (tuning.equals(TUNING) && hasLargePages()) {
            command.add("-XX:+UseTransparentHugePages");
        }
        command.add("-Djava.library.path=" + program.resolve("lib/native"));
        command.addAll(List.of("-jar", program.resolve("stator-server.jar").toString()));
        command.addAll(List.of(arguments));
        return command;
    }

    private static boolean hasLargePages() {
        try {
            Path pages = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
            return !Files.readString(pages).contains("[never]");
        } catch (IOException elsewhere) {
            return false;
        }
    }

    /**
     * Has the launcher load the library of the virtual machine, which takes a few milliseconds.
     * That fails with too old a glibc, or on a file system that forbids programs.
     */
    private static boolean runs(Path java) {
        ProcessBuilder probe =
                new ProcessBuilder(java.toString(), "-Xinternalversion")
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        probe.environment().keySet().removeAll(OPTION_VARIABLES);
        try {
            return Files.isExecutable(java) && probe.start().waitFor() == 0;
        } catch (IOException cannotStart) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StatorException("Stator did not start: interrupted", e);
        }
    }
}
