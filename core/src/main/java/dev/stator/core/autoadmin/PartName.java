package dev.stator.core.autoadmin;

import dev.stator.model.table.TableId;

/**
 * Names an item that holds a part of a table's record. The item never changes: other content has
 * another name.
 *
 * @param number of the partition's group, or of the page
 * @param version of the record that it was written for
 * @param hash of its content, which tells apart what two auto-admins wrote for one version
 */
record PartName(TableId table, Kind kind, long number, long version, long hash) {
    enum Kind {
        /** One partition, with its shards. */
        PARTITION,

        /** The names of some partitions. */
        PAGE
    }
}
