package dev.stator.core.autoadmin;

import dev.stator.core.metadata.Members;
import dev.stator.core.wire.Address;
import dev.stator.core.wire.IndexMessage.DefineTable;
import dev.stator.core.wire.IndexMessage.TableDefined;
import dev.stator.core.wire.StreamBounds;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Tells all partitions of a table what it is like, as one version of its record says, and hears
 * from them how far its indexes are, and where its stream begins and ends. Goes on asking until it
 * is let go of.
 */
final class TableDefining {
    static final long ASK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final AdminContext context;
    private final long version;
    private final TableDefinition definition;

    /** The latest answer of each partition. */
    private final SortedMap<GroupId, TableDefined> answers = new TreeMap<>();

    private final TableRecord began;
    private long askAtNanos;

    TableDefining(AdminContext context, TableRecord record) {
        this.context = context;
        this.version = record.version();
        this.definition = record.definition();
        this.began = record;
        this.askAtNanos = context.nowNanos();
    }

    void defined(TableDefined answer) {
        if (answer.version() >= version) {
            answers.put(answer.group(), answer);
        }
    }

    /** Partitions may be split meanwhile. */
    private TableRecord present() {
        return context.tables().find(began.id()).orElse(began);
    }

    void ask() {
        if (askAtNanos - context.nowNanos() > 0) {
            return;
        }
        boolean backfills =
                definition.schema().globalIndexes().stream()
                        .anyMatch(index -> index.state().status() == IndexStatus.CREATING);
        askAtNanos = context.nowNanos() + ASK_AGAIN_NANOS;
        for (PartitionDescriptor partition : present().table().partitions()) {
            GroupId group = new GroupId(partition.groupId());
            context.routes()
                    .find(group)
                    .filter(_ -> backfills || !answers.containsKey(group))
                    .ifPresent(route ->
                            context.send(
                                    Address.storage(route.leader()),
                                    new DefineTable(
                                            context.newCallId(), group, version, definition)));
        }
    }

    /** All partitions know the table as it is in the record. */
    boolean isKnown() {
        TableRecord record = present();
        return answers.size() == record.table().partitions().size() && !record.mayLackPartition();
    }

    /** Whether a partition that has not answered lacks the nodes to have a leader at present. */
    boolean lacksNodes() {
        for (PartitionDescriptor partition : present().table().partitions()) {
            if (answers.containsKey(new GroupId(partition.groupId()))) {
                continue;
            }
            List<Member> members = Members.of(partition);
            long away = members.stream().filter(it -> context.failures().isAway(it.node())).count();
            if (2 * away >= members.size()) {
                return true;
            }
        }
        return false;
    }

    /** All that was in the table before is in the index. */
    boolean isBackfilled(TableId index) {
        if (!isKnown()) {
            return false;
        }
        for (TableDefined answer : answers.values()) {
            if (!answer.backfilled().contains(index)) {
                return false;
            }
        }
        return true;
    }

    /** Notes in the table's record that all partitions know it, and what they answered. */
    TableRecord noted(TableRecord record) {
        StreamRecord stream = record.latestStream();
        List<StreamBounds> bounds = new ArrayList<>();
        for (PartitionDescriptor partition : record.table().partitions()) {
            TableDefined answer = answers.get(new GroupId(partition.groupId()));
            if (answer != null) {
                answer.stream().ifPresent(bounds::add);
            } else if (stream != null) {
                bounds.add(stream.untoldBounds(bounds.size()));
            }
        }
        return record.defined(bounds, context.wallMillis());
    }
}
