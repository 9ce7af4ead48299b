package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.GroupReplica;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.records.TableRecords.Trait;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.InsightsSummary;
import dev.stator.protocol.globaltables.GlobalTableState;
import dev.stator.protocol.globaltables.ReplicaChange;
import dev.stator.protocol.messages.IndexMessage.TableDefined;
import dev.stator.protocol.tables.TableChange;
import dev.stator.replication.GroupId;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The life cycle of tables during one term: takes requests about them and the answers of nodes. */
public final class TableAdmin {
    private static final int GLOBAL_TABLES_PER_PAGE = 100;

    private static final int IGNORED_POLICIES_NAMED_MAX = 20;

    private final AdminContext context;
    private final TableWorkflows workflows;
    private final EncryptionKeyWarnings keyWarnings;
    private final TableReader reader;

    public TableAdmin(
            AdminContext context, HeldAnswers answers, EncryptionKeyWarnings keyWarnings) {
        this.context = context;
        this.workflows = new TableWorkflows(context, answers);
        this.keyWarnings = keyWarnings;
        this.reader =
                new TableReader(context.partition(), context.records(), context.descriptions());
        context.tables().onForgotten(context.host()::tableForgotten);
    }

    public void describe(AdminRequest.DescribeTable request, Consumer<AdminResponse> reply) {
        reader.describe(request, reply);
    }

    public void describe(AdminRequest.DescribePolicy request, Consumer<AdminResponse> reply) {
        reader.describe(request, reply);
    }

    public void describe(AdminRequest.DescribeAccess request, Consumer<AdminResponse> reply) {
        if (!context.records().isLoaded()) {
            Consumer<AdminResponse> once = context.redirectedAtEnd(reply);
            Runnable read = () -> reader.describe(request, once);
            context.records().confirm(read, read); // A new leader does not serve at once.
            return;
        }
        context.answerAsLeader(
                () ->
                        context.tables()
                                .find(request.accountId(), request.tableName())
                                .map(TableRecord::access)
                                .orElse(AdminResponse.Access.MISSING),
                reply);
    }

    public void list(AdminRequest.ListTables request, Consumer<AdminResponse> reply) {
        reader.list(request, reply);
    }

    public void list(AdminRequest.ListInsights request, Consumer<AdminResponse> reply) {
        context.answerAsLeader(() -> insights(request), reply);
    }

    private AdminResponse insights(AdminRequest.ListInsights request) {
        return InsightsSummary.page(
                context.tables().tablesOf(request.accountId()).stream().map(TableRecord::table),
                request.after(),
                request.limit());
    }

    public void list(AdminRequest.ListGlobalTables request, Consumer<AdminResponse> reply) {
        context.answerAsLeader(() -> globalTables(request.afterTableId()), reply);
    }

    private AdminResponse globalTables(long afterTableId) {
        List<GlobalTableState> found =
                context
                        .tables()
                        .with(Trait.GLOBAL)
                        .tailMap(new TableId(afterTableId), false)
                        .values()
                        .stream()
                        .filter(record -> record.status() != TableStatus.CREATING)
                        .limit(GLOBAL_TABLES_PER_PAGE)
                        .map(record ->
                                new GlobalTableState(record.table().header(), record.isDefined()))
                        .toList();
        return new AdminResponse.GlobalTables(found, found.size() == GLOBAL_TABLES_PER_PAGE);
    }

    /** Names the policies that are stored, but not evaluated. */
    public List<String> remarks() {
        List<String> all =
                context.tables().with(Trait.IGNORED_POLICY).values().stream()
                        .flatMap(record -> record.ignoredPolicies().stream())
                        .toList();
        if (all.isEmpty()) {
            return List.of();
        }
        int named = Math.min(all.size(), IGNORED_POLICIES_NAMED_MAX);
        String more = named < all.size() ? ", and " + (all.size() - named) + " more" : "";
        return List.of(
                "resource-based policies that an earlier version has stored are not evaluated until they are put again: "
                        + String.join(", ", all.subList(0, named))
                        + more);
    }

    public void create(AdminRequest.CreateTable request, Consumer<AdminResponse> reply) {
        context.submit(
                new CreateTask(context, workflows, request, CreateTask.Origin.CLIENT, reply),
                reply);
    }

    /** Creates the target of a restore that its account's quota of jobs does not bound. */
    public void createForOperator(AdminRequest.CreateTable request, Consumer<AdminResponse> reply) {
        context.submit(
                new CreateTask(context, workflows, request, CreateTask.Origin.OPERATOR, reply),
                reply);
    }

    /**
     * Creates a table of an old cluster, with the policies that the record has. Its account's quota
     * of jobs does not apply.
     */
    public void createFromOldCluster(TableRecord restored, Consumer<AdminResponse> reply) {
        context.submit(new CreateTask(context, workflows, restored, reply), reply);
    }

    public void update(AdminRequest.UpdateTable request, Consumer<AdminResponse> reply) {
        context.submit(new UpdateTask(context, workflows, request, null, reply), reply);
    }

    public void delete(AdminRequest.DeleteTable request, Consumer<AdminResponse> reply) {
        context.submit(new DeleteTask(context, workflows, request, reply), reply);
    }

    public void change(AdminRequest.ChangePolicy request, Consumer<AdminResponse> reply) {
        context.submit(new PolicyTask(context, workflows, request, reply), reply);
    }

    public void change(AdminRequest.ChangeReplicas request, Consumer<AdminResponse> reply) {
        TableChange setting =
                switch (request.change()) {
                    case ReplicaChange.Decide(
                                    var _,
                                    var _,
                                    ReplicaChange.Setting(TableChange shared)) ->
                            shared;
                    case ReplicaChange.ChangeAlone(ReplicaChange.Setting(TableChange capacity)) ->
                            capacity;
                    default -> null;
                };
        if (setting != null) {
            var update =
                    new AdminRequest.UpdateTable(request.accountId(), request.tableName(), setting);
            context.submit(new UpdateTask(context, workflows, update, request, reply), reply);
        } else {
            context.submit(new GlobalTableTask(context, workflows, request, reply), reply);
        }
    }

    /** Keeps the replicas of a deleted table for as long as the condition holds. */
    public void holdDeletions(Predicate<TableRecord> isHeld) {
        workflows.holdDeletions(isHeld);
    }

    public void changed(TableRecord record) {
        context.host().tableChanged(record.table());
        keyWarnings.note(record.table());
        workflows.changed(record);
    }

    public void removed(TableId table) {
        keyWarnings.forget(table);
        workflows.removed(table);
    }

    public void hosted(GroupReplica replica) {
        workflows.dispatch(replica.group(), workflow -> workflow.hosted(replica));
    }

    public void dropped(GroupReplica replica) {
        workflows.dispatch(replica.group(), workflow -> workflow.dropped(replica));
    }

    public void defined(TableDefined answer) {
        workflows.dispatch(answer.group(), workflow -> workflow.defined(answer));
    }

    /** Advances the table of a group whose leader has reported. */
    public void onRouteReported(GroupId group) {
        workflows.dispatch(group, _ -> {});
    }

    /** Advances the workflow of every table. */
    public void advance() {
        workflows.advanceAll();
    }

    public boolean isIdle() {
        return workflows.isEmpty();
    }
}
