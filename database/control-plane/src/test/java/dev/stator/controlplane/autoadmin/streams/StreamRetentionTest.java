package dev.stator.controlplane.autoadmin.streams;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.active;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.controlplane.autoadmin.context.StreamPeriods;
import dev.stator.controlplane.autoadmin.records.StreamRecord;
import dev.stator.controlplane.autoadmin.records.StreamResource;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.Item;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.admin.AdminRequest.CreateTable;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.protocol.streams.StreamShardSequence;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Many tables that were dropped, and had streams. */
class StreamRetentionTest {
    private static final int RETENTION_MILLIS = 1_000_000;
    private static final int LONG_ENOUGH_MILLIS = 20_000;

    private final SmallWorld world = new SmallWorld(1, RETENTION_MILLIS);

    /** Stores a dropped table that had a stream for each of these times. */
    private void drop(int id, long... endedAtMillis) {
        List<StreamRecord> streams = new ArrayList<>();
        for (long millis : endedAtMillis) {
            String label = "label" + streams.size();
            streams.add(
                    new StreamRecord(
                            new TableSettings.Stream(false, StreamViewType.NEW_IMAGE, label),
                            1,
                            millis,
                            List.of(StreamShardSequence.first(new StreamBounds(label, 1, 2), 1)),
                            StreamResource.NONE));
        }
        world.store.drop(
                new TableRecord(
                        active("t" + id, id, 1),
                        1,
                        List.of(),
                        List.of(),
                        null,
                        streams,
                        StreamResource.NONE,
                        true,
                        List.of(),
                        Item.EMPTY));
    }

    @Test
    void aTableIsKeptForADayFromTheEndOfItsLastStream() {
        long day = TimeUnit.DAYS.toMillis(1);
        assertThat(StreamPeriods.DEFAULT.retentionMillis()).isEqualTo(day);
        drop(1, 1, SmallWorld.WALL_MILLIS - RETENTION_MILLIS + 2 * LONG_ENOUGH_MILLIS);
        world.lead(NODE_A);

        world.run(LONG_ENOUGH_MILLIS);
        assertThat(world.store.dropped()).hasSize(1);
        world.run(4 * LONG_ENOUGH_MILLIS);
        assertThat(world.store.dropped()).isEmpty();
    }

    @Test
    void ofTooManyDroppedTablesThoseGoWhoseStreamsEndedFirst() {
        int tooMany = StreamRetention.MAX_DROPPED + 2;
        for (int id = 1; id <= tooMany; id++) {
            drop(id, id, SmallWorld.WALL_MILLIS - id);
        }
        world.lead(NODE_A);
        world.run(LONG_ENOUGH_MILLIS);
        assertThat(world.store.dropped())
                .hasSize(StreamRetention.MAX_DROPPED)
                .allMatch(record -> record.id().value() <= StreamRetention.MAX_DROPPED);
    }

    @Test
    void clientsDoNotWaitUntilAllIsForgotten() {
        int all = 300;
        for (int id = 1; id <= all; id++) {
            drop(id, 1);
        }
        world.lead(NODE_A);
        while (world.store.dropped().size() == all) {
            world.run(1);
        }
        world.ask(NODE_A, new CreateTable(wanted("new")));
        while (world.store.table(ACCOUNT, "new").isEmpty()) {
            world.run(1);
        }
        assertThat(world.store.dropped()).hasSizeGreaterThan(all - 50);
        world.run(LONG_ENOUGH_MILLIS);
        assertThat(world.store.dropped()).isEmpty();
    }
}
