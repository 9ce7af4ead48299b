package dev.stator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionTimerTest {
    private static final NodeId A = new NodeId(1, 1);
    private static final NodeId B = new NodeId(2, 2);
    private static final NodeId C = new NodeId(3, 3);

    /** Tests which member starts an election at once after the leader is lost. */
    private static NodeId next(long group, NodeId lost, NodeId... members) {
        List<Member> all =
                List.of(members).stream().map(id -> new Member(id, Member.Role.STORAGE)).toList();
        List<NodeId> first =
                all.stream()
                        .map(Member::node)
                        .filter(node -> leftNanos(group, lost, node, all) == 0)
                        .toList();
        assertThat(first).hasSize(1);
        return first.getFirst();
    }

    private static long leftNanos(long group, NodeId lost, NodeId self, List<Member> members) {
        ElectionTimer plan = new ElectionTimer(self, new GroupId(group), Timing.DEFAULT);
        plan.setLastLeader(lost);
        plan.setIfUnset(members, 0);
        return plan.leftNanos(0);
    }

    @Test
    void theFirstMemberBegins() {
        assertThat(next(1, B, A, B, C)).isEqualTo(A);
        assertThat(next(2, C, A, B, C)).isEqualTo(A);
    }

    @Test
    void whatALostNodeLedIsSpread() {
        assertThat(next(1, A, A, B, C)).isEqualTo(C);
        assertThat(next(2, A, A, B, C)).isEqualTo(B);
    }
}
