package dev.stator.server.security.audit;

import dev.stator.interchange.json.Json;
import dev.stator.server.config.Rights;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The differences between two readings of the credentials. Of a secret they have only the name. */
final class RightsChanges {
    /** More changes make several records, with one request ID. */
    private static final int PER_RECORD_MAX = 100;

    private final List<Json> changes = new ArrayList<>();
    private final boolean acceptsAnyKey;

    RightsChanges(Rights before, Rights after) {
        acceptsAnyKey = after.acceptsAnyKey();
        Set<Rights.Entry> entries = new TreeSet<>(before.entries().keySet());
        entries.addAll(after.entries().keySet());
        entries.forEach(
                entry -> compare(entry, before.entries().get(entry), after.entries().get(entry)));
    }

    private void compare(
            Rights.Entry entry,
            @Nullable Map<String, Rights.Value> before,
            @Nullable Map<String, Rights.Value> after) {
        Map<String, Rights.Value> old = before == null ? Map.of() : before;
        Map<String, Rights.Value> next = after == null ? Map.of() : after;
        Set<String> names = new TreeSet<>(old.keySet());
        names.addAll(next.keySet());
        names.removeIf(name -> isSame(old.get(name), next.get(name)));
        if (!names.isEmpty()) {
            changes.add(
                    new Fields()
                            .put("section", entry.section())
                            .put("name", entry.name())
                            .put(
                                    "change",
                                    before == null
                                            ? "added"
                                            : after == null ? "removed" : "changed")
                            .put("fields", names.stream().map(Fields::text).toList())
                            .put("before", shown(old, names))
                            .put("after", shown(next, names))
                            .json());
        }
    }

    private static boolean isSame(Rights.@Nullable Value one, Rights.@Nullable Value other) {
        return one != null && other != null && !one.differsFrom(other);
    }

    private static Fields shown(Map<String, Rights.Value> values, Set<String> names) {
        Fields shown = new Fields();
        values.forEach((name, value) ->
                value.shown()
                        .filter(_ -> names.contains(name))
                        .ifPresent(json -> shown.put(name, json)));
        return shown;
    }

    boolean isEmpty() {
        return changes.isEmpty();
    }

    /**
     * @param cause "start" or "reload"
     */
    List<byte[]> lines(String cause, String region) {
        String requestId = UUID.randomUUID().toString();
        List<byte[]> lines = new ArrayList<>();
        for (int from = 0; from < changes.size(); from += PER_RECORD_MAX) {
            int to = Math.min(changes.size(), from + PER_RECORD_MAX);
            Fields details =
                    new Fields()
                            .put("cause", cause)
                            .put("acceptsAnyKey", acceptsAnyKey)
                            .put("changes", changes.subList(from, to));
            lines.add(
                    new Fields()
                            .put("eventVersion", Fields.EVENT_VERSION)
                            .put(
                                    "userIdentity",
                                    new Fields()
                                            .put("type", "AWSService")
                                            .put("invokedBy", "stator"))
                            .put("eventTime", Instant.now())
                            .put("eventSource", "stator")
                            .put("eventName", "ChangeRights")
                            .put("awsRegion", region)
                            .put("sourceIPAddress", "stator")
                            .put("requestParameters", new Fields().json())
                            .put("responseElements", new Fields().json())
                            .put("requestID", requestId)
                            .put("eventID", UUID.randomUUID().toString())
                            .put("readOnly", false)
                            .put("eventType", "AwsServiceEvent")
                            .put("managementEvent", true)
                            .put("serviceEventDetails", details)
                            .put("eventCategory", "Management")
                            .line());
        }
        return lines;
    }
}
