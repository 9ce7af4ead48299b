package dev.stator.server.json;

import dev.stator.core.operations.api.NodesResponse;
import dev.stator.core.operations.nodes.DrainNodeRequest;
import dev.stator.core.operations.nodes.ListNodesRequest;
import dev.stator.core.operations.nodes.RemoveNodeRequest;
import dev.stator.core.operations.nodes.ReplaceNodeRequest;
import dev.stator.core.wire.NodeUsage;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** ListNodes, DrainNode, RemoveNode and ReplaceNode. */
final class NodesCodec {
    private static final int NAME_LENGTH_MAX = 100;

    private NodesCodec() {}

    static ListNodesRequest readList(RequestReader in) {
        boolean withoutControlPlane = false;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            if (member.equals("WithoutControlPlane")) {
                withoutControlPlane = Boolean.TRUE.equals(in.bool());
            } else {
                in.skip();
            }
        }
        in.endRequest();
        return new ListNodesRequest(withoutControlPlane);
    }

    static DrainNodeRequest readDrain(RequestReader in) {
        @Nullable String name = null;
        boolean drains = true;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "NodeName" -> name = in.string();
                case "Drain" -> drains = Boolean.TRUE.equals(in.bool());
                default -> in.skip();
            }
        }
        in.endRequest();
        return new DrainNodeRequest(checked(name), drains);
    }

    static RemoveNodeRequest readRemove(RequestReader in) {
        return new RemoveNodeRequest(readName(in));
    }

    static ReplaceNodeRequest readReplace(RequestReader in) {
        return new ReplaceNodeRequest(readName(in));
    }

    private static String readName(RequestReader in) {
        @Nullable String name = null;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            if (member.equals("NodeName")) {
                name = in.string();
            } else {
                in.skip();
            }
        }
        in.endRequest();
        return checked(name);
    }

    private static String checked(@Nullable String name) {
        if (name == null || name.isEmpty() || name.length() > NAME_LENGTH_MAX) {
            throw new ApiException(
                    new ApiError.Validation(
                            "NodeName must have 1 to " + NAME_LENGTH_MAX + " characters"));
        }
        return name;
    }

    static void write(NodesResponse response, JsonGenerator out) {
        out.writeArrayPropertyStart("Nodes");
        for (NodesResponse.Node node : response.nodes()) {
            out.writeStartObject();
            out.writeStringProperty("Name", node.name());
            out.writeStringProperty("Zone", node.zone());
            out.writeStringProperty("State", node.state().name());
            out.writeNumberProperty("Replicas", node.replicas());
            out.writeNumberProperty("Leads", node.leads());
            out.writeArrayPropertyStart("Roles");
            node.roles().forEach(out::writeString);
            out.writeEndArray();
            if (!node.rack().isEmpty()) {
                out.writeStringProperty("Rack", node.rack());
            }
            node.usage().ifPresent(usage -> write(usage, out));
            out.writeBooleanProperty("Answers", node.answers());
            node.counts()
                    .ifPresent(counts -> {
                        out.writeNumberProperty("WholeReplicas", counts.whole());
                        out.writeNumberProperty("DamagedReplicas", counts.damaged());
                    });
            out.writeEndObject();
        }
        out.writeEndArray();
        response.heardBy().ifPresent(node -> out.writeStringProperty("HeardBy", node));
    }

    private static void write(NodeUsage usage, JsonGenerator out) {
        if (usage.diskBytes() > 0) {
            out.writeNumberProperty("FreeBytes", usage.freeBytes());
            out.writeNumberProperty("DiskBytes", usage.diskBytes());
        }
        out.writeNumberProperty("LoadPercent", usage.loadPercent());
    }
}
