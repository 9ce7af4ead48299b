package dev.stator.consumers.triggers;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The state of a queue's retries of a failing batch. The next holder of the mapping continues from
 * it.
 *
 * @param queueCount how many queues the shard has
 * @param attempts how often the first batch has failed
 * @param endLsns the ends of the batches that have failed, the lowest first
 */
record BatchRetry(
        String shardId, int queueCount, int queueIndex, int attempts, List<Long> endLsns) {
    void write(BinaryWriter writer) {
        writer.writeString(shardId);
        writer.writeVarint(queueCount);
        writer.writeVarint(queueIndex);
        writer.writeVarint(attempts);
        writer.writeVarint(endLsns.size());
        endLsns.forEach(writer::writeVarint);
    }

    static BatchRetry read(BinaryReader reader) {
        String shardId = reader.readString();
        int queueCount = reader.readVarint32();
        int queueIndex = reader.readVarint32();
        int attempts = reader.readVarint32();
        List<Long> endLsns = new ArrayList<>();
        for (int left = reader.readCount(1); left > 0; left--) {
            endLsns.add(reader.readVarint());
        }
        return new BatchRetry(shardId, queueCount, queueIndex, attempts, endLsns);
    }
}
