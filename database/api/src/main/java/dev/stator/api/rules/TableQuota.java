package dev.stator.api.rules;

import dev.stator.model.error.ApiError;

/** How many tables an account may have. */
public final class TableQuota {
    /** The default quota of DynamoDB (developer guide, "Quotas"). */
    public static final int TABLES_MAX = 2_500;

    public static final ApiError EXCEEDED =
            new ApiError.LimitExceeded(
                    "Subscriber limit exceeded: There is a limit of "
                            + TABLES_MAX
                            + " tables per subscriber");

    private TableQuota() {}
}
