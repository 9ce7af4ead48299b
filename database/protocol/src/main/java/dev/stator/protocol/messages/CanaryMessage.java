package dev.stator.protocol.messages;

import dev.stator.generator.Fixed;
import dev.stator.generator.Tag;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.Optional;

/** A message between a node and a canary. The process handles it, not one of its roles. */
@Tag(61)
@To({})
public sealed interface CanaryMessage extends Message {

    /**
     * Where a node listens for clients.
     *
     * @param secret of the key by which canaries sign there; each incarnation has its own
     */
    record CanaryEndpoint(String url, String secret) {
        @Override
        public String toString() {
            return url;
        }
    }

    /**
     * Identifies one status message.
     *
     * @param incarnation a random number of the sender's process
     * @param sentNanos by the sender's clock
     */
    record StatusId(@Fixed long incarnation, @Fixed long sentNanos) {}

    /**
     * Every node sends this periodically to the nodes that may run a canary.
     *
     * @param endpoint empty if the receiver cannot talk through the node, or the node is stopping
     */
    @Tag(value = 1, since = FeatureLevel.CANARIES)
    record CanaryStatus(StatusId statusId, Optional<CanaryEndpoint> endpoint)
            implements CanaryMessage {}

    /**
     * Votes for a node's withdrawal. It answers the node's status while the node fails the sender's
     * canary, and the other zones pass.
     */
    @Tag(value = 2, since = FeatureLevel.CANARIES)
    record WithdrawalVote(StatusId statusId, String problem) implements CanaryMessage {}
}
