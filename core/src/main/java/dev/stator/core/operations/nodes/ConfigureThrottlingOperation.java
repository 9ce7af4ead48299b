package dev.stator.core.operations.nodes;

import dev.stator.core.operations.api.ThrottlingResponse;
import dev.stator.core.operations.context.ControlPlane;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;

/** Shows or changes the setting of throttling, for {@code stator admin throttling}. */
public final class ConfigureThrottlingOperation {
    private ConfigureThrottlingOperation() {}

    public static void start(ConfigureThrottlingRequest request, OperationContext context) {
        context.callAdmin(
                request.change().changesNothing()
                        ? new AdminRequest.DescribeThrottling()
                        : new AdminRequest.ChangeThrottling(request.change()),
                response -> {
                    switch (response) {
                        case AdminResponse.ThrottlingInForce(var mode, var setting) ->
                                context.answer(new ThrottlingResponse(mode, setting));
                        case AdminResponse.Failed(var error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }
}
