package dev.stator.benchmarks.peers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.ProcessClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;

/** The processes of one cluster, with their directory and their ports on the loopback address. */
final class MemberProcesses {
    static final int COUNT = 3;
    static final String HOST = "127.0.0.1";

    /**
     * The range lies below the ports that Linux gives to outgoing connections, which begin at
     * 32768.
     */
    private static final int PORT_MIN = 20_000;

    private static final int PORT_MAX = 32_000;
    private static final int PORT_TRIES_MAX = 1_000;
    private static final Duration START_LIMIT = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int LOG_TAIL_CHARACTERS = 1_500;

    private final Path directory;
    private final List<Integer> ports;
    private final List<Process> processes = new CopyOnWriteArrayList<>();
    private final List<ProcessBuilder> builders = new ArrayList<>();
    private final List<ProcessClock> clocks = new CopyOnWriteArrayList<>();
    private boolean isStopped;

    /** Something to wait for. An IOException counts as "not yet". */
    interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    /** A directory keeps its ports, since members store each other's addresses. */
    MemberProcesses(Path directory) throws IOException, BenchException {
        this.directory = Files.createDirectories(directory);
        Path file = directory.resolve("ports");
        if (!Files.exists(file)) {
            Files.write(file, freePorts().stream().map(String::valueOf).toList());
        }
        this.ports = Files.readAllLines(file).stream().map(Integer::valueOf).toList();
        for (int port : ports) {
            if (!isFree(port)) {
                throw new BenchException(
                        "port "
                                + port
                                + " of "
                                + directory
                                + " is in use: free it, or delete the directory");
            }
        }
    }

    private static List<Integer> freePorts() throws BenchException {
        List<Integer> free =
                ThreadLocalRandom.current()
                        .ints(PORT_TRIES_MAX, PORT_MIN, PORT_MAX)
                        .distinct()
                        .filter(MemberProcesses::isFree)
                        .limit(2L * COUNT)
                        .boxed()
                        .toList();
        if (free.size() < 2 * COUNT) {
            throw new BenchException("no free ports from " + PORT_MIN + " to " + PORT_MAX);
        }
        return free;
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.ofLiteral(HOST))) {
            return socket.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }

    Path directory() {
        return directory;
    }

    static String name(int member) {
        return "m" + member;
    }

    Path dataDirectory(int member) {
        return directory.resolve(name(member));
    }

    int clientPort(int member) {
        return ports.get(member);
    }

    String clientAddress(int member) {
        return HOST + ":" + clientPort(member);
    }

    String peerAddress(int member) {
        return HOST + ":" + ports.get(COUNT + member);
    }

    private Path log(int member) {
        return directory.resolve(name(member) + ".log");
    }

    /** Starts the next member. */
    synchronized void start(List<String> command, Map<String, String> environment)
            throws IOException {
        if (isStopped) {
            throw new IOException("the run was stopped");
        }
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log(processes.size()).toFile());
        builder.environment().putAll(environment);
        builders.add(builder);
        processes.add(builder.start());
        clocks.add(ProcessClock.of(processes.getLast().pid()));
    }

    /** Asks a member to end, and starts it again once it has. */
    synchronized void restart(int member) throws IOException, InterruptedException {
        processes.get(member).destroy();
        if (isStopped || !processes.get(member).waitFor(START_LIMIT)) {
            throw new IOException(name(member) + " cannot be restarted");
        }
        processes.set(
                member,
                builders.get(member)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log(member).toFile()))
                        .start());
        clocks.set(member, ProcessClock.of(processes.get(member).pid()));
    }

    /** Waits for something that the members do when they start. */
    void await(String what, Condition condition) throws InterruptedException, BenchException {
        await(what, POLL, condition);
    }

    void await(String what, Duration poll, Condition condition)
            throws InterruptedException, BenchException {
        long began = System.nanoTime();
        String problem = "";
        while (System.nanoTime() - began < START_LIMIT.toNanos()) {
            Optional<String> exitReport = exitReport();
            if (exitReport.isPresent()) {
                throw new BenchException(exitReport.get());
            }
            try {
                if (condition.holds()) {
                    return;
                }
            } catch (IOException e) {
                problem = ": " + e.getMessage();
            }
            Thread.sleep(poll);
        }
        throw new BenchException("waited " + START_LIMIT.toSeconds() + " s for " + what + problem);
    }

    /** Describes a member that has exited, with the tail of its log; empty while all run. */
    Optional<String> exitReport() {
        for (int member = 0; member < processes.size(); member++) {
            Process process = processes.get(member);
            if (!process.isAlive()) {
                return Optional.of(
                        dataDirectory(member)
                                + " ended with status "
                                + process.exitValue()
                                + ": "
                                + logTail(member));
            }
        }
        return Optional.empty();
    }

    private String logTail(int member) {
        try {
            String text = new String(Files.readAllBytes(log(member)), UTF_8).strip();
            return text.substring(Math.max(0, text.length() - LOG_TAIL_CHARACTERS));
        } catch (IOException e) {
            return "its log cannot be read: " + e;
        }
    }

    /** The processor time of all members so far, with that of the processes which they started. */
    long processorNanos() {
        return withChildren().map(pid -> ProcessClock.of(pid).nanosWithEndedChildren()).sum();
    }

    /** Returns the members and their children. PostgreSQL has one for each connection. */
    private LongStream withChildren() {
        List<Long> members = processes.stream().map(Process::pid).toList();
        return ProcessHandle.allProcesses()
                .filter(each ->
                        members.contains(each.pid())
                                || each.parent()
                                        .filter(parent -> members.contains(parent.pid()))
                                        .isPresent())
                .mapToLong(ProcessHandle::pid);
    }

    /** Returns the processor time of the members' JIT compilers; empty if they have none. */
    Optional<Long> compilerNanos() {
        return clocks.stream().flatMap(clock -> clock.compilerNanos().stream()).reduce(Long::sum);
    }

    /** What all members have read from the disk so far, past the page cache (proc_pid_io(5)). */
    long diskReadBytes() {
        return sumOf("io", "read_bytes:");
    }

    /** The resident memory of all members (proc_pid_status(5)). */
    long residentBytes() {
        return sumOf("status", "VmRSS:") << 10;
    }

    private long sumOf(String file, String field) {
        List<String> lines = new ArrayList<>();
        for (long pid : withChildren().toArray()) {
            try {
                lines.addAll(Files.readAllLines(Path.of("/proc/" + pid + "/" + file)));
            } catch (IOException ended) {
                // The report names a member that has ended.
            }
        }
        return lines.stream()
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    /** Asks all members to end, and kills those that take longer. None starts afterwards. */
    synchronized void stop(Duration timeout) {
        isStopped = true;
        List<ProcessHandle> children = processes.stream().flatMap(Process::children).toList();
        processes.forEach(Process::destroy);
        Instant deadline = Instant.now().plus(timeout);
        boolean isInterrupted = false;
        for (Process process : processes) {
            try {
                process.waitFor(Duration.between(Instant.now(), deadline));
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
            process.destroyForcibly().onExit().join();
        }
        children.forEach(ProcessHandle::destroyForcibly);
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
