package dev.stator.bootstrap.formation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FormationProtocolTest {
    private static final List<String> NAMES = List.of("a", "b", "c");

    /**
     * Nodes whose handshakes are lost and reordered, which crash at any step, and some of whose
     * disks are emptied.
     */
    private static final class Nodes {
        final SplittableRandom random;
        final Map<String, FormationProtocol> running = new LinkedHashMap<>();
        final Map<String, NodeId> identities = new LinkedHashMap<>();
        final Map<String, InitialCluster> disks = new LinkedHashMap<>();
        final List<Runnable> pending = new ArrayList<>();
        final List<Runnable> writes = new ArrayList<>();
        final List<String> refusals = new ArrayList<>();
        final Map<String, NodeRoles> roles;

        /** What each offers; one where nothing is said. */
        final Map<String, Integer> shards = new LinkedHashMap<>();

        /** Nodes of a version that reads no offer of shards. */
        final Set<String> earlier = new LinkedHashSet<>();

        long ids;

        Nodes(long seed) {
            this(seed, Map.of());
        }

        /**
         * @param roles of those that have not all
         */
        Nodes(long seed, Map<String, NodeRoles> roles) {
            this.roles = roles;
            random = new SplittableRandom(seed);
            NAMES.forEach(this::wipe);
        }

        void wipe(String name) {
            identities.put(name, new NodeId(++ids, ids));
            disks.remove(name);
            start(name);
        }

        void start(String name) {
            Map<String, String> zones = new LinkedHashMap<>();
            NAMES.forEach(other -> zones.put(other, "zone-" + other));
            NodeId id = identities.getOrDefault(name, new NodeId(0, 0));
            FormationProtocol.Port port =
                    new FormationProtocol.Port() {
                        @Override
                        public void send(String to, Handshake handshake) {
                            if (earlier.contains(to) && handshake.encode()[0] > 2) {
                                return;
                            }
                            Handshake carried = Handshake.decode(handshake.encode());
                            pending.add(() -> {
                                FormationProtocol target = running.get(to);
                                if (target != null && random.nextInt(6) > 0) {
                                    target.onHandshake(carried);
                                }
                            });
                        }

                        @Override
                        public void persist(InitialCluster initialCluster) {
                            writes.add(() -> persisted(name, id, initialCluster));
                        }

                        @Override
                        public void refused(String reason) {
                            refusals.add(name + ": " + reason);
                        }
                    };
            running.put(
                    name,
                    new FormationProtocol(
                            new FormationProtocol.Config(
                                    name,
                                    id,
                                    zones,
                                    "the list",
                                    roles.getOrDefault(name, NodeRoles.ALL),
                                    shards.getOrDefault(name, 1)),
                            Optional.ofNullable(disks.get(name)),
                            new UUID(++ids, 0),
                            port));
        }

        private FormationProtocol receiver(String name) {
            FormationProtocol protocol = running.get(name);
            assertThat(protocol).isNotNull();
            return protocol;
        }

        /** The write is lost where the node crashed meanwhile, or its disk was emptied. */
        private void persisted(String name, NodeId id, InitialCluster initialCluster) {
            if (id.equals(identities.get(name)) && random.nextInt(4) > 0) {
                disks.put(name, InitialCluster.decode(initialCluster.encode()));
                if (random.nextInt(4) > 0) {
                    receiver(name).onPersisted(initialCluster);
                } else {
                    start(name);
                }
            } else {
                start(name);
            }
        }

        void step() {
            List<Runnable> due = List.copyOf(writes);
            writes.clear();
            due.forEach(Runnable::run);
            if (pending.isEmpty() || random.nextInt(5) == 0) {
                running.values().forEach(FormationProtocol::onTick);
            } else {
                pending.remove(random.nextInt(pending.size())).run();
            }
        }
    }

    @Test
    void allTakeOneBeginningWhateverCrashes() {
        for (long seed = 0; seed < 500; seed++) {
            Nodes nodes = new Nodes(seed);
            for (int i = 0; i < 400; i++) {
                nodes.step();
                if (nodes.random.nextInt(40) == 0) {
                    nodes.start(NAMES.get(nodes.random.nextInt(3)));
                }
                assertThat(new LinkedHashSet<>(nodes.disks.values()))
                        .as("seed " + seed)
                        .hasSizeLessThanOrEqualTo(1);
            }
            for (int i = 0; i < 5_000 && nodes.disks.size() < 3; i++) {
                nodes.step();
            }
            assertThat(nodes.disks.keySet())
                    .as("seed " + seed)
                    .containsExactlyInAnyOrderElementsOf(NAMES);
            assertThat(nodes.refusals).isEmpty();
        }
    }

    @Test
    void anEmptiedDirectoryNeverComesBackAsTheMemberItWas() {
        for (long seed = 0; seed < 500; seed++) {
            Nodes nodes = new Nodes(seed);
            for (int i = 0; i < 5_000 && nodes.disks.size() < 3; i++) {
                nodes.step();
            }
            Set<InitialCluster> first = new LinkedHashSet<>(nodes.disks.values());
            String victim = NAMES.get(nodes.random.nextInt(3));
            nodes.wipe(victim);
            nodes.refusals.clear();
            for (int i = 0; i < 200; i++) {
                nodes.step();
            }
            assertThat(nodes.disks).as("seed " + seed).doesNotContainKey(victim);
            assertThat(nodes.disks.values()).allMatch(first::contains);
            assertThat(nodes.refusals)
                    .anyMatch(
                            reason -> reason.startsWith(victim) && reason.contains("not a member"));
        }
    }

    /** Node b is refused after node a has heard it, and comes back with another identity. */
    @Test
    void aNodeThatHasGoneSinceItsHandshakeIsNoInitialNode() {
        Nodes nodes = new Nodes(1);
        nodes.running.remove("c");
        for (int i = 0; i < 200; i++) {
            nodes.step();
        }
        nodes.running.remove("b");
        for (int i = 0; i < 200; i++) {
            nodes.step();
        }
        nodes.start("c");
        for (int i = 0; i < 500; i++) {
            nodes.step();
        }
        assertThat(nodes.disks).isEmpty();

        nodes.wipe("b");
        for (int i = 0; i < 5_000 && nodes.disks.size() < 3; i++) {
            nodes.step();
        }
        assertThat(nodes.disks).hasSize(3);
        assertThat(nodes.refusals).isEmpty();
    }

    @Test
    void nothingIsFormedUntilEveryNodeWasHeard() {
        Nodes nodes = new Nodes(1);
        nodes.running.remove("c");
        for (int i = 0; i < 50; i++) {
            nodes.running.values().forEach(FormationProtocol::onTick);
            List<Runnable> batch = List.copyOf(nodes.pending);
            nodes.pending.clear();
            batch.forEach(Runnable::run);
        }
        assertThat(nodes.disks).isEmpty();
    }

    @Test
    void theBeginningTellsTheRolesThatNodesWereStartedWith() {
        NodeRoles storage = NodeRoles.of(NodeRole.STORAGE);
        Nodes nodes = new Nodes(1, Map.of("b", storage));
        for (int i = 0; i < 5_000 && nodes.disks.size() < 3; i++) {
            nodes.step();
        }
        assertThat(nodes.disks.values())
                .hasSize(3)
                .allSatisfy(initialCluster ->
                        assertThat(initialCluster.members())
                                .extracting(InitialCluster.InitialNode::roles)
                                .containsExactly(NodeRoles.ALL, storage, NodeRoles.ALL));
    }

    private static Collection<InitialCluster> formed(Nodes nodes, Map<String, Integer> offers) {
        nodes.shards.putAll(offers);
        NAMES.forEach(nodes::start);
        for (int i = 0; i < 5_000 && nodes.disks.size() < 3; i++) {
            nodes.step();
        }
        assertThat(nodes.disks).hasSize(3);
        return nodes.disks.values();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "c"})
    void theSmallestMachineDecidesOnTheShards(String smallest) {
        for (long seed = 0; seed < 50; seed++) {
            Map<String, Integer> offers = new LinkedHashMap<>(Map.of("a", 16, "b", 8, "c", 16));
            offers.put(smallest, 4);
            assertThat(formed(new Nodes(seed), offers))
                    .as("seed " + seed)
                    .extracting(InitialCluster::shards)
                    .containsOnly(4);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "c"})
    void withANodeOfAnEarlierVersionThereIsOneShard(String earlier) {
        for (long seed = 0; seed < 50; seed++) {
            Nodes nodes = new Nodes(seed);
            nodes.earlier.add(earlier);
            Map<String, Integer> offers = new LinkedHashMap<>(Map.of("a", 8, "b", 8, "c", 8));
            offers.remove(earlier);
            assertThat(formed(nodes, offers))
                    .as("seed " + seed)
                    .allSatisfy(initialCluster -> assertThat(initialCluster.encode()[0]).isOne());
        }
    }

    @Test
    void aBeginningWithShardsHasTheseBytes() {
        InitialCluster initialCluster = new InitialCluster(new UUID(0, 0), List.of(), 4);
        byte[] bytes = HexFormat.of().parseHex("03" + "00".repeat(16) + "00" + "04");
        assertThat(initialCluster.encode()).isEqualTo(bytes);
        assertThat(InitialCluster.decode(bytes)).isEqualTo(initialCluster);
        for (int wrong : List.of(0, 3, 32)) {
            bytes[bytes.length - 1] = (byte) wrong;
            assertThatThrownBy(() -> InitialCluster.decode(bytes))
                    .hasMessageContaining("no number of shards");
        }
    }

    @Test
    void noClusterFormsWithoutWhatItNeeds() {
        NodeRoles storage = NodeRoles.of(NodeRole.STORAGE);
        Nodes blind = new Nodes(1, Map.of("a", storage, "b", storage, "c", storage));
        Nodes small = new Nodes(1, Map.of("b", NodeRoles.of(NodeRole.MEMDS)));
        for (int i = 0; i < 500; i++) {
            blind.step();
            small.step();
        }
        assertThat(blind.disks).isEmpty();
        assertThat(blind.refusals)
                .anyMatch(reason -> reason.endsWith("no node has the role router, memds"));
        assertThat(small.disks).isEmpty();
        assertThat(small.refusals)
                .anyMatch(reason -> reason.contains("storage are in 2 zones (zone-a, zone-c)"));
    }

    @Test
    void theSystemGroupBeginsInThreeZones() {
        List<InitialCluster.InitialNode> members = new ArrayList<>();
        for (String name : List.of("a1", "a2", "b1", "b2", "c1")) {
            NodeRole role = name.equals("a1") ? NodeRole.ROUTER : NodeRole.STORAGE;
            members.add(
                    new InitialCluster.InitialNode(
                            name, name.substring(0, 1), new NodeId(0, 1), NodeRoles.of(role)));
        }
        assertThat(InitialNodes.ordered(members))
                .extracting(InitialCluster.InitialNode::name)
                .containsExactly("a2", "b1", "c1", "a1", "b2");
    }
}
