package dev.stator.core.operations.backups;

import dev.stator.core.operations.api.JobsResponse;
import dev.stator.core.operations.context.ControlPlane;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;

/** What operators ask about jobs. */
public final class JobOperations {
    private JobOperations() {}

    public static void list(OperationContext context) {
        ask(new AdminRequest.ListJobs(), context);
    }

    public static void cancel(CancelJobRequest request, OperationContext context) {
        ask(new AdminRequest.CancelJob(request.id()), context);
    }

    private static void ask(AdminRequest request, OperationContext context) {
        context.callAdmin(
                request,
                response -> {
                    switch (response) {
                        case AdminResponse.Jobs(var jobs) -> context.answer(new JobsResponse(jobs));
                        case AdminResponse.Failed(var error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }
}
