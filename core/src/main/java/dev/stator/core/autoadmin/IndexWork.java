package dev.stator.core.autoadmin;

import dev.stator.core.operations.tables.TableChanges;
import dev.stator.core.wire.IndexMessage.TableDefined;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Makes or removes the one global secondary index of a table that is CREATING or DELETING, while
 * the table is in use. The table is UPDATING but for the time in which the index is BACKFILLING:
 * then it is ACTIVE, and other things may change about it, which {@link UpdateWork} is for.
 *
 * <pre>
 * CREATING:  HOSTING      the replicas of the index's partitions are made, and have leaders
 *            DEFINING     every partition of the table is told of the index, and records changes
 *            BACKFILLING  (the record says so, and the table is ACTIVE) every partition has sent
 *                         what was there before
 *            SETTLING     the index is announced as ACTIVE, until no router goes by what was before
 *            ACTING       the index is ACTIVE
 *            An index may be deleted while it is BACKFILLING: the work for it begins anew.
 * DELETING:  DEFINING     every partition of the table is told that the index is no more
 *            TELLING      MemDS is told; enough: all nodes know it, or after a while
 *            DROPPING     the replicas of the index's partitions are dropped
 *            SETTLING     the table is announced without the index, likewise
 *            ACTING       the index is out of the record, and the table is ACTIVE
 * </pre>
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
        List<GroupReplica> dropped = new ArrayList<>(record.replicas());
        Set<GroupId> groups = groupsOf(index);
        dropped.removeIf(replica -> isCreated() || !groups.contains(replica.group()));
        dropping = new ReplicaDropping(context, dropped);
        phase = isCreated() ? Phase.HOSTING : Phase.DEFINING;
    }

    /** The work for a table of which an index is made or removed. */
    static Optional<Work> of(AdminContext context, TableRecord record) {
        return record.changingIndex().map(index -> new IndexWork(context, record, index));
    }

    /** Whether the table is UPDATING on account of an index. */
    static boolean isOfTable(TableRecord record) {
        return record.changingIndex().filter(index -> !index.state().backfilling()).isPresent();
    }

    /** Its index is the one that changes, and is not to go meanwhile where it was to come. */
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

    /** Once begun, the announcement outlasts all else that changes about the table meanwhile. */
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
