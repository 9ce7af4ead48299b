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
 * What sits between one shard and its ports, for as long as its process runs. By itself it passes
 * everything on; a planted bug changes something on its way.
 */
public interface ShardInterceptor {
    /** Changes nothing. */
    ShardInterceptor NOTHING = new ShardInterceptor() {};

    /** A record of the log was read back at the start. */
    default void recovered(GroupId group, byte[] record) {}

    /**
     * A message comes.
     *
     * @return what the shard gets in its place; empty where that is nothing, or later
     */
    default Optional<Envelope> arriving(Envelope envelope) {
        return Optional.of(envelope);
    }

    /** A message leaves; what is sent in its place. */
    default Envelope leaving(Envelope envelope) {
        return envelope;
    }

    /** A record is to be written; what is written in its place. */
    default byte[] written(GroupId group, byte[] record) {
        return record;
    }

    /** An entry is committed, and goes to the store. */
    default void applied(GroupId group, long lsn) {}

    /** A batch goes to the store; what goes in its place. */
    default StoreBatch stored(StoreBatch batch) {
        return batch;
    }

    /** Entries are kept for members that lag; what is kept in their place. */
    default List<LogEntry> kept(List<LogEntry> entries) {
        return entries;
    }

    /** An item is to be read; what is read in its place, or null to read the store. */
    default @Nullable Supplier<byte @Nullable []> reading(byte[] storeKey) {
        return null;
    }
}
