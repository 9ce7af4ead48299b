package dev.stator.simulator.cluster;

import dev.stator.protocol.messages.CanaryMessage;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.TokenMessage;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.NodeMessage;
import java.util.ArrayList;
import java.util.List;

/** A kind of message that the network can filter. */
public record MessageKind(Class<?> type) {
    /** The messages between the members of a replication group. */
    public static final List<MessageKind> REPLICATION = of(GroupMessage.class);

    /**
     * All but those of throttling, canaries and credentials, in the order in which they are
     * declared.
     */
    public static final List<MessageKind> ALL = all();

    private static List<MessageKind> all() {
        List<MessageKind> all = new ArrayList<>(REPLICATION);
        all.addAll(of(NodeMessage.class));
        for (MessageKind kind : of(Message.class)) {
            if (kind.type() != Message.Replication.class
                    && kind.type() != Message.MessageBatch.class // Only the transport sees batches.
                    && !Message.OfRouterSettings.class.isAssignableFrom(kind.type())
                    && !CanaryMessage.class.isAssignableFrom(kind.type())
                    && !TokenMessage.class.isAssignableFrom(kind.type())
                    && kind.type() != Message.BetweenNodes.class) {
                all.add(kind);
            }
        }
        return List.copyOf(all);
    }

    /** The records of a sealed type. */
    private static List<MessageKind> of(Class<?> type) {
        if (!type.isSealed()) {
            return List.of(new MessageKind(type));
        }
        List<MessageKind> kinds = new ArrayList<>();
        for (Class<?> permitted : type.getPermittedSubclasses()) {
            kinds.addAll(of(permitted));
        }
        return List.copyOf(kinds);
    }

    boolean includes(Message message) {
        return switch (message) {
            case Message.Replication(var _, GroupMessage inner) -> type.isInstance(inner);
            case Message.BetweenNodes(NodeMessage inner) -> type.isInstance(inner);
            default -> type.isInstance(message);
        };
    }

    @Override
    public String toString() {
        return type.getSimpleName();
    }
}
