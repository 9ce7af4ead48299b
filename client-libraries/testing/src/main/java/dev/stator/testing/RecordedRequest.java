package dev.stator.testing;

import static dev.stator.testing.JsonText.member;

import java.time.Instant;
import java.util.List;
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
        double writeUnits,
        List<InjectedFault> faults) {

    /**
     * A fault that the server has given the request.
     *
     * @param kind such as {@code stale-read}
     * @param advice what a correct application does about it
     */
    public record InjectedFault(String kind, String description, String advice) {}

    static RecordedRequest of(Map<?, ?> json) {
        List<?> faults = member(json, "Faults", List.class);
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
                member(json, "WriteUnits", Number.class).doubleValue(),
                faults.stream().map(fault -> faultOf((Map<?, ?>) fault)).toList());
    }

    private static InjectedFault faultOf(Map<?, ?> json) {
        return new InjectedFault(
                member(json, "Kind", String.class),
                member(json, "Description", String.class),
                member(json, "Advice", String.class));
    }
}
