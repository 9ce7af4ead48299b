package dev.stator.controlplane.autoadmin.jobs;

import static dev.stator.protocol.tables.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.rules.RestoredTables;
import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.model.AttributeValue;
import dev.stator.model.admin.JobCall.CancelJob;
import dev.stator.model.admin.JobCall.ListJobs;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.Restore;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.importexport.BucketPath;
import dev.stator.protocol.importexport.ExportFilter;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobWorker.Report;
import dev.stator.protocol.jobs.JobWorker.State;
import dev.stator.protocol.jobs.RestorePoint;
import dev.stator.protocol.messages.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs restores, exports and imports while leaders change, writes of the system group have unknown
 * outcomes, the archive and the workers stall, and an operator cancels jobs. A job succeeds only
 * with all its items, ends once, and leaves nothing behind if it fails.
 */
class JobHistoryTest {
    private static final int STEPS = 600;
    private static final int RECOVERY_STEPS_MAX = 2_000;
    private static final int RUNNING_MAX = 3;
    private static final long ITEMS = 6;
    private static final long MICROS = 1_000;
    private static final String CAUSE = "a layer is missing";

    static LongStream seeds() {
        long first = Long.getLong("stator.seed", 1);
        return LongStream.range(first, first + Long.getLong("stator.seeds", 9));
    }

    @ParameterizedTest(name = "-Dstator.seed={0} -Dstator.seeds=1")
    @MethodSource("seeds")
    void aJobSucceedsOnlyWithAllItsItemsAndEndsOnce(long seed) {
        History history = new History(seed);
        for (int step = 0; step < STEPS; step++) {
            history.disturb();
            history.step();
        }
        history.stopFaults();
        history.checkOutcomes();
        history.checkAnswers();
        assertThat(history.jobs).isNotEmpty();
    }

    private static final class History {
        private final ArchivedCluster cluster;
        private final SmallWorld world;
        private final SplittableRandom random;

        /** Each job as it was stored last. */
        private final Map<Long, Job> jobs = new TreeMap<>();

        /** The number of items that the workers have moved for each job. */
        private final Map<Long, Long> moved = new TreeMap<>();

        /** The checkpoints that were stored when the present leader began. */
        private final Map<Long, Long> inherited = new TreeMap<>();

        /** The tables that clients could use at some time. */
        private final Set<Long> opened = new TreeSet<>();

        private final List<Long> starts = new ArrayList<>();
        private final Map<Long, Long> cancellations = new TreeMap<>();
        private final List<Long> listings = new ArrayList<>();
        private boolean archiveStalls;
        private boolean haveFaultsStopped;

        History(long seed) {
            cluster = new ArchivedCluster(seed);
            world = cluster.world;
            random = cluster.random;
            upload();
            world.isLost =
                    envelope -> {
                        raceWith(envelope.message());
                        return false;
                    };
        }

        /** Lets a client's call arrive while auto-admin waits for the system group. */
        private void raceWith(Message sent) {
            if (haveFaultsStopped || !(sent instanceof Message.PartitionCall call)) {
                return;
            }
            if (call.request() instanceof PartitionRequest.Write && random.nextInt(4) == 0) {
                cancelOneWith(ITEMS);
            } else if (random.nextInt(4) == 0) {
                listings.add(cluster.send(new AdminRequest.ForwardedRead(new ListJobs())));
            }
        }

        private void upload() {
            long latestMicros = world.wallMillis() * MICROS;
            cluster.windows = List.of(new Window(cluster.source.id(), 0, latestMicros, List.of()));
        }

        void disturb() {
            switch (random.nextInt(100)) {
                case 0, 10 -> changeLeader();
                case 1, 2, 3, 5 -> start();
                case 4 -> cancelOneWith(random.nextLong(2 * ITEMS));
                case 6 -> archiveStalls = random.nextBoolean();
                case 7 -> cluster.isStoreDown = random.nextInt(5) == 0;
                case 8, 9 -> world.isBackfilled = random.nextBoolean();
                default -> {}
            }
        }

        private void changeLeader() {
            ScriptedNode before = cluster.leader();
            cluster.changeLeader();
            if (cluster.leader() != before) {
                jobs.forEach((id, job) -> inherited.put(id, job.progress().items()));
            }
        }

        private void start() {
            if (jobs.values().stream().filter(job -> !job.hasEnded()).count() < RUNNING_MAX) {
                starts.add(cluster.send(newJob("table-" + starts.size())));
            }
        }

        private AdminRequest newJob(String target) {
            TableDescriptor source = cluster.source;
            BucketPath path = new BucketPath("own", Optional.empty(), Optional.empty());
            Optional<Long> atMillis = Optional.of(world.wallMillis() - random.nextInt(400));
            return switch (random.nextInt(3)) {
                case 0 ->
                        new AdminRequest.RestoreTable(
                                source.identity(),
                                RestoredTables.copyOf(source, target, 0),
                                atMillis);
                case 1 ->
                        importExport(
                                source.header(),
                                new ImportExportSpec.Export(
                                        path,
                                        ImportExportSpec.Format.ION,
                                        false,
                                        atMillis,
                                        Optional.empty(),
                                        ImportExportSpec.Sse.NONE,
                                        ExportFilter.NONE));
                default ->
                        importExport(
                                wanted(target),
                                new ImportExportSpec.Import(
                                        path,
                                        ImportExportSpec.Format.CSV,
                                        ImportExportSpec.Compression.NONE,
                                        Optional.empty(),
                                        List.of(),
                                        Optional.empty()));
            };
        }

        private static AdminRequest importExport(TableDescriptor table, ImportExportSpec spec) {
            return new AdminRequest.StartImportExport(table, "local", Optional.empty(), spec);
        }

        private void cancelOneWith(long itemsMin) {
            jobs.values().stream()
                    .filter(job -> !job.hasEnded() && moved.getOrDefault(job.id(), 0L) >= itemsMin)
                    .findFirst()
                    .ifPresent(job -> cancel(job.id()));
        }

        private void cancel(long id) {
            cancellations.put(cluster.send(new AdminRequest.ForwardedWrite(new CancelJob(id))), id);
        }

        void step() {
            if (!archiveStalls && random.nextInt(10) == 0) {
                upload();
            }
            for (ScriptedNode node : cluster.nodes.values()) {
                node.reports = node.orders.stream().map(order -> work(node, order)).toList();
            }
            if (!cluster.tick()) {
                return;
            }
            world.store.jobs().forEach(this::checkJob);
            world.store.tables().forEach(record -> checkTable(record.table(), record.status()));
            cluster.transfers.forEach(this::checkImportExport);
        }

        // ---- The workers

        /** One job in five meets damage, also a worker that goes on from a checkpoint. */
        private static boolean isDoomed(long id) {
            return id % 5 == 0;
        }

        private Report work(ScriptedNode node, JobOrder order) {
            long id = order.id();
            Report last =
                    node.reports.stream()
                            .filter(report -> report.id() == id)
                            .findFirst()
                            .orElseGet(() -> takeUp(node, order));
            long items = last.progress().items();
            if (last.state() == State.DONE
                    || last.state() == State.FAILED
                    || random.nextInt(8) != 0) {
                return last;
            } else if (random.nextInt(6) == 0) {
                return new Report(id, State.WAITING, last.progress(), "the store is away");
            } else if (!order.isCounted()) {
                return new Report(id, State.RUNNING, last.progress(), "");
            } else if (isDoomed(id) && items == ITEMS / 2) {
                return new Report(id, State.FAILED, last.progress(), CAUSE);
            }
            restorePointsOf(order).forEach(this::checkReadable);
            items = Math.min(ITEMS, items + 1);
            moved.merge(id, items, Math::max);
            PlacementKey after = PlacementKey.of(new AttributeValue.S("k" + items));
            JobProgress progress = new JobProgress(Optional.of(after), items, 10 * items);
            boolean isDone = items == ITEMS && random.nextBoolean();
            return new Report(id, isDone ? State.DONE : State.RUNNING, progress, "");
        }

        private Report takeUp(ScriptedNode node, JobOrder order) {
            if (node == cluster.leader()) {
                assertThat(order.from().items())
                        .as("the start of %s", order)
                        .isBetween(
                                inherited.getOrDefault(order.id(), 0L),
                                moved.getOrDefault(order.id(), 0L));
            }
            return new Report(order.id(), State.RUNNING, order.from(), "");
        }

        private static List<RestorePoint> restorePointsOf(JobOrder order) {
            return switch (order.task()) {
                case JobOrder.Load load -> List.of(load.source());
                case JobOrder.Export export -> export.sources();
                case JobOrder.Import _ -> List.of();
            };
        }

        private void checkReadable(RestorePoint restorePoint) {
            assertThat(restorePoint.atMicros())
                    .isLessThanOrEqualTo(cluster.windows.getFirst().latestMicros());
        }

        // ---- The checks

        private void checkJob(Job job) {
            Job before = jobs.put(job.id(), job);
            if (before != null && before.hasEnded()) {
                assertThat(job).as("a job that has ended").isEqualTo(before);
            } else if (before != null) {
                assertThat(job.progress().items())
                        .isGreaterThanOrEqualTo(before.progress().items());
            }
            if (job.state() == Job.State.DONE) {
                assertThat(job.progress().items()).as("the items of %s", job).isEqualTo(ITEMS);
            } else if (job.state() == Job.State.FAILED) {
                assertThat(job.detail()).isIn(CAUSE, JobAttempts.FAILURE);
            }
        }

        private void checkTable(TableDescriptor table, TableStatus status) {
            long id = table.id().value();
            if (!table.id().equals(cluster.source.id())
                    && !table.isClosed()
                    && status != TableStatus.DELETING) {
                opened.add(id);
                assertThat(moved).as("the items of an open table").containsEntry(id, ITEMS);
            }
            Restore restore = table.settings().restore();
            if (restore != null
                    && !restore.isImport()
                    && restore.phase() == Restore.Phase.LOADING) {
                checkPinned(id, restore.atMicros());
            }
        }

        private void checkImportExport(ImportExport importExport) {
            if (importExport.outcome().status() == ImportExport.Status.COMPLETED) {
                assertThat(importExport.outcome().counts().items()).isEqualTo(ITEMS);
                assertThat(moved).containsEntry(importExport.id(), ITEMS);
            } else if (!importExport.hasEnded()
                    && importExport.spec() instanceof ImportExportSpec.Export) {
                checkPinned(importExport.id(), importExport.atMicros());
            }
        }

        /** An archiver may drop a point in time as soon as it lacks a pin for it. */
        private void checkPinned(long id, long atMicros) {
            if (inherited.containsKey(id) && !Objects.requireNonNull(jobs.get(id)).hasEnded()) {
                Pin pin = new Pin(cluster.source.id(), atMicros);
                List<ArchiveAssignment> given = cluster.leader().assignments;
                assertThat(given)
                        .as("assignments, with %s", pin)
                        .allMatch(it -> it.pins().contains(pin));
            }
        }

        void stopFaults() {
            cluster.endFaults();
            haveFaultsStopped = true;
            archiveStalls = false;
            world.isBackfilled = true;
            for (int step = 0, quiet = 0; quiet < 20; step++) {
                assertThat(step)
                        .as("steps until all of %s have ended", jobs)
                        .isLessThan(RECOVERY_STEPS_MAX);
                step();
                quiet = isQuiet() ? quiet + 1 : 0;
            }
        }

        private boolean isQuiet() {
            return jobs.values().stream().allMatch(Job::hasEnded)
                    && cluster.transfers.stream().allMatch(ImportExport::hasEnded)
                    && world.store.tables().stream()
                            .allMatch(it ->
                                    it.status() == TableStatus.ACTIVE && !it.table().isRestoring());
        }

        void checkOutcomes() {
            Set<Long> tables = new TreeSet<>();
            world.store.tables().forEach(record -> tables.add(record.id().value()));
            tables.remove(cluster.source.id().value());
            assertThat(tables).as("the tables that have opened").isEqualTo(opened);
            assertThat(tables)
                    .as("the tables of the jobs that are done")
                    .containsExactlyElementsOf(
                            jobs.values().stream()
                                    .filter(job -> job.state() == Job.State.DONE && !isExport(job))
                                    .map(Job::id)
                                    .toList());
            for (ImportExport importExport : cluster.transfers) {
                assertThat(importExport.outcome().status() == ImportExport.Status.COMPLETED)
                        .as("%s follows its job", importExport.outcome())
                        .isEqualTo(stateOf(importExport.id()) == Job.State.DONE);
            }
        }

        void checkAnswers() {
            for (long call : listings) {
                if (world.answers.get(call) instanceof AdminResponse.Jobs response) {
                    assertThat(response.jobs())
                            .as("listed jobs, of which those that are done stay so")
                            .allMatch(job ->
                                    job.state() != Job.State.DONE
                                            || stateOf(job.id()) == Job.State.DONE);
                }
            }
            cancellations.forEach((call, id) -> {
                if (world.answers.get(call) instanceof AdminResponse.Jobs) {
                    assertThat(stateOf(id)).isEqualTo(Job.State.CANCELLED);
                }
            });
            for (long call : starts) {
                switch (world.answers.get(call)) {
                    case AdminResponse.Table response ->
                            assertThat(jobs).containsKey(response.table().id().value());
                    case AdminResponse.ImportExports response ->
                            assertThat(jobs).containsKey(response.importExports().getFirst().id());
                    case null, default -> {}
                }
            }
        }

        private Job.State stateOf(long id) {
            return Objects.requireNonNull(jobs.get(id), "a job").state();
        }

        private static boolean isExport(Job job) {
            return job.definition() instanceof Job.ImportingExporting subject
                    && subject.kind() == ImportExportSpec.Kind.EXPORT;
        }
    }
}
