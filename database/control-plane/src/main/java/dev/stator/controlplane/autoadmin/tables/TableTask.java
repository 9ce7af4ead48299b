package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.ClientTask;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admission.QuotaRules;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A client's change of a table whose answer waits until the table's workflows have completed it.
 */
abstract class TableTask extends ClientTask {
    private final TableWorkflows workflows;

    TableTask(AdminContext context, TableWorkflows workflows, Consumer<AdminResponse> reply) {
        super(context, reply);
        this.workflows = workflows;
    }

    /** Returns whether the quota allows one more table to be created, updated or deleted. */
    final boolean mayChangeOneMore() {
        return workflows.mayChangeOneMore();
    }

    /** Returns why the account's quotas forbid the table as it is wanted. */
    final Optional<ApiError> aboveQuota(TableDescriptor wanted) {
        return QuotaRules.refusal(
                context().throttling(),
                wanted,
                tables().tablesOf(wanted.accountId()).stream().map(TableRecord::table));
    }

    /** Goes on with the table after its new indexes have got partitions. */
    final void placeIndexes(TableDescriptor wanted, Consumer<TableDescriptor> then) {
        if (!TableLayout.hasUnplacedIndexes(wanted)) {
            then.accept(wanted);
            return;
        }
        TableLayout layout = new TableLayout(context());
        TableDescriptor placed = layout.withIndexes(wanted);
        records()
                .allocate(
                        layout.countersAfter(),
                        commit -> {
                            if (commit == Commit.DONE) {
                                then.accept(placed);
                            } else {
                                notCommitted(commit);
                            }
                        });
    }

    /**
     * Returns true for a change that routers must know, although no workflow follows from the
     * record.
     */
    boolean needsRouterWait() {
        return false;
    }

    /** Returns false for a change that is in effect as soon as it is committed. */
    boolean takesEffectLater() {
        return true;
    }

    @Override
    protected final void answerWhenInEffect(TableId table, Runnable answer) {
        if (needsRouterWait()) {
            workflows.awaitRouters(table);
        }
        if (needsRouterWait() || takesEffectLater()) {
            workflows.answerWhenDone(table, arrivedNanos(), answer);
        } else {
            answer.run();
        }
    }
}
