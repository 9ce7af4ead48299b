package dev.stator.protocol.messages;

import dev.stator.generator.Tag;
import dev.stator.model.Bytes;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.NodeId;

/**
 * A message that routes around a broken link. The process handles it, not one of its roles. A
 * relayed envelope is encoded, so that the relay need not read it.
 */
@Tag(62)
@To({})
public sealed interface RelayMessage extends Message {

    /** Asks for an answer over the path by which it came. The answer repeats the sender's tick. */
    @Tag(value = 1, since = FeatureLevel.RELAYS)
    record Probe(long tick) implements RelayMessage {}

    @Tag(value = 2, since = FeatureLevel.RELAYS)
    record ProbeAnswer(long tick) implements RelayMessage {}

    /** From the sender of an envelope to the relay. */
    @Tag(value = 3, since = FeatureLevel.RELAYS)
    record RelayTo(NodeId receiver, Bytes envelope) implements RelayMessage {}

    /** From the relay to the receiver of an envelope. */
    @Tag(value = 4, since = FeatureLevel.RELAYS)
    record RelayedFrom(NodeId sender, Bytes envelope) implements RelayMessage {}

    /** From the relay back to the sender of an envelope that has certainly not left the relay. */
    @Tag(value = 5, since = FeatureLevel.RELAYS)
    record NotRelayed(Bytes envelope) implements RelayMessage {}
}
