package dev.stator.router.operations.context;

import dev.stator.api.rules.Arns;
import dev.stator.api.shapes.RestoreOverrides;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.TableName;
import java.util.Optional;

/**
 * How a request names a table: by name, or by ARN (API reference, TableArn).
 *
 * @param given the text in the request; capacity is reported under it
 * @param region the region that an ARN names; empty for a name
 * @param accountId the account that an ARN names; empty for a name
 * @param name the name of the table
 */
public record TableReference(String given, String region, String accountId, String name)
        implements IamResource {
    private static final String ARN = "arn:";
    private static final String RESOURCE = "table/";
    private static final int ARN_PARTS = 6;
    private static final int PARTITION = 1;
    private static final int SERVICE = 2;
    private static final int REGION = 3;
    private static final int ACCOUNT = 4;
    private static final int RESOURCE_PART = 5;
    private static final int MIN_NAME_LENGTH = 3;

    /** A table of the caller, where the API takes no ARN. */
    public static TableReference named(String name) {
        return new TableReference(name, "", "", name);
    }

    public static TableReference parse(String given) {
        if (!given.startsWith(ARN)) {
            return named(given);
        }
        String[] parts = split(given);
        if (parts[PARTITION].isEmpty()
                || !parts[SERVICE].equals("dynamodb")
                || parts[ACCOUNT].isEmpty()
                || parts[RESOURCE_PART].indexOf('/') < 0) {
            throw malformed(given);
        }
        if (!parts[RESOURCE_PART].startsWith(RESOURCE)) {
            throw ApiException.validation(
                    "1 validation error detected: Invalid resource type in '" + given + "'");
        }
        String name = parts[RESOURCE_PART].substring(RESOURCE.length());
        if (name.length() < MIN_NAME_LENGTH) {
            throw violation(
                    given,
                    "Table name of ARN must have length greater than or equal to "
                            + MIN_NAME_LENGTH);
        }
        if (!TableName.isValid(name)) {
            throw malformed(given);
        }
        return new TableReference(given, parts[REGION], parts[ACCOUNT], name);
    }

    @Override
    public String toArn(String region, String callerAccountId) {
        return Arns.arn(region, accountId.isEmpty() ? callerAccountId : accountId, name);
    }

    /** Returns the index where a request names one, and else the table. */
    public IamResource orIndex(Optional<String> indexName) {
        return indexName.isPresent() ? new SubResource(this, Kind.INDEX, indexName.get()) : this;
    }

    /**
     * Refuses the ARN of another region or account, with the detailed errors of item operations. A
     * plain name always passes.
     *
     * @throws ApiException if the caller cannot reach the table
     */
    public void checkItemAccess(OperationContext context) {
        checkRegion(context);
        if (isOfOtherAccount(context.accountId())) {
            throw new ApiException(new ApiError.AccessDenied(denied(context)));
        }
    }

    /**
     * Refuses the ARN of another region or account, with the errors of control plane operations.
     */
    public void checkControlAccess(OperationContext context) {
        checkRegion(context);
        checkAccount(context);
    }

    /** Refuses the ARN of another account. */
    public void checkAccount(OperationContext context) {
        if (isOfOtherAccount(context.accountId())) {
            throw new ApiException(new ApiError.AccessDenied("Access is denied"));
        }
    }

    /**
     * Checks the source of a restore, which may be in another region but not in another account.
     */
    public void checkRestore(OperationContext context, RestoreOverrides overrides) {
        checkAccount(context);
        if (!accountId.isEmpty() && !isOfRegion(context) && overrides.sse().isEmpty()) {
            throw ApiException.validation(
                    "Invalid Request: sseSpecificationOverride must be provided for cross-region restores");
        }
    }

    public boolean isOfRegion(OperationContext context) {
        return context.isOwnRegion(region);
    }

    /**
     * Returns whether an ARN names the partition of its region. This server does not know the
     * partitions of the isolated and sovereign regions, so any passes there.
     */
    public boolean hasPartitionOfRegion() {
        return given.startsWith(Arns.arnPrefix("dynamodb", region))
                || region.contains("-iso")
                || region.startsWith("eusc-");
    }

    private void checkRegion(OperationContext context) {
        if (!accountId.isEmpty() && !isOfRegion(context)) {
            throw ApiException.validation(
                    "1 validation error detected: Invalid AWS region in '" + given + "'");
        }
    }

    boolean isOfOtherAccount(String callerAccountId) {
        return !accountId.isEmpty() && !accountId.equals(callerAccountId);
    }

    /** Returns the message for cross-account access, which no policy can allow. */
    private String denied(OperationContext context) {
        String action = "dynamodb:" + context.operation().wireName();
        return "User: %s is not authorized to perform: %s on resource: %s because no resource-based policy allows the %s action"
                .formatted(context.callerArn(), action, given, action);
    }

    /** Splits an ARN at its colons. The last part keeps any further colons. */
    private static String[] split(String arn) {
        String[] parts = new String[ARN_PARTS];
        int from = 0;
        for (int i = 0; i < RESOURCE_PART; i++) {
            int colon = arn.indexOf(':', from);
            if (colon < 0) {
                throw malformed(arn);
            }
            parts[i] = arn.substring(from, colon);
            from = colon + 1;
        }
        parts[RESOURCE_PART] = arn.substring(from);
        return parts;
    }

    private static ApiException malformed(String given) {
        return violation(
                given,
                "Valid ARN format is"
                        + " 'arn:<awsPartition>:<vendor>:<region>:<subscriber>:resourceType/resourceName',"
                        + " where Resource name must have length less than or equal to 255, Resource"
                        + " name must have length greater than or equal to 3, Resource name must"
                        + " satisfy regular expression pattern: [a-zA-Z0-9_.-]+");
    }

    private static ApiException violation(String given, String constraint) {
        return ApiException.validation(
                "1 validation error detected: Value '"
                        + given
                        + "' at 'tableName' failed to satisfy constraint: "
                        + constraint);
    }
}
