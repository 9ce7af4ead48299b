package dev.stator.router.operations.tables;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.Messages;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.tables.TableChange;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.RequestKeys;
import dev.stator.router.operations.tables.ResourceArns.TableOrStream;
import java.util.SequencedMap;
import java.util.function.Consumer;

/** The tags of the table or stream that a request names, which the control plane keeps. */
final class ResourceTags {
    private final OperationContext context;
    private final String arn;
    private final TableOrStream resource;

    /** Authorizes the resource, and refuses an ARN that names nothing within the caller's reach. */
    ResourceTags(OperationContext context, String arn, RequestKeys keys) {
        this.context = context;
        this.arn = arn;
        resource = ResourceArns.parse(arn);
        resource.authorize(context, keys);
        resource.table().checkAccount(context);
        if (!resource.table().isOfRegion(context) || !resource.table().hasPartitionOfRegion()) {
            throw ResourceArns.malformed(arn);
        }
    }

    void list(Consumer<SequencedMap<String, String>> then) {
        String account = context.accountId();
        call(
                resource.stream()
                        .<AdminRequest>map(
                                stream -> new AdminRequest.ListStreamTags(account, stream))
                        .orElseGet(() ->
                                new AdminRequest.DescribeTable(account, resource.table().name())),
                then);
    }

    /** Ends the operation with the answer once the change is made. */
    void change(TableChange.Tags change, ApiResponse answer) {
        String account = context.accountId();
        call(
                resource.stream()
                        .<AdminRequest>map(stream ->
                                new AdminRequest.ChangeStreamTags(account, stream, change))
                        .orElseGet(() ->
                                new AdminRequest.UpdateTable(
                                        account, resource.table().name(), change)),
                _ -> context.answer(answer));
    }

    private void call(AdminRequest request, Consumer<SequencedMap<String, String>> then) {
        context.callAdmin(
                request,
                response -> {
                    switch (response) {
                        case AdminResponse.Table(var table, var _) when table.isBeingFilled() ->
                                notFound();
                        case AdminResponse.Table(var table, var _) ->
                                then.accept(table.settings().tags());
                        case AdminResponse.Tags(var tags) -> then.accept(tags);
                        case AdminResponse.Failed(ApiError.ResourceNotFound _) -> notFound();
                        case AdminResponse.Failed(ApiError error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }

    private void notFound() {
        context.fail(
                new ApiError.ResourceNotFound(
                        Messages.RESOURCE_NOT_FOUND + ": ResourceArn: " + arn + " not found"));
    }
}
