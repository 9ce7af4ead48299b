package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.simulator.cluster.NodeVersions;
import dev.stator.simulator.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

/** A history requires triggers and repaired records exactly when their level has been reached. */
class VersionsTest {
    @Test
    void theLevelDoesNotRiseWhileAMemberIsDown() {
        FaultFreeCluster faultFree = new FaultFreeCluster(3) {};
        NodeVersions versions = faultFree.cluster.versions();
        versions.beginAt(9);
        faultFree.createTable(1);
        for (SimulatedNode node : faultFree.cluster.nodes()) {
            versions.install(node);
            node.crash(SimulatedNode.Crash.POWER);
        }
        faultFree.cluster.nodes().stream().skip(1).forEach(SimulatedNode::start);
        faultFree.simulation.runFor(15 * FaultFreeCluster.SECOND);
        assertThat(versions.hasRisenTo(FeatureLevel.STREAM_REPAIRS)).isFalse();

        faultFree.cluster.nodes().getFirst().start();
        faultFree.simulation.runFor(15 * FaultFreeCluster.SECOND);

        assertThat(versions.hasRisenTo(FeatureLevel.STREAM_REPAIRS)).isTrue();
        assertThat(versions.isInForce(FeatureLevel.TRIGGERS)).isTrue();
    }
}
