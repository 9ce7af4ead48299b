package dev.stator.server.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.memds.MemDs;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MetadataMessage.PushTables;
import dev.stator.protocol.messages.MetadataMessage.TableEntry;
import dev.stator.protocol.messages.MetadataMessage.TablePage;
import dev.stator.replication.NodeId;
import dev.stator.router.metering.MeteredResource;
import dev.stator.server.roles.runtime.ProcessMeter;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ProcessMetricsTest {
    private static final NodeId NODE = new NodeId(0, 1);

    private static TableEntry table(long id) {
        return new TableEntry(
                new TableDescriptor(
                        new TableIdentity("1", "table-" + id, new TableId(id), 0),
                        TableStatus.ACTIVE,
                        TableSchema.of(KeySchema.of(new KeyAttribute("k", ScalarType.S))),
                        TableSettings.of(TableSettings.Billing.provisioned(1, 1)),
                        List.of()),
                1,
                List.of());
    }

    @Test
    void aTableWithExpiredItemsStaysWhenItsLeadershipMovesOn() {
        ProcessMeter meter = new ProcessMeter(List.of(), 1 << 20);
        meter.itemExpired(new TableId(7));

        assertThat(ProcessMetrics.ownTables(List.of(), meter)).containsExactly(new TableId(7));
    }

    @Test
    void aScrapeReadsTheOldestTablesAndThoseThatTheProcessLeadsOrServes() {
        int others = ProcessMetrics.OTHER_TABLES_MAX;
        MemDs memDs = new MemDs(Address.memDs(NODE), _ -> {}, () -> {});
        List<TableEntry> all =
                LongStream.rangeClosed(1, others + 5).mapToObj(ProcessMetricsTest::table).toList();
        var push =
                new PushTables(
                        1,
                        1,
                        0,
                        List.of(),
                        List.of(),
                        new TablePage(TablePage.START, TablePage.END, all));
        memDs.receive(new Envelope(Address.admin(NODE), Address.memDs(NODE), push), 0);

        List<TableDescriptor> shown =
                ProcessMetrics.shownTables(
                                List.of(new TableId(others + 2), new TableId(others + 9)),
                                List.of(
                                        new MeteredResource("1", "table-" + (others + 4), ""),
                                        MeteredResource.OTHERS))
                        .apply(memDs);

        assertThat(shown.subList(others - 1, shown.size()))
                .map(table -> table.id().value() - others)
                .containsExactly(0L, 2L, 4L);
    }
}
