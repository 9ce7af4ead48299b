package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.GroupReplica;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.messages.IndexMessage.TableDefined;
import dev.stator.replication.GroupId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Creates the replicas of a table.
 *
 * <pre>
 * HOSTING   nodes are asked to host their replicas, until every group has a leader and all its
 *           replicas or, after a while, a quorum
 * DEFINING  the partitions get the table's definition if it has global secondary indexes, a
 *           stream or a time to live
 * TELLING   MemDS is told of the table, until every MemDS node has confirmed it or is away
 * ACTING    the table is set ACTIVE
 * REST      nodes that still lack their replicas are asked without end, and the table's record
 *           notes their answers
 * </pre>
 *
 * The work for a table that is already ACTIVE begins in REST.
 */
final class HostingWork implements Work {
    private enum Phase {
        HOSTING,
        DEFINING,
        TELLING,
        ACTING,
        REST
    }

    private final AdminContext context;
    private final TableId table;
    private final ReplicaHosting hosting;
    private final TableDefining defining;
    private final Consumer<Work> ended;
    private Phase phase;
    private boolean committing;

    /**
     * @param ended is told when no replica is missing and the record says so
     */
    HostingWork(AdminContext context, TableRecord record, Consumer<Work> ended) {
        this.ended = ended;
        this.context = context;
        this.table = record.id();
        hosting = new ReplicaHosting(context);
        hosting.addTable(record.table());
        for (SecondaryIndex.Global index : record.table().schema().globalIndexes()) {
            hosting.addIndex(index.placement());
        }
        defining = new TableDefining(context, record);
        boolean creating = record.status() == TableStatus.CREATING;
        phase = creating ? Phase.HOSTING : Phase.REST;
        if (!creating) {
            hosting.onlyMissing(record.unhosted());
        }
    }

    /** Returns whether the table still has this work's groups, and lacks no further replicas. */
    @Override
    public boolean isFor(TableRecord record) {
        Set<GroupId> groups = new TreeSet<>();
        for (PartitionDescriptor partition : record.table().allPartitions()) {
            groups.add(new GroupId(partition.groupId()));
        }
        return groups.equals(hosting.groups()) && hosting.wants(record.unhosted());
    }

    @Override
    public void hosted(GroupReplica replica) {
        hosting.hosted(replica);
    }

    @Override
    public void defined(TableDefined answer) {
        defining.defined(answer);
    }

    @Override
    public void advance() {
        hosting.ask(phase != Phase.REST);
        if (phase == Phase.HOSTING && hosting.isEnough()) {
            phase = Phase.DEFINING;
        }
        if (phase == Phase.DEFINING) {
            define();
        }
        if (phase == Phase.TELLING && context.feed().isTold(table)) {
            phase = Phase.ACTING;
        }
        if (phase == Phase.ACTING && !committing) {
            committing = true;
            context.change(table, this::activated, this::nowActive);
        }
        if (phase == Phase.REST && !committing) {
            noteRest();
        }
    }

    private void define() {
        Optional<TableRecord> record = context.tables().find(table);
        boolean concerned = record.isPresent() && record.get().definition().concernsPartitions();
        if (concerned) {
            defining.ask();
        }
        if (!concerned || defining.isKnown()) {
            phase = Phase.TELLING;
            record.ifPresent(context.feed()::publish);
        }
    }

    private Optional<TableRecord> activated(TableRecord record) {
        if (record.status() != TableStatus.CREATING) {
            return Optional.empty();
        }
        TableDescriptor active = record.table().withStatus(TableStatus.ACTIVE);
        TableRecord hosted = record.hosted(active, hosting.missing());
        return Optional.of(defining.isKnown() ? defining.noted(hosted) : hosted);
    }

    private void nowActive() {
        phase = Phase.REST;
        committing = false;
    }

    private void noteRest() {
        Optional<TableRecord> record = context.tables().find(table);
        if (record.flatMap(this::noted).isPresent()) {
            committing = true;
            context.change(table, this::noted, () -> committing = false);
        } else if (hosting.missing().isEmpty()) {
            ended.accept(this);
        }
    }

    /**
     * Returns the record without the replicas hosted since. Those added meanwhile stay unhosted.
     */
    private Optional<TableRecord> noted(TableRecord record) {
        List<GroupReplica> unhosted = hosting.notHosted(record.unhosted());
        return unhosted.equals(record.unhosted())
                ? Optional.empty()
                : Optional.of(record.hosted(record.table(), unhosted));
    }
}
