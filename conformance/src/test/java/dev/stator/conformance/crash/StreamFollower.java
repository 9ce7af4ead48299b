package dev.stator.conformance.crash;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.Shard;
import software.amazon.awssdk.services.dynamodb.model.ShardIteratorType;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/**
 * Reads a stream from its start on, as its records come. It never asks for a shard's iterator a
 * second time, so each node has to take the iterators of the others. Any failure but "try again"
 * ends it.
 */
final class StreamFollower implements AutoCloseable {
    private static final long POLL_MILLIS = 1_000;

    private final DynamoDbStreamsClient streams;
    private final String arn;
    private final Set<String> knownShards = new HashSet<>();
    private final Map<String, String> iteratorsByShard = new LinkedHashMap<>();
    private final Queue<String> keys = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> polling;

    /** The follower closes the client. */
    StreamFollower(DynamoDbStreamsClient streams, String arn) {
        this.streams = streams;
        this.arn = arn;
        polling = thread.scheduleWithFixedDelay(this::poll, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** The control plane has no leader for a moment whenever its node restarts. */
    private void poll() {
        try {
            readOn();
        } catch (DynamoDbException e) {
            if (e.statusCode() != 503) {
                throw e;
            }
        }
    }

    private void readOn() {
        for (Shard shard :
                streams.describeStream(it -> it.streamArn(arn)).streamDescription().shards()) {
            if (!knownShards.contains(shard.shardId())) {
                iteratorsByShard.put(shard.shardId(), oldestOf(shard));
                knownShards.add(shard.shardId());
            }
        }
        for (String shard : List.copyOf(iteratorsByShard.keySet())) {
            var page = streams.getRecords(it -> it.shardIterator(iteratorsByShard.get(shard)));
            page.records()
                    .forEach(record ->
                            record.dynamodb().keys().values().forEach(key -> keys.add(key.s())));
            if (page.nextShardIterator() == null) {
                iteratorsByShard.remove(shard);
            } else {
                iteratorsByShard.put(shard, page.nextShardIterator());
            }
        }
    }

    private String oldestOf(Shard shard) {
        return streams.getShardIterator(it ->
                        it.streamArn(arn)
                                .shardId(shard.shardId())
                                .shardIteratorType(ShardIteratorType.TRIM_HORIZON))
                .shardIterator();
    }

    /** Returns the key of each record that was read, sorted. Throws if a call has failed. */
    List<String> keys() {
        if (polling.isDone()) {
            throw new IllegalStateException("the stream could not be read", polling.exceptionNow());
        }
        return keys.stream().sorted().toList();
    }

    @Override
    public void close() {
        thread.close();
        streams.close();
    }
}
