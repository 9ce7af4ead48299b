package dev.stator.tools.support;

import dev.stator.model.admin.ArchiveCall.DescribeArchive;
import dev.stator.model.admin.NodeCall.ListEvents;
import dev.stator.model.admin.NodeCall.ListNodes;
import dev.stator.model.admin.WatchCall.Alarms;
import dev.stator.model.admin.WatchCall.AskedNode;
import dev.stator.model.admin.WatchCall.DescribeAvailability;
import dev.stator.model.admin.WatchCall.DescribeDiagnostics;
import dev.stator.model.admin.WatchCall.Diagnostics;
import dev.stator.model.admin.WatchCall.ListAlarms;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.AdminClient.Answered;
import dev.stator.tools.admin.FailedCallException.UnsupportedCallException;
import dev.stator.tools.client.WaitingClient;
import dev.stator.tools.report.EventLines;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Fills a bundle with what a cluster tells before a deadline. Each part is asked for at all
 * endpoints at once, and the first answer counts. It makes no call that answers with keys: those
 * for partitions, heat, capacity, scrubs and jobs do.
 */
public final class Collector {
    private static final int NODES_AT_ONCE = 8;
    private static final int TRIES_FOR_METRICS = 5;
    private static final int REASON_LENGTH_MAX = 300;
    private static final long DAY_SECONDS = 86_400;

    private interface Ask<T> {
        T of(AdminClient client) throws IOException, InterruptedException;
    }

    private final List<Supplier<WaitingClient>> endpoints;
    private final Bundle bundle;
    private final Duration timeout;
    private final long deadlineNanos;

    /** Nobody waits for its end, since a call may hang beyond the deadline. */
    private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();

    /**
     * @param endpoints each supplies new clients of one endpoint
     */
    public Collector(List<Supplier<WaitingClient>> endpoints, Bundle bundle, Duration timeout) {
        this.endpoints = endpoints;
        this.bundle = bundle;
        this.timeout = timeout;
        deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    /**
     * @throws IOException if the bundle cannot be written
     */
    public void collect() throws IOException, InterruptedException {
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
                        () -> add("health.txt", client -> client.health().forPeople()),
                        () ->
                                add(
                                        "events.txt",
                                        client -> EventLines.of(client.ask(new ListEvents()))),
                        () -> add("nodes.json", client -> client.call(new ListNodes(false)).json()),
                        () ->
                                add(
                                        "reachable.json",
                                        client -> client.call(new ListNodes(true)).json()),
                        () ->
                                add(
                                        "archive.json",
                                        client -> client.call(new DescribeArchive(false)).json()),
                        () -> add("availability.json", client -> client.call(lastDay).json()));
        try {
            runAll(parts, parts.size());
        } finally {
            calls.shutdownNow();
        }
    }

    private static void runAll(List<Callable<Boolean>> parts, int atOnce)
            throws IOException, InterruptedException {
        try (ExecutorService threads =
                Executors.newFixedThreadPool(atOnce, Thread.ofVirtual().factory())) {
            for (Future<Boolean> part : threads.invokeAll(parts)) {
                if (part.state() == Future.State.FAILED) {
                    throw new IOException(part.exceptionNow().getMessage(), part.exceptionNow());
                }
            }
        }
    }

    private boolean add(String name, Ask<String> ask) throws IOException, InterruptedException {
        Optional<String> text = fetch(name, ask);
        if (text.isPresent()) {
            bundle.add(name, text.get());
        }
        return text.isPresent();
    }

    /** The list of alarms needs no quorum, and names every process. */
    private boolean addAlarmsAndNodes() throws IOException, InterruptedException {
        Optional<Answered<Alarms>> alarms =
                fetch("alarms.json", client -> client.call(new ListAlarms()));
        if (alarms.isEmpty()) {
            bundle.lacks(
                    "nodes/",
                    "no server has named the nodes, so their versions, settings and metrics are missing");
            return false;
        }
        bundle.add("alarms.json", alarms.get().json());
        List<Callable<Boolean>> nodes = new ArrayList<>();
        for (AskedNode node : alarms.get().answer().nodes()) {
            nodes.add(() -> addNode(node.name()));
        }
        runAll(nodes, NODES_AT_ONCE);
        return true;
    }

    private boolean addNode(String node) throws IOException, InterruptedException {
        String folder = "nodes/" + node.replaceAll("[^\\w-]", "_") + "/";
        Optional<Diagnostics> told = fetch(folder, client -> diagnose(client, node));
        if (told.isEmpty()) {
            return false;
        }
        bundle.add(folder + "versions.txt", told.get().versions().orElse(""));
        bundle.add(folder + "settings.txt", told.get().settings().orElse(""));
        Optional<String> metrics = told.get().metrics();
        if (metrics.isEmpty()) {
            return add(folder + "metrics.txt", client -> awaitMetrics(client, node));
        }
        bundle.add(folder + "metrics.txt", metrics.get());
        return true;
    }

    private static Diagnostics diagnose(AdminClient client, String node)
            throws IOException, InterruptedException {
        Diagnostics told = client.ask(new DescribeDiagnostics(node));
        if (told.versions().isEmpty()) {
            throw new IOException(
                    told.asked().answer().equals("OLDER")
                            ? "the node tells this only from feature level 10 on"
                            : "the node does not answer");
        }
        return told;
    }

    /** Each call waits in the node for a while. */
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

    /** Returns the first answer of any endpoint. Without one, the bundle notes the reasons. */
    private <T> Optional<T> fetch(String name, Ask<T> ask) throws InterruptedException {
        Set<String> reasons = new ConcurrentSkipListSet<>();
        List<Callable<T>> tries = new ArrayList<>();
        for (Supplier<WaitingClient> endpoint : endpoints) {
            tries.add(() -> {
                try (WaitingClient client = endpoint.get()) {
                    return ask.of(new AdminClient(client));
                } catch (IOException | RuntimeException e) {
                    reasons.add(reasonOf(e));
                    throw e;
                }
            });
        }
        try {
            return Optional.of(
                    calls.invokeAny(
                            tries, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException e) {
            if (e instanceof TimeoutException) {
                reasons.add("no answer within " + timeout.toSeconds() + " s");
            }
            bundle.lacks(name, String.join("; ", reasons));
            return Optional.empty();
        }
    }

    /** The further lines of a refused signature quote the request, with its session token. */
    private static String reasonOf(Exception failure) {
        if (failure instanceof UnsupportedCallException) {
            return "the server's version or feature level lacks this call";
        }
        String text =
                failure instanceof IOException
                        ? String.valueOf(failure.getMessage())
                        : failure.toString();
        String line = Bundle.cleaned(text.lines().findFirst().orElse(""));
        return line.substring(0, Math.min(line.length(), REASON_LENGTH_MAX));
    }
}
