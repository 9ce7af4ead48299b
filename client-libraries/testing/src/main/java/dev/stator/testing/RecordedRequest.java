package dev.stator.testing;

import static dev.stator.testing.JsonText.member;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * A request that an account has sent.
 *
 * @param operation such as {@code PutItem}
 * @param body the JSON as it was sent, or its first 64 KiB if it is {@code truncated}
 * @param status that of HTTP
 * @param error the name of the exception, such as {@code ValidationException}
 * @param readUnits the consumed capacity, of the tables and their indexes together
 */
public record RecordedRequest(
        Instant time,
        String region,
        String operation,
        String body,
        boolean truncated,
        int status,
        Optional<String> error,
        Optional<String> message,
        double readUnits,
        double writeUnits) {

    static RecordedRequest of(Map<?, ?> json) {
        return new RecordedRequest(
                Instant.parse(member(json, "Time", String.class)),
                member(json, "Region", String.class),
                member(json, "Operation", String.class),
                member(json, "Body", String.class),
                member(json, "Truncated", Boolean.class),
                member(json, "Status", Number.class).intValue(),
                Optional.ofNullable((String) json.get("Error")),
                Optional.ofNullable((String) json.get("Message")),
                member(json, "ReadUnits", Number.class).doubleValue(),
                member(json, "WriteUnits", Number.class).doubleValue());
    }
}
