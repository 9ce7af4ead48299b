package dev.stator.protocol.admission;

import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.throttling.ThrottlingMode;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The values of the tag that throttles one table. No value exempts a table from the cluster's mode,
 * because its owner could then escape the limits.
 */
public enum ThrottlingTag {
    REPORT(ThrottlingMode.REPORT),
    PROVISIONED(ThrottlingMode.PROVISIONED),

    /** Every read and write of the table is throttled. */
    ALWAYS(ThrottlingMode.PROVISIONED);

    public static final String KEY = "stator:throttling";

    private final ThrottlingMode mode;

    ThrottlingTag(ThrottlingMode mode) {
        this.mode = mode;
    }

    ThrottlingMode mode() {
        return mode;
    }

    static @Nullable ThrottlingTag of(TableDescriptor table) {
        Map<String, String> tags = table.settings().tags();
        String value = tags.isEmpty() ? null : tags.get(KEY);
        return value == null ? null : named(value);
    }

    /** Returns null if the value has no meaning. */
    public static @Nullable ThrottlingTag named(String value) {
        return switch (value) {
            case "report" -> REPORT;
            case "provisioned" -> PROVISIONED;
            case "always" -> ALWAYS;
            default -> null;
        };
    }
}
