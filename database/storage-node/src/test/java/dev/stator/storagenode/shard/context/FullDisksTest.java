package dev.stator.storagenode.shard.context;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.storagenode.shard.ServingFixture;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader among members whose disks are full. */
class FullDisksTest extends ServingFixture {
    private boolean takesWrite() {
        long before = lastLsn();
        put();
        shard.flush(0);
        return lastLsn() > before;
    }

    private List<NodeId> notified(boolean isFull) {
        return effects.sent.stream()
                .filter(envelope -> envelope.message().equals(new Message.DiskFull(isFull)))
                .map(Envelope::to)
                .map(address -> address.node())
                .toList();
    }

    @Test
    void oneFullFollowerStopsNoWrite() {
        deliver(C, new Message.DiskFull(true));
        assertThat(takesWrite()).isTrue();
    }

    @Test
    void writesAreRefusedWhileNoQuorumHasSpace() {
        deliver(B, new Message.DiskFull(true));
        deliver(C, new Message.DiskFull(true));
        assertThat(takesWrite()).isFalse();
        assertThat(shard.status(0).getFirst().serves()).isTrue();

        deliver(B, new Message.DiskFull(false));
        assertThat(takesWrite()).isTrue();
    }

    @Test
    void aNodeNotifiesTheOthersWhenItIsFullAndWhenItHasSpace() {
        effects.diskIsFull = true;
        shard.onTick(0);
        assertThat(notified(true)).containsExactly(B, C);
        effects.diskIsFull = false;
        shard.onTick(0);
        assertThat(notified(false)).containsExactly(B, C);
    }

    @Test
    void nothingIsReportedBelowTheFeatureLevel() {
        effects.featureLevel = FeatureLevel.FULL_DISKS - 1;
        effects.diskIsFull = true;
        shard.onTick(0);
        assertThat(notified(true)).isEmpty();
    }

    @Test
    void aLeaderWhoseStoreWaitsForSpaceResignsOnlyWhereOthersHaveSpace() {
        effects.diskIsFull = true;
        effects.storeBehindNanos = Timing.DEFAULT.stallNanos();
        deliver(B, new Message.DiskFull(true));
        shard.onTick(0);
        assertThat(shard.status(0).getFirst().leads()).isTrue();

        deliver(B, new Message.DiskFull(false));
        shard.onTick(0);
        assertThat(shard.status(0).getFirst().leads()).isFalse();
    }
}
