package dev.stator.storagenode.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.messages.MembershipMessage;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.Ballot;
import dev.stator.replication.Configuration;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.Limits;
import dev.stator.replication.Member;
import dev.stator.replication.Timing;
import dev.stator.storagenode.shard.port.ShardSetup;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A replica that comes to a group and gets its log, and no items. */
class LogReplicaStartTest extends ShardFixture {
    private static final Ballot LED = new Ballot(1, B);
    private static final List<Member> MEMBERS =
            List.of(
                    new Member(B, Member.Role.STORAGE),
                    new Member(A, Member.Role.LOG),
                    new Member(C, Member.Role.ABSENT));

    private void startLog() {
        shard.start(Map.of(), 0);
        deliver(B, new MembershipMessage.JoinGroup(replica(B, C)));
        deliver(B, said(new GroupMessage.Accept(LED, 20, LED, List.of(), 20, 0, 1)));
        deliver(
                B,
                said(
                        new GroupMessage.LogStart(
                                LED, 20, LED, new Configuration(9, LED, MEMBERS, List.of()))));
    }

    private static Message said(GroupMessage message) {
        return new Message.Replication(GROUP, message);
    }

    /** No store has them, and the entry that names them may be cut. */
    @Test
    void itKnowsTheMembersAfterARestart() {
        startLog();
        StorageShard next =
                new StorageShard(
                        new ShardSetup(
                                A, List.of(A, B, C), 0, 2, Timing.DEFAULT, Limits.DEFAULT, 0, 0),
                        new ShardEffects(),
                        0);
        for (ReplicaRecord record : effects.logged) {
            next.logged().recover(GROUP, ReplicaRecordCodec.encode(record));
        }
        next.start(Map.of(GROUP.value(), StorePosition.NO_STORE), 0);
        ReplicaStatus status = next.status(0).getFirst();
        assertThat(status.configuration().members()).isEqualTo(MEMBERS);
        assertThat(status.committedLsn()).isEqualTo(20);
    }

    @Test
    void itsStoreIsVoid() {
        startLog();
        assertThat(effects.batches.getLast().appliedLsn()).isZero();
        assertThat(effects.batches.getLast().state()).isEqualTo(StorePosition.NO_STORE.state());
        assertThat(shard.status(0)).singleElement().matches(status -> !status.hasItems());
    }
}
