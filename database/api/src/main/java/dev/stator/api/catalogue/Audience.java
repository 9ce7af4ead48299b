package dev.stator.api.catalogue;

/** Who may call an operation. Each audience has an API of its own. */
enum Audience {
    /** Every account, through the API of DynamoDB. */
    CLIENTS("DynamoDB_20120810."),

    /** Every account, through the API of DynamoDB Streams. */
    STREAM_CLIENTS("DynamoDBStreams_20120810."),

    /** Every account, through the API of Lambda. Its routes name the operations. */
    LAMBDA_CLIENTS(""),

    /** Every account, through the API of STS. A parameter names the operation. */
    STS_CLIENTS(""),

    /** Every account, through the API of KMS. */
    KMS_CLIENTS("TrentService."),

    /**
     * The replicators of global tables, here and in other regions. No client reaches these
     * operations.
     */
    REPLICATORS("StatorPeer_1."),

    /** The operators of the cluster. DynamoDB has no such API. */
    OPERATORS("StatorAdmin_20261221.");

    private final String targetPrefix;

    Audience(String targetPrefix) {
        this.targetPrefix = targetPrefix;
    }

    /** Returns the text that precedes the operation's name in X-Amz-Target. */
    String targetPrefix() {
        return targetPrefix;
    }
}
