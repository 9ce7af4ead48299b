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
 * except while the index is BACKFILLING: then it is ACTIVE, and {@link UpdateWork} may complete
 * other changes.
 *
 * <pre>
 * CREATING:  HOSTING      the index's replicas are created, and elect leaders
 *            DEFINING     every partition of the table learns of the index, and records changes
 *            BACKFILLING  every partition sends its existing items to the index
 *            SETTLING     the index is announced as ACTIVE, until no router uses the old state
 *            ACTING       the record sets the index ACTIVE
 * DELETING:  DEFINING     every partition of the table learns that the index is gone
 *            TELLING      MemDS is told, until every MemDS node has confirmed it or is away
 *            DROPPING     the index's replicas are dropped
 *            SETTLING     the table is announced without the index
 *            ACTING       the index is removed from the record, and the table is set ACTIVE
 * </pre>
 *
 * An index may be deleted while it is BACKFILLING; a new work then replaces this one.
 */
final class IndexWork implements Work {
    private final AdminContext context;
    private final TableId table;
    private final SecondaryIndex.Global index;
    private final ReplicaHosting hosting;
    private final TableDefining defining;
    private final ReplicaDropping dropping;
    private @Nullable Announcement settling;
    private Phase phase;

    private enum Phase {
        HOSTING,
        DEFINING,
        BACKFILLING,
        TELLING,
        DROPPING,
        SETTLING,
        ACTING
    }

    private IndexWork(AdminContext context, TableRecord record, SecondaryIndex.Global index) {
        this.context = context;
        this.table = record.id();
        this.index = index;
        hosting = new ReplicaHosting(context);
        defining = new TableDefining(context, record);
        if (isCreated()) {
            hosting.addIndex(index.placement());
        }
        dropping = new ReplicaDropping(context, this::droppedReplicas);
        phase = isCreated() ? Phase.HOSTING : Phase.DEFINING;
    }

    private Collection<GroupReplica> droppedReplicas() {
        Set<GroupId> groups = isCreated() ? Set.of() : groupsOf(index);
        return context.tables().find(table).stream()
                .flatMap(record -> record.replicas().stream())
                .filter(replica -> groups.contains(replica.group()))
                .toList();
    }

    /** Returns the work if an index of the table is being created or deleted. */
    static Optional<Work> of(AdminContext context, TableRecord record) {
        return record.changingIndex().map(index -> new IndexWork(context, record, index));
    }

    /** Returns whether the table is UPDATING because of an index. */
    static boolean isOfTable(TableRecord record) {
        return record.changingIndex().filter(index -> !index.state().backfilling()).isPresent();
    }

    /** Returns whether the same index is still changing, and in the same direction. */
    @Override
    public boolean isFor(TableRecord record) {
        Optional<SecondaryIndex.Global> present = record.changingIndex();
        return present.isPresent()
                && present.get().placement().id().equals(index.placement().id())
                && present.get().state().status() == index.state().status();
    }

    private boolean isCreated() {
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
        hosting.hosted(replica);
    }

    @Override
    public void dropped(GroupReplica replica) {
        dropping.dropped(replica);
    }

    @Override
    public void defined(TableDefined answer) {
        defining.defined(answer);
    }

    @Override
    public void advance() {
        if (isCreated()) {
            create();
        } else {
            delete();
        }
    }

    private void create() {
        if (phase != Phase.ACTING) {
            hosting.ask(true);
        }
        if (phase == Phase.HOSTING && hosting.isEnough()) {
            phase = Phase.DEFINING;
        }
        if (phase == Phase.DEFINING || phase == Phase.BACKFILLING) {
            defining.ask();
        }
        if (phase == Phase.DEFINING && defining.isKnown()) {
            phase = Phase.BACKFILLING;
            context.change(table, this::backfilling, () -> {});
        }
        if (phase == Phase.BACKFILLING && defining.isBackfilled(index.placement().id())) {
            phase = Phase.SETTLING;
        }
        settle();
    }

    /** Keeps announcing the settled index when something else about the table changes. */
    @Override
    public TableRecord announced(TableRecord record) {
        return settling == null ? record : settled(record).orElse(record);
    }

    private void settle() {
        if (phase != Phase.SETTLING) {
            return;
        }
        if (settling == null) {
            settling = new Announcement(context, table);
            context.tables().find(table).map(this::announced).ifPresent(context.feed()::publish);
        }
        if (settling.isKnown()) {
            phase = Phase.ACTING;
            context.change(table, this::settled, () -> {});
        }
    }

    private void delete() {
        if (phase == Phase.DEFINING) {
            defining.ask();
            if (defining.isKnown()) {
                phase = Phase.TELLING;
            }
        }
        if (phase == Phase.TELLING && context.feed().isTold(table)) {
            Invariants.check(
                    context.tables().find(table).stream()
                            .flatMap(record -> record.table().schema().globalIndexes().stream())
                            .filter(other -> other.state().status() != IndexStatus.DELETING)
                            .allMatch(
                                    kept -> Collections.disjoint(groupsOf(kept), groupsOf(index))),
                    "no replica is dropped of an index that the stored record keeps",
                    table,
                    index.name());
            phase = Phase.DROPPING;
        }
        if (phase == Phase.DROPPING) {
            dropping.ask();
            if (dropping.isEnough()) {
                phase = Phase.SETTLING;
            }
        }
        settle();
    }

    private Optional<TableRecord> backfilling(TableRecord record) {
        if (!isFor(record) || !isOfTable(record)) {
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

    private Optional<TableRecord> settled(TableRecord record) {
        if (!isFor(record)) {
            return Optional.empty();
        }
        TableDescriptor settled = TableChanges.settled(record.table());
        TableDescriptor after =
                isOfTable(record) ? settled.withStatus(TableStatus.ACTIVE) : settled;
        List<GroupReplica> unhosted = new ArrayList<>(record.unhosted());
        Set<GroupId> groups = groupsOf(index);
        unhosted.removeIf(replica -> groups.contains(replica.group()));
        unhosted.addAll(hosting.missing());
        return Optional.of(record.hosted(after, unhosted));
    }
}
