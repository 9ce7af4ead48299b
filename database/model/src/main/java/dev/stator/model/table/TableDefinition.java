package dev.stator.model.table;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The metadata that a table's partitions need to process a write: schema, stream, time to live and
 * regions.
 *
 * @param stream null where the table never had a stream
 * @param timeToLive null where items never expired
 * @param global null unless the table has replicas in other regions, or keeps versions after a
 *     removal
 */
public record TableDefinition(
        TableSchema schema,
        TableSettings.@Nullable Stream stream,
        TableSettings.@Nullable TimeToLive timeToLive,
        GlobalTable.@Nullable Definition global) {

    /** Creates the definition of a table in one region. */
    public TableDefinition(
            TableSchema schema,
            TableSettings.@Nullable Stream stream,
            TableSettings.@Nullable TimeToLive timeToLive) {
        this(schema, stream, timeToLive, null);
    }

    /** Returns the definition of a table without a stream or a time to live. */
    public static TableDefinition of(TableSchema schema) {
        return new TableDefinition(schema, null, null);
    }

    public static TableDefinition of(TableDescriptor table) {
        GlobalTable global = table.settings().global();
        GlobalTable.FormerReplicas former = table.settings().former();
        return new TableDefinition(
                table.schema(),
                table.settings().stream(),
                table.settings().timeToLive(),
                global != null
                        ? global.definition()
                        : former.keptRemoval()
                                .map(it ->
                                        new GlobalTable.Definition(
                                                it.ownRegion(), former.round(), List.of()))
                                .orElse(null));
    }

    /** Whether partitions must know more than the table's keys and local indexes. */
    public boolean concernsPartitions() {
        return !schema.globalIndexes().isEmpty() || stream != null || timeToLive != null;
    }
}
