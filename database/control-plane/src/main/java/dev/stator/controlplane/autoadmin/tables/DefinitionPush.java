package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.StreamRecord;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableId;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.IndexMessage.DefineTable;
import dev.stator.protocol.messages.IndexMessage.TableDefined;
import dev.stator.protocol.partitions.Members;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Sends the definition in one version of a table's record to all its partitions. Their answers say
 * which indexes are backfilled, and where the stream begins and ends. It asks for as long as its
 * workflow calls {@link #ask}.
 */
final class DefinitionPush {
    static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final AdminContext context;
    private final long version;
    private final TableDefinition definition;

    /** The latest answer of each partition. */
    private final SortedMap<GroupId, TableDefined> answers = new TreeMap<>();

    private final TableRecord initialRecord;
    private long askAtNanos;

    DefinitionPush(AdminContext context, TableRecord record) {
        this.context = context;
        this.version = record.version();
        this.definition = record.definition();
        this.initialRecord = record;
        this.askAtNanos = context.nowNanos();
    }

    void defined(TableDefined answer) {
        if (answer.version() >= version) {
            answers.put(answer.group(), answer);
        }
    }

    /** Returns the current record, because partitions may have been split meanwhile. */
    private TableRecord currentRecord() {
        return context.tables().find(initialRecord.id()).orElse(initialRecord);
    }

    void ask() {
        if (askAtNanos - context.nowNanos() > 0) {
            return;
        }
        boolean backfills =
                definition.schema().globalIndexes().stream()
                        .anyMatch(index -> index.state().status() == IndexStatus.CREATING);
        askAtNanos = context.nowNanos() + RETRY_NANOS;
        for (PartitionDescriptor partition : currentRecord().table().partitions()) {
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

    /** Returns whether all partitions have confirmed the definition. */
    boolean isConfirmed() {
        TableRecord record = currentRecord();
        return answers.size() == record.table().partitions().size() && !record.mayLackPartition();
    }

    /**
     * Returns whether a partition that has not answered has too few live nodes to elect a leader.
     */
    boolean lacksNodes() {
        for (PartitionDescriptor partition : currentRecord().table().partitions()) {
            if (answers.containsKey(new GroupId(partition.groupId()))) {
                continue;
            }
            List<Member> members = Members.of(partition);
            long down = members.stream().filter(it -> context.failures().isDown(it.node())).count();
            if (2 * down >= members.size()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether every partition has sent all its existing items to the index. */
    boolean isBackfilled(TableId index) {
        if (!isConfirmed()) {
            return false;
        }
        for (TableDefined answer : answers.values()) {
            if (!answer.backfilled().contains(index)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the record marked as defined, with the stream bounds that the partitions reported.
     */
    TableRecord markDefined(TableRecord record) {
        StreamRecord stream = record.latestStream();
        List<StreamBounds> bounds = new ArrayList<>();
        for (PartitionDescriptor partition : record.table().partitions()) {
            TableDefined answer = answers.get(new GroupId(partition.groupId()));
            if (answer != null) {
                answer.stream().ifPresent(bounds::add);
            } else if (stream != null) {
                bounds.add(stream.unreportedBounds(bounds.size()));
            }
        }
        return record.defined(bounds, context.wallMillis());
    }
}
