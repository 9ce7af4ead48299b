package dev.stator.bootstrap.join;

import dev.stator.bootstrap.join.EntryPort.ResultHandler;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Holds the messages of other nodes while a start does something else, such as its check. */
final class Inbox {
    /** Further messages are dropped, and their senders retry. */
    private static final int MESSAGES_MAX = 256;

    private final EntryPort port;
    private final Queue<byte[]> messages = new ArrayDeque<>();
    private @Nullable ResultHandler<byte[]> reader;

    Inbox(EntryPort port) {
        this.port = port;
    }

    void add(byte[] message) throws IOException {
        ResultHandler<byte[]> waiting = reader;
        if (waiting != null) {
            reader = null;
            waiting.accept(message);
        } else if (messages.size() < MESSAGES_MAX) {
            messages.add(message);
        }
    }

    /** Drops the messages that came before the present phase of the start. */
    void clear() {
        messages.clear();
    }

    /** Continues with the next message. */
    void take(ResultHandler<byte[]> then) throws IOException {
        if (messages.isEmpty()) {
            reader = then;
        } else {
            then.accept(messages.remove());
        }
    }

    /** Continues with the next message, or with none after the time. */
    void poll(long nanos, ResultHandler<Optional<byte[]>> then) throws IOException {
        ResultHandler<byte[]> waiting = message -> then.accept(Optional.of(message));
        if (messages.isEmpty()) {
            port.after(
                    Math.max(0, nanos),
                    () -> {
                        if (waiting.equals(reader)) {
                            reader = null;
                            then.accept(Optional.empty());
                        }
                    });
        }
        take(waiting);
    }
}
