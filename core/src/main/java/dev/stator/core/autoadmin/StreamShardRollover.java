package dev.stator.core.autoadmin;

import dev.stator.core.wire.Address;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.IndexMessage.EndShard;
import dev.stator.core.wire.IndexMessage.TableDefined;
import dev.stator.core.wire.ShardLine;
import dev.stator.core.wire.StreamBounds;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.replication.GroupId;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Ends the shards of streams once they are old, so that others go on from them.
 *
 * <pre>
 * OPEN ──old──► ASKED: the leader of the partition is to put the end into its log
 *                 │ it tells where the next shard begins
 *                 ▼
 *               TOLD: that goes into the record of the table
 * </pre>
 *
 * The log says where a shard ends, so that no reader can have got beyond; the record says it to
 * whoever looks for the next shard. A reader that is at the end before the record has it is told of
 * no end yet. A partition is asked to end the shard that the record has as its last one: so it is
 * one shard ahead of the record at most, whatever is lost on the way.
 */
final class StreamShardRollover {
    private static final long ASK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Partitions that are asked at a time; the others have their turn afterwards. */
    static final int ASKED_MAX = 100;

    /** A partition with so many shards of one stream ends none before the first is forgotten. */
    static final int SHARDS_MAX = 100;

    private static final long LOOK_EVERY_MILLIS_MAX = TimeUnit.MINUTES.toMillis(1);

    /** Shards that are to live for a short time may become so much older, as a part of it. */
    private static final int LOOKS_PER_SHARD = 10;

    private final AdminContext context;
    private final long shardMillis;
    private final NavigableMap<GroupId, Ending> endings = new TreeMap<>();

    /** Whether a record is being changed. */
    private boolean noting;

    private long lookAtNanos;
    private long askAtNanos;

    /** A shard that is to end. */
    private static final class Ending {
        private final TableId table;
        private final StreamBounds shard;

        /** The one that goes on from it; null until the partition has told. */
        private @Nullable StreamBounds next;

        Ending(TableId table, StreamBounds shard) {
            this.table = table;
            this.shard = shard;
        }
    }

    StreamShardRollover(AdminContext context) {
        this.context = context;
        this.shardMillis = context.periods().streams().shardMillis();
        this.lookAtNanos = context.nowNanos();
        this.askAtNanos = context.nowNanos();
    }

    /** To be called with every tick, once all tables are known. */
    void advance() {
        long now = context.nowNanos();
        if (lookAtNanos - now <= 0 && context.records().level() >= FeatureLevel.NODES_JOIN) {
            long everyMillis = Math.min(LOOK_EVERY_MILLIS_MAX, shardMillis / LOOKS_PER_SHARD);
            lookAtNanos = now + TimeUnit.MILLISECONDS.toNanos(everyMillis);
            endings.values().removeIf(ending -> ending.next == null);
            context.tables().all().forEach(this::findOld);
        }
        if (askAtNanos - now <= 0 && !endings.isEmpty()) {
            askAtNanos = now + ASK_AGAIN_NANOS;
            endings.forEach(this::ask);
        }
    }

    private void findOld(TableRecord record) {
        StreamRecord stream = record.latestStream();
        if (stream == null
                || !stream.settings().enabled()
                || record.status() == TableStatus.DELETING) {
            return;
        }
        for (int i = 0; i < stream.bounds().size() && endings.size() < ASKED_MAX; i++) {
            ShardLine line = stream.bounds().get(i);
            boolean isOld = context.wallMillis() - line.last().atMillis() >= shardMillis;
            if (isOld && line.openings().size() < SHARDS_MAX) {
                GroupId group = new GroupId(record.table().partitions().get(i).groupId());
                StreamBounds shard =
                        new StreamBounds(stream.label(), line.last().sinceLsn(), StreamBounds.OPEN);
                endings.putIfAbsent(group, new Ending(record.id(), shard));
            }
        }
    }

    private void ask(GroupId group, Ending ending) {
        if (ending.next != null) {
            return;
        }
        context.routes()
                .find(group)
                .ifPresent(route ->
                        context.send(
                                Address.storage(route.leader()),
                                new EndShard(
                                        context.newCallId(),
                                        group,
                                        ending.shard.label(),
                                        ending.shard.sinceLsn())));
    }

    /** A partition has told of the last shard of its table's stream. */
    void defined(TableDefined answer) {
        Ending ending = endings.get(answer.group());
        if (ending == null) {
            return;
        }
        answer.stream()
                .filter(last -> last.label().equals(ending.shard.label()))
                .filter(last -> last.sinceLsn() > ending.shard.sinceLsn())
                .ifPresent(last -> {
                    ending.next = last;
                    note();
                });
    }

    /** Puts what partitions have told into the records of their tables, one after the other. */
    private void note() {
        Optional<TableId> next =
                endings.values().stream()
                        .filter(ending -> ending.next != null)
                        .map(ending -> ending.table)
                        .findFirst();
        if (noting || next.isEmpty()) {
            return;
        }
        noting = true;
        NavigableMap<GroupId, StreamBounds> noted = toldOf(next.get());
        context.change(
                next.get(),
                record -> {
                    noted.putAll(toldOf(record.id())); // What came while others had their turn.
                    return record.withShards(noted, context.wallMillis());
                },
                () -> {
                    noting = false;
                    noted.keySet().forEach(endings::remove);
                    note();
                });
    }

    private NavigableMap<GroupId, StreamBounds> toldOf(TableId table) {
        NavigableMap<GroupId, StreamBounds> told = new TreeMap<>();
        endings.forEach((group, ending) -> {
            StreamBounds next = ending.next;
            if (next != null && ending.table.equals(table)) {
                told.put(group, next);
            }
        });
        return told;
    }
}
