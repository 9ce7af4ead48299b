package dev.stator.storagenode.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.items.ItemChange;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.protocol.items.PartitionResponse.ChangesRead;
import dev.stator.protocol.streams.StreamBounds;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The partition of a table that has a stream, or whose items expire by the attribute "v". */
final class TrackedTable {
    private static final PageBounds ALL = new PageBounds(1_000, 1 << 20);

    final LeaderFixture leader = new LeaderFixture();
    final ScriptedHost host = leader.host;
    private long version;

    TrackedTable() {
        host.entries = lsn -> leader.log.get((int) lsn - 1);
    }

    void stream(StreamViewType viewType) {
        define(new TableSettings.Stream(true, viewType, "label"), null);
    }

    void define(
            TableSettings.@Nullable Stream stream, TableSettings.@Nullable TimeToLive timeToLive) {
        boolean[] known = {false};
        TableSchema schema = TableSchema.of(KeySchema.of(new KeyAttribute("pk", ScalarType.S)));
        leader.partition
                .metadata()
                .defineTable(
                        ++version,
                        new TableDefinition(schema, stream, timeToLive),
                        () -> known[0] = true);
        leader.applyAll();
        assertThat(known[0]).isTrue();
    }

    /** Those of the last shard. */
    List<ItemChange> changes() {
        return changes(shard().map(StreamBounds::sinceLsn).orElse(0L), StreamBounds.OPEN);
    }

    List<ItemChange> changes(long afterLsn, long untilLsn) {
        return read(new ReadChanges(afterLsn, untilLsn, ALL, false)).changes();
    }

    /** The last shard of the stream, if there is one. */
    Optional<StreamBounds> shard() {
        return leader.partition.tableMetadata().flatMap(TableMetadata::stream);
    }

    /**
     * Asks for the end of a shard.
     *
     * @return whether the partition has reported another one, once everything has happened
     */
    boolean endStreamShard(StreamBounds shard) {
        boolean[] known = {false};
        leader.partition
                .metadata()
                .endStreamShard(shard, leader.log.size() + 1, () -> known[0] = true);
        leader.applyAll();
        return known[0];
    }

    ChangesRead read(ReadChanges request) {
        return (ChangesRead) leader.call(request);
    }
}
