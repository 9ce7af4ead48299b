package dev.stator.tools.poweroff;

import dev.stator.tools.cluster.FindingException;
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
    private static final String STREAMS = "DynamoDBStreams_20120810.";

    private static final Comparator<String> BY_VALUE =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    private final String arn;
    private final Checkers checkers;
    private final Map<String, Shard> shards = new LinkedHashMap<>();
    private boolean mayHaveNewShards = true;

    private static final class Shard {
        private final String id;
        private final String parentId;
        private String iterator = "";
        private String lastSequenceNumber = "";
        private boolean ended;

        Shard(String id, String parentId) {
            this.id = id;
            this.parentId = parentId;
        }
    }

    /** Calls an operation of DynamoDB Streams. */
    interface Api {
        NodeClient.Reply call(String operation, String body)
                throws FindingException, InterruptedException;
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
    void read(Api api) throws FindingException, IOException, InterruptedException {
        if (mayHaveNewShards) {
            describe(api);
            mayHaveNewShards = false;
        }
        for (Shard shard : shards.values()) {
            Shard parent = shards.get(shard.parentId);
            if (!shard.ended && (parent == null ? shard.parentId.isEmpty() : parent.ended)) {
                readPage(api, shard);
            }
        }
    }

    private void describe(Api api) throws FindingException, IOException, InterruptedException {
        String from = "";
        do {
            Document page =
                    ask(api, "DescribeStream", "{\"StreamArn\":\"%s\"%s}".formatted(arn, from))
                            .get("StreamDescription");
            for (Document shard : page.get("Shards").elements()) {
                shards.computeIfAbsent(
                        shard.get("ShardId").text(),
                        id -> new Shard(id, shard.get("ParentShardId").text()));
            }
            String last = page.get("LastEvaluatedShardId").text();
            from = last.isEmpty() ? "" : ",\"ExclusiveStartShardId\":\"" + last + "\"";
        } while (!from.isEmpty());
    }

    private void readPage(Api api, Shard shard)
            throws FindingException, IOException, InterruptedException {
        if (shard.iterator.isEmpty()) {
            String request =
                    "{\"StreamArn\":\"%s\",\"ShardId\":\"%s\",\"ShardIteratorType\":\"TRIM_HORIZON\"}"
                            .formatted(arn, shard.id);
            shard.iterator = ask(api, "GetShardIterator", request).get("ShardIterator").text();
        }
        Document page = ask(api, "GetRecords", "{\"ShardIterator\":\"" + shard.iterator + "\"}");
        for (Document record : page.get("Records").elements()) {
            String number = record.get("dynamodb").get("SequenceNumber").text();
            if (BY_VALUE.compare(number, shard.lastSequenceNumber) <= 0) {
                throw new FindingException(
                        "sequence numbers do not rise in %s: %s follows %s"
                                .formatted(shard.id, number, shard.lastSequenceNumber));
            }
            shard.lastSequenceNumber = number;
            Change change = Change.of(record);
            checkers.stream().take(change);
            checkers.expiries().check(change, Instant.now().getEpochSecond());
        }
        shard.iterator = page.get("NextShardIterator").text();
        shard.ended = shard.iterator.isEmpty();
        mayHaveNewShards |= shard.ended; // DescribeStream lists its children by now.
    }

    private static Document ask(Api api, String operation, String body)
            throws FindingException, IOException, InterruptedException {
        NodeClient.Reply reply = api.call(STREAMS + operation, body);
        if (reply.outcome() != Outcome.DONE) {
            throw new IOException(operation + " fails");
        }
        return reply.answer();
    }
}
