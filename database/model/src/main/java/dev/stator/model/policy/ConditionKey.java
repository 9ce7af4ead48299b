package dev.stator.model.policy;

/** The condition keys that Stator sets. A name that ends in a slash is followed by a tag's key. */
public enum ConditionKey {
    LEADING_KEYS("dynamodb:LeadingKeys"),
    FIRST_PARTITION_KEY_VALUES("dynamodb:FirstPartitionKeyValues"),
    SECOND_PARTITION_KEY_VALUES("dynamodb:SecondPartitionKeyValues"),
    THIRD_PARTITION_KEY_VALUES("dynamodb:ThirdPartitionKeyValues"),
    FOURTH_PARTITION_KEY_VALUES("dynamodb:FourthPartitionKeyValues"),
    ATTRIBUTES("dynamodb:Attributes"),
    SELECT("dynamodb:Select"),
    RETURN_VALUES("dynamodb:ReturnValues"),
    RETURN_CONSUMED_CAPACITY("dynamodb:ReturnConsumedCapacity"),
    FULL_TABLE_SCAN("dynamodb:FullTableScan"),
    FUNCTION_ARN("lambda:FunctionArn"),
    S3_PREFIX("s3:prefix"),
    S3_RESOURCE_ACCOUNT("s3:ResourceAccount"),
    REQUEST_TAG("aws:RequestTag/"),
    TAG_KEYS("aws:TagKeys"),

    ENCLOSING_OPERATION("dynamodb:EnclosingOperation"),
    RESOURCE_TAG("aws:ResourceTag/"),
    RESOURCE_ACCOUNT("aws:ResourceAccount"),
    CURRENT_TIME("aws:CurrentTime"),
    EPOCH_TIME("aws:EpochTime"),
    SOURCE_IP("aws:SourceIp"),
    SECURE_TRANSPORT("aws:SecureTransport"),
    REQUESTED_REGION("aws:RequestedRegion"),

    USERNAME("aws:username"),
    USERID("aws:userid"),
    PRINCIPAL_ARN("aws:PrincipalArn"),
    PRINCIPAL_ACCOUNT("aws:PrincipalAccount"),
    PRINCIPAL_TYPE("aws:PrincipalType"),
    PRINCIPAL_TAG("aws:PrincipalTag/"),
    TOKEN_ISSUE_TIME("aws:TokenIssueTime"),

    // These are always false. IAM's examples put them into a Deny, which needs them to be present.
    VIA_SERVICE("aws:ViaAWSService"),
    PRINCIPAL_IS_SERVICE("aws:PrincipalIsAWSService");

    private final String iamName;

    ConditionKey(String iamName) {
        this.iamName = iamName;
    }

    boolean isMultivalued() {
        return switch (this) {
            case LEADING_KEYS,
                    FIRST_PARTITION_KEY_VALUES,
                    SECOND_PARTITION_KEY_VALUES,
                    THIRD_PARTITION_KEY_VALUES,
                    FOURTH_PARTITION_KEY_VALUES,
                    ATTRIBUTES,
                    TAG_KEYS ->
                    true;
            default -> false;
        };
    }

    public String iamName() {
        return iamName;
    }
}
