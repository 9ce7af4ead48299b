package dev.stator.simulator.plant;

import dev.stator.protocol.messages.Envelope;
import dev.stator.replication.NodeId;
import org.jspecify.annotations.Nullable;

/** Lets a planted bug send its own messages, and read the store. */
public interface ShardAccess {
    NodeId self();

    /** Gives the shard a message, soon. */
    void deliver(Envelope envelope);

    /** Gives the shard a message after a delay. */
    void deliverAfter(long nanos, Envelope envelope);

    void send(Envelope envelope);

    /** Returns the store's present value. */
    byte @Nullable [] read(byte[] storeKey);
}
