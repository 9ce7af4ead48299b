package dev.stator.api.rules;

import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.tables.TableChange;
import org.jspecify.annotations.Nullable;

/**
 * Validates changes of a table's time to live.
 *
 * <p>In DynamoDB a change may take an hour, and a second change is refused during that time. Here a
 * change is in effect once it is answered, so no such wait applies.
 */
final class TimeToLiveRules {
    private TimeToLiveRules() {}

    /**
     * Returns the setting after a change.
     *
     * @throws ApiException if it is already in the requested state, or items expire by another
     *     attribute
     */
    static TableSettings.TimeToLive changed(
            TableSettings.@Nullable TimeToLive present,
            TableChange.ExpirySetting change,
            long nowMillis) {
        boolean isEnabled = present != null && present.enabled();
        if (present != null
                && isEnabled
                && !present.attributeName().equals(change.attributeName())) {
            throw ApiException.validation(
                    "TimeToLive is active on a different AttributeName: current AttributeName is "
                            + present.attributeName());
        }
        if (isEnabled == change.enabled()) {
            throw ApiException.validation(
                    Messages.TIME_TO_LIVE_ALREADY + (isEnabled ? "enabled" : "disabled"));
        }
        return new TableSettings.TimeToLive(change.enabled(), change.attributeName(), nowMillis);
    }
}
