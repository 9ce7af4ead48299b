package dev.stator.tools.poweroff;

import dev.stator.interchange.json.Json;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.StreamCalls;
import dev.stator.tools.cluster.ViolationException;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Follows the stream from its start through the whole run, and reads a shard once its parent has
 * ended. One thread at a time uses it.
 */
final class StreamReader {

    private static final Comparator<String> BY_VALUE =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    private final String arn;
    private final Checkers checkers;
    private final Map<String, ShardCursor> shards = new LinkedHashMap<>();
    private boolean mayHaveNewShards = true;

    private static final class ShardCursor {
        private final String id;
        private final String parentId;
        private String iterator = "";
        private String lastSequenceNumber = "";
        private boolean ended;

        ShardCursor(String id, String parentId) {
            this.id = id;
            this.parentId = parentId;
        }
    }

    StreamReader(String arn, Checkers checkers) {
        this.arn = arn;
        this.checkers = checkers;
    }

    /**
     * Gives the checkers one more page of each shard that may be read.
     *
     * @throws IOException at the first call that a fault makes fail; the next reading goes on there
     */
    void read(BlockingClient node) throws ViolationException, IOException, InterruptedException {
        read((operation, body) -> {
            CallResult reply = CallResult.of(node, operation, body);
            if (reply.outcome() != CallOutcome.DONE) {
                throw new IOException(operation + " fails");
            }
            return reply.answer();
        });
    }

    void read(StreamCalls.Caller<IOException, ViolationException> caller)
            throws ViolationException, IOException, InterruptedException {
        StreamCalls<IOException, ViolationException> stream = new StreamCalls<>(caller, arn);
        if (mayHaveNewShards) {
            for (StreamCalls.Shard listed : stream.describe().shards()) {
                shards.putIfAbsent(listed.id(), new ShardCursor(listed.id(), listed.parentId()));
            }
            mayHaveNewShards = false;
        }
        for (ShardCursor shard : shards.values()) {
            ShardCursor parent = shards.get(shard.parentId);
            if (!shard.ended && (parent == null ? shard.parentId.isEmpty() : parent.ended)) {
                readPage(stream, shard);
            }
        }
    }

    private void readPage(StreamCalls<IOException, ViolationException> stream, ShardCursor shard)
            throws ViolationException, IOException, InterruptedException {
        if (shard.iterator.isEmpty()) {
            shard.iterator = stream.iterator(shard.id, "TRIM_HORIZON", "");
        }
        StreamCalls.RecordPage page = stream.records(shard.iterator);
        for (Json record : page.records()) {
            String number = StreamCalls.sequenceNumber(record);
            if (BY_VALUE.compare(number, shard.lastSequenceNumber) <= 0) {
                throw new ViolationException(
                        "sequence numbers do not rise in %s: %s follows %s"
                                .formatted(shard.id, number, shard.lastSequenceNumber));
            }
            shard.lastSequenceNumber = number;
            StreamChange change = StreamChange.of(record);
            checkers.stream().take(change);
            checkers.expiries().check(change, Instant.now().getEpochSecond());
        }
        shard.iterator = page.nextIterator();
        shard.ended = shard.iterator.isEmpty();
        mayHaveNewShards |= shard.ended; // DescribeStream lists its children by now.
    }
}
