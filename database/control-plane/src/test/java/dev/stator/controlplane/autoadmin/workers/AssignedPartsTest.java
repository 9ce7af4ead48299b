package dev.stator.controlplane.autoadmin.workers;

import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.NODE_C;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.ScriptedParts;
import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.controlplane.autoadmin.jobs.ScriptedNode;
import dev.stator.model.Bytes;
import dev.stator.model.admin.ControlCall;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.workers.PartState;
import dev.stator.protocol.workers.Work;
import dev.stator.protocol.workers.WorkPart;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests how auto-admin assigns the parts that a scripted archiver offers. */
class AssignedPartsTest {
    private static final PartState DONE = new PartState.Done(Bytes.EMPTY);

    private final SmallWorld world = new SmallWorld(1);
    private final Map<NodeId, ScriptedParts> nodes = new TreeMap<>();
    private long lastId;

    private void start() {
        world.dividesWork = true;
        world.hosts.forEach((id, host) -> {
            ScriptedNode node = new ScriptedNode(world, () -> Optional.of(List.of()));
            nodes.put(id, node.parts);
            host.archive = Optional.of(node);
        });
        world.lead(NODE_A);
        world.run(2_000);
    }

    private ScriptedParts node(NodeId id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    private long offer(Work.Kind kind) {
        node(NODE_A).offered.add(new WorkPart(++lastId, new Work.OfArchive(kind, Bytes.EMPTY)));
        world.run(200);
        return lastId;
    }

    private ControlCall.WorkerListing listing() {
        return (ControlCall.WorkerListing)
                ((AdminResponse.Answered)
                                world.ask(
                                        new AdminRequest.ForwardedRead(
                                                new ControlCall.ListWorkers())))
                        .answer();
    }

    @Test
    void theOtherNodesTakeTurnsAndHaveOnePartOfEachKind() {
        start();
        assertThat(node(NODE_A).workers.values()).containsExactly(2, 2, 2);
        for (int i = 0; i < 3; i++) {
            offer(Work.Kind.SORT);
        }
        offer(Work.Kind.MERGE);

        assertThat(node(NODE_A).assigned).isEmpty();
        assertThat(node(NODE_B).assigned).hasSize(2);
        assertThat(node(NODE_C).assigned).hasSize(1);
        assertThat(listing().workers().getFirst().parts())
                .extracting(ControlCall.ListedPart::kind)
                .containsExactly("sort", "merge");

        nodes.values().forEach(node -> node.state = _ -> DONE);
        for (int i = 0; i < 10; i++) {
            offer(Work.Kind.SORT);
        }
        assertThat(node(NODE_A).ended.values()).hasSize(14).containsOnly(DONE);
        assertThat(listing().workers())
                .allMatch(worker -> worker.doneParts() >= 6 && worker.parts().isEmpty());
        assertThat(node(NODE_B).assigned).isEmpty();
    }

    @Test
    void belowItsLevelNoWorkIsDivided() {
        world.offeredLevel = FeatureLevel.WORKERS - 1;
        start();
        assertThat(node(NODE_A).workers.values()).containsOnly(0);

        world.offeredLevel = FeatureLevel.WORKERS;
        world.run(3_000);
        assertThat(node(NODE_A).workers.values()).containsOnly(2);
    }

    @Test
    void aWorkerThatIsDownLosesItsPart() {
        start();
        long part = offer(Work.Kind.SORT);
        world.crash(NODE_B);
        world.run(5_000);

        assertThat(node(NODE_A).ended).containsEntry(part, new PartState.Lost("it is down"));
        assertThat(node(NODE_A).workers.values()).containsOnly(1);
    }

    @Test
    void aWorkerThatRestartsAtOnceLosesItsPart() {
        start();
        long part = offer(Work.Kind.SORT);
        world.crash(NODE_B);
        node(NODE_B).assigned = List.of();
        world.restart(NODE_B);
        world.run(1_000);

        assertThat(node(NODE_A).ended).containsEntry(part, new PartState.Lost("it has restarted"));
    }

    @Test
    void aWorkerThatStallsLosesItsPartAndIsAvoidedWhileASlowOneKeepsIt() {
        start();
        long stalled = offer(Work.Kind.SORT);
        offer(Work.Kind.SORT);
        node(NODE_C).state = _ -> new PartState.Running(world.nowMillis / 10_000);
        world.run(20_000);

        assertThat(node(NODE_A).ended).containsOnlyKeys(stalled);
        assertThat(node(NODE_B).assigned).isEmpty();
        assertThat(listing().workers().getFirst().fault()).contains("it has made no progress");
        assertThat(node(NODE_A).workers.values()).containsExactly(1, 2, 2);
        world.run(30_000);
        assertThat(node(NODE_A).workers.values()).containsOnly(2);
    }

    @Test
    void aPartThatNoWorkerCanTakeGoesBack() {
        start();
        nodes.values().forEach(node -> node.state = _ -> new PartState.Failed("no bucket"));
        offer(Work.Kind.SORT);
        offer(Work.Kind.SORT);
        long third = offer(Work.Kind.SORT);

        assertThat(node(NODE_A).ended)
                .hasSize(3)
                .containsEntry(third, new PartState.Failed("no node takes it"));
    }

    @Test
    void aDeposedLeaderGetsNoResultOfItsSuccessorsParts() {
        start();
        offer(Work.Kind.SORT);
        offer(Work.Kind.SORT);
        world.deposeSilently(NODE_B);
        world.run(2_000);
        assertThat(node(NODE_B).assigned).isEmpty();

        node(NODE_C).state =
                part ->
                        part.work().lane().kind() == Work.Kind.MERGE
                                ? DONE
                                : PartState.Running.BEGUN;
        for (long id = 1; id <= 2; id++) {
            node(NODE_B)
                    .offered
                    .add(new WorkPart(id, new Work.OfArchive(Work.Kind.MERGE, Bytes.EMPTY)));
        }
        world.run(20_000);

        assertThat(node(NODE_B).ended.values()).contains(DONE);
        assertThat(node(NODE_A).ended.values()).doesNotContain(DONE);
    }

    @Test
    void aDeposedLeaderTakesNoWorkerFromItsSuccessor() {
        start();
        offer(Work.Kind.SORT);
        offer(Work.Kind.SORT);
        world.deposeSilently(NODE_B);
        world.run(200);
        Work merge = new Work.OfArchive(Work.Kind.MERGE, Bytes.EMPTY);
        node(NODE_B).offered.add(new WorkPart(1, merge));
        node(NODE_B).offered.add(new WorkPart(2, merge));
        world.run(2_000);

        for (int i = 0; i < 50; i++) {
            world.run(100);
            assertThat(node(NODE_C).assigned).extracting(WorkPart::work).containsExactly(merge);
        }
    }

    @Test
    void aWorkerThatHearsNothingGivesItsPartsUp() {
        start();
        offer(Work.Kind.SORT);
        world.crash(NODE_A);
        world.run(11_000);

        assertThat(node(NODE_B).assigned).isEmpty();
    }

    @Test
    void eachPartEndsWithItsOwnResultWhateverTheNetworkDoes() {
        start();
        world.faults = new SmallWorld.Faults(20, 20, 0, 300);
        nodes.values()
                .forEach(node ->
                        node.state =
                                part ->
                                        world.nowMillis % 700 < 300
                                                ? new PartState.Done(
                                                        ((Work.OfArchive) part.work()).order())
                                                : PartState.Running.BEGUN);
        for (int id = 1; id <= 40; id++) {
            node(NODE_A)
                    .offered
                    .add(
                            new WorkPart(
                                    id,
                                    new Work.OfArchive(
                                            Work.Kind.SORT, Bytes.wrap(new byte[] {(byte) id}))));
        }
        world.run(120_000);

        assertThat(node(NODE_A).ended)
                .hasSize(40)
                .allSatisfy((id, state) -> {
                    if (state instanceof PartState.Done(Bytes result)) {
                        assertThat(result.at(0)).isEqualTo(id.byteValue());
                    }
                });
        assertThat(node(NODE_A).ended.values())
                .filteredOn(PartState.Done.class::isInstance)
                .hasSizeGreaterThan(30);
    }
}
