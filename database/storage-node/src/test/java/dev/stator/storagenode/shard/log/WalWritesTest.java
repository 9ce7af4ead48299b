package dev.stator.storagenode.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.Limits;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.shard.ShardFixture;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WalWritesTest extends ShardFixture {
    private final BackPressure backPressure = context().backPressure();
    private final WalWrites walWrites = new WalWrites(effects, backPressure);
    private final List<String> durable = new ArrayList<>();

    private static ReplicaRecord record(long bytes) {
        LogEntry entry = new LogEntry(1, Ballot.NONE, LogEntry.Kind.COMMAND, new byte[(int) bytes]);
        return new ReplicaRecord.Progress(new GroupRecord.Appended(List.of(entry)));
    }

    private void append(String name, long bytes) {
        walWrites.append(GROUP, record(bytes), () -> durable.add(name), 0);
    }

    private static Envelope answer(long callId) {
        return new Envelope(
                Address.storage(A), Address.admin(B), new Message.ReplicaHosted(callId, GROUP));
    }

    @Test
    void answersThatWaitForARecordLeaveItItsPlace() {
        append("first", 0);
        append("second", 0);
        walWrites.answerWhenDurable(answer(1));
        walWrites.answerWhenDurable(answer(2));
        append("third", 0);

        walWrites.onSynced(1);
        assertThat(effects.sent).isEmpty();

        walWrites.onSynced(2);
        assertThat(effects.sent).startsWith(answer(1));
        assertThat(durable).containsExactly("first", "second");
    }

    @Test
    void aRecordThatAnAnswerWaitsForGivesItsCapacityBack() {
        append("large", Limits.DEFAULT.unsyncedBytes());
        walWrites.answerWhenDurable(answer(1));
        assertThat(backPressure.walHasCapacity()).isFalse();

        walWrites.onSynced(1);

        assertThat(backPressure.walHasCapacity()).isTrue();
    }

    @Test
    void theWalIsFullFromWhenItFillsUntilItHasCapacityAgain() {
        append("small", 0);
        assertThat(backPressure.walFullNanos(9)).isZero();

        walWrites.append(GROUP, record(Limits.DEFAULT.unsyncedBytes()), null, 5);
        walWrites.append(GROUP, record(0), null, 7);
        assertThat(backPressure.walFullNanos(9)).isEqualTo(4);
        assertThat(backPressure.acceptsProposals()).isFalse();

        walWrites.onSynced(3);
        assertThat(backPressure.walFullNanos(9)).isZero();
    }

    @Test
    void aSharedSyncTellsEachReplicaOnlyOfItsOwnRecordsInIt() {
        WalWrites.Writer one = new CountingWriter(GROUP);
        WalWrites.Writer other = new CountingWriter(OTHER_GROUP);
        List.of(one, other, one, other, one).forEach(it -> walWrites.append(it, record(0), 0));

        walWrites.onSynced(3);
        assertThat(durable).containsExactly("2 of 7", "1 of 8");

        durable.clear();
        walWrites.onSynced(3);
        walWrites.onSynced(4);
        assertThat(durable).containsExactly("2 of 8");
    }

    private final class CountingWriter implements WalWrites.Writer {
        private final GroupId id;
        private int persisted;

        CountingWriter(GroupId id) {
            this.id = id;
        }

        @Override
        public GroupId id() {
            return id;
        }

        @Override
        public void onRecordPersisted() {
            persisted++;
        }

        @Override
        public void afterSync() {
            durable.add(persisted + " of " + id.value());
        }
    }
}
