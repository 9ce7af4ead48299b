package dev.stator.server.json;

import dev.stator.core.operations.api.EventsResponse;
import dev.stator.core.operations.api.GroupsResponse;
import dev.stator.core.operations.api.ListEventsRequest;
import dev.stator.core.operations.api.ListGroupsRequest;
import dev.stator.core.wire.AdminMessage.ClusterEvent;
import dev.stator.core.wire.AdminMessage.GroupReport;
import dev.stator.core.wire.AdminMessage.MemberReport;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** ListGroups and ListEvents. */
final class GroupsCodec {
    private static final int LIMIT = 1_000;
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
        return new ListGroupsRequest(after == null ? 0 : group(after), LIMIT);
    }

    private static long group(String text) {
        try {
            return Long.parseUnsignedLong(text, RADIX);
        } catch (NumberFormatException e) {
            throw new ApiException(
                    new ApiError.Validation("StartAfter must be a number of a group"));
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
        for (GroupReport group : response.groups()) {
            out.writeStartObject();
            out.writeStringProperty("Group", Long.toUnsignedString(group.group()));
            out.writeStringProperty("Table", group.table());
            out.writeStringProperty("Leader", group.leader());
            out.writeArrayPropertyStart("Members");
            for (MemberReport member : group.members()) {
                out.writeStartObject();
                out.writeStringProperty("Node", member.node());
                out.writeStringProperty("Role", member.role().name());
                out.writeNumberProperty("MissingEntries", member.missingEntries());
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
