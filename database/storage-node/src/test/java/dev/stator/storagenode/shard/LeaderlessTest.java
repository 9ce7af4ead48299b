package dev.stator.storagenode.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What counts as an outage at a follower that does not hear its leader. */
class LeaderlessTest extends FollowerFixture {
    private static final long LATER_NANOS = 10_000_000_000L;

    private boolean isLeaderless(Set<NodeId> unresponsive, Set<NodeId> relayed) {
        return shard.isLeaderless(GROUP, unresponsive::contains, relayed::contains, LATER_NANOS);
    }

    @Test
    void aLeaderBehindABrokenLinkCountsOnlyWhileTheThirdMemberIsHeard() {
        Command.Change change = new Command.Change.Delete(PlacementKey.FIRST, 1);
        var _ = commit(CommandCodec.encode(new Command.Changes(List.of(change))));

        assertThat(isLeaderless(Set.of(B), Set.of())).isTrue();
        assertThat(isLeaderless(Set.of(B), Set.of(B))).isFalse();
        assertThat(isLeaderless(Set.of(B, C), Set.of(B))).isTrue();
    }
}
