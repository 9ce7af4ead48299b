package dev.stator.server.json;

import dev.stator.model.error.ApiException;
import org.jspecify.annotations.Nullable;

/**
 * What the service model demands of the members of requests whose feature is not built: they are
 * checked as if it were, so that a client that errs learns of it. One for each request.
 */
final class UnbuiltMembers {
    private static final NumberMember LIMIT = new NumberMember("limit", 1, Integer.MAX_VALUE);
    private static final StringMember STREAM_ARN = new StringMember("streamArn", 37, 1024, false);
    private static final int TOP_K_MAX = 100;

    private final Violations violations = new Violations();

    private int topK;

    /**
     * Refuses what no single member has wrong.
     *
     * @throws ApiException (validation)
     */
    void checkTogether() {
        if (topK > TOP_K_MAX) {
            throw ApiException.validation(
                    "Provided TopK value '"
                            + topK
                            + "' is out of valid range. The value must be between 1 and "
                            + TOP_K_MAX
                            + " inclusive");
        }
    }

    Violations violations() {
        return violations;
    }

    /** Reads a member that has rules; false if it is not one. */
    boolean read(String member, RequestReader in) {
        switch (member) {
            case "SearchVector" -> {
                if (in.values().list().isEmpty()) {
                    violations.add(
                            "Value at 'SearchVector' failed to satisfy constraint: Member must have"
                                    + " length greater than or equal to 1");
                }
            }
            case "TopK" -> {
                topK = in.integer();
                if (topK < 1) {
                    violations.add(
                            "Value at 'TopK' failed to satisfy constraint: Member must have value"
                                    + " greater than or equal to 1");
                }
            }
            case "Limit" -> LIMIT.check(in.integer(), violations);
            default -> {
                return false;
            }
        }
        return true;
    }

    /** The ARN of a Kinesis data stream. */
    void checkDestination(@Nullable String streamArn) {
        STREAM_ARN.check(streamArn, violations);
    }
}
