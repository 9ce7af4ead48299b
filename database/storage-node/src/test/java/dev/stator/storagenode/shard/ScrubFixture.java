package dev.stator.storagenode.shard;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.storagenode.shard.port.ScrubLimits;
import java.util.List;

/** Three real shards that scrub one group of some ten ranges. */
abstract class ScrubFixture {
    final ModelGroup group = new ModelGroup(1, FeatureLevel.HIGHEST);

    /** Starts all nodes with a scrub, and with empty caches. */
    void scrub(long periodMillis, long bytesPerSecond) {
        group.scrubs = true;
        group.scrubLimits = new ScrubLimits(periodMillis, bytesPerSecond, 2_000);
        group.nodes.forEach(node -> group.restart(node, 0));
        group.runFor(1);
        group.await("a leader", () -> group.leader().isPresent());
    }

    ModelNode leader() {
        group.await("a leader", () -> group.leader().isPresent());
        return group.leader().orElseThrow();
    }

    List<ModelNode> followers() {
        ModelNode leader = leader();
        return group.nodes.stream().filter(node -> node != leader).toList();
    }

    static byte[] key(int item) {
        return ModelGroup.items(item, item).from();
    }

    static void spoil(ModelNode node, StoreWrite... writes) {
        node.store.present.write(List.of(writes));
        node.store.flush();
    }

    ScrubState afterNextPass() {
        long begun = leader().scrubState().lastPass();
        group.await(
                "a pass",
                () ->
                        leader().scrubState()
                                .ended()
                                .filter(pass -> pass.number() > begun)
                                .isPresent());
        return leader().scrubState();
    }
}
