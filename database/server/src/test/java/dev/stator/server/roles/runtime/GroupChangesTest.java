package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.Member.Role;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupChangesTest {
    private static final Member A = storage(1);
    private static final Member B = storage(2);
    private static final Member C = storage(3);
    private static final Member D = storage(4);

    private final GroupChanges changes = new GroupChanges(List.of());
    private GroupRoute route = new GroupRoute(new GroupId(7), C.node(), List.of(A, B, C), 1);

    private static Member storage(int number) {
        return new Member(new NodeId(0, number), Role.STORAGE);
    }

    /** The counts in the order of their kinds, when the group has these members, and A leads. */
    private List<Long> after(Member... members) {
        GroupRoute before = route;
        route = new GroupRoute(before.group(), A.node(), List.of(members), 2);
        changes.changed(before, route);
        return Stream.of(GroupChanges.ChangeKind.values()).map(changes::count).toList();
    }

    @Test
    void eachStepOfAReplacementIsCountedOnce() {
        assertThat(after(A, B, C)).containsExactly(1L, 0L, 0L, 0L, 0L);
        assertThat(after(A, B, new Member(D.node(), Role.LOG), new Member(C.node(), Role.ABSENT)))
                .containsExactly(1L, 0L, 0L, 1L, 0L);
        assertThat(after(A, B, D)).containsExactly(1L, 1L, 1L, 1L, 1L);
    }
}
