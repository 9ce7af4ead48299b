package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.TimeToLiveStatus;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Returns the attribute by which items of a table expire (API reference, DescribeTimeToLive). */
public record DescribeTimeToLiveRequest(String tableName) implements ApiRequest {
    /**
     * The time-to-live setting of a table.
     *
     * @param attributeName absent where it is disabled
     */
    public record Response(TimeToLiveStatus timeToLiveStatus, Optional<String> attributeName)
            implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.DESCRIBE_TIME_TO_LIVE;
    }

    @Override
    public void start(OperationContext context) {
        String name = ControlPlane.authorizeTable(context, tableName);
        ControlPlane.call(
                context,
                new AdminRequest.DescribeTable(context.accountId(), name),
                table -> {
                    if (table.isBeingFilled()) {
                        throw new ApiException(
                                new ApiError.ResourceNotFound(Messages.tableNotFound(name)));
                    }
                    checkDescribable(table.status());
                    context.answer(described(table.settings().timeToLive()));
                });
    }

    private static Response described(TableSettings.@Nullable TimeToLive timeToLive) {
        return timeToLive != null && timeToLive.enabled()
                ? new Response(TimeToLiveStatus.ENABLED, Optional.of(timeToLive.attributeName()))
                : new Response(TimeToLiveStatus.DISABLED, Optional.empty());
    }

    private static void checkDescribable(TableStatus status) {
        if (status == TableStatus.CREATING || status == TableStatus.DELETING) {
            throw ApiException.validation(
                    "Cannot describe time to live while table is in "
                            + status
                            + " state: Current table state is "
                            + status);
        }
    }
}
