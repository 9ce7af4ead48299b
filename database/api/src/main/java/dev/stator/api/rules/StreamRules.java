package dev.stator.api.rules;

import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;

/** Enables and disables a table's stream, and chooses its label. */
public final class StreamRules {
    private static final DateTimeFormatter LABEL =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private StreamRules() {}

    /** Returns a stream that begins now; its label is the last part of its ARN. */
    public static TableSettings.Stream enabled(StreamViewType viewType, long nowMillis) {
        return new TableSettings.Stream(
                true, viewType, LABEL.format(Instant.ofEpochMilli(nowMillis)));
    }

    /**
     * Returns a table's stream after a change.
     *
     * @param viewType empty to disable the stream
     * @throws ApiException if it is already in the requested state
     */
    static TableSettings.Stream changed(
            TableDescriptor table, Optional<StreamViewType> viewType, long nowMillis) {
        TableSettings.Stream present = table.settings().stream();
        boolean isEnabled = present != null && present.enabled();
        if (viewType.isPresent()) {
            if (isEnabled) {
                throw ApiException.validation(Messages.STREAM_ALREADY_ENABLED + table.name());
            }
            return enabled(viewType.get(), present == null ? nowMillis : after(present, nowMillis));
        }
        if (table.settings().global() != null) {
            throw Refusal.invalid("Disabling Stream is not allowed for a Global Table replica");
        }
        if (present == null || !isEnabled) {
            throw ApiException.validation(
                    "Table has no stream to disable: TableName: " + table.name());
        }
        return new TableSettings.Stream(false, present.viewType(), present.label());
    }

    /**
     * Returns a time after the earlier stream's label, so that labels are unique even if the clock
     * goes back.
     */
    private static long after(TableSettings.Stream earlier, long nowMillis) {
        long millis = LABEL.parse(earlier.label(), Instant::from).toEpochMilli();
        return Math.max(nowMillis, millis + 1);
    }
}
