package dev.stator.model.policy;

import dev.stator.model.validation.Misspelling;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Recognizes the services whose calls Stator authorizes, and misspellings of their names. */
public final class IamNames {
    static final List<String> SERVICES =
            List.of("dynamodb", "lambda", "s3", "sqs", "sts", "stator");

    private IamNames() {}

    /** Returns whether DynamoDB has the action for tables, their indexes or their streams. */
    public static boolean isOfResourcePolicies(String action) {
        return action.toLowerCase(Locale.ROOT).startsWith("dynamodb:")
                && AwsNames.ACTIONS.stream().anyMatch(action::equalsIgnoreCase)
                && AwsNames.NOT_OF_TABLES.stream().noneMatch(action::equalsIgnoreCase);
    }

    /** Returns the second part of the region's ARNs. */
    public static String partitionOf(String region) {
        return region.startsWith("cn-")
                ? "aws-cn"
                : region.startsWith("us-gov-") ? "aws-us-gov" : "aws";
    }

    /**
     * Returns the service of which a prefix is a misspelling; empty if the prefix is that of an AWS
     * service.
     */
    static Optional<String> serviceMeantBy(String prefix) {
        String word = prefix.toLowerCase(Locale.ROOT);
        if (SERVICES.contains(word) || AwsNames.SIMILAR_SERVICES.contains(word)) {
            return Optional.empty();
        }
        return word.contains("dynamo") || word.equals("ddb") || word.equals("streams")
                ? Optional.of("dynamodb")
                : Misspelling.nearest(word.strip(), SERVICES);
    }
}
