package dev.stator.core.autoadmin;

import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.IndexMessage.TableDefined;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import java.util.function.Consumer;

/**
 * The life cycle of tables during one tenure: takes requests about them and the answers of nodes.
 */
final class TableAdmin {
    private final AdminContext context;
    private final TableWorks works;
    private final NamedKeys namedKeys;
    private final TableReader reader;

    TableAdmin(AdminContext context, HeldAnswers answers, NamedKeys namedKeys) {
        this.context = context;
        this.works = new TableWorks(context, answers);
        this.namedKeys = namedKeys;
        this.reader =
                new TableReader(context.partition(), context.records(), context.descriptions());
    }

    void describe(AdminRequest.DescribeTable request, Consumer<AdminResponse> reply) {
        reader.describe(request, reply);
    }

    void describe(AdminRequest.DescribePolicy request, Consumer<AdminResponse> reply) {
        reader.describe(request, reply);
    }

    void list(AdminRequest.ListTables request, Consumer<AdminResponse> reply) {
        reader.list(request, reply);
    }

    void create(AdminRequest.CreateTable request, Consumer<AdminResponse> reply) {
        context.submit(new CreateTask(context, works, request, reply), reply);
    }

    void update(AdminRequest.UpdateTable request, Consumer<AdminResponse> reply) {
        context.submit(new UpdateTask(context, works, request, reply), reply);
    }

    void delete(AdminRequest.DeleteTable request, Consumer<AdminResponse> reply) {
        context.submit(new DeleteTask(context, works, request, reply), reply);
    }

    void change(AdminRequest.ChangePolicy request, Consumer<AdminResponse> reply) {
        context.submit(new PolicyTask(context, request, reply), reply);
    }

    void changed(TableRecord record) {
        namedKeys.note(record.table());
        works.changed(record);
    }

    void removed(TableId table) {
        namedKeys.forget(table);
        works.removed(table);
    }

    void hosted(GroupReplica replica) {
        works.tell(replica.group(), work -> work.hosted(replica));
    }

    void dropped(GroupReplica replica) {
        works.tell(replica.group(), work -> work.dropped(replica));
    }

    void defined(TableDefined answer) {
        works.tell(answer.group(), work -> work.defined(answer));
    }

    /** Advances the table of a group whose leader has reported. */
    void led(GroupId group) {
        works.tell(group, _ -> {});
    }

    /** Advances the work of every table. */
    void advance() {
        works.advanceAll();
    }

    boolean isQuiet() {
        return works.isEmpty();
    }
}
