package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.rules.EncryptionRules;
import dev.stator.api.rules.ReplicaRules;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiException;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Resolves a key id in the same way as a table's encryption settings do (KMS API reference,
 * DescribeKey). Terraform asks for DynamoDB's managed key, to tell it from one that the user has
 * chosen.
 *
 * @param keyId the ID or an alias of a key, or the ARN of either
 */
public record DescribeKeyRequest(String keyId) implements ApiRequest {
    public static final int KEY_ID_LENGTH_MAX = ReplicaRules.KEY_ID_LENGTH_MAX;

    private static final Pattern KEY_ARN =
            Pattern.compile("arn:[^:]+:kms:([^:]+):([^:]+):key/(.+)");

    /**
     * @param isManaged whether it is the key that the account has without having created one
     */
    public record Response(String arn, String accountId, String keyId, boolean isManaged)
            implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.DESCRIBE_KEY;
    }

    @Override
    public void start(OperationContext context) {
        String arn = EncryptionRules.keyArn(keyId, context.region(), context.accountId());
        Matcher parts = KEY_ARN.matcher(arn);
        if (!parts.matches()) {
            throw ApiException.validation(
                    "KeyId must be the ID or an alias of a key, or the ARN of either");
        }
        String accountId = parts.group(2);
        String managed =
                EncryptionRules.keyArn(EncryptionRules.MANAGED_KEY, parts.group(1), accountId);
        context.authorize(new IamResource.KmsKey(arn));
        context.answer(new Response(arn, accountId, parts.group(3), arn.equals(managed)));
    }
}
