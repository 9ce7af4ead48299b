package dev.stator.controlplane.autoadmin.accounts;

import dev.stator.controlplane.autoadmin.backups.BackupAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.jobs.JobAdmin;
import dev.stator.model.admin.JobCall;
import dev.stator.model.table.CanaryAccount;
import dev.stator.model.table.SystemAccount;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.jobs.Job;
import dev.stator.replication.Invariants;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Clears accounts. It keeps no state: each request takes the next step that the records allow, so
 * the work survives the end of a term.
 */
public record AccountAdmin(AdminContext context, JobAdmin jobs, BackupAdmin backups) {
    /** Ends the account's jobs first, because they hold tables and backups. */
    public void clear(AdminRequest.ClearAccount request, Consumer<AdminResponse> reply) {
        String accountId = request.accountId();
        Invariants.check(
                !accountId.equals(SystemAccount.ID) && !accountId.equals(CanaryAccount.ID),
                "an account of the cluster itself is cleared");
        Optional<Job> running =
                context.records().jobs().jobs().stream()
                        .filter(job ->
                                !job.hasEnded() && job.definition().accountId().equals(accountId))
                        .findFirst();
        if (running.isEmpty()) {
            context.submit(new ClearTask(context, accountId, backups::isRead, reply), reply);
            return;
        }
        long id = running.get().id();
        // A job that cannot be cancelled is about to end.
        jobs.answer(
                new JobCall.CancelJob(id),
                response ->
                        reply.accept(
                                response instanceof AdminResponse.NotLeader
                                        ? response
                                        : new AdminResponse.AccountCleared(
                                                Optional.of("job " + id), false)));
    }
}
