package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.context.PolicyChange;
import dev.stator.controlplane.autoadmin.records.ResourcePolicy;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.admin.AdminRequest.ChangePolicy;
import dev.stator.protocol.admin.AdminResponse;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Changes or deletes the resource-based policy of a table (API reference, PutResourcePolicy,
 * DeleteResourcePolicy). It may happen during other changes, and is answered when routers know it.
 */
final class PolicyTask extends TableTask {
    private final ChangePolicy request;

    PolicyTask(
            AdminContext context,
            TableWorkflows workflows,
            ChangePolicy request,
            Consumer<AdminResponse> reply) {
        super(context, workflows, reply);
        this.request = request;
    }

    @Override
    boolean needsRouterWait() {
        return true;
    }

    @Override
    public void start() {
        Optional<TableRecord> found = tables().find(request.accountId(), request.tableName());
        if (found.isEmpty() || found.get().table().isBeingFilled()) {
            fail(AdminErrors.notFound(request.tableName()));
            return;
        }
        TableRecord before = found.get();
        PolicyChange change = new PolicyChange(request.policy(), request.expectedRevisionId());
        try {
            change.check(before.policy(), "table " + request.tableName());
            AdminErrors.checkEstablished(before);
        } catch (ApiException e) {
            fail(e.error());
            return;
        }
        Optional<ResourcePolicy> changed =
                change.appliedTo(before.policy(), context().wallMillis(), records().level());
        AdminResponse answer = change.answer(before.policy(), changed);
        if (changed.isEmpty()) {
            endUnchanged(answer);
        } else if (beginWriting()) {
            TableRecord after = before.withPolicy(changed.get());
            tables().replace(before, after, commit -> committed(commit, after, answer));
        }
    }
}
