package dev.stator.controlplane.autoadmin.tables;

import dev.stator.api.rules.TableChanges;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.GroupReplica;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.messages.IndexMessage.TableDefined;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Creates or deletes one global secondary index while its table is in use. The table is UPDATING,
 * except while the index is BACKFILLING: then it is ACTIVE, and {@link UpdateWorkflow} may complete
 * other changes.
 *
 * <pre>
 * CREATING:  HOSTING      the index's replicas are created, and elect leaders
 *            DEFINING     every partition of the table learns of the index, and records changes
 *            BACKFILLING  every partition sends its existing items to the index
 *            PUBLISHING   the index is published as ACTIVE, until no router uses the old state
 *            COMMITTING   the record sets the index ACTIVE
 * DELETING:  DEFINING     every partition of the table learns that the index is gone
 *            PUSHING      MemDS is updated, until every MemDS node has confirmed it or is down
 *            DROPPING     the index's replicas are dropped
 *            PUBLISHING   the table is published without the index
 *            COMMITTING   the index is removed from the record, and the table is set ACTIVE
 * </pre>
 *
 * An index may be deleted while it is BACKFILLING; a new workflow then replaces this one.
 */
final class IndexWorkflow implements Workflow {
    private final AdminContext context;
    private final TableId table;
    private final SecondaryIndex.Global index;
    private final ReplicaCreator creator;
    private final DefinitionPush definitionPush;
    private final ReplicaDropper dropper;
    private @Nullable RouterWait routerWait;
    private IndexPhase phase;

    private enum IndexPhase {
        HOSTING,
        DEFINING,
        BACKFILLING,
        PUSHING,
        DROPPING,
        PUBLISHING,
        COMMITTING
    }

    private IndexWorkflow(AdminContext context, TableRecord record, SecondaryIndex.Global index) {
        this.context = context;
        this.table = record.id();
        this.index = index;
        creator = new ReplicaCreator(context);
        definitionPush = new DefinitionPush(context, record);
        if (isCreating()) {
            creator.addIndex(index.placement());
        }
        dropper = new ReplicaDropper(context, this::droppedReplicas);
        phase = isCreating() ? IndexPhase.HOSTING : IndexPhase.DEFINING;
    }

    private Collection<GroupReplica> droppedReplicas() {
        Set<GroupId> groups = isCreating() ? Set.of() : groupsOf(index);
        return context.tables().find(table).stream()
                .flatMap(record -> record.replicas().stream())
                .filter(replica -> groups.contains(replica.group()))
                .toList();
    }

    /** Returns the workflow if an index of the table is being created or deleted. */
    static Optional<Workflow> of(AdminContext context, TableRecord record) {
        return record.changingIndex().map(index -> new IndexWorkflow(context, record, index));
    }

    /** Returns whether the table is UPDATING because of an index. */
    static boolean keepsTableUpdating(TableRecord record) {
        return record.changingIndex().filter(index -> !index.state().backfilling()).isPresent();
    }

    /** Returns whether the same index is still changing, and in the same direction. */
    @Override
    public boolean isFor(TableRecord record) {
        Optional<SecondaryIndex.Global> current = record.changingIndex();
        return current.isPresent()
                && current.get().placement().id().equals(index.placement().id())
                && current.get().state().status() == index.state().status();
    }

    private boolean isCreating() {
        return index.state().status() == IndexStatus.CREATING;
    }

    private static Set<GroupId> groupsOf(SecondaryIndex.Global index) {
        Set<GroupId> groups = new TreeSet<>();
        for (PartitionDescriptor partition : index.placement().partitions()) {
            groups.add(new GroupId(partition.groupId()));
        }
        return groups;
    }

    @Override
    public void hosted(GroupReplica replica) {
        creator.hosted(replica);
    }

    @Override
    public void dropped(GroupReplica replica) {
        dropper.dropped(replica);
    }

    @Override
    public void defined(TableDefined answer) {
        definitionPush.defined(answer);
    }

    @Override
    public void advance() {
        if (isCreating()) {
            create();
        } else {
            delete();
        }
    }

    private void create() {
        if (phase != IndexPhase.COMMITTING) {
            creator.ask(true);
        }
        if (phase == IndexPhase.HOSTING && creator.isEnough()) {
            phase = IndexPhase.DEFINING;
        }
        if (phase == IndexPhase.DEFINING || phase == IndexPhase.BACKFILLING) {
            definitionPush.ask();
        }
        if (phase == IndexPhase.DEFINING && definitionPush.isConfirmed()) {
            phase = IndexPhase.BACKFILLING;
            context.change(table, this::backfilling, () -> {});
        }
        if (phase == IndexPhase.BACKFILLING
                && definitionPush.isBackfilled(index.placement().id())) {
            phase = IndexPhase.PUBLISHING;
        }
        publishAndCommit();
    }

    /** Keeps publishing the index's final state when something else about the table changes. */
    @Override
    public TableRecord toPublish(TableRecord record) {
        return routerWait == null ? record : completed(record).orElse(record);
    }

    private void publishAndCommit() {
        if (phase != IndexPhase.PUBLISHING) {
            return;
        }
        if (routerWait == null) {
            routerWait = new RouterWait(context, table);
            context.tables().find(table).map(this::toPublish).ifPresent(context.feed()::publish);
        }
        if (routerWait.isOver()) {
            phase = IndexPhase.COMMITTING;
            context.change(table, this::completed, () -> {});
        }
    }

    private void delete() {
        if (phase == IndexPhase.DEFINING) {
            definitionPush.ask();
            if (definitionPush.isConfirmed()) {
                phase = IndexPhase.PUSHING;
            }
        }
        if (phase == IndexPhase.PUSHING && context.feed().isConfirmed(table)) {
            Invariants.check(
                    context.tables().find(table).stream()
                            .flatMap(record -> record.table().schema().globalIndexes().stream())
                            .filter(other -> other.state().status() != IndexStatus.DELETING)
                            .allMatch(
                                    kept -> Collections.disjoint(groupsOf(kept), groupsOf(index))),
                    "no replica is dropped of an index that the stored record keeps",
                    table,
                    index.name());
            phase = IndexPhase.DROPPING;
        }
        if (phase == IndexPhase.DROPPING) {
            dropper.ask();
            if (dropper.isEnough()) {
                phase = IndexPhase.PUBLISHING;
            }
        }
        publishAndCommit();
    }

    private Optional<TableRecord> backfilling(TableRecord record) {
        if (!isFor(record) || !keepsTableUpdating(record)) {
            return Optional.empty();
        }
        List<SecondaryIndex.Global> indexes = new ArrayList<>();
        for (SecondaryIndex.Global each : record.table().schema().globalIndexes()) {
            indexes.add(
                    each.name().equals(index.name())
                            ? each.withState(new SecondaryIndex.State(IndexStatus.CREATING, true))
                            : each);
        }
        TableDescriptor table = record.table();
        return Optional.of(
                record.changed(
                        table.withSchema(table.schema().withGlobalIndexes(indexes))
                                .withStatus(TableStatus.ACTIVE)));
    }

    private Optional<TableRecord> completed(TableRecord record) {
        if (!isFor(record)) {
            return Optional.empty();
        }
        TableDescriptor completed = TableChanges.withIndexChangeDone(record.table());
        TableDescriptor after =
                keepsTableUpdating(record) ? completed.withStatus(TableStatus.ACTIVE) : completed;
        List<GroupReplica> unhosted = new ArrayList<>(record.unhosted());
        Set<GroupId> groups = groupsOf(index);
        unhosted.removeIf(replica -> groups.contains(replica.group()));
        unhosted.addAll(creator.missing());
        return Optional.of(record.hosted(after, unhosted));
    }
}
