package dev.stator.storagenode.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.partitions.SnapshotCursor;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.Limits;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.hosting.HostedReplicas;
import dev.stator.storagenode.shard.port.ShardSetup;
import dev.stator.storagenode.shard.replica.Backlogs;
import dev.stator.storagenode.shard.report.ShardReporter;
import dev.stator.storagenode.shard.snapshot.Snapshots;
import dev.stator.storagenode.shard.split.KeyOwnership;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A shard of node A, with effects that a test looks at, and what tests of shards have in common.
 */
public abstract class ShardFixture {
    public static final NodeId A = new NodeId(0xA, 1);
    public static final NodeId B = new NodeId(0xB, 2);
    public static final NodeId C = new NodeId(0xC, 3);
    public static final GroupId GROUP = new GroupId(7);
    public static final GroupId OTHER_GROUP = new GroupId(8);
    public static final byte[] STATE = ShardEffects.STATE;

    public final ShardEffects effects = new ShardEffects();
    public final StorageShard shard =
            new StorageShard(
                    new ShardSetup(A, List.of(A, B, C), 0, 1, Timing.DEFAULT, Limits.DEFAULT, 0, 0),
                    effects,
                    0);

    public static ReplicaDescriptor replica(NodeId... nodes) {
        List<Member> members = new ArrayList<>();
        for (NodeId node : nodes) {
            members.add(new Member(node, Member.Role.STORAGE));
        }
        return new ReplicaDescriptor(GROUP, 1, KeyRange.ALL, members);
    }

    public ShardContext context() {
        return shard.parts().shard;
    }

    public HostedReplicas replicas() {
        return shard.parts().replicas;
    }

    public KeyOwnership ownership() {
        return shard.parts().ownership;
    }

    public Snapshots snapshots() {
        return shard.parts().snapshots;
    }

    public ShardReporter reports() {
        return shard.parts().reports;
    }

    public Backlogs backlogs() {
        return shard.parts().backlogs();
    }

    public void deliver(NodeId from, Message message) {
        shard.onMessage(new Envelope(Address.storage(from), Address.storage(A), message), 0);
    }

    /** The replica of a group gives its items up, as for the first chunk of a snapshot. */
    public void loseItems(GroupId group) {
        replicas().member(group).orElseThrow().storage().discardForSnapshot(Long.MAX_VALUE);
    }

    /** What the shard has sent to the node, and forgets all. */
    public List<GroupMessage> takeSentTo(NodeId node) {
        List<GroupMessage> taken = new ArrayList<>();
        for (Envelope envelope : effects.sent) {
            if (envelope.to().node().equals(node)
                    && envelope.message() instanceof Message.Replication(var _, var message)) {
                taken.add(message);
            }
        }
        effects.sent.clear();
        return taken;
    }

    /** Leads the group, with the promise of B, and offers C a snapshot. */
    public ShardEffects.ScriptedView sendSnapshot() {
        shard.start(Map.of(), 0);
        shard.host(replica(A, B, C));
        return leadAndSendSnapshot();
    }

    /** The same where the replica is there already. */
    ShardEffects.ScriptedView leadAndSendSnapshot() {
        var behind = new GroupMessage.Behind(lead(), GroupMessage.Behind.NO_LOG, 0);
        deliver(C, new Message.Replication(GROUP, behind));
        acceptOffers();
        return effects.views.getFirst();
    }

    /** Asks for each snapshot that the shard has offered, from its start. */
    public void acceptOffers() {
        for (Envelope envelope : List.copyOf(effects.sent)) {
            if (envelope.message() instanceof SnapshotMessage.SnapshotOffer offer) {
                effects.sent.remove(envelope);
                deliver(
                        envelope.to().node(),
                        new SnapshotMessage.SnapshotWanted(
                                GROUP, offer.snapshotId(), SnapshotCursor.START));
            }
        }
    }

    /** Comes to lead the group, with the promise of B. */
    public Ballot lead() {
        long now = 0;
        while (!shard.status(now).getFirst().leads()) {
            assertThat(now).as("time without success").isLessThan(TimeUnit.MINUTES.toNanos(1));
            now += Timing.DEFAULT.staggerNanos();
            shard.onTick(now);
            for (GroupMessage message : takeSentTo(B)) {
                if (message instanceof GroupMessage.PreVote) {
                    answer(new GroupMessage.PreVoteAnswer(Ballot.NONE, false), now);
                } else if (message instanceof GroupMessage.Prepare prepare) {
                    answer(new GroupMessage.Promise(prepare.ballot(), 0, Ballot.NONE, 0), now);
                }
                shard.onLogSynced(effects.records, now);
            }
        }
        return shard.status(now).getFirst().leaderBallot();
    }

    public void answer(GroupMessage message, long now) {
        shard.onMessage(
                new Envelope(
                        Address.storage(B),
                        Address.storage(A),
                        new Message.Replication(GROUP, message)),
                now);
    }
}
