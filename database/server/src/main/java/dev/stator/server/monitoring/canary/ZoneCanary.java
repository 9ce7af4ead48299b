package dev.stator.server.monitoring.canary;

import dev.stator.interchange.canary.Canary;
import dev.stator.interchange.canary.CanaryTable;
import dev.stator.interchange.canary.Check;
import dev.stator.interchange.canary.Outcome;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.availability.RequestCounts;
import dev.stator.protocol.availability.Subject;
import dev.stator.protocol.canary.CanaryProbe;
import dev.stator.protocol.canary.CanaryRole.ProbeTarget;
import dev.stator.replication.NodeId;
import dev.stator.router.transactions.TransactionLedger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the calls of a zone's canary while this node runs it. Each endpoint has two virtual
 * threads: one probes an item, and one runs the other checks less often.
 *
 * <p>The table has no stream, because its records would take disk space for a day. Transactions are
 * checked once a client has made the cluster create its ledger.
 */
final class ZoneCanary {
    private static final Logger LOG = LoggerFactory.getLogger(ZoneCanary.class);
    private static final CanaryTable TABLE = new CanaryTable("stator-canaries", false);
    private static final int PROBES_PER_ROUND = 6;
    private static final List<Check> ROUND =
            List.of(Check.CONDITION, Check.BATCH, Check.STATEMENT, Check.INDEX, Check.TABLE);

    /** The table is created once the process has run for this many probe intervals. */
    private static final int PROBES_BEFORE_TABLE = 12;

    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final SynchronizedCanaryRole role;
    private final Canaries.CanaryContext context;
    private final long createAtNanos;
    private final Map<NodeId, List<Thread>> threadsByNode = new HashMap<>();
    private Optional<Thread> preparation = Optional.empty();
    private volatile boolean hasTable;
    private volatile boolean hasLedger;

    ZoneCanary(SynchronizedCanaryRole role, Canaries.CanaryContext context) {
        this.role = role;
        this.context = context;
        createAtNanos = System.nanoTime() + PROBES_BEFORE_TABLE * role.timing().probeNanos(1);
    }

    /** Starts and ends threads, so that exactly these endpoints are probed. */
    void setTargets(List<ProbeTarget> targets) {
        List<NodeId> wanted = targets.stream().map(target -> target.node().node()).toList();
        threadsByNode.forEach((node, threads) -> {
            if (!wanted.contains(node)) {
                threads.forEach(Thread::interrupt);
            }
        });
        threadsByNode.keySet().retainAll(wanted);
        if (hasTable) {
            targets.forEach(target ->
                    threadsByNode.computeIfAbsent(target.node().node(), _ -> start(target)));
        } else if (preparation.isEmpty() && !targets.isEmpty()) {
            preparation = Optional.of(run("canary-table", this::prepare));
        }
    }

    void stop() {
        setTargets(List.of());
        preparation.ifPresent(Thread::interrupt);
    }

    private interface InterruptibleTask {
        void run() throws InterruptedException;
    }

    private static Thread run(String name, InterruptibleTask task) {
        return Thread.ofVirtual()
                .name(name)
                .start(() -> {
                    try {
                        task.run();
                    } catch (InterruptedException ended) {
                        Thread.currentThread().interrupt();
                    } catch (RuntimeException bug) {
                        LOG.error("a thread of the canary has ended", bug);
                    }
                });
    }

    private void prepare() throws InterruptedException {
        long warnAtNanos = createAtNanos + PROBES_BEFORE_TABLE * role.probeNanos();
        while (!hasTable) {
            // The address of an unreachable node may belong to another server by now.
            List<ProbeTarget> reachable =
                    role.targets().stream().filter(ProbeTarget::isReachable).toList();
            if (!reachable.isEmpty()) {
                ProbeTarget any =
                        reachable.get(ThreadLocalRandom.current().nextInt(reachable.size()));
                try (NodeConnection connection =
                        new NodeConnection(any.endpoint(), context.clock())) {
                    boolean mayCreate = System.nanoTime() - createAtNanos >= 0;
                    hasTable = mayCreate ? TABLE.prepare(connection) : TABLE.isReady(connection);
                } catch (IOException e) {
                    if (System.nanoTime() - warnAtNanos >= 0) {
                        warnAtNanos = System.nanoTime() + WARNING_INTERVAL_NANOS;
                        LOG.warn(
                                "the canary has no table yet: {}: {}",
                                any.endpoint(),
                                e.getMessage());
                    }
                }
            }
            TimeUnit.NANOSECONDS.sleep(role.timing().statusNanos());
        }
    }

    private List<Thread> start(ProbeTarget target) {
        return List.of(
                run("canary-probes", () -> runPeriodically(target, true)),
                run("canary-rounds", () -> runPeriodically(target, false)));
    }

    private void runPeriodically(ProbeTarget first, boolean probes) throws InterruptedException {
        NodeId node = first.node().node();
        Canary canary = new Canary(TABLE, context.self().node() + "-" + node);
        int periods = probes ? 1 : PROBES_PER_ROUND;
        long dueNanos =
                System.nanoTime()
                        + ThreadLocalRandom.current().nextLong(periods * role.probeNanos());
        while (!Thread.currentThread().isInterrupted()) {
            TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
            dueNanos = System.nanoTime() + periods * role.probeNanos();
            Optional<ProbeTarget> target = role.target(node);
            if (target.isPresent()) {
                runChecks(canary, target.get(), probes ? List.of(Check.ITEM) : roundChecks());
            }
        }
    }

    private List<Check> roundChecks() {
        List<Check> checks = new ArrayList<>(ROUND);
        if (hasLedger) {
            checks.add(Check.TRANSACTION);
        } else {
            context.controlPlane()
                    .accept(
                            new AdminRequest.DescribeTable(
                                    TransactionLedger.ACCOUNT, TransactionLedger.TABLE),
                            answer -> {
                                if (answer instanceof AdminResponse.Table) {
                                    hasLedger = true;
                                }
                            });
        }
        return checks;
    }

    private void runChecks(Canary canary, ProbeTarget target, List<Check> checks)
            throws InterruptedException {
        NodeId node = target.node().node();
        long startNanos = System.nanoTime();
        List<Outcome> outcomes;
        try (NodeConnection connection = new NodeConnection(target.endpoint(), context.clock())) {
            outcomes = canary.round(connection, checks);
        }
        if (Thread.currentThread().isInterrupted()
                || role.target(node)
                        .filter(now -> now.endpoint().equals(target.endpoint()))
                        .isEmpty()) {
            return; // One of the two nodes has stopped cleanly meanwhile, or restarted.
        }
        Optional<Outcome> failure = outcomes.stream().filter(each -> !each.passed()).findFirst();
        if (checks.contains(Check.ITEM)) {
            String problem = failure.map(Outcome::problem).orElse("");
            role.onProbe(node, new CanaryProbe(startNanos, System.nanoTime(), problem));
        }
        if (target.hasPassed() || failure.isEmpty()) {
            outcomes.forEach(outcome -> report(target, outcome));
        }
    }

    private void report(ProbeTarget target, Outcome outcome) {
        if (outcome.result() == Outcome.Result.WRONG) {
            LOG.error(
                    "the canary got a wrong answer through node '{}': {}",
                    target.node().name(),
                    outcome.problem());
        } else if (!outcome.problem().isEmpty()) {
            LOG.debug(
                    "a call of the canary through node '{}' failed: {}",
                    target.node().name(),
                    outcome.problem());
        }
        Subject subject = Subject.canary(context.self().zone(), target.node().name());
        RequestCounts counts = new RequestCounts();
        counts.of(outcome.call().writes() ? Access.WRITE : Access.READ)
                .add(1, outcome.passed() ? 0 : 1, 0, outcome.nanos());
        if (role.target(target.node().node()).filter(ProbeTarget::isReachable).isPresent()) {
            context.measurements().add(subject, counts, System.currentTimeMillis());
        } else { // A node that is down has an alarm of its own.
            context.measurements().record(subject, counts, System.currentTimeMillis());
        }
    }
}
