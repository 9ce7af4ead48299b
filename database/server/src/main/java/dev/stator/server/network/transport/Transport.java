package dev.stator.server.network.transport;

import dev.stator.protocol.messages.Envelope;
import java.util.List;

/**
 * Carries messages between roles, whichever nodes they are on. A message may be lost; the receiver
 * never runs within the sender's call.
 */
public interface Transport {
    void send(Envelope envelope);

    /**
     * Sends several messages, and may wake a thread only once for them. The list is not retained.
     */
    default void sendAll(List<Envelope> envelopes) {
        envelopes.forEach(this::send);
    }
}
