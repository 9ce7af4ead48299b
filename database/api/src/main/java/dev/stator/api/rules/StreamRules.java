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

/** When the stream of a table may be enabled or disabled, and what it is called. */
public final class StreamRules {
    private static final DateTimeFormatter LABEL =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private StreamRules() {}

    /** A stream that begins now; its label is the last part of its ARN. */
    public static TableSettings.Stream enabled(StreamViewType viewType, long nowMillis) {
        return new TableSettings.Stream(
                true, viewType, LABEL.format(Instant.ofEpochMilli(nowMillis)));
    }

    /**
     * The stream of a table after a change.
     *
     * @param viewType empty to disable it
     * @throws ApiException if it is like that already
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

    /** No two streams of a table have one label, whatever the clock does. */
    private static long after(TableSettings.Stream earlier, long nowMillis) {
        long millis = LABEL.parse(earlier.label(), Instant::from).toEpochMilli();
        return Math.max(nowMillis, millis + 1);
    }
}
