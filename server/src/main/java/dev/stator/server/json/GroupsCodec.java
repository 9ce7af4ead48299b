package dev.stator.server.json;

import dev.stator.core.operations.api.EventsResponse;
import dev.stator.core.operations.api.GroupsResponse;
import dev.stator.core.operations.api.PartitionsResponse;
import dev.stator.core.operations.nodes.ListEventsRequest;
import dev.stator.core.operations.nodes.ListGroupsRequest;
import dev.stator.core.operations.nodes.ListPartitionsRequest;
import dev.stator.core.wire.AdminMessage.ClusterEvent;
import dev.stator.core.wire.PartitionReport;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** ListGroups, ListPartitions and ListEvents. */
final class GroupsCodec {
    static final int LIMIT = 1_000;
    private static final int RADIX = 10;

    private GroupsCodec() {}

    static ListGroupsRequest readList(RequestReader in) {
        @Nullable String after = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            if (member.equals("StartAfter")) {
                after = in.string();
            } else {
                in.skip();
            }
        }
        in.endRequest();
        return new ListGroupsRequest(after == null ? 0 : group("StartAfter", after), LIMIT);
    }

    static ListPartitionsRequest readPartitions(RequestReader in) {
        return new ListPartitionsRequest(readList(in).after());
    }

    static long group(String member, String text) {
        try {
            return Long.parseUnsignedLong(text, RADIX);
        } catch (NumberFormatException e) {
            throw new ApiException(
                    new ApiError.Validation(member + " must be a number of a group"));
        }
    }

    static ListEventsRequest readEvents(RequestReader in) {
        in.beginRequest();
        while (in.nextMember() != null) {
            in.skip();
        }
        in.endRequest();
        return new ListEventsRequest();
    }

    static void write(GroupsResponse response, JsonGenerator out) {
        out.writeArrayPropertyStart("Groups");
        for (GroupsResponse.Group group : response.groups()) {
            out.writeStartObject();
            out.writeStringProperty("Group", Long.toUnsignedString(group.group()));
            out.writeStringProperty("Table", group.table());
            out.writeStringProperty("Leader", group.leader());
            out.writeArrayPropertyStart("Members");
            for (GroupsResponse.Replica member : group.members()) {
                out.writeStartObject();
                out.writeStringProperty("Node", member.node());
                out.writeStringProperty("Role", member.role().name());
                out.writeNumberProperty("MissingEntries", member.missingEntries());
                out.writeStringProperty("State", member.state().name());
                out.writeEndObject();
            }
            out.writeEndArray();
            out.writeEndObject();
        }
        out.writeEndArray();
        if (response.next().isPresent()) {
            out.writeStringProperty(
                    "LastGroup", Long.toUnsignedString(response.next().getAsLong()));
        }
    }

    static void write(PartitionsResponse response, JsonGenerator out) {
        out.writeArrayPropertyStart("Partitions");
        response.partitions().forEach(partition -> write(partition, out));
        out.writeEndArray();
        if (response.more()) {
            out.writeStringProperty(
                    "LastGroup",
                    Long.toUnsignedString(response.partitions().getLast().group().value()));
        }
    }

    /** Keys are in hexadecimal digits; the last partition's range has an empty end. */
    static void write(PartitionReport partition, JsonGenerator out) {
        out.writeStartObject();
        out.writeStringProperty("Group", Long.toUnsignedString(partition.group().value()));
        out.writeStringProperty("Account", partition.owner().accountId());
        out.writeStringProperty("Table", partition.owner().table());
        out.writeStringProperty("Index", partition.owner().index());
        out.writeStringProperty("From", partition.range().from().toString());
        out.writeStringProperty("To", Objects.toString(partition.range().to(), ""));
        out.writeStringProperty("Leader", partition.leader());
        out.writeNumberProperty("Items", partition.contents().itemCount());
        out.writeNumberProperty("SizeBytes", partition.contents().sizeBytes());
        out.writeNumberProperty("ReadsPerSecond", partition.heat().readsPerSecond());
        out.writeNumberProperty("WritesPerSecond", partition.heat().writesPerSecond());
        out.writeStringProperty("Heat", partition.heat().verdict().name());
        out.writeStringProperty("Split", partition.split());
        out.writeEndObject();
    }

    static void write(EventsResponse response, JsonGenerator out) {
        out.writeArrayPropertyStart("Events");
        for (ClusterEvent event : response.events()) {
            out.writeStartObject();
            out.writeStringProperty("Time", Instant.ofEpochMilli(event.atMillis()).toString());
            out.writeStringProperty("Event", event.text());
            out.writeEndObject();
        }
        out.writeEndArray();
    }
}
