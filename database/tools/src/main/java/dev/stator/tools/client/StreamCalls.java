package dev.stator.tools.client;

import dev.stator.interchange.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The operations of DynamoDB Streams, for one stream. The caller decides what is retried.
 *
 * @param <F> the exception of one failed call
 * @param <E> the exception that ends the reading
 */
public record StreamCalls<F extends Exception, E extends Exception>(
        Caller<F, E> caller, String streamArn) {
    private static final String STREAMS = "DynamoDBStreams_20120810.";

    public interface Caller<F extends Exception, E extends Exception> {
        Json call(String operation, String body) throws F, E, InterruptedException;
    }

    /**
     * A stream shard.
     *
     * @param parentId empty where it has no parent
     * @param firstNumber its StartingSequenceNumber; empty if the server gives none
     * @param isClosed whether it has an EndingSequenceNumber. dynoxide gives one to open shards too
     */
    public record Shard(String id, String parentId, String firstNumber, boolean isClosed) {}

    /** The stream with all its shards. */
    public record Description(String status, List<Shard> shards) {
        /** Returns the ids of the shards that have a child, and so get no more records. */
        public Set<String> parents() {
            return shards.stream()
                    .map(Shard::parentId)
                    .filter(id -> !id.isEmpty())
                    .collect(Collectors.toSet());
        }
    }

    /**
     * A page of records.
     *
     * @param nextIterator empty at the end of the shard
     */
    public record RecordPage(List<Json> records, String nextIterator) {}

    public Description describe() throws F, E, InterruptedException {
        List<Shard> shards = new ArrayList<>();
        String status = "";
        String last = "";
        do {
            Json page =
                    call(
                                    "DescribeStream",
                                    Map.of("StreamArn", streamArn, "ExclusiveStartShardId", last))
                            .member("StreamDescription");
            for (Json shard : page.member("Shards").list()) {
                shards.add(
                        new Shard(
                                shard.member("ShardId").text(),
                                shard.member("ParentShardId").text(),
                                shard.at("/SequenceNumberRange/StartingSequenceNumber").text(),
                                shard.at("/SequenceNumberRange/EndingSequenceNumber").isPresent()));
            }
            // The status is taken from the first page: that of a later page may be newer than the
            // shards before it.
            status = last.isEmpty() ? page.member("StreamStatus").text() : status;
            last = page.member("LastEvaluatedShardId").text();
        } while (!last.isEmpty());
        return new Description(status, shards);
    }

    /**
     * Returns an iterator.
     *
     * @param sequenceNumber empty where the type takes none
     */
    public String iterator(String shardId, String type, String sequenceNumber)
            throws F, E, InterruptedException {
        Map<String, String> request =
                Map.of(
                        "StreamArn",
                        streamArn,
                        "ShardId",
                        shardId,
                        "ShardIteratorType",
                        type,
                        "SequenceNumber",
                        sequenceNumber);
        return call("GetShardIterator", request).member("ShardIterator").text();
    }

    public RecordPage records(String iterator) throws F, E, InterruptedException {
        Json page = call("GetRecords", Map.of("ShardIterator", iterator));
        return new RecordPage(
                page.member("Records").list(), page.member("NextShardIterator").text());
    }

    public static String sequenceNumber(Json record) {
        return record.at("/dynamodb/SequenceNumber").text();
    }

    /** Leaves empty members out. */
    private Json call(String operation, Map<String, String> request)
            throws F, E, InterruptedException {
        List<Json.Member> members =
                request.entrySet().stream()
                        .filter(member -> !member.getValue().isEmpty())
                        .map(member ->
                                new Json.Member(member.getKey(), new Json.Text(member.getValue())))
                        .toList();
        return caller.call(STREAMS + operation, new Json.Obj(members).serialize());
    }
}
