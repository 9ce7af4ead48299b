package dev.stator.core.operations.tables;

import dev.stator.core.operations.api.UpdateTimeToLiveRequest;
import dev.stator.core.operations.api.UpdateTimeToLiveResponse;
import dev.stator.core.operations.context.ControlPlane;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.TableChange;

/** Lets items of a table expire, or no more (API reference, UpdateTimeToLive). */
public final class UpdateTimeToLiveOperation {
    private UpdateTimeToLiveOperation() {}

    public static void start(UpdateTimeToLiveRequest request, OperationContext context) {
        String name = ControlPlane.tableName(context, request.tableName());
        ControlPlane.call(
                context,
                new AdminRequest.UpdateTable(
                        context.accountId(),
                        name,
                        new TableChange.ExpirySetting(request.enabled(), request.attributeName())),
                _ ->
                        context.answer(
                                new UpdateTimeToLiveResponse(
                                        request.enabled(), request.attributeName())));
    }
}
