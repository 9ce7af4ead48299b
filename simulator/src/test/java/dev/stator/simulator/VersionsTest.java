package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.simulator.cluster.NodeVersions;
import dev.stator.simulator.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

/** A history demands triggers and healed records exactly when their level has been reached. */
class VersionsTest {
    @Test
    void theLevelDoesNotRiseWhileAMemberIsDown() {
        CalmCluster calm = new CalmCluster(3) {};
        NodeVersions versions = calm.cluster.versions();
        versions.beginAt(9);
        calm.createTable(1);
        for (SimulatedNode node : calm.cluster.nodes()) {
            versions.install(node);
            node.crash(SimulatedNode.Crash.POWER);
        }
        calm.cluster.nodes().stream().skip(1).forEach(SimulatedNode::start);
        calm.simulation.runFor(15 * CalmCluster.SECOND);
        assertThat(versions.hasRisenTo(FeatureLevel.STREAM_REPAIRS)).isFalse();

        calm.cluster.nodes().getFirst().start();
        calm.simulation.runFor(15 * CalmCluster.SECOND);

        assertThat(versions.hasRisenTo(FeatureLevel.STREAM_REPAIRS)).isTrue();
        assertThat(versions.isInForce(FeatureLevel.TRIGGERS)).isTrue();
    }
}
