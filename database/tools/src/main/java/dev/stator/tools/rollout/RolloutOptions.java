package dev.stator.tools.rollout;

import java.time.Duration;

/**
 * What the operator has asked of a rollout.
 *
 * @param watch how long each node must work well
 * @param warmUp how much longer it may take to become as fast as before
 * @param timeout for a node to return, and again for the cluster to become healthy
 * @param latencyFactor by which a node's median latency may grow, beside that of the others
 * @param isSameBuild whether the nodes may come back with the build that they had
 * @param allowsRefusals whether the changed nodes may refuse more requests than before
 */
public record RolloutOptions(
        Duration watch,
        Duration warmUp,
        Duration timeout,
        double latencyFactor,
        boolean isSameBuild,
        boolean allowsRefusals) {}
