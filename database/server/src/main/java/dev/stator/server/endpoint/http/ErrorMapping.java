package dev.stator.server.endpoint.http;

import static io.netty.handler.codec.http.HttpResponseStatus.INTERNAL_SERVER_ERROR;
import static io.netty.handler.codec.http.HttpResponseStatus.SERVICE_UNAVAILABLE;

import dev.stator.model.error.ApiError;
import io.netty.handler.codec.http.HttpResponseStatus;

/**
 * The HTTP form of an error. In DynamoDB's API all client errors have status 400, including
 * throttling, and only the type distinguishes them.
 *
 * @param type the error's name with its namespace
 * @param messageMember the name of the message in the body, which some types capitalize
 */
record ErrorMapping(HttpResponseStatus status, String type, String messageMember) {
    private static final String SERVICE = "com.amazonaws.dynamodb.v20120810#";
    private static final String STREAMS = "com.amazonaws.dynamodb.streams.v20120810#";
    private static final String FRAMEWORK = "com.amazon.coral.service#";

    static ErrorMapping of(ApiError error) {
        return switch (error) {
            case ApiError.InternalServerError _ ->
                    withStatus(INTERNAL_SERVER_ERROR, SERVICE + "InternalServerError");
            case ApiError.ServiceUnavailable _ ->
                    withStatus(
                            SERVICE_UNAVAILABLE,
                            "com.amazon.coral.availability#ServiceUnavailableException");
            case ApiError.Validation _ -> client("com.amazon.coral.validate#ValidationException");
            case ApiError.Throttling _ ->
                    client("com.amazon.coral.availability#ThrottlingException");
            case ApiError.Serialization _ ->
                    clientCapitalized(FRAMEWORK + "SerializationException");
            case ApiError.AccessDenied _ -> clientCapitalized(FRAMEWORK + "AccessDeniedException");
            case ApiError.UnknownOperation _ -> client(FRAMEWORK + "UnknownOperationException");
            case ApiError.MissingAuthenticationToken _ ->
                    client(FRAMEWORK + "MissingAuthenticationTokenException");
            case ApiError.IncompleteSignature _ ->
                    client(FRAMEWORK + "IncompleteSignatureException");
            case ApiError.InvalidSignature _ -> client(FRAMEWORK + "InvalidSignatureException");
            case ApiError.UnrecognizedClient _ -> client(FRAMEWORK + "UnrecognizedClientException");
            case ApiError.ExpiredToken _ -> client(FRAMEWORK + "ExpiredTokenException");
            case ApiError.TransactionCanceled _ ->
                    clientCapitalized(SERVICE + "TransactionCanceledException");
            case ApiError.TransactionInProgress _ ->
                    clientCapitalized(SERVICE + "TransactionInProgressException");
            case ApiError.IdempotentParameterMismatch _ ->
                    clientCapitalized(SERVICE + "IdempotentParameterMismatchException");
            case ApiError.RequestLimitExceeded _ -> client(SERVICE + "RequestLimitExceeded");
            case ApiError.ResourceNotFound _ -> client(SERVICE + "ResourceNotFoundException");
            case ApiError.ResourceInUse _ -> client(SERVICE + "ResourceInUseException");
            case ApiError.LimitExceeded _ -> client(SERVICE + "LimitExceededException");
            case ApiError.ConditionalCheckFailed _ ->
                    client(SERVICE + "ConditionalCheckFailedException");
            case ApiError.ItemCollectionSizeLimitExceeded _ ->
                    client(SERVICE + "ItemCollectionSizeLimitExceededException");
            case ApiError.TransactionConflict _ -> client(SERVICE + "TransactionConflictException");
            case ApiError.ProvisionedThroughputExceeded _ ->
                    client(SERVICE + "ProvisionedThroughputExceededException");
            case ApiError.DuplicateItem _ -> client(SERVICE + "DuplicateItemException");
            case ApiError.ReplicatedWriteConflict _ ->
                    client(SERVICE + "ReplicatedWriteConflictException");
            case ApiError.PolicyNotFound _ -> client(SERVICE + "PolicyNotFoundException");
            case ApiError.IndexNotFound _ -> client(SERVICE + "IndexNotFoundException");
            case ApiError.TableAlreadyExists _ -> client(SERVICE + "TableAlreadyExistsException");
            case ApiError.TableInUse _ -> client(SERVICE + "TableInUseException");
            case ApiError.TableNotFound _ -> client(SERVICE + "TableNotFoundException");
            case ApiError.BackupInUse _ -> client(SERVICE + "BackupInUseException");
            case ApiError.BackupNotFound _ -> client(SERVICE + "BackupNotFoundException");
            case ApiError.ContinuousBackupsUnavailable _ ->
                    client(SERVICE + "ContinuousBackupsUnavailableException");
            case ApiError.PointInTimeRecoveryUnavailable _ ->
                    client(SERVICE + "PointInTimeRecoveryUnavailableException");
            case ApiError.InvalidRestoreTime _ -> client(SERVICE + "InvalidRestoreTimeException");
            case ApiError.InvalidExportTime _ -> client(SERVICE + "InvalidExportTimeException");
            case ApiError.ExportConflict _ -> client(SERVICE + "ExportConflictException");
            case ApiError.ExportNotFound _ -> client(SERVICE + "ExportNotFoundException");
            case ApiError.ImportConflict _ -> client(SERVICE + "ImportConflictException");
            case ApiError.ImportNotFound _ -> client(SERVICE + "ImportNotFoundException");
            case ApiError.GlobalTableAlreadyExists _ ->
                    client(SERVICE + "GlobalTableAlreadyExistsException");
            case ApiError.GlobalTableNotFound _ -> client(SERVICE + "GlobalTableNotFoundException");
            case ApiError.ReplicaAlreadyExists _ ->
                    client(SERVICE + "ReplicaAlreadyExistsException");
            case ApiError.ReplicaNotFound _ -> client(SERVICE + "ReplicaNotFoundException");
            case ApiError.ExpiredIterator _ -> client(STREAMS + "ExpiredIteratorException");
            case ApiError.TrimmedDataAccess _ -> client(STREAMS + "TrimmedDataAccessException");
        };
    }

    /** Lambda's API tells errors apart by their statuses too, and its types have no namespace. */
    static ErrorMapping ofLambda(ApiError error) {
        ErrorMapping plain = of(error);
        String type = plain.type.substring(plain.type.indexOf('#') + 1);
        return switch (error) {
            case ApiError.Validation _, ApiError.LimitExceeded _ ->
                    client("InvalidParameterValueException");
            case ApiError.Serialization _ -> client("InvalidRequestContentException");
            case ApiError.DuplicateItem _ ->
                    withStatus(HttpResponseStatus.CONFLICT, "ResourceConflictException");
            case ApiError.Throttling _ ->
                    withStatus(HttpResponseStatus.TOO_MANY_REQUESTS, "TooManyRequestsException");
            case ApiError.ResourceNotFound _, ApiError.UnknownOperation _ ->
                    new ErrorMapping(HttpResponseStatus.NOT_FOUND, type, "Message");
            case ApiError.InternalServerError _, ApiError.ServiceUnavailable _ ->
                    new ErrorMapping(plain.status, "ServiceException", "Message");
            case ApiError.AccessDenied _,
                    ApiError.MissingAuthenticationToken _,
                    ApiError.IncompleteSignature _,
                    ApiError.InvalidSignature _,
                    ApiError.UnrecognizedClient _,
                    ApiError.ExpiredToken _ ->
                    new ErrorMapping(HttpResponseStatus.FORBIDDEN, type, plain.messageMember);
            default -> clientCapitalized(type);
        };
    }

    static ErrorMapping ofSts(ApiError error) {
        return switch (error) {
            case ApiError.Validation _ -> client("ValidationError");
            case ApiError.UnknownOperation _ -> client("InvalidAction");
            case ApiError.Throttling _ -> client("Throttling");
            case ApiError.IncompleteSignature _ -> client("IncompleteSignature");
            case ApiError.AccessDenied _ ->
                    withStatus(HttpResponseStatus.FORBIDDEN, "AccessDenied");
            case ApiError.MissingAuthenticationToken _ ->
                    withStatus(HttpResponseStatus.FORBIDDEN, "MissingAuthenticationToken");
            case ApiError.InvalidSignature _ ->
                    withStatus(HttpResponseStatus.FORBIDDEN, "SignatureDoesNotMatch");
            case ApiError.UnrecognizedClient _ ->
                    withStatus(HttpResponseStatus.FORBIDDEN, "InvalidClientTokenId");
            case ApiError.ExpiredToken _ ->
                    withStatus(HttpResponseStatus.FORBIDDEN, "ExpiredToken");
            case ApiError.ServiceUnavailable _ ->
                    withStatus(SERVICE_UNAVAILABLE, "ServiceUnavailable");
            default -> withStatus(INTERNAL_SERVER_ERROR, "InternalFailure");
        };
    }

    private static ErrorMapping withStatus(HttpResponseStatus status, String type) {
        return new ErrorMapping(status, type, "message");
    }

    private static ErrorMapping client(String type) {
        return new ErrorMapping(HttpResponseStatus.BAD_REQUEST, type, "message");
    }

    private static ErrorMapping clientCapitalized(String type) {
        return new ErrorMapping(HttpResponseStatus.BAD_REQUEST, type, "Message");
    }
}
