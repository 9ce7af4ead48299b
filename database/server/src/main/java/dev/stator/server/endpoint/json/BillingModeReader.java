package dev.stator.server.endpoint.json;

import dev.stator.model.table.BillingMode;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads how a table is billed. The service has a second name for it that its published model does
 * not know; BillingMode decides where both are given.
 */
final class BillingModeReader {
    private @Nullable String billingMode;
    private @Nullable String throughputMode;

    /** Reads the member if it is one of these; false if it is not. */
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
