package dev.stator.storagenode.shard.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.messages.MembershipMessage;
import dev.stator.storagenode.shard.ServingFixture;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a leader that serves does when its members change. */
class ServingLeaderTest extends ServingFixture {
    private static final long SECOND_NANOS = 1_000_000_000L;

    @Test
    void aChangeOfMembersIsNoNewLeadership() {
        long before = lastLsn();
        deliver(B, new MembershipMessage.ChangeMembers(GROUP, replica(A, C, B).members()));
        holdAll(B, C);
        assertThat(lastLsn()).isGreaterThan(before);
        put();
        holdAll(B, C);
        assertThat(effects.served).isEqualTo(List.of(true));
    }

    @Test
    void itsWritesSetTheRateOfCopies() {
        for (int i = 0; i < SnapshotPacer.BUSY_EVENTS; i++) {
            put();
            holdAll(B, C);
        }
        SnapshotPacer pacer = snapshots().pacer();
        pacer.spendOnSending(SendingRate.BYTES_PER_SECOND_MIN, 0);
        assertThat(pacer.allows(SECOND_NANOS / 2)).isTrue();
        assertThat(pacer.allowsSending(SECOND_NANOS / 2)).isFalse();
        assertThat(pacer.allowsSending(SECOND_NANOS)).isTrue();
    }
}
