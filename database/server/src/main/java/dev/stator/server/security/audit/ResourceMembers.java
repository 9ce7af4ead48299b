package dev.stator.server.security.audit;

import dev.stator.interchange.json.Json;
import org.jspecify.annotations.Nullable;

/** Builds the elements of a record's {@code resources}. */
final class ResourceMembers {
    private static final int PARTS = 6;

    private ResourceMembers() {}

    /** A client may send any text as an ARN. One that cannot be read has no type or account. */
    static Json of(String arn) {
        AuditFields resource = new AuditFields().put("ARN", arn);
        String[] parts = arn.split(":", PARTS);
        if (parts.length == PARTS) {
            resource.put("accountId", parts[4]).put("type", typeOf(parts[2], parts[5]));
        }
        return resource.json();
    }

    private static @Nullable String typeOf(String service, String name) {
        String[] segments = name.split("[/:]", 4);
        return switch (service + " " + segments[0]) {
            case "dynamodb table" ->
                    switch (segments.length < 3 ? "" : segments[2]) {
                        case "stream" -> "AWS::DynamoDB::Stream";
                        case "backup" -> "AWS::DynamoDB::Backup";
                        case "export" -> "AWS::DynamoDB::Export";
                        case "import" -> "AWS::DynamoDB::Import";
                        default -> "AWS::DynamoDB::Table";
                    };
            case "dynamodb global-table" -> "AWS::DynamoDB::GlobalTable";
            case "iam role" -> "AWS::IAM::Role";
            case "lambda function" -> "AWS::Lambda::Function";
            case "lambda event-source-mapping" -> "AWS::Lambda::EventSourceMapping";
            default ->
                    switch (service) {
                        case "s3" -> name.contains("/") ? "AWS::S3::Object" : "AWS::S3::Bucket";
                        case "sqs" -> "AWS::SQS::Queue";
                        case "sns" -> "AWS::SNS::Topic";
                        default -> null;
                    };
        };
    }
}
