package dev.stator.controlplane.autoadmin.importexport;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.controlplane.autoadmin.context.JobQuota;
import dev.stator.controlplane.autoadmin.jobs.ScriptedNode;
import dev.stator.model.admin.JobCall.CancelJob;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.Restore;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.ForwardedWrite;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.importexport.BucketPath;
import dev.stator.protocol.importexport.ExportFilter;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportFailure;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.jobs.FileProgress;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how auto-admin admits exports and imports and drives their jobs, with a scripted worker.
 */
class ImportExportAdminTest {
    private static final String SOURCE = "orders";
    private static final String TARGET = "imported";
    private static final BucketPath PATH =
            new BucketPath("own", Optional.empty(), Optional.empty());
    private static final JobProgress HALF =
            new JobProgress(
                    Optional.empty(),
                    5,
                    50,
                    new FileProgress(
                            1, new FileProgress.Position("key", "v1", 3, 10, 5, 40), 70, 0, ""));
    private static final JobProgress ALL = new JobProgress(Optional.empty(), 9, 90);

    private final SmallWorld world = new SmallWorld(1);
    private final Map<NodeId, ScriptedNode> nodes = new TreeMap<>();
    private List<ArchiveStatus.Window> windows = List.of();

    @BeforeEach
    void createSource() {
        world.hosts.forEach((id, host) -> {
            ScriptedNode node = new ScriptedNode(world, () -> Optional.of(windows));
            nodes.put(id, node);
            host.archive = Optional.of(node);
            host.worker = node;
            host.hasBuckets = true;
        });
        world.lead(NODE_A);
        world.run(500);
        world.ask(new AdminRequest.CreateTable(wanted(SOURCE)));
        world.ask(new AdminRequest.ChangeRecovery(ACCOUNT, SOURCE, 1));
        settle();
    }

    private void settle() {
        windows =
                List.of(
                        new ArchiveStatus.Window(
                                source().id(), 0, (world.wallMillis() + 1) * 1_000, List.of()));
        world.run(500);
    }

    private TableDescriptor source() {
        return world.store.table(ACCOUNT, SOURCE).orElseThrow().table().header();
    }

    private ScriptedNode node(NodeId id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    private List<ArchiveAssignment.Pin> pins(NodeId id) {
        return Objects.requireNonNull(node(id).assignment).pins();
    }

    private AdminResponse export(Optional<Long> atMillis) {
        ImportExportSpec spec =
                new ImportExportSpec.Export(
                        PATH,
                        ImportExportSpec.Format.ION,
                        false,
                        atMillis,
                        Optional.empty(),
                        ImportExportSpec.Sse.NONE,
                        ExportFilter.NONE);
        return world.ask(
                new AdminRequest.StartImportExport(source(), "local", Optional.empty(), spec));
    }

    private ImportExport beginImport() {
        ImportExportSpec spec =
                new ImportExportSpec.Import(
                        PATH,
                        ImportExportSpec.Format.CSV,
                        ImportExportSpec.Compression.NONE,
                        Optional.empty(),
                        List.of(),
                        Optional.empty());
        ImportExport begun =
                only(
                        world.ask(
                                new AdminRequest.StartImportExport(
                                        wanted(TARGET), "local", Optional.empty(), spec)));
        world.run(1_000);
        return begun;
    }

    private static ImportExport only(AdminResponse response) {
        return ((AdminResponse.ImportExports) response).importExports().getFirst();
    }

    private static ApiError errorOf(AdminResponse response) {
        return ((AdminResponse.Failed) response).error();
    }

    private AdminResponse find(ImportExport importExport) {
        return world.ask(
                new AdminRequest.ListImportExports(
                        ACCOUNT,
                        importExport.spec().kind(),
                        Optional.empty(),
                        Optional.of(importExport.name()),
                        Long.MAX_VALUE,
                        1));
    }

    private ImportExport.Outcome outcomeOf(ImportExport importExport) {
        return only(find(importExport)).outcome();
    }

    private void failOver() {
        world.crash(NODE_A);
        world.lead(NODE_B);
        world.run(2_000);
    }

    @Test
    void anExportWaitsForItsPointInTimeAndPinsItUnderEveryLeader() {
        ImportExport export = only(export(Optional.empty()));
        world.run(1_000);
        assertThat(node(NODE_A).orders).isEmpty();
        ArchiveAssignment.Pin pin = new ArchiveAssignment.Pin(source().id(), export.atMicros());
        assertThat(pins(NODE_A)).containsExactly(pin);

        settle();
        node(NODE_A).report(JobWorker.State.RUNNING, HALF, "");
        world.run(3_000);
        failOver();
        assertThat(node(NODE_B).orders).extracting(JobOrder::from).containsExactly(HALF);
        assertThat(node(NODE_B).assignments)
                .isNotEmpty()
                .allMatch(given -> given.pins().contains(pin));

        node(NODE_B).report(JobWorker.State.DONE, ALL, "");
        world.run(1_000);
        assertThat(outcomeOf(export).status()).isEqualTo(ImportExport.Status.COMPLETED);
        assertThat(outcomeOf(export).counts().items()).isEqualTo(ALL.items());
        assertThat(pins(NODE_B)).isEmpty();
    }

    @Test
    void exportsAreBoundedAndCanBeCancelled() {
        ImportExport first = only(export(Optional.empty()));
        for (int i = 1; i < JobQuota.EXPORTS.perAccount(); i++) {
            export(Optional.empty());
        }
        assertThat(errorOf(export(Optional.empty()))).isInstanceOf(ApiError.LimitExceeded.class);

        world.ask(new ForwardedWrite(new CancelJob(first.id())));
        world.run(500);
        assertThat(outcomeOf(first).failure())
                .map(ImportExportFailure::code)
                .contains(ImportExportFailure.CANCELLED);
        assertThat(export(Optional.empty())).isInstanceOf(AdminResponse.ImportExports.class);
    }

    @Test
    void aPointInTimeOutsideTheWindowIsRefused() {
        long nowMillis = world.wallMillis();
        ArchiveStatus.Gap gap = new ArchiveStatus.Gap((nowMillis - 100) * 1_000, nowMillis * 1_000);
        windows =
                List.of(
                        new ArchiveStatus.Window(
                                source().id(), 0, nowMillis * 1_000, List.of(gap)));
        world.run(500);

        for (long atMillis :
                List.of(SmallWorld.WALL_MILLIS + 1, nowMillis - 50, nowMillis + 60_000)) {
            assertThat(errorOf(export(Optional.of(atMillis))))
                    .isInstanceOf(ApiError.InvalidExportTime.class);
        }
    }

    @Test
    void anImportGoesOnUnderTheNextLeaderAndEndsAfterItsTableHasOpened() {
        ImportExport load = beginImport();
        node(NODE_A).report(JobWorker.State.RUNNING, HALF, "");
        world.run(3_000);
        failOver();
        assertThat(node(NODE_B).orders).extracting(JobOrder::from).containsExactly(HALF);
        assertThat(outcomeOf(load))
                .isEqualTo(ImportExport.Outcome.inProgress(new ImportExport.Counts(5, 70, 0)));
        assertThat(world.denies(NODE_B, ACCOUNT, TARGET)).isTrue();

        world.restart(NODE_A);
        node(NODE_B).report(JobWorker.State.DONE, ALL, "");
        world.run(5_000);
        assertThat(outcomeOf(load).status()).isEqualTo(ImportExport.Status.COMPLETED);
        assertThat(world.denies(NODE_B, ACCOUNT, TARGET)).isFalse();
    }

    @Test
    void aFailedImportLeavesItsReasonAndNoTable() {
        ImportExport load = beginImport();
        ImportExportFailure failure =
                new ImportExportFailure(ImportExportFailure.NO_SUCH_BUCKET, "gone: for good");

        node(NODE_A).report(JobWorker.State.FAILED, HALF, failure.toString());
        world.run(5_000);

        assertThat(outcomeOf(load).failure()).contains(failure);
        assertThat(node(NODE_A).assignments.getLast().checkRequest()).isZero();
        assertThat(world.store.table(ACCOUNT, TARGET)).isEmpty();
    }

    @Test
    void aTableWhoseImportGotNoRecordIsDeleted() {
        TableDescriptor table = wanted(TARGET);
        assertThat(
                        world.ask(
                                new AdminRequest.CreateTable(
                                        table.withSettings(
                                                table.settings().withRestore(Restore.ofImport())))))
                .isInstanceOf(AdminResponse.Table.class);

        world.run(5_000);

        assertThat(world.store.table(ACCOUNT, TARGET)).isEmpty();
    }

    @Test
    void aClusterWithoutBucketsSaysWhatToSet() {
        world.host(NODE_A).hasBuckets = false;

        assertThat(errorOf(export(Optional.empty())).message()).contains("bucketStore");
    }

    @Test
    void theSecondOfTheEarliestPointInTimeStandsForIt() {
        long second = SmallWorld.WALL_MILLIS + 2_000;
        windows =
                List.of(
                        new ArchiveStatus.Window(
                                source().id(),
                                second * 1_000 + 300_500,
                                (second + 900) * 1_000,
                                List.of()));
        world.run(910_000);
        assertThat(only(export(Optional.of(second))).atMillis()).isEqualTo(second + 300);
        assertThat(errorOf(export(Optional.of(second - 1_000))))
                .isInstanceOf(ApiError.InvalidExportTime.class);
        assertThat(errorOf(world.ask(incrementFrom(second))))
                .as("an increment would lack the changes that the window has dropped")
                .isInstanceOf(ApiError.InvalidExportTime.class);
    }

    private AdminRequest.StartImportExport incrementFrom(long second) {
        ImportExportSpec spec =
                new ImportExportSpec.Export(
                        PATH,
                        ImportExportSpec.Format.ION,
                        true,
                        Optional.of(second + 900_000),
                        Optional.of(
                                new ImportExportSpec.Increment(
                                        second, ImportExportSpec.View.NEW_IMAGE)),
                        ImportExportSpec.Sse.NONE,
                        ExportFilter.NONE);
        return new AdminRequest.StartImportExport(source(), "local", Optional.of("token"), spec);
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 999})
    void anIncrementFromTheSecondOfEnablingBeginsAfterThatPointInTime(int millis) {
        long since = 0;
        for (int attempt = 0; attempt < 200 && since % 1_000 != millis; attempt++) {
            world.ask(new AdminRequest.ChangeRecovery(ACCOUNT, SOURCE, 0));
            world.run(Math.floorMod(millis - attempt % 10 - world.wallMillis(), 1_000));
            world.ask(new AdminRequest.ChangeRecovery(ACCOUNT, SOURCE, 1));
            since = Objects.requireNonNull(source().settings().recovery()).sinceMillis();
        }
        assertThat(since % 1_000).isEqualTo(millis);
        settle();
        world.run(910_000);
        var request = incrementFrom(since - since % 1_000);
        ImportExport increment = only(world.ask(request));
        assertThat(increment.fromMicros()).contains(since * 1_000 + 999);
        assertThat(only(world.ask(request)).id()).isEqualTo(increment.id());
    }
}
