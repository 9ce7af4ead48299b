package dev.stator.tools.support;

import dev.stator.model.admin.ArchiveCall.DescribeArchive;
import dev.stator.model.admin.ControlCall.ListEvents;
import dev.stator.model.admin.MonitorCall;
import dev.stator.model.admin.MonitorCall.Alarms;
import dev.stator.model.admin.MonitorCall.AskedNode;
import dev.stator.model.admin.MonitorCall.Availability;
import dev.stator.model.admin.MonitorCall.DescribeAvailability;
import dev.stator.model.admin.MonitorCall.DescribeDiagnostics;
import dev.stator.model.admin.MonitorCall.Diagnostics;
import dev.stator.model.admin.MonitorCall.ListAlarms;
import dev.stator.model.admin.MonitorCall.MeasuredNode;
import dev.stator.model.admin.NodeCall.ListNodes;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.model.admin.NodeCall.Nodes;
import dev.stator.model.admin.OperatorCall;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.AdminClient.Answered;
import dev.stator.tools.admin.FailedCallException.UnsupportedCallException;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.report.EventLines;
import dev.stator.tools.report.Health;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Fills a bundle with what a cluster reports before a deadline.
 *
 * <p>Each part is requested from all endpoints at once, and the first answer counts. Where a part
 * is one node's view of the others, the answer with the most answering nodes counts, since an
 * isolated node may be the fastest.
 *
 * <p>It avoids the calls whose responses contain item keys: those for partitions, heat, capacity,
 * scrubs and jobs.
 */
public final class BundleCollector {
    private static final int NODES_AT_ONCE = 8;
    private static final int TRIES_FOR_METRICS = 5;
    private static final int REASON_LENGTH_MAX = 300;
    private static final long DAY_SECONDS = 86_400;
    private static final MonitorCall.ListSlowRequests SLOW_REQUESTS =
            new MonitorCall.ListSlowRequests("", "", (int) DAY_SECONDS, 1_000);

    /**
     * How long to wait for further views after the first. A node itself waits 2 s for an
     * unresponsive one.
     */
    private static final long OTHER_VIEWS_NANOS = TimeUnit.SECONDS.toNanos(4);

    private interface PartQuery<T> {
        T of(AdminClient client) throws IOException, InterruptedException;
    }

    private final List<Supplier<BlockingClient>> endpoints;
    private final SupportBundle bundle;
    private final Duration timeout;
    private final long deadlineNanos;

    /** Its termination is never awaited, since a call may hang beyond the deadline. */
    private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();

    /**
     * @param endpoints each supplies new clients of one endpoint
     */
    public BundleCollector(
            List<Supplier<BlockingClient>> endpoints, SupportBundle bundle, Duration timeout) {
        this.endpoints = endpoints;
        this.bundle = bundle;
        this.timeout = timeout;
        deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    /**
     * Returns whether a server has given any part.
     *
     * @throws IOException if the bundle cannot be written
     */
    public boolean collect() throws IOException, InterruptedException {
        DescribeAvailability lastDay =
                new DescribeAvailability(
                        Optional.of(-DAY_SECONDS),
                        Optional.empty(),
                        Optional.empty(),
                        "SERVER",
                        "",
                        "",
                        "",
                        20);
        List<Callable<Boolean>> parts =
                List.of(
                        this::addAlarmsAndNodes,
                        this::addHealth,
                        () ->
                                add(
                                        "events.txt",
                                        client -> EventLines.of(client.ask(new ListEvents()))),
                        () -> add("nodes.json", client -> client.call(new ListNodes(false)).json()),
                        this::addReachable,
                        () ->
                                !addWidest(
                                                "slow-requests.json",
                                                SLOW_REQUESTS,
                                                MonitorCall.SlowRequests::nodes)
                                        .isEmpty(),
                        () ->
                                add(
                                        "archive.json",
                                        client -> client.call(new DescribeArchive(false)).json()),
                        () ->
                                !addWidest("availability.json", lastDay, BundleCollector::askedFor)
                                        .isEmpty());
        try {
            return runAll(parts, parts.size());
        } finally {
            calls.shutdownNow();
        }
    }

    /** Returns whether any part was added. */
    private static boolean runAll(List<Callable<Boolean>> parts, int atOnce)
            throws IOException, InterruptedException {
        try (ExecutorService threads =
                Executors.newFixedThreadPool(atOnce, Thread.ofVirtual().factory())) {
            boolean hasAdded = false;
            for (Future<Boolean> part : threads.invokeAll(parts)) {
                if (part.state() == Future.State.FAILED) {
                    throw new IOException(part.exceptionNow().getMessage(), part.exceptionNow());
                }
                hasAdded |= part.resultNow();
            }
            return hasAdded;
        }
    }

    private boolean add(String name, PartQuery<String> query)
            throws IOException, InterruptedException {
        Optional<String> text = fetch(name, query);
        if (text.isPresent()) {
            bundle.add(name, text.get());
        }
        return text.isPresent();
    }

    private boolean addHealth() throws IOException, InterruptedException {
        List<Health> views = fetch("health.txt", AdminClient::health, OTHER_VIEWS_NANOS);
        Optional<Health> best =
                views.stream()
                        .max(
                                Comparator.comparing(Health::hasQuorum)
                                        .thenComparingLong(Health::answeringNodes));
        if (best.isPresent()) {
            bundle.add("health.txt", best.get().asText());
        }
        return best.isPresent();
    }

    private boolean addReachable() throws IOException, InterruptedException {
        Optional<Answered<Nodes>> best =
                fetch(
                                "reachable.json",
                                client -> client.call(new ListNodes(true)),
                                OTHER_VIEWS_NANOS)
                        .stream()
                        .max(
                                Comparator.comparingLong(view ->
                                        view.answer().nodes().stream()
                                                .filter(ListedNode::isAnswering)
                                                .count()));
        if (best.isPresent()) {
            bundle.add("reachable.json", best.get().json());
        }
        return best.isPresent();
    }

    private static List<AskedNode> askedFor(Availability availability) {
        return availability.nodes().stream().map(MeasuredNode::asked).toList();
    }

    /**
     * Adds the answer to which the most nodes have contributed, and notes the others as missing.
     *
     * @return the nodes that any answer names
     */
    private <A> Set<String> addWidest(
            String name, OperatorCall<A> call, Function<A, List<AskedNode>> nodesOf)
            throws IOException, InterruptedException {
        List<Answered<A>> views = fetch(name, client -> client.call(call), OTHER_VIEWS_NANOS);
        Set<String> all = new TreeSet<>();
        if (views.isEmpty()) {
            return all;
        }
        views.forEach(view -> nodesOf.apply(view.answer()).forEach(node -> all.add(node.name())));
        Answered<A> best =
                Collections.max(
                        views,
                        Comparator.comparingInt(
                                view -> answering(nodesOf.apply(view.answer())).size()));
        bundle.add(name, best.json());
        Set<String> lacking = new TreeSet<>(all);
        lacking.removeAll(answering(nodesOf.apply(best.answer())));
        if (!lacking.isEmpty()) {
            bundle.markMissing(name, "it has nothing from " + String.join(", ", lacking));
        }
        return all;
    }

    private static Set<String> answering(List<AskedNode> nodes) {
        return nodes.stream()
                .filter(node -> node.answer().equals("ANSWERED"))
                .map(AskedNode::name)
                .collect(Collectors.toSet());
    }

    /** The list of alarms needs no quorum, and names every process. */
    private boolean addAlarmsAndNodes() throws IOException, InterruptedException {
        Set<String> names = addWidest("alarms.json", new ListAlarms(), Alarms::nodes);
        if (names.isEmpty()) {
            bundle.markMissing(
                    "nodes/",
                    "no server has named the nodes, so their versions, settings and metrics are missing");
            return false;
        }
        List<Callable<Boolean>> nodes = new ArrayList<>();
        for (String name : names) {
            nodes.add(() -> addNode(name));
        }
        runAll(nodes, NODES_AT_ONCE);
        return true;
    }

    private boolean addNode(String node) throws IOException, InterruptedException {
        String folder = "nodes/" + node.replaceAll("[^\\w-]", "_") + "/";
        Optional<Diagnostics> diagnostics = fetch(folder, client -> diagnose(client, node));
        if (diagnostics.isEmpty()) {
            return false;
        }
        bundle.add(folder + "versions.txt", diagnostics.get().versions().orElse(""));
        bundle.add(folder + "settings.txt", diagnostics.get().settings().orElse(""));
        Optional<String> metrics = diagnostics.get().metrics();
        if (metrics.isEmpty()) {
            return add(folder + "metrics.txt", client -> awaitMetrics(client, node));
        }
        bundle.add(folder + "metrics.txt", metrics.get());
        return true;
    }

    private static Diagnostics diagnose(AdminClient client, String node)
            throws IOException, InterruptedException {
        Diagnostics diagnostics = client.ask(new DescribeDiagnostics(node));
        if (diagnostics.versions().isEmpty()) {
            throw new IOException(
                    diagnostics.asked().answer().equals("OLDER")
                            ? "the node tells this only from feature level 10 on"
                            : "the node does not answer");
        }
        return diagnostics;
    }

    /**
     * Polls for a node's metrics. No pause is needed, since each call blocks in the node for a
     * while.
     */
    private static String awaitMetrics(AdminClient client, String node)
            throws IOException, InterruptedException {
        for (int i = 0; i < TRIES_FOR_METRICS; i++) {
            Optional<String> metrics = diagnose(client, node).metrics();
            if (metrics.isPresent()) {
                return metrics.get();
            }
        }
        throw new IOException("the node has not gathered them in time");
    }

    /** Returns the first answer of any endpoint. */
    private <T> Optional<T> fetch(String name, PartQuery<T> query) throws InterruptedException {
        return fetch(name, query, 0).stream().findFirst();
    }

    /**
     * Returns the answers of the endpoints. Without any, the bundle notes the reasons.
     *
     * @param othersNanos how long it waits for more after the first; half of the remaining time at
     *     most
     */
    private <T> List<T> fetch(String name, PartQuery<T> query, long othersNanos)
            throws InterruptedException {
        CompletionService<T> ended = new ExecutorCompletionService<>(calls);
        List<Future<T>> tries = new ArrayList<>();
        for (Supplier<BlockingClient> endpoint : endpoints) {
            tries.add(
                    ended.submit(() -> {
                        try (BlockingClient client = endpoint.get()) {
                            return query.of(new AdminClient(client));
                        }
                    }));
        }
        List<T> answers = new ArrayList<>();
        Set<String> reasons = new TreeSet<>();
        long untilNanos = deadlineNanos;
        for (int i = 0; i < tries.size(); i++) {
            Future<T> next = ended.poll(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (next == null) {
                reasons.add("no answer within " + timeout.toSeconds() + " s");
                break;
            }
            if (next.state() == Future.State.FAILED) {
                reasons.add(reasonOf(next.exceptionNow()));
                continue;
            }
            if (answers.isEmpty()) {
                long nowNanos = System.nanoTime();
                untilNanos = nowNanos + Math.min(othersNanos, (deadlineNanos - nowNanos) / 2);
            }
            answers.add(next.resultNow());
        }
        tries.forEach(each -> each.cancel(true));
        if (answers.isEmpty()) {
            bundle.markMissing(name, String.join("; ", reasons));
        }
        return answers;
    }

    /**
     * Returns the first line of a failure. In a signature error, the later lines quote the request
     * with its session token.
     */
    private static String reasonOf(Throwable failure) {
        if (failure instanceof UnsupportedCallException) {
            return "the server's version or feature level lacks this call";
        }
        String text =
                failure instanceof IOException
                        ? String.valueOf(failure.getMessage())
                        : failure.toString();
        String line = SupportBundle.redact(text.lines().findFirst().orElse(""));
        return line.substring(0, Math.min(line.length(), REASON_LENGTH_MAX));
    }
}
