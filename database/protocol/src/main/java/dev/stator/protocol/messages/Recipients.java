package dev.stator.protocol.messages;

import dev.stator.replication.GroupId;
import org.jspecify.annotations.Nullable;

/** Finds the recipient of a message. */
public final class Recipients {
    private Recipients() {}

    /**
     * Returns whether a role handles this kind of message. A message from the network may suit no
     * role.
     */
    public static boolean isFor(Message message, Address.Role role) {
        return DerivedRecipients.isFor(message, role);
    }

    /** The group whose shard takes it at a storage node; null where its address names the shard. */
    public static @Nullable GroupId groupOf(Message message) {
        return switch (message) {
            case Message.ToGroup addressed -> addressed.group();
            case IndexMessage index -> index.recipient();
            default -> null;
        };
    }
}
