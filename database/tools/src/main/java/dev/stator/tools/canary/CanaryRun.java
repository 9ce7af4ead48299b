package dev.stator.tools.canary;

import dev.stator.interchange.canary.Canary;
import dev.stator.interchange.canary.CanaryTable;
import dev.stator.interchange.canary.Check;
import dev.stator.interchange.canary.Outcome;
import dev.stator.tools.client.ClientLoop;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Owns the canary's table, and runs rounds through all endpoints side by side. A stop of the
 * process ends the rounds, and waits until the run is closed.
 */
public final class CanaryRun implements AutoCloseable {
    private static final Duration PREPARATION_MAX = Duration.ofMinutes(2);
    private static final Duration CLOSING_MAX = Duration.ofSeconds(20);
    private static final long PREPARATION_STEP_MILLIS = 100;
    private static final int ID_DIGITS = 8;

    private final CanaryPlan plan;
    private final Consumer<String> changes;
    private final Consumer<String> warnings;
    private final String id = UUID.randomUUID().toString().substring(0, ID_DIGITS);
    private final CanaryTable table;
    private final ClientLoop loop;
    private final List<EndpointProbe> probes = new ArrayList<>();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread stopHook = new Thread(this::stop);
    private boolean mayHaveTable;

    /**
     * @param changes takes a line when an endpoint begins to fail or passes again, from any thread
     * @param warnings takes a line if the table could not be deleted
     */
    public CanaryRun(CanaryPlan plan, Consumer<String> changes, Consumer<String> warnings) {
        this.plan = plan;
        this.changes = changes;
        this.warnings = warnings;
        table = plan.keptTable().orElseGet(() -> new CanaryTable("stator-canary-" + id, true));
        loop = new ClientLoop(plan.caBundle());
        for (CanaryPlan.Target target : plan.targets()) {
            probes.add(new EndpointProbe(target, new Canary(table, id + "-" + probes.size())));
        }
        Runtime.getRuntime().addShutdownHook(stopHook);
    }

    /** Makes the table ready, through whichever endpoint can. */
    public void prepare() throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + PREPARATION_MAX.toNanos();
        int at = 0;
        int permanentFailures = 0;
        String problem = "it is not active";
        do {
            try (EndpointConnection connection = probes.get(at).connect()) {
                if (table.prepare(connection)) {
                    mayHaveTable = true;
                    return;
                }
                mayHaveTable = true;
                permanentFailures = 0;
            } catch (IOException e) {
                boolean isPermanent =
                        e instanceof CanaryTable.UnusableException || e instanceof ConnectException;
                mayHaveTable |= !isPermanent;
                permanentFailures = isPermanent ? permanentFailures + 1 : 0;
                problem = String.valueOf(e.getMessage());
                at = (at + 1) % probes.size();
            }
        } while (permanentFailures < probes.size()
                && System.nanoTime() - deadlineNanos < 0
                && !stopping.await(PREPARATION_STEP_MILLIS, TimeUnit.MILLISECONDS));
        throw new IOException("the canary cannot use the table " + table.name() + ": " + problem);
    }

    /**
     * Runs rounds through each endpoint, at least one.
     *
     * @param interval from the start of a round to that of the next
     * @param limit no round begins later than this
     */
    public List<EndpointTally> measure(int rounds, Duration interval, Duration limit)
            throws InterruptedException {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<EndpointTally>> running = new ArrayList<>();
            for (EndpointProbe probe : probes) {
                running.add(threads.submit(() -> probe.run(rounds, interval, deadlineNanos)));
            }
            List<EndpointTally> tallies = new ArrayList<>();
            for (Future<EndpointTally> each : running) {
                tallies.add(each.get());
            }
            return tallies;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a round has ended unexpectedly", e);
        }
    }

    /** Returns whether the process is shutting down. */
    public boolean isStopping() {
        return stopping.getCount() == 0;
    }

    private void stop() {
        stopping.countDown();
        try {
            if (!closed.await(CLOSING_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
                warnings.accept("the table " + table.name() + " may be left");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        try {
            if (mayHaveTable && plan.keptTable().isEmpty()) {
                deleteTable();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            loop.close();
            closed.countDown();
            if (!isStopping()) {
                Runtime.getRuntime().removeShutdownHook(stopHook);
            }
        }
    }

    private void deleteTable() throws InterruptedException {
        String problem = "";
        for (EndpointProbe probe : probes) {
            try (EndpointConnection connection = probe.connect()) {
                table.delete(connection);
                return;
            } catch (IOException e) {
                problem = String.valueOf(e.getMessage());
            }
        }
        warnings.accept("the table " + table.name() + " may be left: " + problem);
    }

    /** The rounds through one endpoint. */
    private final class EndpointProbe {
        private final CanaryPlan.Target target;
        private final Canary canary;
        private boolean fails;
        private long dueNanos = System.nanoTime();

        EndpointProbe(CanaryPlan.Target target, Canary canary) {
            this.target = target;
            this.canary = canary;
        }

        EndpointConnection connect() {
            return new EndpointConnection(loop, target, plan.credentials());
        }

        EndpointTally run(int rounds, Duration interval, long deadlineNanos)
                throws InterruptedException {
            EndpointTally tally = new EndpointTally(target.tables().name());
            for (int completed = 0;
                    completed < rounds && (completed == 0 || isInTime(deadlineNanos));
                    completed++) {
                if (stopping.await(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    break;
                }
                dueNanos = System.nanoTime() + interval.toNanos();
                try (EndpointConnection connection = connect()) {
                    List<Outcome> round = canary.round(connection, List.of(Check.values()));
                    tally.add(round);
                    reportChange(round.stream().filter(outcome -> !outcome.passed()).toList());
                }
            }
            return tally;
        }

        private boolean isInTime(long deadlineNanos) {
            return dueNanos - deadlineNanos < 0 && System.nanoTime() - deadlineNanos < 0;
        }

        private void reportChange(List<Outcome> failures) {
            if (fails == failures.isEmpty()) {
                fails = !fails;
                changes.accept(
                        "%s %s %s"
                                .formatted(
                                        Instant.now().truncatedTo(ChronoUnit.SECONDS),
                                        target.tables().name(),
                                        fails
                                                ? "fails: " + failures.getFirst().problem()
                                                : "passes again"));
            }
        }
    }
}
