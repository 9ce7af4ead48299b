package dev.stator.controlplane.autoadmin.records;

import dev.stator.model.table.TableId;

/**
 * Names an item that holds a part of a table's record. Such an item never changes, because other
 * content gets another name.
 *
 * @param number the identifier of the partition's group, or the number of the page
 * @param version the version of the record for which the part was written
 * @param hash the hash of the content; it tells apart what two auto-admins wrote for one version
 */
record PartName(TableId table, Kind kind, long number, long version, long hash) {
    enum Kind {
        /** One partition, with its stream shards. */
        PARTITION,

        /** The names of some partitions. */
        PAGE
    }
}
