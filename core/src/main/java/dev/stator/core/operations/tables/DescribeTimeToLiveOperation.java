package dev.stator.core.operations.tables;

import dev.stator.core.operations.api.DescribeTimeToLiveRequest;
import dev.stator.core.operations.api.DescribeTimeToLiveResponse;
import dev.stator.core.operations.api.TimeToLiveStatus;
import dev.stator.core.operations.context.ControlPlane;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tells by which attribute items of a table expire (API reference, DescribeTimeToLive). */
public final class DescribeTimeToLiveOperation {
    private DescribeTimeToLiveOperation() {}

    public static void start(DescribeTimeToLiveRequest request, OperationContext context) {
        String name = ControlPlane.tableName(context, request.tableName());
        ControlPlane.call(
                context,
                new AdminRequest.DescribeTable(context.accountId(), name),
                table -> {
                    if (table.isRestoring()) {
                        throw new ApiException(
                                new ApiError.ResourceNotFound(
                                        Messages.RESOURCE_NOT_FOUND
                                                + ": Table: "
                                                + name
                                                + " not found"));
                    }
                    checkDescribable(table.status());
                    context.answer(described(table.settings().timeToLive()));
                });
    }

    private static DescribeTimeToLiveResponse described(
            TableSettings.@Nullable TimeToLive timeToLive) {
        return timeToLive != null && timeToLive.enabled()
                ? new DescribeTimeToLiveResponse(
                        TimeToLiveStatus.ENABLED, Optional.of(timeToLive.attributeName()))
                : new DescribeTimeToLiveResponse(TimeToLiveStatus.DISABLED, Optional.empty());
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
