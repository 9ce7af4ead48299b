package dev.stator.router.operations.streams;

import dev.stator.api.rules.Refusal;
import dev.stator.api.shapes.ListStreamsResponse;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.streams.StreamName;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lists the account's streams, those of deleted tables included as long as they can be read (API
 * reference, ListStreams).
 */
public final class ListStreamsOperation {
    private ListStreamsOperation() {}

    public static void start(ListStreamsRequest request, OperationContext context) {
        if (request.limit() > ListStreamsRequest.MAX_LIMIT) {
            throw Refusal.invalid(
                    "Limit cannot be greater than the maximum allowed size: "
                            + ListStreamsRequest.MAX_LIMIT);
        }
        context.authorize(IamResource.Wildcard.of(request.tableName(), IamResource.Kind.STREAM));
        Optional<StreamName> startAfter =
                request.exclusiveStartStreamArn().map(arn -> startOf(arn, request));
        context.callAdmin(
                new AdminRequest.ListStreams(
                        context.accountId(), request.tableName(), startAfter, request.limit()),
                response -> {
                    switch (response) {
                        case AdminResponse.StreamNames(List<StreamName> names, var _) ->
                                context.answer(page(names, request.limit(), context));
                        case AdminResponse.Failed(ApiError error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }

    private static StreamName startOf(String arn, ListStreamsRequest request) {
        StreamName start = StreamArns.nameIn(arn);
        if (!request.tableName().map(start.tableName()::equals).orElse(true)) {
            throw Refusal.invalid("ExclusiveStartStreamArn provided is invalid: " + arn);
        }
        return start;
    }

    /** As in DynamoDB, a full page names its last stream even if no other follows. */
    private static ListStreamsResponse page(
            List<StreamName> names, int limit, OperationContext context) {
        List<ListStreamsResponse.Stream> streams = new ArrayList<>(names.size());
        for (StreamName name : names) {
            streams.add(described(name, context));
        }
        return new ListStreamsResponse(
                streams,
                names.size() == limit
                        ? Optional.of(StreamArns.of(names.getLast(), context))
                        : Optional.empty());
    }

    static ListStreamsResponse.Stream described(StreamName name, OperationContext context) {
        return new ListStreamsResponse.Stream(
                StreamArns.of(name, context), name.tableName(), name.label());
    }
}
