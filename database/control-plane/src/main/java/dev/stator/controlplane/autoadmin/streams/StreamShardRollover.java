package dev.stator.controlplane.autoadmin.streams;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.StreamRecord;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.IndexMessage.EndStreamShard;
import dev.stator.protocol.messages.IndexMessage.TableDefined;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.protocol.streams.StreamDescriptor;
import dev.stator.protocol.streams.StreamShardSequence;
import dev.stator.replication.GroupId;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes stream shards when they are old, so that new shards succeed them.
 *
 * <pre>
 * OPEN ──old──► ASKED: the partition's leader is asked to write the end into its log
 *                 │ the leader reports where the next shard begins
 *                 ▼
 *               REPORTED: the next shard is written to the table's record
 * </pre>
 *
 * The log decides where a shard ends, so no reader can have passed the end. The record tells
 * readers which shard follows. A reader that reaches the end before the record has it sees an open
 * shard. A partition is only asked to end the shard that the record has as its last, so it is at
 * most one shard ahead of the record, even if messages are lost.
 *
 * <p>If the clock goes back before the report has arrived, the shard is no longer old, and its
 * readers would wait until it is again. So a reader's request also asks the partition for its last
 * shard.
 */
final class StreamShardRollover {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /**
     * A label that no stream has, so the partition ends nothing and only reports its last shard.
     */
    private static final String NO_LABEL = "";

    /** How many partitions are asked at a time; the others follow later. */
    static final int ASKED_MAX = 100;

    /** A partition with this many shards of one stream closes none until its first is forgotten. */
    static final int SHARDS_MAX = 100;

    private static final long CHECK_INTERVAL_MILLIS_MAX = TimeUnit.MINUTES.toMillis(1);

    /**
     * Shards are examined this often per lifetime, so a short lifetime is exceeded by a tenth at
     * most.
     */
    private static final int CHECKS_PER_SHARD = 10;

    private final AdminContext context;
    private final long shardMillis;
    private final long checkIntervalNanos;
    private final PeriodicTableScan scan;
    private final NavigableMap<GroupId, EndingShard> endings = new TreeMap<>();

    /** The partitions that were asked for their last shard, without being asked to end it. */
    private final Map<GroupId, EndingShard> queries = new TreeMap<>();

    /** Whether a record is being changed. */
    private boolean isWriting;

    private long askAtNanos;

    /** A shard that is to end. */
    private static final class EndingShard {
        private final TableId table;
        private final StreamBounds shard;
        private final long askedNanos;

        /** The shard that succeeds it; null until the partition has reported it. */
        private @Nullable StreamBounds next;

        EndingShard(TableId table, StreamBounds shard, long askedNanos) {
            this.askedNanos = askedNanos;
            this.table = table;
            this.shard = shard;
        }
    }

    StreamShardRollover(AdminContext context) {
        this.context = context;
        this.shardMillis = context.periods().streams().shardMillis();
        this.checkIntervalNanos =
                TimeUnit.MILLISECONDS.toNanos(
                        Math.min(CHECK_INTERVAL_MILLIS_MAX, shardMillis / CHECKS_PER_SHARD));
        this.scan = new PeriodicTableScan(context, checkIntervalNanos);
        this.askAtNanos = context.nowNanos();
    }

    /** Called with every tick, once the records are loaded. */
    void advance() {
        long now = context.nowNanos();
        if (context.records().level() >= FeatureLevel.NODES_JOIN) {
            endings.values()
                    .removeIf(ending ->
                            ending.next == null && now - ending.askedNanos >= checkIntervalNanos);
            queries.values().removeIf(query -> now - query.askedNanos >= RETRY_NANOS);
            scan.advance(this::findOld);
        }
        if (askAtNanos - now <= 0 && !endings.isEmpty()) {
            askAtNanos = now + RETRY_NANOS;
            endings.forEach(this::ask);
        }
    }

    /** Returns false if the table may have more old shards than could be asked for now. */
    private boolean findOld(TableRecord record) {
        StreamRecord stream = record.latestStream();
        if (stream == null
                || !stream.settings().enabled()
                || record.status() == TableStatus.DELETING) {
            return true;
        }
        for (int i = 0; i < stream.bounds().size() && endings.size() < ASKED_MAX; i++) {
            StreamShardSequence sequence = stream.bounds().get(i);
            boolean isOld = context.wallMillis() - sequence.last().atMillis() >= shardMillis;
            if (isOld && sequence.openings().size() < SHARDS_MAX) {
                GroupId group = new GroupId(record.table().partitions().get(i).groupId());
                StreamBounds shard =
                        new StreamBounds(
                                stream.label(), sequence.last().sinceLsn(), StreamBounds.OPEN);
                endings.putIfAbsent(group, new EndingShard(record.id(), shard, context.nowNanos()));
            }
        }
        return endings.size() < ASKED_MAX;
    }

    private void ask(GroupId group, EndingShard ending) {
        if (ending.next == null) {
            send(group, ending.shard.label(), ending.shard.sinceLsn());
        }
    }

    /** Asks a partition of an enabled stream whether it is a shard ahead of the record. */
    void query(StreamDescriptor stream, GroupId group) {
        if (context.records().level() < FeatureLevel.NODES_JOIN
                || !stream.stream().enabled()
                || queries.size() >= ASKED_MAX
                || queries.containsKey(group)
                || endings.containsKey(group)) {
            return;
        }
        stream.find(group.value())
                .ifPresent(part -> {
                    StreamBounds shard =
                            new StreamBounds(
                                    stream.stream().label(),
                                    part.shards().last().sinceLsn(),
                                    StreamBounds.OPEN);
                    queries.put(
                            group, new EndingShard(stream.table().id(), shard, context.nowNanos()));
                    send(group, NO_LABEL, 0);
                });
    }

    private void send(GroupId group, String label, long sinceLsn) {
        context.routes()
                .find(group)
                .ifPresent(route ->
                        context.send(
                                Address.storage(route.leader()),
                                new EndStreamShard(context.newCallId(), group, label, sinceLsn)));
    }

    /** Handles a partition's report of its last stream shard. */
    void defined(TableDefined answer) {
        EndingShard ending = endings.getOrDefault(answer.group(), queries.get(answer.group()));
        if (ending == null) {
            return;
        }
        answer.stream()
                .filter(last -> last.label().equals(ending.shard.label()))
                .filter(last -> last.sinceLsn() > ending.shard.sinceLsn())
                .ifPresent(last -> {
                    ending.next = last;
                    endings.put(answer.group(), ending);
                    queries.remove(answer.group());
                    recordShards();
                });
    }

    /** Writes the reported shards to the records of their tables, one table after the other. */
    private void recordShards() {
        Optional<TableId> next =
                endings.values().stream()
                        .filter(ending -> ending.next != null)
                        .map(ending -> ending.table)
                        .findFirst();
        if (isWriting || next.isEmpty()) {
            return;
        }
        isWriting = true;
        NavigableMap<GroupId, StreamBounds> recorded = reportedShards(next.get());
        context.change(
                next.get(),
                record -> {
                    recorded.putAll(
                            reportedShards(
                                    record.id())); // More may have arrived while the task waited.
                    return record.withShards(recorded, context.wallMillis());
                },
                () -> {
                    isWriting = false;
                    recorded.keySet().forEach(endings::remove);
                    recordShards();
                });
    }

    private NavigableMap<GroupId, StreamBounds> reportedShards(TableId table) {
        NavigableMap<GroupId, StreamBounds> reported = new TreeMap<>();
        endings.forEach((group, ending) -> {
            StreamBounds next = ending.next;
            if (next != null && ending.table.equals(table)) {
                reported.put(group, next);
            }
        });
        return reported;
    }
}
