package dev.stator.server.endpoint.json;

import dev.stator.model.table.BillingMode;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads a table's billing mode. DynamoDB also accepts it as TableThroughputMode, which its
 * published model lacks. BillingMode wins if both are given.
 */
final class BillingModeReader {
    private @Nullable String billingMode;
    private @Nullable String throughputMode;

    /** Reads the member and returns true if it is a billing mode. */
    boolean read(String member, RequestReader in) {
        switch (member) {
            case "BillingMode" -> billingMode = in.string();
            case "TableThroughputMode" -> throughputMode = in.string();
            default -> {
                return false;
            }
        }
        return true;
    }

    Optional<BillingMode> mode(Violations violations) {
        Optional<BillingMode> mode = MemberConstraints.BILLING_MODE.check(billingMode, violations);
        Optional<BillingMode> other =
                MemberConstraints.TABLE_THROUGHPUT_MODE.check(throughputMode, violations);
        return mode.or(() -> other);
    }
}
