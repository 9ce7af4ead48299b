package dev.stator.controlplane.autoadmin.recovery;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.rules.RestoredTables;
import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.controlplane.autoadmin.jobs.ScriptedNode;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.importexport.BucketPath;
import dev.stator.protocol.importexport.ExportFilter;
import dev.stator.protocol.importexport.ImportExportSpec;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which tables may be restored and exported before the archive has any point in time of them.
 */
class MissingWindowTest {
    private static final String OLDER = "older";
    private static final String OLDER_DATED_AHEAD = "ahead";
    private static final String NEWER = "newer";
    private static final BucketPath PATH =
            new BucketPath("own", Optional.empty(), Optional.empty());

    private final SmallWorld world = new SmallWorld(1);

    @BeforeEach
    void beginTheArchiveBetweenTheTables() {
        world.lead(NODE_A);
        world.run(500);
        create(OLDER, 0);
        create(OLDER_DATED_AHEAD, TimeUnit.HOURS.toMillis(1));
        world.hosts.forEach((_, host) -> {
            ScriptedNode node = new ScriptedNode(world, () -> Optional.of(List.of()));
            host.archive = Optional.of(node);
            host.worker = node;
            host.hasBuckets = true;
        });
        world.lead(NODE_B);
        world.run(500);
        create(NEWER, 0);
    }

    private void create(String name, long aheadMillis) {
        world.ask(
                new AdminRequest.CreateTable(
                        RestoredTables.copyOf(
                                wanted(name), name, world.wallMillis() + aheadMillis)));
        world.run(1_000);
    }

    private TableDescriptor withRecovery(String name) {
        world.ask(new AdminRequest.ChangeRecovery(ACCOUNT, name, 1));
        return world.store.table(ACCOUNT, name).orElseThrow().table().header();
    }

    private AdminResponse restore(TableDescriptor source) {
        return world.ask(
                new AdminRequest.RestoreTable(
                        source.identity(),
                        RestoredTables.copyOf(source, "restored", world.wallMillis()),
                        Optional.empty()));
    }

    private AdminResponse export(TableDescriptor source) {
        ImportExportSpec spec =
                new ImportExportSpec.Export(
                        PATH,
                        ImportExportSpec.Format.ION,
                        false,
                        Optional.empty(),
                        Optional.empty(),
                        ImportExportSpec.Sse.NONE,
                        ExportFilter.NONE);
        return world.ask(
                new AdminRequest.StartImportExport(source, "local", Optional.empty(), spec));
    }

    private static void assertLacksFullCopy(AdminResponse response) {
        assertThat(response).isInstanceOf(AdminResponse.Failed.class);
        ApiError error = ((AdminResponse.Failed) response).error();
        assertThat(error).isInstanceOf(ApiError.PointInTimeRecoveryUnavailable.class);
        assertThat(error.message()).contains("no full copy");
    }

    @Test
    void aYoungTableThatWasArchivedFromItsCreationOnIsTaken() {
        TableDescriptor table = withRecovery(NEWER);

        assertThat(restore(table)).isInstanceOf(AdminResponse.Table.class);
        assertThat(export(table)).isInstanceOf(AdminResponse.ImportExports.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {OLDER, OLDER_DATED_AHEAD})
    void aYoungTableThatIsOlderThanTheArchiveIsRefused(String name) {
        TableDescriptor table = withRecovery(name);

        assertLacksFullCopy(restore(table));
        assertLacksFullCopy(export(table));
    }
}
