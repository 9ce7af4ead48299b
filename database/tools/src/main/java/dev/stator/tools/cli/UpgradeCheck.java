package dev.stator.tools.cli;

import dev.stator.interchange.canary.Connection;
import dev.stator.model.admin.MonitorCall.DescribeAvailability;
import dev.stator.model.admin.NodeCall.ListNodes;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.model.admin.NodeCall.Nodes;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.FailedCallException.RefusedCallException;
import dev.stator.tools.admin.FailedCallException.UnsupportedCallException;
import dev.stator.tools.canary.CanaryPlan;
import dev.stator.tools.canary.CanaryRun;
import dev.stator.tools.canary.EndpointTally;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.report.Health;
import dev.stator.tools.upgrade.Baseline;
import dev.stator.tools.upgrade.StatsSample;
import dev.stator.tools.upgrade.UpgradeResult;
import dev.stator.tools.upgrade.UpgradeResult.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Decides whether a rolling upgrade may restart the next node.
 *
 * <p>The verdict is "wait" if the cluster is unhealthy or unreachable, before or after a canary's
 * rounds. It is "stop" if the canary fails, or if errors or latency have risen above the {@link
 * Baseline}. Otherwise it is "go". Only "go" updates the stored baseline.
 *
 * <p>Nodes of earlier versions report no request statistics; the rest works with every node that
 * supports {@code stator admin}.
 */
final class UpgradeCheck implements AutoCloseable {
    /** Enough for more than a hundred reads, and as many writes. */
    private static final int ROUNDS = 10;

    private static final Duration ROUNDS_LIMIT = Duration.ofSeconds(30);

    /** The longest period for which the nodes' statistics are read. */
    private static final Duration WINDOW_MAX = Duration.ofMinutes(2);

    private final CanaryPlan plan;
    private final CheckOptions settings;
    private final ClientLoop loop;
    private final CanaryRun canary;

    /**
     * @param stateDirectory has the file of each cluster, where none is named
     * @param accepts whether the present figures become the baseline, whatever they are
     */
    record CheckOptions(
            Optional<Path> stateFile, Path stateDirectory, double latencyFactor, boolean accepts) {}

    /** Ends a check with the verdict "wait": a later check may pass. */
    private static final class NotYetException extends Exception {
        private static final long serialVersionUID = 1L;
        private final transient List<String> reasons;

        NotYetException(List<String> reasons) {
            this.reasons = reasons;
        }
    }

    private interface AdminQuery<T> {
        T of(AdminClient client) throws IOException, InterruptedException;
    }

    UpgradeCheck(CanaryPlan plan, CheckOptions settings, Consumer<String> warnings) {
        this.plan = plan;
        this.settings = settings;
        loop = new ClientLoop(plan.caBundle());
        canary = new CanaryRun(plan, _ -> {}, warnings); // Failures become reasons.
    }

    /**
     * @throws IOException if a later check would fail too: the key is refused, or the state file is
     *     unusable
     */
    UpgradeResult run() throws IOException, InterruptedException {
        try {
            return check();
        } catch (NotYetException e) {
            return UpgradeResult.waitFor(e.reasons);
        }
    }

    private UpgradeResult check() throws IOException, InterruptedException, NotYetException {
        List<String> notes = new ArrayList<>();
        Endpoint first = plan.targets().getFirst().tables();
        requireHealth(first, _ -> {});
        requireKeysOfAllOrNone();
        Nodes listed = ask(first, AdminClient::nodesWithBuilds).answer();
        List<ListedNode> nodes = listed.nodes();
        Path file = settings.stateFile().orElseGet(() -> fileOf(nodes));
        Baseline stored = Baseline.read(file, Instant.now());
        Baseline baseline = settings.accepts() ? Baseline.none() : stored;
        StatsSample sample = new StatsSample();
        readNodes(sample, baseline);
        List<String> failures = runCanary(sample);
        if (canary.isStopping()) {
            throw new NotYetException(List.of("the check was stopped"));
        }
        // The rounds took a while, and the verdict is about the present.
        Health health = requireHealth(first, notes::add);
        if (!health.isHealthy()) {
            // Below feature level 9 a node reports the exact state only of its own replicas.
            for (CanaryPlan.Target target : plan.targets().subList(1, plan.targets().size())) {
                requireHealth(target.tables(), _ -> {});
            }
        }
        notes.add(
                baseline.exists()
                        ? "compared with the check of %s in %s"
                                .formatted(baseline.at().truncatedTo(ChronoUnit.SECONDS), file)
                        : "there is no earlier check in " + file + " to compare latency with");
        noteGaps(health, nodes, sample, notes);
        List<String> regressions =
                settings.accepts()
                        ? List.of()
                        : baseline.regressions(sample, settings.latencyFactor());
        UpgradeResult result = UpgradeResult.of(failures, regressions, notes, sample).with(listed);
        if (result.verdict() == Verdict.GO) {
            baseline.with(sample, Instant.now()).write(file);
        }
        return result;
    }

    /**
     * @param losses takes the lost backups and recovery windows, which hold up no upgrade
     */
    private Health requireHealth(Endpoint endpoint, Consumer<String> losses)
            throws IOException, InterruptedException, NotYetException {
        Health health = ask(endpoint, AdminClient::health);
        health.excludeLosses().forEach(losses);
        if (health.isUnhealthy()) {
            throw new NotYetException(health.problemLines());
        }
        if (!health.invalidFiles().isEmpty()) {
            throw new NotYetException(health.invalidFiles());
        }
        return health;
    }

    /**
     * Checks that all routers or none require access keys. The nodes check this too, but not in
     * earlier versions, nor below feature level 10.
     */
    private void requireKeysOfAllOrNone()
            throws IOException, InterruptedException, NotYetException {
        if (plan.targets().size() == 1) {
            return;
        }
        Credentials madeUp =
                new Credentials(
                        "stator-upgrade-check",
                        UUID.randomUUID().toString(),
                        plan.credentials().region(),
                        plan.credentials().service());
        List<String> open = new ArrayList<>();
        for (CanaryPlan.Target target : plan.targets()) {
            if (accepts(target.tables(), madeUp)) {
                open.add(
                        target.tables().name()
                                + " accepts any key, while another router requires keys");
            }
        }
        if (!open.isEmpty() && open.size() < plan.targets().size()) {
            throw new NotYetException(open);
        }
    }

    private boolean accepts(Endpoint endpoint, Credentials key)
            throws IOException, InterruptedException, NotYetException {
        try {
            var _ = ask(endpoint, key, client -> client.ask(new ListNodes(false)));
            return true;
        } catch (RefusedCallException _) {
            return false;
        }
    }

    private void readNodes(StatsSample sample, Baseline baseline)
            throws IOException, InterruptedException, NotYetException {
        long now = Instant.now().getEpochSecond();
        long from =
                Math.clamp(baseline.at().getEpochSecond(), now - WINDOW_MAX.toSeconds(), now - 1);
        DescribeAvailability request =
                new DescribeAvailability(
                        Optional.of(from),
                        Optional.empty(),
                        Optional.of(10),
                        "SERVER",
                        "",
                        "",
                        "",
                        0);
        for (CanaryPlan.Target target : plan.targets()) {
            try {
                sample.addNodes(ask(target.tables(), client -> client.ask(request)).nodes());
            } catch (UnsupportedCallException e) {
                // A node of an earlier version does not measure.
            }
        }
    }

    /** Returns the problems of the canary. The first round warms both sides, and is not timed. */
    private List<String> runCanary(StatsSample sample) throws InterruptedException {
        try {
            canary.prepare();
        } catch (IOException e) {
            return List.of(String.valueOf(e.getMessage()));
        }
        List<EndpointTally> all = new ArrayList<>(canary.measure(1, Duration.ZERO, ROUNDS_LIMIT));
        List<EndpointTally> timed = canary.measure(ROUNDS, Duration.ZERO, ROUNDS_LIMIT);
        timed.forEach(sample::addCanary);
        all.addAll(timed);
        List<String> problems = new ArrayList<>();
        for (EndpointTally tally : all) {
            for (String problem : tally.problems().keySet()) {
                problems.add("the canary fails at " + tally.endpoint() + ": " + problem);
            }
        }
        for (EndpointTally tally : timed) {
            if (tally.rounds() < ROUNDS && tally.problems().isEmpty() && !settings.accepts()) {
                problems.add(
                        "the canary at %s has completed only %d of %d rounds in %d s"
                                .formatted(
                                        tally.endpoint(),
                                        tally.rounds(),
                                        ROUNDS,
                                        ROUNDS_LIMIT.toSeconds()));
            }
        }
        return problems.stream().distinct().toList();
    }

    private void noteGaps(
            Health health, List<ListedNode> nodes, StatsSample sample, List<String> notes) {
        if (!health.isHealthy()) {
            notes.add(
                    "below feature level 9 not every replica can be checked: stator_replicas_stopped"
                            + " must be 0 on all nodes");
        }
        List<String> routers =
                nodes.stream()
                        .filter(node -> node.roles().contains("router"))
                        .map(ListedNode::name)
                        .toList();
        List<String> unmeasured = routers.stream().filter(name -> !sample.hasNode(name)).toList();
        if (!unmeasured.isEmpty()) {
            notes.add(
                    "no figures of clients' requests from %s: an earlier version, or not among the endpoints"
                            .formatted(String.join(", ", unmeasured)));
        }
        if (plan.targets().size() < routers.size()) {
            notes.add(
                    "the canary has used %d of the endpoints of %d routers: name all with --endpoint"
                            .formatted(plan.targets().size(), routers.size()));
        }
    }

    /** Names the file after the nodes, since no answer names the cluster. */
    private Path fileOf(List<ListedNode> nodes) {
        List<String> names =
                nodes.stream().map(node -> node.name() + " " + node.zone()).sorted().toList();
        return settings.stateDirectory()
                .resolve("upgrade-check-%08x.json".formatted(names.hashCode()));
    }

    private <T> T ask(Endpoint endpoint, AdminQuery<T> query)
            throws IOException, InterruptedException, NotYetException {
        return ask(endpoint, plan.credentials(), query);
    }

    private <T> T ask(Endpoint endpoint, Credentials key, AdminQuery<T> query)
            throws IOException, InterruptedException, NotYetException {
        try (BlockingClient client =
                new BlockingClient(loop, endpoint, key, 3 * Connection.TIMEOUT_SECONDS)) {
            return query.of(new AdminClient(client));
        } catch (RefusedCallException e) {
            throw e;
        } catch (IOException e) {
            throw new NotYetException(List.of(String.valueOf(e.getMessage())));
        }
    }

    boolean isStopping() {
        return canary.isStopping();
    }

    @Override
    public void close() {
        canary.close();
        loop.close();
    }
}
