package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.protocol.tables.TableChange;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;

/**
 * Enables or disables the expiry of a table's items (API reference, UpdateTimeToLive).
 *
 * @param attributeName the attribute that holds the expiry time
 */
public record UpdateTimeToLiveRequest(String tableName, boolean enabled, String attributeName)
        implements ApiRequest {
    /** The setting as it was asked for. */
    public record Response(boolean enabled, String attributeName) implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.UPDATE_TIME_TO_LIVE;
    }

    @Override
    public void start(OperationContext context) {
        String name = ControlPlane.authorizeTable(context, tableName);
        GlobalChanges.update(
                context,
                name,
                new TableChange.ExpirySetting(enabled, attributeName),
                (_, _) -> context.answer(new Response(enabled, attributeName)));
    }
}
