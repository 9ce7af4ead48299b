package dev.stator.router.operations;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.rules.Refusal;
import dev.stator.api.shapes.UnbuiltResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.TableDescriptor;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TableReference;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Answers the operations of features that Stator lacks. Descriptions show the feature as off, lists
 * are empty, and attempts to enable it are refused.
 */
final class UnbuiltOperations {
    private final UnbuiltRequest request;
    private final OperationContext context;

    private UnbuiltOperations(UnbuiltRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
    }

    static void start(UnbuiltRequest request, OperationContext context) {
        new UnbuiltOperations(request, context).start();
    }

    private void start() {
        String resource = request.resource().orElse("");
        switch (request.operation()) {
            case LIST_GLOBAL_TABLES -> {
                context.authorize(IamResource.Wildcard.ALL);
                answer(Optional.empty());
            }
            case DESCRIBE_GLOBAL_TABLE,
                    UPDATE_GLOBAL_TABLE,
                    DESCRIBE_GLOBAL_TABLE_SETTINGS,
                    UPDATE_GLOBAL_TABLE_SETTINGS -> {
                context.authorize(new IamResource.GlobalTable(resource));
                fail(
                        new ApiError.GlobalTableNotFound(
                                "Global table with name: '" + resource + "' does not exist."));
            }
            case CREATE_GLOBAL_TABLE -> {
                context.authorize(new IamResource.GlobalTable(resource));
                throw oldGlobalTables();
            }
            case DESCRIBE_KINESIS_STREAMING_DESTINATION ->
                    withTable(table -> answer(Optional.of(table.name())));
            case ENABLE_KINESIS_STREAMING_DESTINATION -> withTable(this::refuse);
            case DISABLE_KINESIS_STREAMING_DESTINATION, UPDATE_KINESIS_STREAMING_DESTINATION ->
                    withTable(this::noKinesisDestination);
            case DESCRIBE_TABLE_REPLICA_AUTO_SCALING, UPDATE_TABLE_REPLICA_AUTO_SCALING ->
                    fail(notGlobal());
            case START_BULK_PUT_ITEMS,
                    DESCRIBE_BULK_OPERATION,
                    LIST_BULK_OPERATIONS,
                    CANCEL_BULK_OPERATION -> {
                context.authorize(IamResource.Wildcard.ALL);
                fail(unsupported());
            }
            default -> throw new IllegalArgumentException("built: " + request.operation());
        }
    }

    /** DynamoDB has returned this error in every region since 2026. */
    private static ApiException oldGlobalTables() {
        return Refusal.invalid(
                "DynamoDB global tables version 2017.11.29 is not supported. We recommend using"
                        + " DynamoDB global tables version 2019.11.21, instead of version"
                        + " 2017.11.29 (Legacy).");
    }

    private void answer(Optional<String> tableName) {
        context.answer(new UnbuiltResponse(request.operation(), tableName));
    }

    private void fail(ApiError error) {
        context.fail(error);
    }

    private ApiError unsupported() {
        return Refusal.unsupported(request.operation().wireName()).error();
    }

    private void refuse(TableDescriptor table) {
        fail(unsupported());
    }

    /** Continues with the request's table, or fails if it is missing. */
    private void withTable(Consumer<TableDescriptor> then) {
        TableReference table = TableReference.parse(request.tableName().orElse(""));
        context.authorize(table);
        table.checkControlAccess(context);
        ControlPlane.find(context, table.name(), then, context::fail);
    }

    private ApiError notGlobal() {
        String name = ControlPlane.authorizeTable(context, request.tableName().orElse(""));
        return new ApiError.ResourceNotFound(
                "Global table with name: '" + name + "' does not exist.");
    }

    /** Fails with DynamoDB's message for a table that never had a Kinesis destination. */
    private void noKinesisDestination(TableDescriptor table) {
        String state = "Table is not in a valid state to enable Kinesis Streaming Destination: ";
        fail(
                new ApiError.Validation(
                        request.operation() == Operation.DISABLE_KINESIS_STREAMING_DESTINATION
                                ? state
                                        + "KinesisStreamingDestination must be ACTIVE to perform"
                                        + " DISABLE operation."
                                : state
                                        + "Kinesis streaming is not in ACTIVE state. Updates are"
                                        + " only allowed in ACTIVE state. TableName: "
                                        + table.name()
                                        + ", kdsArn: "
                                        + request.resource().orElse("")));
    }
}
