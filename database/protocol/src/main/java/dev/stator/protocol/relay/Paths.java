package dev.stator.protocol.relay;

import dev.stator.model.Bytes;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.messages.MessageCodec;
import dev.stator.protocol.messages.Recipients;
import dev.stator.protocol.messages.RelayMessage;
import dev.stator.replication.NodeId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of how one node reaches the others. It is immutable, so any thread may use it.
 *
 * @param relays the relay for each node whose direct link is broken. Never iterated
 * @param unreachable the nodes that answer over no path. Never iterated
 * @param level the feature level in force. Only a direct link knows whether its other end reads a
 *     higher one
 */
public record Paths(Map<NodeId, NodeId> relays, Set<NodeId> unreachable, int level) {
    /** Every node is reached directly. */
    public static final Paths DIRECT = new Paths(Map.of(), Set.of(), FeatureLevel.FIRST);

    public Paths {
        relays = Collections.unmodifiableMap(new LinkedHashMap<>(relays));
        unreachable = Collections.unmodifiableSet(new LinkedHashSet<>(unreachable));
    }

    public boolean hasRelays() {
        return !relays.isEmpty();
    }

    public boolean isRelayed(NodeId node) {
        return hasRelays() && relays.containsKey(node);
    }

    public boolean isUnreachable(NodeId node) {
        return !unreachable.isEmpty() && unreachable.contains(node);
    }

    /**
     * Returns whether a router should learn at once that its message did not leave. It can then ask
     * another node, which it cannot after a write has got no answer.
     */
    public boolean refuses(Envelope envelope) {
        return isUnreachable(envelope.to().node())
                && envelope.from().role() == Address.Role.ROUTER
                && mayBeRelayed(envelope);
    }

    /** Returns the envelope itself, or one that carries it to its relay. */
    public Envelope route(Envelope envelope) {
        NodeId relay = hasRelays() ? relays.get(envelope.to().node()) : null;
        return relay != null
                        && mayBeRelayed(envelope)
                        && Compatibility.levelOf(envelope.message()) <= level
                ? through(relay, envelope)
                : envelope;
    }

    /** Returns the envelope that was given to {@link #route}. */
    public static Envelope original(Envelope routed) {
        return routed.message() instanceof RelayMessage.RelayTo relayed
                ? MessageCodec.decode(relayed.envelope().unsafeArray())
                : routed;
    }

    /**
     * Returns the notice to the sender that a relay could not forward its envelope, or null for any
     * other message.
     */
    public static @Nullable Envelope returned(Envelope undelivered) {
        return undelivered.message() instanceof RelayMessage.RelayedFrom(var sender, var content)
                ? between(undelivered.from().node(), sender, new RelayMessage.NotRelayed(content))
                : null;
    }

    /**
     * Messages between the members of a group are never relayed. A vote or a lease counts only from
     * an incarnation that the receiver has admitted itself.
     */
    static boolean mayBeRelayed(Envelope envelope) {
        boolean isBetweenShards =
                envelope.from().role() == Address.Role.STORAGE
                        && envelope.to().role() == Address.Role.STORAGE;
        return Recipients.isFor(envelope.message(), envelope.to().role())
                && (!isBetweenShards || envelope.message() instanceof IndexMessage);
    }

    /**
     * @param relay null for the direct link
     */
    static Envelope through(@Nullable NodeId relay, Envelope envelope) {
        if (relay == null) {
            return envelope;
        }
        Bytes encoded = Bytes.wrap(MessageCodec.encode(envelope));
        return between(
                envelope.from().node(),
                relay,
                new RelayMessage.RelayTo(envelope.to().node(), encoded));
    }

    static Envelope between(NodeId from, NodeId to, RelayMessage message) {
        return new Envelope(Address.storage(from), Address.storage(to), message);
    }
}
