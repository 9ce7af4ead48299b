package dev.stator.storagenode.shard.log;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.messages.Envelope;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.port.ShardPort;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/** Tracks a shard's records on their way to the WAL, and runs what waits for each to be durable. */
public final class WalWrites {
    private final ShardPort port;
    private final BackPressure backPressure;
    private final ArrayDeque<PendingRecord> pending = new ArrayDeque<>();
    private long synced;

    /** A replica, as the WAL sees it. */
    public interface Writer {
        GroupId id();

        /** Counts one more of the replica's records as durable. */
        void onRecordPersisted();

        /** Acts on the records that have become durable. It is called once for each sync. */
        void afterSync();
    }

    /**
     * One record that is not durable yet.
     *
     * @param replica the record's replica, or null for a tombstone
     */
    private record PendingRecord(
            @Nullable Writer replica,
            @Nullable Runnable then,
            @Nullable Envelope answer,
            long bytes) {}

    public WalWrites(ShardPort port, BackPressure backPressure) {
        this.port = port;
        this.backPressure = backPressure;
    }

    public void append(Writer replica, ReplicaRecord record, long nowNanos) {
        pending.add(
                new PendingRecord(replica, null, null, backPressure.appended(record, nowNanos)));
        port.appendToWal(replica.id(), record);
    }

    /** Appends a record that no replica waits for. */
    public void append(
            GroupId group, ReplicaRecord record, @Nullable Runnable then, long nowNanos) {
        pending.add(new PendingRecord(null, then, null, backPressure.appended(record, nowNanos)));
        port.appendToWal(group, record);
    }

    /** Returns how many records the shard has appended. */
    public long appended() {
        return synced + pending.size();
    }

    /** Sends the answer once all that was written so far is durable. */
    public void answerWhenDurable(Envelope answer) {
        PendingRecord last = pending.pollLast();
        if (last == null) {
            port.send(answer);
        } else if (last.answer() == null) {
            pending.add(new PendingRecord(last.replica(), last.then(), answer, last.bytes()));
        } else {
            pending.add(last); // The caller retries its request; by then the record is durable.
        }
    }

    /**
     * Acts on a sync of the WAL, after which the shard's first {@code records} records are durable.
     */
    public void onSynced(long records) {
        SequencedSet<Writer> touched = new LinkedHashSet<>();
        while (synced < records) {
            synced++;
            PendingRecord record = pending.remove();
            backPressure.synced(record.bytes());
            if (record.replica() != null) {
                record.replica().onRecordPersisted();
                touched.add(record.replica());
            }
            if (record.then() != null) {
                record.then().run();
            }
            if (record.answer() != null) {
                port.send(record.answer());
            }
        }
        for (Writer replica : touched) {
            replica.afterSync();
        }
    }
}
