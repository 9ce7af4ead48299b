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
 * HOSTING     nodes are asked to host their replicas, until every group has a leader and all
 *             its replicas or, after a while, a quorum
 * DEFINING    the partitions get the table's definition if it has global secondary indexes, a
 *             stream or a time to live
 * PUSHING     the table is pushed to MemDS, until every MemDS node has confirmed it or is down
 * ACTIVATING  the table is set ACTIVE
 * BACKGROUND  nodes that still lack their replicas are asked indefinitely, and their answers
 *             are stored in the table's record
 * </pre>
 *
 * <p>The workflow for a table that is already ACTIVE begins in BACKGROUND.
 */
final class HostingWorkflow implements Workflow {
    private enum HostingPhase {
        HOSTING,
        DEFINING,
        PUSHING,
        ACTIVATING,
        BACKGROUND
    }

    private final AdminContext context;
    private final TableId table;
    private final ReplicaCreator creator;
    private final DefinitionPush definitionPush;
    private final Consumer<Workflow> ended;
    private HostingPhase phase;
    private boolean committing;

    /**
     * @param ended is called when no replica is missing and the record says so
     */
    HostingWorkflow(AdminContext context, TableRecord record, Consumer<Workflow> ended) {
        this.ended = ended;
        this.context = context;
        this.table = record.id();
        creator = new ReplicaCreator(context);
        creator.addTable(record.table());
        for (SecondaryIndex.Global index : record.table().schema().globalIndexes()) {
            creator.addIndex(index.placement());
        }
        definitionPush = new DefinitionPush(context, record);
        boolean creating = record.status() == TableStatus.CREATING;
        phase = creating ? HostingPhase.HOSTING : HostingPhase.BACKGROUND;
        if (!creating) {
            creator.onlyMissing(record.unhosted());
        }
    }

    /**
     * Returns whether the table still has this workflow's groups, and lacks no further replicas.
     */
    @Override
    public boolean isFor(TableRecord record) {
        Set<GroupId> groups = new TreeSet<>();
        for (PartitionDescriptor partition : record.table().allPartitions()) {
            groups.add(new GroupId(partition.groupId()));
        }
        return groups.equals(creator.groups()) && creator.wants(record.unhosted());
    }

    @Override
    public void hosted(GroupReplica replica) {
        creator.hosted(replica);
    }

    @Override
    public void defined(TableDefined answer) {
        definitionPush.defined(answer);
    }

    @Override
    public void advance() {
        creator.ask(phase != HostingPhase.BACKGROUND);
        if (phase == HostingPhase.HOSTING && creator.isEnough()) {
            phase = HostingPhase.DEFINING;
        }
        if (phase == HostingPhase.DEFINING) {
            define();
        }
        if (phase == HostingPhase.PUSHING && context.feed().isConfirmed(table)) {
            phase = HostingPhase.ACTIVATING;
        }
        if (phase == HostingPhase.ACTIVATING && !committing) {
            committing = true;
            context.change(table, this::activated, this::nowActive);
        }
        if (phase == HostingPhase.BACKGROUND && !committing) {
            recordHosted();
        }
    }

    private void define() {
        Optional<TableRecord> record = context.tables().find(table);
        boolean concerned = record.isPresent() && record.get().definition().concernsPartitions();
        if (concerned) {
            definitionPush.ask();
        }
        if (!concerned || definitionPush.isConfirmed()) {
            phase = HostingPhase.PUSHING;
            record.ifPresent(context.feed()::publish);
        }
    }

    private Optional<TableRecord> activated(TableRecord record) {
        if (record.status() != TableStatus.CREATING) {
            return Optional.empty();
        }
        TableDescriptor active = record.table().withStatus(TableStatus.ACTIVE);
        TableRecord hosted = record.hosted(active, creator.missing());
        return Optional.of(
                definitionPush.isConfirmed() ? definitionPush.markDefined(hosted) : hosted);
    }

    private void nowActive() {
        phase = HostingPhase.BACKGROUND;
        committing = false;
    }

    private void recordHosted() {
        Optional<TableRecord> record = context.tables().find(table);
        if (record.flatMap(this::withHosted).isPresent()) {
            committing = true;
            context.change(table, this::withHosted, () -> committing = false);
        } else if (creator.missing().isEmpty()) {
            ended.accept(this);
        }
    }

    /**
     * Removes the replicas that are now hosted from the record's unhosted ones. Returns empty if
     * that changes nothing.
     */
    private Optional<TableRecord> withHosted(TableRecord record) {
        List<GroupReplica> unhosted = creator.notHosted(record.unhosted());
        return unhosted.equals(record.unhosted())
                ? Optional.empty()
                : Optional.of(record.hosted(record.table(), unhosted));
    }
}
