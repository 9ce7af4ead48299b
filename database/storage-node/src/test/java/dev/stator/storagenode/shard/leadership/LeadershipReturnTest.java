package dev.stator.storagenode.shard.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

class LeadershipReturnTest {
    private static final NodeId PREFERRED = new NodeId(0, 1);
    private static final long SECOND = LeadershipReturn.CHECK_NANOS;

    private final List<Long> transferred = new ArrayList<>();
    private final LeadershipReturn leaderships = new LeadershipReturn(0);
    private long nowNanos;

    private record Led(GroupId id, boolean isReady, LongConsumer onTransfer)
            implements LeadershipReturn.LedGroup {
        @Override
        public NodeId preferredLeader() {
            return PREFERRED;
        }

        @Override
        public boolean isPreferredLeaderReady(long nowNanos) {
            return isReady;
        }

        @Override
        public void transferLeadership(long nowNanos) {
            onTransfer.accept(id.value());
        }
    }

    private void lead(long first, long last, boolean isReady) {
        for (long id = first; id <= last; id++) {
            leaderships.add(new Led(new GroupId(id), isReady, transferred::add));
        }
    }

    private void pass(long nanos, NodeSpeeds speeds) {
        for (long end = nowNanos + nanos; nowNanos < end; ) {
            nowNanos += SECOND;
            leaderships.onTick(speeds, nowNanos);
        }
    }

    private static NodeSpeeds takingBack(int percent) {
        return new NodeSpeeds(new TreeMap<>(), new TreeMap<>(Map.of(PREFERRED, percent)));
    }

    @Test
    void fewGroupsAtATimeGoBackToTheirPreferredLeaders() {
        lead(1, 5, false);
        lead(6, 6 + ShardLeadership.GROUPS_MAX, true);

        pass(SECOND, NodeSpeeds.ALL_FAST);
        assertThat(transferred).hasSize(ShardLeadership.GROUPS_MAX).allMatch(id -> id >= 6);

        pass(SECOND, NodeSpeeds.ALL_FAST);
        assertThat(transferred).hasSize(ShardLeadership.GROUPS_MAX + 1).doesNotHaveDuplicates();
    }

    @Test
    void aColdNodeGetsOnlyItsShare() {
        lead(1, 100, true);

        pass(8 * SECOND, takingBack(0));
        assertThat(transferred).isEmpty();

        pass(8 * SECOND, takingBack(25));
        assertThat(transferred).hasSizeBetween(23, 27);

        pass(8 * SECOND, NodeSpeeds.ALL_FAST);
        assertThat(transferred).hasSize(100).doesNotHaveDuplicates();
    }

    @Test
    void aGroupThatKeepsComingBackIsLeftAloneForLongerEachTime() {
        lead(1, 1, true);

        pass(LeadershipReturn.RETRY_NANOS_MIN, NodeSpeeds.ALL_FAST);
        assertThat(transferred).hasSize(1);

        pass(4 * LeadershipReturn.RETRY_NANOS_MIN, NodeSpeeds.ALL_FAST);
        assertThat(transferred).hasSize(2);

        pass(SECOND, NodeSpeeds.ALL_FAST);
        assertThat(transferred).hasSize(3);
    }

    @Test
    void onlyAPreferredLeaderThatResignsSoonHasFailedAgain() {
        lead(1, 1, true);
        pass(LeadershipReturn.RETRY_NANOS_MIN + SECOND, NodeSpeeds.ALL_FAST);
        leaderships.onResigned(new GroupId(1), nowNanos);
        pass(LeadershipReturn.SETTLED_NANOS, NodeSpeeds.ALL_FAST);
        assertThat(transferred).hasSize(2);

        leaderships.onResigned(new GroupId(1), nowNanos);
        pass(SECOND, NodeSpeeds.ALL_FAST);
        assertThat(transferred).hasSize(3);
    }
}
