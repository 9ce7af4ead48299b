package dev.stator.server.network.rpc;

import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Puts the short acceptances and proposals that leave together for one node into {@linkplain
 * Message.MessageBatch bundles}. Where each write goes to another group, it takes six of them; a
 * frame, two addresses and a task for each would cost as much as what they say.
 *
 * <p>What is for a shard keeps its order. A bundle always fits one frame, so it is a short message
 * to the {@link Outbox}, and has nothing of a group whose order would be lost that way.
 */
final class MessageBatcher {
    /** Of a bundle, which its receiver takes in one task. */
    static final int MESSAGES_MAX = 64;

    /** Of the entries of a bundle. */
    static final int BYTES_MAX = RpcFrames.CONTENT_BYTES_MAX / 2;

    private final Predicate<GroupId> mayBeBatched;
    private final Consumer<Envelope> out;
    private final List<Message.Replication> messages = new ArrayList<>();
    private @Nullable Envelope first;
    private long bytes;

    /**
     * @param mayBeBatched whether a short message of the group may, at the moment
     * @param out takes bundles and single messages
     */
    MessageBatcher(Predicate<GroupId> mayBeBatched, Consumer<Envelope> out) {
        this.mayBeBatched = mayBeBatched;
        this.out = out;
    }

    void add(Envelope envelope) {
        if (envelope.message() instanceof Message.Replication replication) {
            long size = entryBytes(replication.message());
            if (size <= BYTES_MAX && mayBeBatched.test(replication.group())) {
                add(envelope, replication, size);
                return;
            }
        }
        if (envelope.to().role() == Address.Role.STORAGE) {
            flush();
        }
        out.accept(envelope);
    }

    /** More than any bundle has for the kinds that go alone. */
    private static long entryBytes(GroupMessage message) {
        if (message instanceof GroupMessage.Accept accept) {
            return LogEntry.sizeBytes(accept.entries());
        }
        return message instanceof GroupMessage.Accepted ? 0 : Long.MAX_VALUE;
    }

    private void add(Envelope envelope, Message.Replication message, long size) {
        if (first != null
                && (messages.size() == MESSAGES_MAX
                        || bytes + size > BYTES_MAX
                        || !first.from().equals(envelope.from())
                        || !first.to().equals(envelope.to()))) {
            flush();
        }
        if (first == null) {
            first = envelope;
        }
        messages.add(message);
        bytes += size;
    }

    /** Gives out what has gathered. */
    void flush() {
        if (first != null) {
            out.accept(
                    messages.size() == 1
                            ? first
                            : new Envelope(
                                    first.from(), first.to(), new Message.MessageBatch(messages)));
            first = null;
            messages.clear();
            bytes = 0;
        }
    }
}
