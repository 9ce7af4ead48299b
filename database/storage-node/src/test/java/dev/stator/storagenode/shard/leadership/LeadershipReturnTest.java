package dev.stator.storagenode.shard.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LeadershipReturnTest {
    private final List<Long> transferred = new ArrayList<>();
    private final LeadershipReturn leaderships = new LeadershipReturn();

    private record Led(GroupId id, boolean leadsForFirst, List<Long> transferred)
            implements LeadershipReturn.LedGroup {
        @Override
        public boolean isPreferredLeaderReady(long nowNanos) {
            return leadsForFirst;
        }

        @Override
        public void transferLeadership(long nowNanos) {
            transferred.add(id.value());
        }
    }

    private List<Led> groups(long first, long last, boolean leadsForFirst) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(id -> new Led(new GroupId(id), leadsForFirst, transferred))
                .toList();
    }

    @Test
    void fewGroupsAtATimeGoBackToTheirFirstMembers() {
        List<Led> all = new ArrayList<>(groups(1, 5, false));
        all.addAll(groups(6, 11, true));

        leaderships.check(all, 0);
        assertThat(transferred).containsExactly(6L, 7L, 8L, 9L);

        leaderships.check(all, 1);
        assertThat(transferred).containsExactly(6L, 7L, 8L, 9L, 10L, 11L);
    }

    @Test
    void aGroupThatComesBackIsLeftAloneForAWhile() {
        List<Led> one = groups(1, 1, true);
        leaderships.check(one, 0);

        leaderships.check(one, LeadershipReturn.RETRY_NANOS - 1);
        assertThat(transferred).hasSize(1);

        leaderships.check(one, LeadershipReturn.RETRY_NANOS);
        assertThat(transferred).hasSize(2);
    }
}
