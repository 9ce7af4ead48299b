package dev.stator.protocol.messages;

import dev.stator.generator.Tag;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.protocol.partitions.GroupRanges;
import dev.stator.protocol.tables.Contents;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/** An update or a query of MemDS, or a storage node's report on its groups. */
@Tag(11)
public sealed interface MetadataMessage extends Message {

    /**
     * A group's leader and members, as the leader reports them. Storage nodes are the authority on
     * membership (ATC'22, section 6.6).
     *
     * @param ballotRound rises with each leader; an older report does not replace a newer one
     */
    record GroupRoute(GroupId group, NodeId leader, List<Member> members, long ballotRound) {
        public GroupRoute {
            members = List.copyOf(members);
        }

        public boolean hasMember(NodeId node) {
            for (Member member : members) {
                if (member.node().equals(node)) {
                    return true;
                }
            }
            return false;
        }
    }

    /**
     * A storage node reports the groups that it leads to MemDS and auto-admin: the changed ones,
     * and the next page of the rest. An auto-admin also sends the system group's route to its own
     * node's shards.
     */
    @Tag(value = 1, since = FeatureLevel.FIRST)
    @To({Address.Role.MEMDS, Address.Role.ADMIN, Address.Role.STORAGE})
    record PushRoutes(List<GroupRoute> routes) implements MetadataMessage {
        public PushRoutes {
            routes = List.copyOf(routes);
        }
    }

    /**
     * The last split in a partition's log.
     *
     * @param child the child's initial range, with its parent's members
     */
    record CommittedSplit(GroupId parent, OwnedPartition child) {}

    /** A storage node sends MemDS the splits of the groups of a {@link PushRoutes}. */
    @Tag(value = 26, since = FeatureLevel.SPLITS_ANNOUNCED)
    @To(Address.Role.MEMDS)
    record PushSplits(List<CommittedSplit> splits) implements MetadataMessage {
        public PushSplits {
            splits = List.copyOf(splits);
        }
    }

    /**
     * What the leader of a group has counted in it.
     *
     * @param ballotRound of that leader
     * @param localIndexes of each local secondary index, by name
     */
    record GroupContents(
            GroupId group,
            long ballotRound,
            Contents items,
            SequencedMap<String, Contents> localIndexes) {
        public GroupContents {
            localIndexes =
                    localIndexes.isEmpty()
                            ? Collections.emptySortedMap()
                            : Collections.unmodifiableSequencedMap(
                                    new LinkedHashMap<>(localIndexes));
        }
    }

    /** A storage node reports its item counts to auto-admin, one page at a time. */
    @Tag(value = 9, since = FeatureLevel.FIRST)
    @To(Address.Role.ADMIN)
    record ContentsCounted(List<GroupContents> groups) implements MetadataMessage {
        public ContentsCounted {
            groups = List.copyOf(groups);
        }
    }

    /**
     * What the leader of a group knows of the other members.
     *
     * @param missingEntries of the log, by member
     */
    record GroupProgress(
            GroupId group, long ballotRound, SequencedMap<NodeId, Long> missingEntries) {
        public GroupProgress {
            missingEntries =
                    missingEntries.isEmpty()
                            ? Collections.emptySortedMap()
                            : Collections.unmodifiableSequencedMap(
                                    new LinkedHashMap<>(missingEntries));
        }
    }

    /** A storage node reports the lag of members to auto-admin, one page at a time. */
    @Tag(value = 11, since = FeatureLevel.NODES_JOIN)
    @To(Address.Role.ADMIN)
    record ProgressReported(List<GroupProgress> groups) implements MetadataMessage {
        public ProgressReported {
            groups = List.copyOf(groups);
        }
    }

    /** A storage node reports its replicas to auto-admin, one page at a time. */
    @Tag(value = 2, since = FeatureLevel.FIRST)
    @To(Address.Role.ADMIN)
    record ReplicasHeld(List<GroupId> groups) implements MetadataMessage {
        public ReplicasHeld {
            groups = List.copyOf(groups);
        }
    }

    /**
     * Auto-admin answers {@link ReplicasHeld} with groups that no table has or will ever have, one
     * page at a time. It also sends them to that node's auto-admin.
     */
    @Tag(value = 25, since = FeatureLevel.GROUPS_END)
    @To({Address.Role.STORAGE, Address.Role.ADMIN})
    record GroupsEnded(GroupRanges groups) implements MetadataMessage {}

    /**
     * A table that serves requests, as MemDS holds it.
     *
     * @param table has all its partitions, except in {@link PushChunks}, where it is only the
     *     header
     * @param version rises with every change of the table
     * @param routes the known routes of its groups
     */
    record TableEntry(TableDescriptor table, long version, List<GroupRoute> routes) {
        public TableEntry {
            routes = List.copyOf(routes);
        }
    }

    /**
     * All tables whose ids are in a range.
     *
     * @param after the exclusive start
     * @param upTo the inclusive end
     */
    record TablePage(TableId after, TableId upTo, List<TableEntry> tables) {
        /** Below every table. */
        public static final TableId START = new TableId(0);

        /** Above every table. */
        public static final TableId END = new TableId(-1);

        /**
         * The page for a node without the MemDS role, which keeps no table and only shows that it
         * is alive. No other page ends before it begins.
         */
        public static final TablePage NOTHING = new TablePage(END, START, List.of());

        public TablePage {
            tables = List.copyOf(tables);
        }
    }

    /**
     * Auto-admin sends a MemDS node the changed tables, and a page of all tables, which may be
     * empty.
     *
     * @param callId rises with every push to this node in a term; an overtaken push is dropped
     * @param term the sender's term: the ballot round in which its node leads the system group
     * @param confirmedCallId the term's latest push after which the node knew all tables, and after
     *     whose answer a read index confirmed the sender's leadership; zero if there is none
     * @param removed the tables that no longer serve requests
     */
    @Tag(value = 3, since = FeatureLevel.FIRST)
    @To(Address.Role.MEMDS)
    record PushTables(
            long callId,
            long term,
            long confirmedCallId,
            List<TableEntry> changed,
            List<TableId> removed,
            TablePage page)
            implements MetadataMessage {
        public PushTables {
            changed = List.copyOf(changed);
            removed = List.copyOf(removed);
        }
    }

    /**
     * A partition with its owner.
     *
     * @param owner a table, or a global secondary index
     */
    record OwnedPartition(TableId owner, PartitionDescriptor partition) {}

    /**
     * Some partitions of a table and its indexes. Each replaces the one with the same first key,
     * but never widens its range. A partition is removed only with its owner.
     *
     * @param partitionCount the total for the table and its indexes
     * @param routes the known routes of these partitions
     */
    record TableChunk(
            TableId table,
            long partitionCount,
            List<OwnedPartition> partitions,
            List<GroupRoute> routes) {
        public TableChunk {
            partitions = List.copyOf(partitions);
            routes = List.copyOf(routes);
        }
    }

    /**
     * A push of bounded size, however many partitions the tables have.
     *
     * @param headers the push, with tables that lack their partitions. Its page may name one table
     *     above its range, whose last chunk is yet to come
     * @param chunks of these tables
     */
    @Tag(value = 20, since = FeatureLevel.PARTITIONS_APART)
    @To(Address.Role.MEMDS)
    record PushChunks(PushTables headers, List<TableChunk> chunks) implements MetadataMessage {
        public PushChunks {
            chunks = List.copyOf(chunks);
        }
    }

    /** The digest of the partitions that share a key prefix in a MemDS node's tree. */
    record Branch(Bytes prefix, Bytes digest) {}

    /** A MemDS node asks another one what it has in these branches, where that differs. */
    @Tag(value = 23, since = FeatureLevel.PARTITIONS_APART)
    @To(Address.Role.MEMDS)
    record CompareRoutes(long callId, List<Branch> branches) implements MetadataMessage {
        public CompareRoutes {
            branches = List.copyOf(branches);
        }
    }

    /**
     * Answers {@link CompareRoutes}.
     *
     * @param branches the children of the branches that differ
     * @param routes the routes of the partitions at which those branches begin
     */
    @Tag(value = 24, since = FeatureLevel.PARTITIONS_APART)
    @To(Address.Role.MEMDS)
    record RoutesCompared(long callId, List<Branch> branches, List<GroupRoute> routes)
            implements MetadataMessage {
        public RoutesCompared {
            branches = List.copyOf(branches);
            routes = List.copyOf(routes);
        }
    }

    /**
     * Acknowledges a push.
     *
     * @param ready whether the sender has received all tables in this term
     */
    @Tag(value = 4, since = FeatureLevel.FIRST)
    @To(Address.Role.ADMIN)
    record TablesApplied(long callId, long term, boolean ready) implements MetadataMessage {}

    /** Auto-admin sends the list of nodes periodically, to one node at a time. */
    @Tag(value = 10, since = FeatureLevel.NODES_JOIN)
    @To(Address.Role.ADMIN)
    record PushNodes(NodeList nodes) implements MetadataMessage {}

    /** Auto-admin asks a node how full and how busy it is. */
    @Tag(value = 12, since = FeatureLevel.PLACEMENT)
    @To(Address.Role.ADMIN)
    record AskUsage(long callId) implements MetadataMessage {}

    /** The answer to {@link AskUsage}. */
    @Tag(value = 13, since = FeatureLevel.PLACEMENT)
    @To(Address.Role.ADMIN)
    record UsageReported(long callId, NodeUsage usage) implements MetadataMessage {}

    /**
     * Auto-admin tells a node how much capacity is provisioned on it, while throttling is on.
     *
     * @param units see {@link CapacityReported}
     */
    @Tag(value = 27, since = FeatureLevel.NODE_CAPACITY)
    @To(Address.Role.ADMIN)
    record PushProvisioned(long units) implements MetadataMessage {}

    /**
     * The answer to {@link PushProvisioned}: what the node can serve.
     *
     * @param units read units a second, of which a write unit counts as three
     */
    @Tag(value = 28, since = FeatureLevel.NODE_CAPACITY)
    @To(Address.Role.ADMIN)
    record CapacityReported(long units) implements MetadataMessage {}

    /** A router asks for a table by account and name. */
    @Tag(value = 5, since = FeatureLevel.FIRST)
    @To(Address.Role.MEMDS)
    record FindTable(long callId, String accountId, String tableName) implements MetadataMessage {}

    /**
     * Answers {@link FindTable}.
     *
     * @param table as auto-admin sent it; from feature level 6 on, only its header
     * @param ready whether this MemDS node knows every ACTIVE table and no deleted one. If not,
     *     another node may be more current
     */
    @Tag(value = 6, since = FeatureLevel.FIRST)
    @To(Address.Role.ROUTER)
    record TableFound(long callId, Optional<TableDescriptor> table, boolean ready)
            implements MetadataMessage {}

    /** Selects one of a table's partitions by a key. */
    sealed interface PartitionSelector {
        /** The one that holds the key: the floor of the key among the partitions' first keys. */
        @Tag(1)
        record At(PlacementKey key) implements PartitionSelector {}

        /** The one that holds the keys right below the key; the last one where there is no key. */
        @Tag(2)
        record Below(Optional<PlacementKey> key) implements PartitionSelector {}
    }

    /** A router asks for a partition of a table. */
    @Tag(value = 7, since = FeatureLevel.FIRST)
    @To(Address.Role.MEMDS)
    record FindPartition(long callId, TableId table, PartitionSelector selector)
            implements MetadataMessage {}

    /**
     * The answer to {@link FindPartition}.
     *
     * @param ready as in {@link TableFound}
     */
    @Tag(value = 8, since = FeatureLevel.FIRST)
    @To(Address.Role.ROUTER)
    record PartitionFound(long callId, Optional<PartitionRoute> route, boolean ready)
            implements MetadataMessage {}

    /** A router that has the header of a table asks for the partition that a group holds. */
    @Tag(value = 21, since = FeatureLevel.PARTITIONS_APART)
    @To(Address.Role.MEMDS)
    record FindGroup(long callId, TableId table, GroupId group) implements MetadataMessage {}

    /** The answer to {@link FindGroup}: the partition as the record of the table has it. */
    @Tag(value = 22, since = FeatureLevel.PARTITIONS_APART)
    @To(Address.Role.ROUTER)
    record GroupFound(long callId, Optional<PartitionDescriptor> partition)
            implements MetadataMessage {}

    /**
     * Where a partition is.
     *
     * @param members the initial members as long as no leader has reported
     * @param leader the last known one
     * @param ballotRound of the leader's report; zero as long as there is none
     */
    record PartitionRoute(
            GroupId group,
            KeyRange range,
            List<Member> members,
            Optional<NodeId> leader,
            long ballotRound) {
        public PartitionRoute {
            members = List.copyOf(members);
        }
    }
}
