package dev.stator.protocol.messages;

import dev.stator.generator.Fixed;
import dev.stator.generator.Tag;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.nodes.NodeSpeed;
import dev.stator.protocol.nodes.Slowness;
import java.util.Optional;

/** A message by which nodes compare their speed. The process handles it, not one of its roles. */
@Tag(63)
@To({})
public sealed interface SpeedMessage extends Message {
    /**
     * A node that hosts replicas sends this periodically.
     *
     * @param sentNanos by the sender's clock
     * @param slowness present while the other nodes are to avoid the sender
     * @param returnPercent the share of its leaderships that the sender takes back
     */
    @Tag(value = 1, since = FeatureLevel.SLOW_NODES)
    record SpeedReport(
            @Fixed long sentNanos, NodeSpeed speed, Optional<Slowness> slowness, int returnPercent)
            implements SpeedMessage {}

    /** Answers a report at once, which shows its sender the round trip. */
    @Tag(value = 2, since = FeatureLevel.SLOW_NODES)
    record SpeedAnswer(@Fixed long sentNanos) implements SpeedMessage {}
}
