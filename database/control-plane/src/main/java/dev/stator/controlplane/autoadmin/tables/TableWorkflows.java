package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.replication.GroupId;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Keeps the {@linkplain Workflow workflows} in progress for each table. The table's record alone
 * determines them, so a new term resumes them after reading the records.
 */
final class TableWorkflows {
    /** A table has at most one workflow of each kind. They advance in this order. */
    private enum WorkflowKind {
        HOSTING,
        /** Creates or deletes an index, completes a restore, or deletes the table. */
        STRUCTURE,
        UPDATE,
        DEFINITION,

        /** Waits until all routers know a change that needs no other workflow. */
        ROUTER_WAIT
    }

    private final AdminContext context;
    private final HeldAnswers answers;
    private Predicate<TableRecord> isDeletionHeld = _ -> false;

    /** A table without workflows has no entry. */
    private final NavigableMap<TableId, Map<WorkflowKind, Workflow>> workflows = new TreeMap<>();

    TableWorkflows(AdminContext context, HeldAnswers answers) {
        this.context = context;
        this.answers = answers;
    }

    void holdDeletions(Predicate<TableRecord> isHeld) {
        isDeletionHeld = isHeld;
    }

    boolean isEmpty() {
        return workflows.isEmpty();
    }

    /** Returns whether the quota allows one more table to be created, updated or deleted. */
    boolean mayChangeOneMore() {
        return workflows.keySet().stream().filter(this::isChanging).count()
                < AdminErrors.MAX_TABLES_CHANGING;
    }

    private boolean isChanging(TableId table) {
        return has(table, WorkflowKind.STRUCTURE)
                || has(table, WorkflowKind.UPDATE)
                || isCreating(table);
    }

    private boolean isCreating(TableId table) {
        return context.tables()
                .find(table)
                .filter(record -> record.status() == TableStatus.CREATING)
                .isPresent();
    }

    /** Holds the answer to a request until no change of the table is in progress, or it is late. */
    void answerWhenDone(TableId table, long arrivedNanos, Runnable answer) {
        answers.hold(table, arrivedNanos, answer);
        releaseIfDone(table);
    }

    /** Holds the table's answers until no router uses the state before its last change. */
    void awaitRouters(TableId table) {
        RouterWait routerWait = new RouterWait(context, table);
        begin(
                table,
                WorkflowKind.ROUTER_WAIT,
                new Workflow() {
                    @Override
                    public void advance() {
                        if (routerWait.isOver()) {
                            context.next(() -> endRouterWait(table, this));
                        }
                    }

                    @Override
                    public boolean isFor(TableRecord record) {
                        return true;
                    }
                });
    }

    private void endRouterWait(TableId table, Workflow workflow) {
        if (workflow.equals(of(table).get(WorkflowKind.ROUTER_WAIT))) {
            end(table, WorkflowKind.ROUTER_WAIT);
            releaseIfDone(table);
        }
    }

    private void releaseIfDone(TableId table) {
        if (!isChanging(table)
                && !has(table, WorkflowKind.DEFINITION)
                && !has(table, WorkflowKind.ROUTER_WAIT)) {
            answers.release(table);
        }
    }

    /** Begins, keeps or ends the table's workflows, as its record requires. */
    void changed(TableRecord record) {
        TableId table = record.id();
        switch (record.status()) {
            case CREATING -> host(record);
            case UPDATING -> publishAndFollow(record);
            case DELETING -> {
                List.of(WorkflowKind.HOSTING, WorkflowKind.UPDATE, WorkflowKind.DEFINITION)
                        .forEach(kind -> end(table, kind));
                if (!keeps(record, WorkflowKind.STRUCTURE)) {
                    context.feed().withdraw(table);
                    begin(
                            table,
                            WorkflowKind.STRUCTURE,
                            new DeletionWorkflow(context, record, isDeletionHeld));
                }
            }
            case ACTIVE,
                    INACCESSIBLE_ENCRYPTION_CREDENTIALS,
                    ARCHIVING,
                    ARCHIVED,
                    REPLICATION_NOT_AUTHORIZED -> {
                publishAndFollow(record);
                if (!keeps(record, WorkflowKind.HOSTING)) {
                    end(table, WorkflowKind.HOSTING);
                }
                if (!record.unhosted().isEmpty()) {
                    host(record);
                }
            }
        }
        releaseIfDone(table);
        context.next(() -> advance(table));
    }

    private void host(TableRecord record) {
        TableId table = record.id();
        if (!has(table, WorkflowKind.HOSTING)) {
            begin(
                    table,
                    WorkflowKind.HOSTING,
                    new HostingWorkflow(
                            context, record, workflow -> hostingEnded(table, workflow)));
        }
    }

    private void hostingEnded(TableId table, Workflow workflow) {
        context.next(() -> {
            if (workflow.equals(of(table).get(WorkflowKind.HOSTING))) {
                end(table, WorkflowKind.HOSTING);
            }
        });
    }

    private void publishAndFollow(TableRecord record) {
        Workflow structure = of(record.id()).get(WorkflowKind.STRUCTURE);
        context.feed().publish(structure == null ? record : structure.toPublish(record));
        follow(
                record,
                WorkflowKind.STRUCTURE,
                record.table().isRestoring() ? RestoreWorkflow::of : IndexWorkflow::of);
        follow(record, WorkflowKind.UPDATE, UpdateWorkflow::of);
        follow(record, WorkflowKind.DEFINITION, DefinitionWorkflow::of);
    }

    /**
     * Keeps the workflow of this kind if it fits the record; otherwise begins the one that is
     * needed.
     */
    private void follow(
            TableRecord record,
            WorkflowKind kind,
            BiFunction<AdminContext, TableRecord, Optional<Workflow>> needed) {
        if (!keeps(record, kind)) {
            end(record.id(), kind);
            needed.apply(context, record).ifPresent(workflow -> begin(record.id(), kind, workflow));
        }
    }

    /** Ends all workflows for a table whose record is gone. */
    void removed(TableId table) {
        context.feed().withdraw(table);
        workflows.remove(table);
        answers.release(table);
    }

    /** Passes an answer of a node to the workflows of the group's table, and advances them. */
    void dispatch(GroupId group, Consumer<Workflow> answer) {
        context.tables()
                .tableOf(group)
                .ifPresent(table -> {
                    of(table).values().forEach(answer);
                    advance(table);
                });
    }

    void advanceAll() {
        List.copyOf(workflows.keySet()).forEach(this::advance);
    }

    private void advance(TableId table) {
        if (context.records().isLoaded()) {
            of(table).values().forEach(Workflow::advance);
        }
    }

    private Map<WorkflowKind, Workflow> of(TableId table) {
        return workflows.getOrDefault(table, Collections.emptyMap());
    }

    private boolean has(TableId table, WorkflowKind kind) {
        return of(table).containsKey(kind);
    }

    /** Returns whether the table has a workflow of this kind that fits the record. */
    private boolean keeps(TableRecord record, WorkflowKind kind) {
        Workflow workflow = of(record.id()).get(kind);
        return workflow != null && workflow.isFor(record);
    }

    private void begin(TableId table, WorkflowKind kind, Workflow workflow) {
        workflows
                .computeIfAbsent(table, _ -> new EnumMap<>(WorkflowKind.class))
                .put(kind, workflow);
    }

    private void end(TableId table, WorkflowKind kind) {
        Map<WorkflowKind, Workflow> all = workflows.get(table);
        if (all != null && all.remove(kind) != null && all.isEmpty()) {
            workflows.remove(table);
        }
    }
}
