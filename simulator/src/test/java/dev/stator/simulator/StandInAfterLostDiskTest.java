package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.node.ReplicaStatus;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.replication.Member;
import dev.stator.simulator.cluster.SimulatedNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node that has had a new disk takes the replicas of a dead one, which confirms nothing. */
class StandInAfterLostDiskTest extends CalmCluster {
    StandInAfterLostDiskTest() {
        super(3, 4);
    }

    private AdminResponse administer(SimulatedNode router, AdminRequest request) {
        List<AdminResponse> answers = new ArrayList<>();
        router.administer(request, answers::add);
        simulation.runFor(5 * SECOND);
        return answers.getFirst();
    }

    private List<List<Member>> members() {
        return cluster.nodes().stream()
                .flatMap(node -> node.replicas().stream())
                .filter(ReplicaStatus::serves)
                .map(leader -> leader.configuration().members())
                .toList();
    }

    @Test
    void theDeadMemberLosesItsVoteFirst() {
        cluster.putAtEase();
        createTable(4);
        int groups = leaders().size();
        SimulatedNode router = cluster.nodes().getFirst();
        SimulatedNode dead = cluster.nodes().getLast();
        SimulatedNode spare =
                cluster.apart().stream()
                        .filter(node -> node.place().zone().equals(dead.place().zone()))
                        .findFirst()
                        .orElseThrow();
        AdminResponse added = administer(router, new AdminRequest.AddNode(spare.place()));
        cluster.join(spare, ((AdminResponse.NodeAdded) added).nodes());
        simulation.runFor(20 * SECOND);
        spare.crash(SimulatedNode.Crash.POWER);
        spare.wipe();
        assertThat(spare.replaceDisk()).isTrue();
        spare.start();
        simulation.runFor(15 * SECOND);
        assertThat(dead.replicas()).isNotEmpty();

        dead.crash(SimulatedNode.Crash.POWER);
        simulation.runFor(5 * SECOND);
        administer(router, new AdminRequest.ReplaceNode(dead.name()));
        simulation.runFor(15 * SECOND);

        assertThat(members())
                .hasSize(groups)
                .allSatisfy(members ->
                        assertThat(members)
                                .hasSize(3)
                                .contains(new Member(spare.id(), Member.Role.STORAGE)));
        assertThat(failures).isEmpty();
    }
}
