package dev.stator.storagenode.partition;

/** The state of a leader on which every kind of write is evaluated, and to which it is added. */
record WriteContext(
        PartitionHost host,
        TableRules rules,
        Timestamps timestamps,
        ItemVersions versions,
        CollectionSizes collections,
        PreparedItems prepared,
        KeyQueues queues,
        ProposedWrites proposed) {}
