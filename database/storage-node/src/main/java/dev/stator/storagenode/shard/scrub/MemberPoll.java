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
 * One request of the scrub to some members. It is retried until all have answered, or time is up.
 */
final class MemberPoll {
    private final ShardContext shard;
    private final ScrubMessage request;
    private final SortedSet<NodeId> unanswered;
    private final SortedMap<NodeId, ScrubMessage> answers = new TreeMap<>();
    private final long endsNanos;
    private long askAtNanos;

    MemberPoll(
            ShardContext shard,
            ScrubMessage request,
            Collection<NodeId> members,
            long timeoutNanos) {
        this.shard = shard;
        this.request = request;
        this.unanswered = new TreeSet<>(members);
        this.endsNanos = shard.nowNanos() + timeoutNanos;
        this.askAtNanos = shard.nowNanos();
    }

    /** Sends the request if that is due, and returns whether the poll is over. */
    boolean advance() {
        if (unanswered.isEmpty() || shard.nowNanos() - endsNanos >= 0) {
            return true;
        }
        if (shard.nowNanos() - askAtNanos >= 0) {
            askAtNanos = shard.nowNanos() + shard.timing().retransmitNanos();
            unanswered.forEach(
                    member -> shard.send(shard.storageOf(member), new Message.Scrub(request)));
        }
        return false;
    }

    /** Takes a message, unless it answers another request. */
    void onAnswer(NodeId member, ScrubMessage answer) {
        boolean fits =
                switch (answer) {
                    case ScrubMessage.DigestFound found ->
                            request instanceof ScrubMessage.DigestWanted wanted
                                    && wanted.ofEachRow() == found.ofEachRow();
                    case ScrubMessage.NoDigest _ -> request instanceof ScrubMessage.DigestWanted;
                    case ScrubMessage.RepairEnded _ -> request instanceof ScrubMessage.RepairWanted;
                    case ScrubMessage.DigestWanted _, ScrubMessage.RepairWanted _ -> false;
                };
        if (fits
                && answer.group().equals(request.group())
                && answer.lsn() == request.lsn()
                && unanswered.remove(member)) {
            answers.put(member, answer);
        }
    }

    SortedMap<NodeId, ScrubMessage> answers() {
        return answers;
    }

    SortedSet<NodeId> unanswered() {
        return unanswered;
    }
}
