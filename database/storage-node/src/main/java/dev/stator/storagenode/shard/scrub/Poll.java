package dev.stator.storagenode.shard.scrub;

import dev.stator.protocol.messages.Message;
import dev.stator.protocol.scrub.ScrubMessage;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.context.ShardContext;
import java.util.Collection;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One question of the scrub to some members. It is repeated until all have answered, or time is up.
 */
final class Poll {
    private final ShardContext shard;
    private final ScrubMessage question;
    private final SortedSet<NodeId> silent;
    private final SortedMap<NodeId, ScrubMessage> answers = new TreeMap<>();
    private final long endsNanos;
    private long askAtNanos;

    Poll(
            ShardContext shard,
            ScrubMessage question,
            Collection<NodeId> members,
            long patienceNanos) {
        this.shard = shard;
        this.question = question;
        this.silent = new TreeSet<>(members);
        this.endsNanos = shard.nowNanos() + patienceNanos;
        this.askAtNanos = shard.nowNanos();
    }

    /** Sends the question if that is due, and returns whether the poll is over. */
    boolean advance() {
        if (silent.isEmpty() || shard.nowNanos() - endsNanos >= 0) {
            return true;
        }
        if (shard.nowNanos() - askAtNanos >= 0) {
            askAtNanos = shard.nowNanos() + shard.timing().retransmitNanos();
            silent.forEach(
                    member -> shard.send(shard.storageOf(member), new Message.Scrub(question)));
        }
        return false;
    }

    /** Takes a message, unless it answers another question. */
    void take(NodeId member, ScrubMessage answer) {
        boolean fits =
                switch (answer) {
                    case ScrubMessage.DigestFound found ->
                            question instanceof ScrubMessage.DigestWanted wanted
                                    && wanted.ofEachRow() == found.ofEachRow();
                    case ScrubMessage.NoDigest _ -> question instanceof ScrubMessage.DigestWanted;
                    case ScrubMessage.RepairEnded _ ->
                            question instanceof ScrubMessage.RepairWanted;
                    case ScrubMessage.DigestWanted _, ScrubMessage.RepairWanted _ -> false;
                };
        if (fits
                && answer.group().equals(question.group())
                && answer.lsn() == question.lsn()
                && silent.remove(member)) {
            answers.put(member, answer);
        }
    }

    SortedMap<NodeId, ScrubMessage> answers() {
        return answers;
    }

    SortedSet<NodeId> silent() {
        return silent;
    }
}
