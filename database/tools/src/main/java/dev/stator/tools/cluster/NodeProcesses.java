package dev.stator.tools.cluster;

import dev.stator.tools.client.Endpoint;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The members of the cluster and their processes. A process loses its unsynced writes when it ends
 * ({@code -Dstator.unsynced=lost}), so SIGKILL simulates a power cut.
 */
public final class NodeProcesses implements AutoCloseable {
    /** Every JVM reads this variable, whatever script starts it. */
    private static final String JAVA_OPTIONS = "JDK_JAVA_OPTIONS";

    private static final int EXIT_SECONDS_MAX = 60;

    private final ClusterSetup setup;
    private final NodeFiles files;
    private final List<Endpoint> endpoints = new ArrayList<>();

    /** The members, with the arguments that each is started with. */
    private final Map<LocalNode, List<String>> members =
            new TreeMap<>(Comparator.comparingInt(LocalNode::number));

    private final Map<LocalNode, Process> processes = new LinkedHashMap<>();
    private final Set<LocalNode> paused = new HashSet<>();
    private boolean closed;

    /** Prepares the initial nodes without starting them. */
    NodeProcesses(ClusterSetup setup, FaultProxy network) throws IOException {
        this.setup = setup;
        Files.createDirectories(setup.directory());
        files = new NodeFiles(setup, network);
        boolean hasRegions = !setup.initialNodes().getFirst().region().isEmpty();
        for (int number = 0; number < setup.names().size(); number++) {
            // Other regions call the client port, so it goes through the proxy too.
            int port = hasRegions ? network.newPort(number) : FaultProxy.freePort(number);
            String http = FaultProxy.address(number) + ":" + port;
            endpoints.add(new Endpoint(setup.names().get(number), URI.create("http://" + http)));
        }
        List<LocalNode> initialNodes =
                IntStream.range(0, setup.initialNodes().size())
                        .mapToObj(number ->
                                new LocalNode(
                                        number,
                                        setup.initialNodes().get(number),
                                        endpoints.get(number)))
                        .toList();
        for (LocalNode node : initialNodes) {
            String region = node.spec().region();
            Path configuration =
                    files.writeConfiguration(hasRegions ? region : "cluster", region, initialNodes);
            members.put(node, List.of("--config", configuration.toString()));
        }
    }

    public synchronized List<LocalNode> members() {
        return List.copyOf(members.keySet());
    }

    /** Returns the members that have power, although they may be paused. */
    public synchronized List<LocalNode> membersOn() {
        return members.keySet().stream().filter(processes::containsKey).toList();
    }

    /** Starts one more node with {@code --join}. */
    public synchronized LocalNode join(String zone) throws IOException {
        int number =
                IntStream.range(0, endpoints.size())
                        .filter(free ->
                                members.keySet().stream()
                                        .noneMatch(member -> member.number() == free))
                        .findFirst()
                        .orElseThrow();
        LocalNode node =
                new LocalNode(
                        number,
                        new NodeSpec(setup.names().get(number), zone),
                        endpoints.get(number));
        members.put(node, List.of());
        startEmpty(node, List.of("--join"));
        return node;
    }

    /** Cuts the power of a node, and starts it on an empty directory. */
    public synchronized void wipe(LocalNode node) throws IOException, InterruptedException {
        powerOff(List.of(node));
        files.deleteData(node);
        startEmpty(node, List.of("--join", "--disk-replaced"));
    }

    private void startEmpty(LocalNode node, List<String> flags) throws IOException {
        Path configuration = files.writeConfiguration(node.name(), node.spec().region(), members());
        members.put(
                node,
                Stream.concat(Stream.of("--config", configuration.toString()), flags.stream())
                        .toList());
        start(node);
    }

    /** Ends a node for good. */
    public synchronized void retire(LocalNode node) throws IOException, InterruptedException {
        powerOff(List.of(node));
        files.deleteData(node);
        members.remove(node);
    }

    /**
     * Starts the members that are powered off, resumes those that are paused, and ends disk
     * slowdowns.
     */
    synchronized void clearFaults() throws IOException, InterruptedException {
        for (LocalNode node : members()) {
            Files.deleteIfExists(files.slowDisk(node));
            if (paused.remove(node)) {
                signal(node, "-CONT");
            } else if (!processes.containsKey(node)) {
                start(node);
            }
        }
    }

    private void start(LocalNode node) throws IOException {
        if (closed) {
            return;
        }
        List<String> command = new ArrayList<>(setup.program());
        command.addAll(List.of("node", "--name", node.name()));
        command.addAll(Objects.requireNonNull(members.get(node)));
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(files.log(node).toFile()));
        Map<String, String> environment = builder.environment();
        environment.put(
                JAVA_OPTIONS,
                "%s -Xmx512m -Dstator.unsynced=lost %s \"-Dstator.slowDisk=%s\" \"-Djdk.net.hosts.file=%s\""
                        .formatted(
                                environment.getOrDefault(JAVA_OPTIONS, ""),
                                String.join(" ", setup.javaOptions()),
                                files.slowDisk(node),
                                files.writeHosts(node))
                        .strip());
        processes.put(node, builder.start());
    }

    /** Cuts the power of these nodes simultaneously. */
    synchronized void powerOff(Collection<LocalNode> nodes) throws InterruptedException {
        List<Process> ending =
                nodes.stream().map(processes::remove).filter(Objects::nonNull).toList();
        ending.forEach(Process::destroyForcibly);
        paused.removeAll(nodes);
        for (Process process : ending) {
            if (!process.waitFor(EXIT_SECONDS_MAX, TimeUnit.SECONDS)) {
                throw new IllegalStateException("a process survives SIGKILL");
            }
        }
    }

    /** Pauses a node with SIGSTOP; its connections stay open. */
    public synchronized void pause(LocalNode node) throws IOException, InterruptedException {
        signal(node, "-STOP");
        paused.add(node);
    }

    /** Delays each sync of a node's WAL and of its other own files. RocksDB is not slowed. */
    public void slowDown(LocalNode node, long syncMillis) throws IOException {
        Path control = files.slowDisk(node);
        Path temporary = Files.writeString(control.resolveSibling("slow.new"), syncMillis + "\n");
        Files.move(temporary, control, StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * Returns how many syncs of a node have waited since {@link #slowDown}, as the node reports it.
     */
    public int slowSyncs(LocalNode node) throws IOException {
        return Files.readAllLines(files.slowDisk(node)).size() - 1;
    }

    private void signal(LocalNode node, String signal) throws IOException, InterruptedException {
        Process process = processes.get(node);
        if (process != null) {
            new ProcessBuilder("kill", signal, Long.toString(process.pid())).start().waitFor();
        }
    }

    /** Fails if a node has exited by itself. */
    public synchronized void checkRunning() throws ViolationException, IOException {
        for (Map.Entry<LocalNode, Process> running : processes.entrySet()) {
            if (!running.getValue().isAlive()) {
                List<String> lines = Files.readAllLines(files.log(running.getKey()));
                throw new ViolationException(
                        "%s has ended by itself with status %d; its last line: %s"
                                .formatted(
                                        running.getKey().name(),
                                        running.getValue().exitValue(),
                                        lines.isEmpty() ? "none" : lines.getLast()));
            }
        }
    }

    /** Ends all that still run; none is started any more. */
    @Override
    public synchronized void close() {
        closed = true;
        processes.values().forEach(Process::destroyForcibly);
        // The caller may delete their files next.
        processes
                .values()
                .forEach(process ->
                        process.onExit()
                                .completeOnTimeout(process, EXIT_SECONDS_MAX, TimeUnit.SECONDS)
                                .join());
        processes.clear();
    }
}
