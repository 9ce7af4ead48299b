package dev.stator.router.operations.mappings;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.streams.StreamName;
import dev.stator.router.consumertable.FailureDestination;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.streams.StreamArns;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the names and ARNs of Lambda's requests. Each method throws an ApiException. */
final class LambdaArns {
    private static final String UUID = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";
    private static final Pattern UUID_FORM = Pattern.compile(UUID);
    private static final Pattern MAPPING =
            Pattern.compile("arn:[\\w-]+:lambda:[^:]*:(\\d{12}):event-source-mapping:(.*)");

    /** As in Lambda's service model, each part before the name may be left out. */
    private static final Pattern FUNCTION =
            Pattern.compile(
                    "(?:arn:aws[a-z-]*:lambda:)?"
                            + "(?:(?<region>[^:]+(?=:\\d{12}:function:)|[a-z]{2}(?:-[a-z]+){1,2}-\\d):)?"
                            + "(?:(?<account>\\d{12}):)?(?:function:)?"
                            + "(?<name>[\\w-]{1,64}(?::(?:\\$LATEST(?:\\.PUBLISHED)?|[\\w-]{1,128}))?)");

    private static final Pattern BUCKET =
            Pattern.compile("arn:aws[a-z-]*:s3:::([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])");
    private static final Pattern SERVICE = Pattern.compile("arn:[\\w-]+:([\\w-]+):");

    private LambdaArns() {}

    static boolean isUuid(String text) {
        return UUID_FORM.matcher(text).matches();
    }

    /** Returns the name of a function. A version or an alias is part of it. */
    static String function(String given, OperationContext context) {
        Matcher parts = FUNCTION.matcher(given);
        if (!parts.matches()) {
            throw ApiException.validation(
                    "FunctionName is neither the name nor the ARN of a function: " + given);
        }
        String region = parts.group("region");
        if (region != null && !context.isOwnRegion(region)) {
            throw ApiException.validation("FunctionName is of another region: " + given);
        }
        checkAccount(Optional.ofNullable(parts.group("account")), context);
        return parts.group("name");
    }

    /** Returns the UUID in the ARN of a mapping. */
    static String mapping(String arn, OperationContext context) {
        Matcher parts = MAPPING.matcher(arn);
        if (!parts.matches()) {
            throw ApiException.validation(
                    "Only the tags of event source mappings are supported by this server: " + arn);
        }
        checkAccount(Optional.of(parts.group(1)), context);
        return parts.group(2);
    }

    private static void checkAccount(Optional<String> named, OperationContext context) {
        if (named.isPresent() && !named.get().equals(context.accountId())) {
            throw new ApiException(
                    new ApiError.AccessDenied(
                            "Access is denied: the ARN is of account %s, and the access key of account %s"
                                    .formatted(named.get(), context.accountId())));
        }
    }

    static StreamName stream(String arn, OperationContext context) {
        refuseOtherService(arn, List.of("dynamodb"), "EventSourceArn");
        try {
            return StreamArns.parse(arn, context);
        } catch (ApiException refused) {
            throw refused.error() instanceof ApiError.Validation
                    ? ApiException.validation(
                            "EventSourceArn is not the ARN of a table's stream in this region: "
                                    + arn)
                    : refused;
        }
    }

    /** Returns empty for the empty text. */
    static Optional<FailureDestination> destination(String arn) {
        if (arn.isEmpty()) {
            return Optional.empty();
        }
        refuseOtherService(arn, List.of("s3", "sqs"), "DestinationConfig");
        Matcher bucket = BUCKET.matcher(arn);
        if (bucket.matches()) {
            return Optional.of(new FailureDestination.Bucket(bucket.group(1)));
        }
        Optional<String> problem = FailureDestination.Queue.problemOf(arn);
        if (problem.isEmpty()) {
            return Optional.of(new FailureDestination.Queue(arn));
        }
        throw ApiException.validation(
                arn.contains(":sqs:")
                        ? "DestinationConfig: " + problem.get()
                        : "DestinationConfig needs the ARN of a bucket, arn:aws:s3:::NAME, or of a queue, not "
                                + arn);
    }

    private static void refuseOtherService(String arn, List<String> supported, String member) {
        Matcher service = SERVICE.matcher(arn);
        if (service.lookingAt() && !supported.contains(service.group(1))) {
            throw ApiException.validation(
                    "%s: the service %s is not supported by this server, only %s"
                            .formatted(member, service.group(1), String.join(" and ", supported)));
        }
    }
}
