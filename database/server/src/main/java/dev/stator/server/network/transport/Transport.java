package dev.stator.server.network.transport;

import dev.stator.protocol.messages.Envelope;
import java.util.List;

/**
 * Carries messages between roles, whichever nodes they are on. A message may be lost; none is
 * delivered by the caller's stack.
 */
public interface Transport {
    void send(Envelope envelope);

    /** The same for several, for which a thread is woken once. The list is not kept. */
    default void sendAll(List<Envelope> envelopes) {
        envelopes.forEach(this::send);
    }
}
