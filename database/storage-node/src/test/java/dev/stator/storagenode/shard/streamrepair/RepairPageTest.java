package dev.stator.storagenode.shard.streamrepair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.messages.StreamRepairMessage.RecordsFound;
import dev.stator.protocol.messages.StreamRepairMessage.RecordsWanted;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.shard.port.ShardPort;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node is asked for the entries above 10 and up to 20 that were written from 1,000 ms on. */
class RepairPageTest {
    private static final long NO_REPLICA = -1;
    private static final long NOW = 1_050;

    private final RepairPage page =
            new RepairPage(new RecordsWanted(1, new GroupId(2), 10, 20, 1_000), 1_000, 100);

    private boolean offer(long lsn, long millis) {
        return page.collect(
                new LogEntry(lsn, Ballot.NONE, LogEntry.Kind.COMMAND, new byte[400]), millis);
    }

    private static void check(RecordsFound found, long afterLsn, List<Long> lsns, long readToLsn) {
        assertThat(found.afterLsn()).isEqualTo(afterLsn);
        assertThat(found.entries()).map(each -> each.entry().lsn()).isEqualTo(lsns);
        assertThat(found.readToLsn()).isEqualTo(readToLsn);
    }

    @Test
    void expiredEntriesAreLeftOutAndALaterOneClosesTheGapWithoutItsContent() {
        offer(12, 999);
        offer(14, 1_000);
        assertThat(offer(25, 1_001)).isFalse();
        RecordsFound found = page.answer(0, NO_REPLICA, NOW);
        check(found, 12, List.of(14L, 20L), 20);
        assertThat(found.entries().getLast().entry().payload()).isEmpty();
    }

    @Test
    void aPageEndsWithItsSizeEvenIfAllHasExpired() {
        assertThat(List.of(offer(11, 1), offer(12, 1), offer(13, 1)))
                .containsExactly(true, true, false);
        check(page.answer(0, 30, NOW), 13, List.of(), 13);
    }

    @Test
    void aPageHasEntriesOfOneAge() {
        offer(12, 1_000);
        assertThat(offer(14, 1_101)).isFalse();
        check(page.answer(11, 30, NOW), 11, List.of(12L), 12);
    }

    @Test
    void onlyAReplicaKnowsThatNothingFollowsTheLastEntry() {
        offer(12, 1_000);
        check(page.answer(0, NO_REPLICA, NOW), 10, List.of(12L), 12);
        check(page.answer(0, 17, NOW), 10, List.of(12L, 17L), 17);
    }

    @Test
    void nothingIsClaimedBeyondAGap() {
        offer(12, 1_000);
        page.endsAt(12);
        check(page.answer(0, 30, NOW), 10, List.of(12L), 12);
    }

    @Test
    void aReplicaThatIsBehindCannotTellYet() {
        check(page.answer(0, 8, NOW), 10, List.of(), 10);
        check(page.answer(ShardPort.NOT_IN_CHANGE_LOG, NO_REPLICA, NOW), 20, List.of(), 20);
    }
}
