package dev.stator.router.operations.tables;

import dev.stator.api.rules.Refusal;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.streams.StreamName;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.RequestKeys;
import dev.stator.router.operations.context.TableReference;
import java.util.Optional;

/**
 * Parses the ResourceArn of requests about tags and policies. Its error messages differ from those
 * for an ARN in TableName.
 */
final class ResourceArns {
    private static final String SERVICE = ":dynamodb:";
    private static final String TABLE = ":table/";

    private static final String STREAM = IamResource.Kind.STREAM.infix();

    private ResourceArns() {}

    /** A table, or one of its streams. */
    record TableOrStream(TableReference table, Optional<StreamName> stream) {
        void authorize(OperationContext context, RequestKeys keys) {
            context.authorize(
                    context.operation().action(),
                    stream.isPresent()
                            ? new IamResource.SubResource(
                                    table, IamResource.Kind.STREAM, stream.get().label())
                            : table,
                    keys);
        }
    }

    static TableOrStream parse(String arn) {
        if (!arn.startsWith("arn:")) {
            throw Refusal.invalid("ARNs must start with 'arn:': " + arn);
        }
        int table = arn.indexOf(TABLE);
        if (!arn.contains(SERVICE) || table < 0) {
            throw Refusal.invalid("Provided Arn is not a DynamoDB resource arn: " + arn);
        }
        int below = arn.indexOf('/', table + TABLE.length());
        if (below < 0) {
            return new TableOrStream(table(arn, arn), Optional.empty());
        }
        if (arn.startsWith("/index/", below)) {
            throw Refusal.invalid(
                    "Invalid resource arn provided, only table or stream is accepted. Provided"
                            + " resource arn: "
                            + arn);
        }
        if (arn.startsWith(STREAM, below)) {
            TableReference owner = table(arn.substring(0, below), arn);
            return new TableOrStream(
                    owner,
                    Optional.of(
                            new StreamName(owner.name(), arn.substring(below + STREAM.length()))));
        }
        throw Refusal.invalid("Provided Arn is not a DynamoDB resource arn: " + arn);
    }

    private static TableReference table(String tableArn, String resourceArn) {
        try {
            return TableReference.parse(tableArn);
        } catch (ApiException e) {
            throw malformed(resourceArn);
        }
    }

    static ApiException malformed(String arn) {
        return ApiException.validation(
                "Invalid TableArn: Invalid ResourceArn provided as input " + arn);
    }
}
