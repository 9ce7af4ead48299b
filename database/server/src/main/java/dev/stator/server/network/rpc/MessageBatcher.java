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
 * Combines the short Accept and Accepted messages that are sent together to one node into
 * {@linkplain Message.MessageBatch message batches}. If each write goes to a different group, a
 * write needs six such messages. A frame, two addresses and a task for each would cost as much as
 * their content.
 *
 * <p>Messages for one shard keep their order. A batch always fits one frame, so the {@link Outbox}
 * treats it as a short message, which may overtake long ones. Therefore a group's messages are not
 * batched while the group has a long message queued.
 */
final class MessageBatcher {
    /** The most messages in a batch. The receiver handles a batch in one task. */
    static final int MESSAGES_MAX = 64;

    /** The most bytes of log entries in a batch. */
    static final int BYTES_MAX = RpcFrames.CONTENT_BYTES_MAX / 2;

    private final Predicate<GroupId> mayBeBatched;
    private final Consumer<Envelope> out;
    private final List<Message.Replication> messages = new ArrayList<>();
    private @Nullable Envelope first;
    private long bytes;

    /**
     * @param mayBeBatched whether a short message of the group may be batched now
     * @param out receives batches and single messages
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

    /**
     * Returns the size of the message's entries, or {@code Long.MAX_VALUE} for a kind that is never
     * batched.
     */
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

    /** Emits the messages collected so far. */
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
