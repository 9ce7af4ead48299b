package dev.stator.router.admission;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.Messages;
import dev.stator.model.error.ThrottlingReason;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.error.ThrottlingReason.Limit;
import dev.stator.model.error.ThrottlingReason.Target;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import java.util.List;

/** The errors with which DynamoDB throttles (developer guide, "Diagnosing throttling"). */
public final class ThrottlingErrors {
    private static final String ON_DEMAND_TABLE =
            "Throughput exceeds the current capacity of your table or index. DynamoDB is"
                    + " automatically scaling your table or index so please try again shortly. If"
                    + " exceptions persist, check if you have a hot key:"
                    + " https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/"
                    + "bp-partition-key-design.html";
    private static final String ON_DEMAND_INDEX =
            "Throughput exceeds the current capacity for one or more global secondary indexes."
                    + " DynamoDB is automatically scaling your index so please try again shortly.";
    private static final String MAX_ON_DEMAND =
            "Throughput exceeds the maximum OnDemandThroughput configured on table or index";
    private static final String ACCOUNT =
            "Throughput exceeds the current throughput limit for your account. Please ask the"
                    + " operator of the cluster for a limit increase.";

    private ThrottlingErrors() {}

    /**
     * Returns the error for a request that has met a limit.
     *
     * @param limited the table's id, or that of the global index whose limit was met
     */
    public static ApiError of(
            TableDescriptor table, String tableArn, TableId limited, Access access, Limit limit) {
        ThrottlingReason reason = new ThrottlingReason(Target.TABLE, access, limit, tableArn);
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            if (index.placement().id().equals(limited)) {
                String arn = tableArn + "/index/" + index.name();
                reason = new ThrottlingReason(Target.INDEX, access, limit, arn);
            }
        }
        List<ThrottlingReason> reasons = List.of(reason);
        boolean isIndex = reason.target() == Target.INDEX;
        boolean isProvisioned = table.settings().billing().mode() == BillingMode.PROVISIONED;
        return switch (limit) {
            case PROVISIONED_THROUGHPUT -> provisioned(isIndex, reasons);
            case KEY_RANGE ->
                    isProvisioned
                            ? provisioned(isIndex, reasons)
                            : new ApiError.Throttling(
                                    isIndex ? ON_DEMAND_INDEX : ON_DEMAND_TABLE, reasons);
            case MAX_ON_DEMAND -> new ApiError.Throttling(MAX_ON_DEMAND, reasons);
            case ACCOUNT -> new ApiError.RequestLimitExceeded(ACCOUNT, reasons);
        };
    }

    private static ApiError provisioned(boolean isIndex, List<ThrottlingReason> reasons) {
        return new ApiError.ProvisionedThroughputExceeded(
                isIndex
                        ? Messages.PROVISIONED_INDEX_THROUGHPUT_EXCEEDED
                        : Messages.PROVISIONED_THROUGHPUT_EXCEEDED,
                reasons);
    }

    /** Returns the limits that an error names; none if it is not about a limit of throughput. */
    public static List<ThrottlingReason> reasonsOf(ApiError error) {
        return switch (error) {
            case ApiError.ProvisionedThroughputExceeded throttled -> throttled.reasons();
            case ApiError.RequestLimitExceeded throttled -> throttled.reasons();
            case ApiError.Throttling throttled -> throttled.reasons();
            default -> List.of();
        };
    }
}
