package dev.stator.tools.load;

import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.load.Tables.Form;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Carries out a plan. Endpoints and sizes of tables take turns, slice by slice, and every other
 * round in reverse: what the machine does meanwhile meets all of them.
 */
public final class BenchRun implements AutoCloseable {
    private static final int SHORT_SLICES = 8;
    private static final long SHORT_SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final BenchPlan plan;
    private final Progress progress;
    private final List<ClientLoop> loops = new ArrayList<>();
    private final List<Site> sites = new ArrayList<>();
    private final ProcessClock ownClock = ProcessClock.self();
    private final SplittableRandom random;

    /** The tables of one size at one endpoint. */
    private record Site(
            Endpoint endpoint,
            BenchPlan.Data data,
            BenchClient client,
            Optional<ProcessClock> clock) {}

    public BenchRun(BenchPlan plan, Progress progress) {
        this.plan = plan;
        this.progress = progress;
        this.random = new SplittableRandom(plan.seed());
    }

    /** Runs everything. */
    public BenchResult run() throws IOException, InterruptedException, BenchException {
        for (int i = 0; i < plan.client().threads(); i++) {
            loops.add(new ClientLoop(plan.client().authorities()));
        }
        for (Endpoint endpoint : plan.endpoints()) {
            for (BenchPlan.Data data : plan.data()) {
                prepare(connect(endpoint, data));
            }
        }
        List<BenchResult.Series> series = new ArrayList<>();
        for (Workload workload : plan.workloads()) {
            series.addAll(measure(workload));
        }
        for (Site site : sites) {
            if (!site.data.isKept()) {
                BenchTables tables = site.client.tables();
                for (Form form : forms()) {
                    tables.delete(site.data.tables().name(form));
                }
            }
        }
        progress.done();
        return new BenchResult(plan, series);
    }

    private Site connect(Endpoint endpoint, BenchPlan.Data data)
            throws IOException, InterruptedException, BenchException {
        Endpoint named =
                plan.data().size() == 1
                        ? endpoint
                        : new Endpoint(
                                endpoint.name() + ":" + data.space().keys(),
                                endpoint.uri(),
                                endpoint.proxy());
        BenchClient client = new BenchClient(loops, List.of(named), plan.credentials(), progress);
        Site site = new Site(named, data, client, ProcessClock.of(endpoint));
        sites.add(site);
        client.connect(
                new Driver.Settings(plan.client().connections(), plan.client().timeoutMillis()));
        return site;
    }

    private void prepare(Site site) throws IOException, InterruptedException, BenchException {
        for (Form form : forms()) {
            prepare(site, form);
        }
    }

    private List<Form> forms() {
        return plan.workloads().stream().map(Workload::form).distinct().sorted().toList();
    }

    private void prepare(Site site, Form form)
            throws IOException, InterruptedException, BenchException {
        TableLoader loader = new TableLoader(site.client, site.data.tables(), form);
        boolean isNew = loader.create();
        if (!isNew && !site.data.isKept()) {
            throw new BenchException(
                    "table "
                            + site.data.tables().name(form)
                            + " is there already at "
                            + site.endpoint.name()
                            + ": delete it, choose another --table, or use it with --keep");
        }
        loader.fill(site.data.space().keys(), isNew);
    }

    private List<BenchResult.Series> measure(Workload workload)
            throws InterruptedException, BenchException {
        List<BenchResult.Series> series = new ArrayList<>();
        for (Site site : sites) {
            series.add(
                    new BenchResult.Series(
                            workload, site.endpoint, site.data.space().keys(), new ArrayList<>()));
            if (plan.timing().warmUpSeconds() > 0) {
                warmUp(site, workload);
            }
        }
        for (int round = 0; round < plan.timing().rounds(); round++) {
            for (int i = 0; i < sites.size(); i++) {
                int turn = round % 2 == 0 ? i : sites.size() - 1 - i;
                Site site = sites.get(turn);
                System.gc(); // So that collections within the slice find little to copy.
                String doing =
                        "round "
                                + (round + 1)
                                + " of "
                                + plan.timing().rounds()
                                + " "
                                + site.endpoint.name()
                                + " "
                                + workload.label();
                series.get(turn)
                        .slices()
                        .add(measure(site, workload, doing, seconds(plan.timing().seconds())));
            }
        }
        return series;
    }

    /**
     * Many short slices follow a long one, since this process has to be warm as well: what a slice
     * begins and ends with was compiled as if it never happened, and is slow for some 100 ms when
     * it does.
     */
    private void warmUp(Site site, Workload workload) throws InterruptedException, BenchException {
        String doing = "warming up " + site.endpoint.name() + " " + workload.label();
        long nanos = seconds(plan.timing().warmUpSeconds());
        measure(site, workload, doing, nanos - SHORT_SLICES * SHORT_SLICE_NANOS);
        for (int i = 0; i < SHORT_SLICES; i++) {
            measure(site, workload, doing, SHORT_SLICE_NANOS);
        }
    }

    private static long seconds(int seconds) {
        return TimeUnit.SECONDS.toNanos(seconds);
    }

    private BenchResult.Measured measure(Site site, Workload workload, String doing, long nanos)
            throws InterruptedException, BenchException {
        List<RequestSource> sources = new ArrayList<>();
        for (int i = 0; i < site.client.drivers(); i++) {
            sources.add(
                    RequestSource.of(
                            workload, site.data.tables(), site.data.space(), random.split()));
        }
        Optional<Long> serverBefore = site.clock.flatMap(ProcessClock::nanos);
        Optional<Long> compilersBefore = site.clock.flatMap(ProcessClock::compilerNanos);
        long ownBefore = ownClock.nanos().orElse(0L);
        Tally tally = site.client.drive(doing, sources, plan.timing().pace(), nanos);
        long own = ownClock.nanos().orElse(0L) - ownBefore;
        Optional<Long> server =
                serverBefore.flatMap(
                        before -> site.clock.flatMap(ProcessClock::nanos).map(now -> now - before));
        Optional<Long> compilers =
                site.clock
                        .flatMap(ProcessClock::compilerNanos)
                        .map(now -> now - compilersBefore.orElse(0L));
        return new BenchResult.Measured(tally, own, server, compilers);
    }

    /** Closes all connections and ends all threads. */
    @Override
    public void close() {
        sites.forEach(site -> site.client.close());
        loops.forEach(ClientLoop::close);
    }
}
