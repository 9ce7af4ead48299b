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

/** The differences between two versions of the credentials. A secret appears only by its name. */
final class RightsChanges {
    /** Further changes go into further records with the same request ID. */
    private static final int PER_RECORD_MAX = 100;

    private final List<Json> changes = new ArrayList<>();
    private final boolean acceptsAnyKey;

    RightsChanges(Rights before, Rights after) {
        acceptsAnyKey = after.acceptsAnyKey();
        Set<Rights.EntryKey> entries = new TreeSet<>(before.entries().keySet());
        entries.addAll(after.entries().keySet());
        entries.forEach(
                entry -> compare(entry, before.entries().get(entry), after.entries().get(entry)));
    }

    private void compare(
            Rights.EntryKey entry,
            @Nullable Map<String, Rights.FieldValue> before,
            @Nullable Map<String, Rights.FieldValue> after) {
        Map<String, Rights.FieldValue> old = before == null ? Map.of() : before;
        Map<String, Rights.FieldValue> next = after == null ? Map.of() : after;
        Set<String> names = new TreeSet<>(old.keySet());
        names.addAll(next.keySet());
        names.removeIf(name -> isSame(old.get(name), next.get(name)));
        if (!names.isEmpty()) {
            changes.add(
                    new AuditFields()
                            .put("section", entry.section())
                            .put("name", entry.name())
                            .put(
                                    "change",
                                    before == null
                                            ? "added"
                                            : after == null ? "removed" : "changed")
                            .put("fields", names.stream().map(AuditFields::text).toList())
                            .put("before", shown(old, names))
                            .put("after", shown(next, names))
                            .json());
        }
    }

    private static boolean isSame(
            Rights.@Nullable FieldValue one, Rights.@Nullable FieldValue other) {
        return one != null && other != null && !one.differsFrom(other);
    }

    private static AuditFields shown(Map<String, Rights.FieldValue> values, Set<String> names) {
        AuditFields shown = new AuditFields();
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
            AuditFields details =
                    new AuditFields()
                            .put("cause", cause)
                            .put("acceptsAnyKey", acceptsAnyKey)
                            .put("changes", changes.subList(from, to));
            lines.add(
                    new AuditFields()
                            .put("eventVersion", AuditFields.EVENT_VERSION)
                            .put(
                                    "userIdentity",
                                    new AuditFields()
                                            .put("type", "AWSService")
                                            .put("invokedBy", "stator"))
                            .put("eventTime", Instant.now())
                            .put("eventSource", "stator")
                            .put("eventName", "ChangeRights")
                            .put("awsRegion", region)
                            .put("sourceIPAddress", "stator")
                            .put("requestParameters", new AuditFields().json())
                            .put("responseElements", new AuditFields().json())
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
