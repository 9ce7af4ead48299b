package dev.stator.simulator.recovery;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.admin.ArchiveCall;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.admin.ArchiveOperations;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;

/**
 * Sends the messages of an operator's call through a router, and answers with auto-admin's own
 * records. The checkers need what the call's answer omits, such as the archiver's term.
 */
record RawAdminRequest(Operation operation, AdminRequest message) implements ApiRequest {
    record Response(AdminResponse response) implements ApiResponse {}

    @Override
    public void start(OperationContext context) {
        context.authorize(IamResource.Wildcard.ALL);
        if (message instanceof AdminRequest.ForwardedRead(ArchiveCall.DescribeArchive call)) {
            ArchiveOperations.ask(
                    call,
                    context,
                    (archive, _) ->
                            context.answer(new Response(new AdminResponse.Archive(archive))));
        } else {
            ControlPlane.forward(
                    context,
                    message,
                    AdminResponse.class,
                    response -> context.answer(new Response(response)));
        }
    }
}
