package dev.stator.tools.load;

import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.load.TableSpec.Form;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Runs a benchmark. Endpoints and table sizes take turns, in reverse order in every other round, so
 * that a drift in the machine's speed affects all alike.
 */
public final class BenchRun implements AutoCloseable {
    private static final int SHORT_SLICES = 8;
    private static final long SHORT_SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final BenchPlan plan;
    private final BenchProgress progress;
    private final List<ClientLoop> loops = new ArrayList<>();
    private final List<BenchTarget> targets = new ArrayList<>();
    private final ProcessClock ownClock = ProcessClock.self();
    private final SplittableRandom random;

    /** The tables of one size at one endpoint. */
    private record BenchTarget(
            Endpoint endpoint,
            BenchPlan.DataSet data,
            BenchClient client,
            Optional<ProcessClock> clock) {}

    public BenchRun(BenchPlan plan, BenchProgress progress) {
        this.plan = plan;
        this.progress = progress;
        this.random = new SplittableRandom(plan.seed());
    }

    /**
     * Loads the tables, measures all workloads, and deletes the tables unless they are to be kept.
     */
    public BenchResult run() throws IOException, InterruptedException, BenchException {
        for (int i = 0; i < plan.client().threads(); i++) {
            loops.add(new ClientLoop(plan.client().caBundle()));
        }
        for (Endpoint endpoint : plan.endpoints()) {
            for (BenchPlan.DataSet data : plan.data()) {
                prepare(connect(endpoint, data));
            }
        }
        List<BenchResult.Series> series = new ArrayList<>();
        for (Workload workload : plan.workloads()) {
            series.addAll(measure(workload));
        }
        for (BenchTarget target : targets) {
            if (!target.data.isKept()) {
                BenchTables tables = target.client.tables();
                for (Form form : forms()) {
                    tables.delete(target.data.tables().name(form));
                }
            }
        }
        progress.done();
        return new BenchResult(plan, series);
    }

    private BenchTarget connect(Endpoint endpoint, BenchPlan.DataSet data)
            throws IOException, InterruptedException, BenchException {
        Endpoint named =
                plan.data().size() == 1
                        ? endpoint
                        : new Endpoint(
                                endpoint.name() + ":" + data.space().keys(),
                                endpoint.uri(),
                                endpoint.proxy());
        BenchClient client = new BenchClient(loops, List.of(named), plan.credentials(), progress);
        BenchTarget target = new BenchTarget(named, data, client, ProcessClock.of(endpoint));
        targets.add(target);
        client.connect(
                new Driver.Settings(plan.client().connections(), plan.client().timeoutMillis()));
        return target;
    }

    private void prepare(BenchTarget target)
            throws IOException, InterruptedException, BenchException {
        for (Form form : forms()) {
            prepare(target, form);
        }
    }

    private List<Form> forms() {
        return plan.workloads().stream().map(Workload::form).distinct().sorted().toList();
    }

    private void prepare(BenchTarget target, Form form)
            throws IOException, InterruptedException, BenchException {
        TableLoader loader = new TableLoader(target.client, target.data.tables(), form);
        boolean isNew = loader.create();
        if (!isNew && !target.data.isKept()) {
            throw new BenchException(
                    "table "
                            + target.data.tables().name(form)
                            + " is there already at "
                            + target.endpoint.name()
                            + ": delete it, choose another --table, or use it with --keep");
        }
        loader.fill(target.data.space().keys(), isNew);
    }

    private List<BenchResult.Series> measure(Workload workload)
            throws InterruptedException, BenchException {
        List<BenchResult.Series> series = new ArrayList<>();
        for (BenchTarget target : targets) {
            series.add(
                    new BenchResult.Series(
                            workload,
                            target.endpoint,
                            target.data.space().keys(),
                            new ArrayList<>()));
            if (plan.timing().warmUpSeconds() > 0) {
                warmUp(target, workload);
            }
        }
        for (int round = 0; round < plan.timing().rounds(); round++) {
            for (int i = 0; i < targets.size(); i++) {
                int turn = round % 2 == 0 ? i : targets.size() - 1 - i;
                BenchTarget target = targets.get(turn);
                System.gc(); // Collections within the slice then have little to copy.
                String activity =
                        "round "
                                + (round + 1)
                                + " of "
                                + plan.timing().rounds()
                                + " "
                                + target.endpoint.name()
                                + " "
                                + workload.label();
                series.get(turn)
                        .slices()
                        .add(measure(target, workload, activity, seconds(plan.timing().seconds())));
            }
        }
        return series;
    }

    /**
     * Runs one long slice and several short ones. The short ones warm up this process: the JIT
     * compiler treats the start and end of a slice as never reached, and deoptimizing there costs
     * about 100 ms.
     */
    private void warmUp(BenchTarget target, Workload workload)
            throws InterruptedException, BenchException {
        String activity = "warming up " + target.endpoint.name() + " " + workload.label();
        long nanos = seconds(plan.timing().warmUpSeconds());
        measure(target, workload, activity, nanos - SHORT_SLICES * SHORT_SLICE_NANOS);
        for (int i = 0; i < SHORT_SLICES; i++) {
            measure(target, workload, activity, SHORT_SLICE_NANOS);
        }
    }

    private static long seconds(int seconds) {
        return TimeUnit.SECONDS.toNanos(seconds);
    }

    private BenchResult.SliceResult measure(
            BenchTarget target, Workload workload, String activity, long nanos)
            throws InterruptedException, BenchException {
        List<RequestSource> sources = new ArrayList<>();
        for (int i = 0; i < target.client.drivers(); i++) {
            sources.add(
                    RequestSource.of(
                            workload, target.data.tables(), target.data.space(), random.split()));
        }
        Optional<Long> serverBefore = target.clock.flatMap(ProcessClock::nanos);
        Optional<Long> compilersBefore = target.clock.flatMap(ProcessClock::compilerNanos);
        long ownBefore = ownClock.nanos().orElse(0L);
        RequestStats stats = target.client.drive(activity, sources, plan.timing().pacing(), nanos);
        long own = ownClock.nanos().orElse(0L) - ownBefore;
        Optional<Long> server =
                serverBefore.flatMap(before ->
                        target.clock.flatMap(ProcessClock::nanos).map(now -> now - before));
        Optional<Long> compilers =
                target.clock
                        .flatMap(ProcessClock::compilerNanos)
                        .map(now -> now - compilersBefore.orElse(0L));
        return new BenchResult.SliceResult(stats, own, server, compilers);
    }

    /** Closes all connections and ends all threads. */
    @Override
    public void close() {
        targets.forEach(target -> target.client.close());
        loops.forEach(ClientLoop::close);
    }
}
