package dev.stator.simulator.plant;

import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Intercepts the traffic between one shard and its ports, during one incarnation. The defaults pass
 * everything on unchanged. A planted bug overrides some of them.
 */
public interface ShardInterceptor {
    /** Changes nothing. */
    ShardInterceptor NOTHING = new ShardInterceptor() {};

    /** A record of the log was read back at the start. */
    default void recovered(GroupId group, byte[] record) {}

    /** Returns the message that the shard gets instead; empty if it is dropped or delayed. */
    default Optional<Envelope> arriving(Envelope envelope) {
        return Optional.of(envelope);
    }

    /** Returns the message to send instead. */
    default Envelope leaving(Envelope envelope) {
        return envelope;
    }

    /** Returns the record to write instead. */
    default byte[] written(GroupId group, byte[] record) {
        return record;
    }

    /** An entry is committed, and goes to the store. */
    default void applied(GroupId group, long lsn) {}

    /** Returns the batch to store instead. */
    default StoreBatch stored(StoreBatch batch) {
        return batch;
    }

    /** Returns the entries to put into the backlog instead. */
    default List<LogEntry> kept(List<LogEntry> entries) {
        return entries;
    }

    /** Returns the value to read instead, or null to read the store. */
    default @Nullable Supplier<byte @Nullable []> reading(byte[] storeKey) {
        return null;
    }
}
