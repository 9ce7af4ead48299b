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
public final class LogTickets {
    private final ShardPort port;
    private final Intake intake;
    private final ArrayDeque<Ticket> tickets = new ArrayDeque<>();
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
    private record Ticket(
            @Nullable Writer replica,
            @Nullable Runnable then,
            @Nullable Envelope answer,
            long bytes) {}

    public LogTickets(ShardPort port, Intake intake) {
        this.port = port;
        this.intake = intake;
    }

    public void append(Writer replica, ReplicaRecord record, long nowNanos) {
        tickets.add(new Ticket(replica, null, null, intake.appended(record, nowNanos)));
        port.appendLog(replica.id(), record);
    }

    /** Appends a record that no replica waits for. */
    public void append(
            GroupId group, ReplicaRecord record, @Nullable Runnable then, long nowNanos) {
        tickets.add(new Ticket(null, then, null, intake.appended(record, nowNanos)));
        port.appendLog(group, record);
    }

    /** Sends the answer once all that was written so far is durable. */
    public void answerWhenDurable(Envelope answer) {
        Ticket last = tickets.pollLast();
        if (last == null) {
            port.send(answer);
        } else if (last.answer() == null) {
            tickets.add(new Ticket(last.replica(), last.then(), answer, last.bytes()));
        } else {
            tickets.add(last); // The caller repeats its request; by then the record is durable.
        }
    }

    /**
     * Acts on a sync of the WAL, after which the shard's first {@code records} records are durable.
     */
    public void onSynced(long records) {
        SequencedSet<Writer> touched = new LinkedHashSet<>();
        while (synced < records) {
            synced++;
            Ticket ticket = tickets.remove();
            intake.synced(ticket.bytes());
            if (ticket.replica() != null) {
                ticket.replica().onRecordPersisted();
                touched.add(ticket.replica());
            }
            if (ticket.then() != null) {
                ticket.then().run();
            }
            if (ticket.answer() != null) {
                port.send(ticket.answer());
            }
        }
        for (Writer replica : touched) {
            replica.afterSync();
        }
    }
}
