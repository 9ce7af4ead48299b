package dev.stator.storagenode.shard.recovery;

import static dev.stator.storagenode.shard.ShardFixture.A;
import static dev.stator.storagenode.shard.ShardFixture.B;
import static dev.stator.storagenode.shard.ShardFixture.C;
import static dev.stator.storagenode.shard.ShardFixture.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.EncodedCommand;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.Limits;
import dev.stator.replication.LogEntry;
import dev.stator.replication.Member;
import dev.stator.replication.RecoveredReplica;
import dev.stator.storagenode.shard.ShardEffects;
import dev.stator.storagenode.shard.ShardFixture;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A WAL that holds more than the heap is replayed, and loses only what the files have. */
class ReplayBoundTest {
    private static final long BOUND_BYTES = 10_000;
    private static final Ballot FIRST = new Ballot(1, B);
    private static final Ballot SECOND = new Ballot(2, C);
    private static final byte[] PLAIN = CommandCodec.encode(new Command.Changes(List.of()));
    private static final byte[] STREAMED =
            CommandCodec.encode(
                    new Command.TrackedChange(
                            EncodedCommand.of(PLAIN),
                            Optional.of(new Command.StreamRecord(Optional.empty(), false)),
                            Command.ExpiryMove.NONE));

    private final LoggedReplicas logged =
            new LoggedReplicas(
                    new ShardEffects(), new Limits(1, 1, 1, 1, 1, 1, BOUND_BYTES / 2, 1));

    private RecoveredReplica begin(ReplicaDescriptor replica, long appliedLsn, long keptLsn) {
        logged.filesEndAt(
                Map.of(GROUP.value(), new StorePosition(appliedLsn, ShardFixture.STATE)),
                Map.of(GROUP.value(), keptLsn));
        var empty = new GroupRecord.Checkpoint(FIRST, 0, Ballot.NONE, List.of());
        logged.replay(GROUP, new ReplicaRecord.Hosted(replica, empty));
        return logged.replicas().iterator().next().durable();
    }

    private RecoveredReplica begin(long appliedLsn, long keptLsn) {
        return begin(ShardFixture.replica(A, B, C), appliedLsn, keptLsn);
    }

    private void replay(long fromLsn, long toLsn, Ballot ballot, byte[] payload) {
        for (long lsn = fromLsn; lsn <= toLsn; lsn++) {
            LogEntry entry = new LogEntry(lsn, ballot, LogEntry.Kind.COMMAND, payload);
            logged.replay(
                    GROUP, new ReplicaRecord.Progress(new GroupRecord.Appended(List.of(entry))));
        }
    }

    @Test
    void theLogStaysWithinTheBoundAndKeepsItsNewestEntries() {
        RecoveredReplica log = begin(5_000, 0);
        for (long lsn = 1; lsn <= 5_000; lsn++) {
            replay(lsn, lsn, FIRST, PLAIN);
            assertThat(log.sizeBytes()).isLessThanOrEqualTo(BOUND_BYTES);
        }
        assertThat(log.lastLsn()).isEqualTo(5_000);
        assertThat(log.sizeBytes()).isGreaterThan(BOUND_BYTES / 2);
    }

    @Test
    void aLogWithinTheBoundIsNotCut() {
        RecoveredReplica log = begin(100, 0);
        replay(1, 100, FIRST, PLAIN);
        assertThat(log.baseLsn()).isZero();
    }

    @Test
    void theLastEntryOfTheStoreAndAllAboveItStay() {
        RecoveredReplica log = begin(1_000, 0);
        replay(1, 5_000, FIRST, PLAIN);
        assertThat(log.baseLsn()).isEqualTo(999);
    }

    @Test
    void whatAStreamTellsOfStaysUnlessTheChangeLogHasIt() {
        RecoveredReplica log = begin(5_000, 700);
        replay(1, 700, FIRST, STREAMED);
        replay(701, 900, FIRST, PLAIN);
        replay(901, 5_000, FIRST, STREAMED);
        assertThat(log.baseLsn()).isEqualTo(900);
    }

    @Test
    void nothingIsCutBesideALogReplica() {
        ReplicaDescriptor usual = ShardFixture.replica(A, B, C);
        List<Member> members =
                List.of(
                        new Member(A, Member.Role.STORAGE),
                        new Member(B, Member.Role.STORAGE),
                        new Member(C, Member.Role.LOG));
        RecoveredReplica log = begin(usual.withMembers(members), 5_000, 0);
        replay(1, 5_000, FIRST, PLAIN);
        assertThat(log.baseLsn()).isZero();
    }

    @Test
    void aLaterLeaderReplacesEntriesThatWereCut() {
        RecoveredReplica log = begin(5_000, 0);
        replay(1, 1_000, FIRST, PLAIN);
        assertThat(log.baseLsn()).isGreaterThan(500);

        replay(300, 310, SECOND, PLAIN);

        assertThat(log.baseLsn()).isEqualTo(299);
        assertThat(log.entries(0, Long.MAX_VALUE))
                .hasSize(11)
                .allMatch(e -> e.ballot().equals(SECOND));
    }
}
